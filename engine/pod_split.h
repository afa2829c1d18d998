/*
 * engine/pod_split.h — weight by pods: how many pods each side has at a weight, and the share that
 * this gives the new version. The engine itself decides by the weight that the Canary asks for.
 * pod_trade.c has the way from one step to the next, which keeps to the Deployment's budget.
 */
#ifndef COALMINE_ENGINE_POD_SPLIT_H
#define COALMINE_ENGINE_POD_SPLIT_H

#include "engine/enough_pods.h"

enum split_mode {
    SPLIT_SURGE,      /* both sides together have the Deployment's pods, or one more */
    SPLIT_NO_SURGE,   /* never one more: with maxSurge 0, and in place */
    SPLIT_AUTOSCALED, /* the primary keeps its pods, and the canary gets as many at most */
};

/* The pods that get users. At weight 100 the primary has none of these, but keeps its pods. */
struct pod_split {
    int64_t canary, primary;
};

/* From 1 to 99 % each side has a pod. A total below 1 counts as 1. */
struct pod_split pod_split_of(int64_t total, enum split_mode mode, int32_t weight);
/* The canary's share in percent, rounded, but 0 or 100 only if that is exact. */
int32_t pod_split_percent(struct pod_split split);

/* Is the number of pods known, so that shares can be told from weights? */
static inline bool spec_knows_pods(const struct spec *s)
{
    return s->weight_by_pods && s->pods.replicas > 0;
}
enum split_mode spec_split_mode(const struct spec *s);
/* Does a later step take a second tick, because `maxSurge: 0` starts its pods no earlier? */
static inline bool spec_repeats_steps(const struct spec *s)
{
    return s->weight_by_pods && !spec_pods_work_at_once(s) && spec_split_mode(s) == SPLIT_NO_SURGE;
}
struct pod_split spec_pod_split(const struct spec *s, int32_t weight);
/* The share of the new version at a weight, in percent: the weight, unless spec_knows_pods(). */
int32_t spec_share(const struct spec *s, int32_t weight);

/* ---- pod_trade.c ---- */

/* How many pods may run beyond the total, and how many of the total may be missing. Never both 0.
 */
struct pod_budget {
    int64_t surge, unavailable;
    bool is_exceeded; /* the Deployment allows no new pod, so one of the numbers was raised to 1 */
};
struct pod_budget pod_budget_of(const struct pod_total *pods, int64_t total);
/* The most pods that both sides have together in a good release. A switch or watch ends at 100. */
int64_t pods_peak(const struct pod_total *pods, enum split_mode mode, int32_t last_weight);
int64_t spec_pods_peak(const struct spec *s);

/* Where a release by pods stands. */
struct split {
    bool noted;       /* it has begun to split the pods */
    int32_t weight;   /* as the engine has asked for it */
    int32_t prepared; /* the canary gets pods for this weight too, and the extra ones are idle */
    int64_t total;    /* the primary's pods without a release; with an autoscaler, its pods now */
    enum split_mode mode;
    struct pod_total pods; /* for the budget */
};

enum split_activity {
    SPLIT_STEPS,     /* the analysis */
    SPLIT_FLIGHT,    /* users leave the canary, and cannot wait for a trade of pods */
    SPLIT_UPDATE,    /* the promotion: the primary replaces the pods that it has */
    SPLIT_HAND_BACK, /* and then it takes over those of the canary */
};

struct split_now {
    enum split_activity activity;
    struct pod_split has;  /* the replicas that were last asked for */
    int64_t serving;       /* pods of the canary that are ready and have users */
    int64_t primary_ready; /* and those of the primary */
    struct pod_total primary_pods; /* for the budget that its update has now */
    bool is_worker;
    bool is_outdated; /* in a promotion: an edit takes the judged version from the canary */
    bool is_replaced; /* and none of its judged pods is left */
    bool users_drain; /* they have just left the canary, so its pods must not stop yet */
    bool is_stuck;    /* the target was pushed, and its update cannot create a pod */
};

/* The weight whose pods may start while the release is at `weight`. */
int32_t pod_split_prepares(const struct spec *s, const struct split *split, int32_t weight,
                           enum phase phase);
/* Does the canary need more pods for this step? Yes, if the number of pods is unknown. */
bool spec_step_starts_pods(const struct spec *s, int32_t from, int32_t to);
/* Does it take a tick of its own, because its pods cannot start ahead? */
bool spec_step_waits_for_pods(const struct spec *s, int32_t from, int32_t to);
/* The canary's pods for the weight and for what is prepared, whatever the budget. At least 1. */
int64_t pod_split_ahead(const struct split *s);
/* The budget of the primary's update; all zero = the Deployment's own. `has.canary` are ready. */
struct pod_budget pod_split_update(const struct split *s, struct pod_split has, bool is_worker);
/* A larger budget if the canary is outdated, because the primary grows only after its update. */
struct pod_budget pod_split_hurry(const struct split *s, const struct split_now *now);
/* The replicas of both sides after the next move. Not for SPLIT_AUTOSCALED. */
struct pod_split pod_split_next(const struct split *s, const struct split_now *now);
/* Set how many pods a move of users waits for. False if the rules of a mesh apply. */
bool pod_split_need(const struct split *s, bool is_worker, bool hands_back, struct pods_move *m);

#endif
