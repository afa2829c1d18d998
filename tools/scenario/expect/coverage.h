/*
 * tools/scenario/expect/coverage.h — what could go from a Canary without a scenario that misses it.
 *
 * Each metric, limit, webhook and phase is taken away in turn, the scenarios are played again, and
 * their expectations are asked. A run depends on the plan and the change alone.
 */
#ifndef COALMINE_SCENARIO_COVERAGE_H
#define COALMINE_SCENARIO_COVERAGE_H

#include "adapters/base/strbuf.h"
#include "tools/scenario/scenario.h"

enum cover_kind {
    COVER_METRIC, /* is not asked */
    COVER_MIN,    /* the least value of a metric may be any */
    COVER_MAX,
    COVER_THRESHOLD, /* no number of failed checks is too many */
    COVER_DEADLINE,  /* no start takes too long */
    COVER_WEIGHT,    /* the canary may get all traffic */
    COVER_HOOK,      /* is not called */
    COVER_PHASE      /* nobody reads that the rollout was in it */
};

struct cover_item {
    enum cover_kind kind;
    uint32_t line, col; /* in the file of the Canary; 0 = unknown */
    uint32_t index;     /* of the metric or webhook; the phase */
    const char *name;   /* of the metric, webhook, phase or field */
    double limit;       /* what the Canary says */
};
/*
 * List the metrics, limits, webhooks and phases of Canary number `canary`. Returns NULL if memory
 * runs out.
 */
const struct cover_item *cover_list(struct arena *arena, const struct scenario *s, uint16_t canary,
                                    size_t *ret_count);
const char *cover_kind_name(enum cover_kind kind); /* "metric", "limit", "webhook", "phase" */
/* Append an item's name: "metric request-duration", "limit max 500 of request-duration". */
void cover_words(struct strbuf *out, const struct cover_item *item);

/* The simulator and buffers with which one thread runs scenarios to measure their coverage. */
struct cover_player {
    struct sim *sim;
    struct record record;
    struct arena *scratch; /* cleared by each call */
};
/*
 * Run a scenario without `item`, or unchanged if `item` is NULL. `*ret_noticed` says whether an
 * expectation failed, or the trace differs from `trace` if that is not NULL. For a phase,
 * `*ret_reached` says whether it occurred at all. Returns 0 or -ENOMEM.
 */
int cover_play(struct cover_player *p, const struct scenario *s, uint16_t canary,
               const struct cover_item *item, const char *trace, bool *ret_noticed,
               bool *ret_reached);
/* Run a scenario unchanged, and store its trace in `arena`. Returns 0 or -ENOMEM. */
int cover_trace(struct cover_player *p, const struct scenario *s, struct arena *arena,
                const char **ret_trace);

#endif
