/* adapters/flight/why_int.h — what the parts of an explanation share. Private to adapters/flight.
 */
#ifndef COALMINE_FLIGHT_WHY_INT_H
#define COALMINE_FLIGHT_WHY_INT_H

#include "adapters/base/empty_metric.h"
#include "adapters/flight/why.h"

/* What a metric gave in one failed check. */
struct why_value {
    uint32_t check; /* in why.checks */
    bool is_extra;
    double value;
};

struct explaining {
    const struct release *release;
    struct arena *arena;
    struct why *why;
    bool withholds_quotes; /* as in why_about */
    bool skips_queries;    /* the caller reads no check's query, which is costly to render */
    struct why_value *values;
    size_t value_count, value_cap;
    const struct release_tick *tick; /* the one that is played */
    const struct spec *spec;         /* its spec; in the end that of the last one */
    int32_t weight;
    struct pod_total pods;
    const char *held; /* under way: what was said last to hold it, or NULL */
    const struct release_tick *held_tick;
    unsigned wait;               /* enum release_wait, after the last tick */
    uint32_t crashes;            /* checks that crashed pods have failed */
    const char *crash_cause;     /* of the last one */
    uint32_t rollback_hook;      /* WHY_HOOK: its index */
    bool in_watch, quick_revert; /* the watch has begun; the analysis was left out */
    bool disaster;
    bool step_was_checked;           /* a check at this weight has passed or failed */
    uint32_t slow_starts, other_failures; /* too slow in the first check of a step; all others */
    const struct why_check *failed_last; /* of those that count; NULL = none has */
    int32_t failed_checks; /* as the status last counted them */
    int32_t late_failures; /* checks that had waited, and failed with a later one */
    bool had_few_requests; /* a check has passed because its wait for requests was over */
    bool let_through;      /* in place, Kubernetes has rolled it out */
};

/*
 * why_change.c: replay a rolled-back release with looser bounds, a higher threshold or without a
 * webhook, and add to e->why what those changes would have done.
 */
void why_find_changes(struct explaining *e);
/*
 * why_observed.c: for each failed observe-only metric, say in why_check.if_trusted what it would
 * have done to the release if it had counted.
 */
void why_try_observed(struct explaining *e);
/*
 * why_sentence.c: build the sentence that says how the release ended, and why. With `cause_only`,
 * leave out what would have had to be different.
 */
const char *why_sentence(struct explaining *e, bool cause_only);
/* Did this check count towards the threshold? */
bool why_counts(const struct why_check *c);
bool why_any_check_counted(const struct why *w);
/* Which metric had no values in this tick? */
struct empty_metric why_empty_metric(const struct release *r, const struct release_tick *tick);
/* Describe a weight as a share of pods. Returns NULL unless the weight stands for such a share. */
const char *why_share_of_pods(const struct explaining *e, int32_t weight);
/*
 * Describe the share of pods that the new version had last. Returns NULL unless an in-place release
 * was rolled back, and its pods were counted.
 */
const char *why_counted_share(const struct explaining *e);
/* A weight as a sentence says it: "30%", or "one of five pods (20%)". */
const char *why_share(const struct explaining *e, int32_t weight);
/* How many metrics or webhooks before this one have its name. */
uint16_t why_twin(const struct analysis_spec *an, bool is_hook, uint32_t index);
const char *why_amount(struct arena *arena, const struct metric_spec *m, double value);

#endif
