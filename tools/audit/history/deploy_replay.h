/* tools/audit/history/deploy_replay.h — what a Canary would have done to each past deploy. */
#ifndef COALMINE_AUDIT_DEPLOY_REPLAY_H
#define COALMINE_AUDIT_DEPLOY_REPLAY_H

#include "tools/audit/base/backtest.h"
#include "tools/audit/history/past.h"

/* The time in which a version was clearly worse than the day before. Its cause is not known. */
struct deploy_fault {
    ms_t from_ms, until_ms; /* 0 = there is none */
    bool began_earlier;     /* the old version was failing as much */
    enum {
        FAULT_ENDS,              /* while the version serves */
        FAULT_ENDS_WITH_VERSION, /* the service is normal after its last request */
        FAULT_OUTLASTS_VERSION,
        FAULT_OUTLASTS_DATA,
    } end;
    double errors, latency_ms; /* only the one that is worse; the other is NaN */
    double quantile;           /* of the latency, or POLICY_MEAN */
    bool exceeds_buckets;
};

struct deploy_replay {
    const struct listed_deploy *deploy;
    ms_t at_ms;          /* of its first request, or else of its first series */
    bool is_skipped;     /* it is old and uneventful, and is not replayed */
    const char *why_not; /* there is no verdict; or NULL */
    double rolled_back;  /* the share of the replays */
    ms_t rollback_ms;    /* the median, from the first request */
    const char *metric;  /* that ends most of them; or NULL */
    struct deploy_fault fault;
};

/* Counts of the deploys that were replayed. */
struct deploy_counts {
    size_t services, listed, replayed; /* `listed` includes the skipped ones */
    size_t reverted, reverted_stopped, others_stopped, unknown;
};

struct deploy_replays {
    struct deploy_list list;
    struct deploy_replay *items; /* as many as the list has */
    struct deploy_counts counts;
};

static inline bool deploy_is_stopped(const struct deploy_replay *r)
{
    return !r->why_not && r->rolled_back >= 0.5;
}

/*
 * Replay the newest and the eventful deploys of the setup's recorded history, which must be
 * loaded. The result is in the setup's arena. `is_draft` says that the Canary is the one that
 * `init` would write.
 */
const struct deploy_replays *deploy_replay_all(struct past *p, struct whatif_setup *s,
                                               const struct primary_series *series, bool is_draft);
void deploy_counts_add(struct deploy_counts *sum, const struct deploy_counts *more);

#endif
