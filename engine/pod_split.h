/*
 * engine/pod_split.h — replica-based steps: how many pods each side has at a weight, and which
 * share of the traffic that gives the new version.
 *
 * The engine itself still decides by the weight that the Canary asks for. pod_trade.c swaps pods
 * between the sides from step to step, within the Deployment's "budget": maxSurge and
 * maxUnavailable.
 */
#ifndef COALMINE_ENGINE_POD_SPLIT_H
#define COALMINE_ENGINE_POD_SPLIT_H

#include "engine/enough_pods.h"

enum split_mode {
    SPLIT_SURGE,      /* both sides together have the Deployment's pods, or one more */
    SPLIT_NO_SURGE,   /* never one more: with maxSurge 0, and in place */
    SPLIT_AUTOSCALED, /* the primary keeps its pods, and the canary gets as many at most */
};

/* The pods that get traffic. At weight 100, `primary` is 0 although its pods keep running. */
struct pod_split {
    int64_t canary, primary;
};

/* From 1 to 99 % each side has a pod. A total below 1 counts as 1. */
struct pod_split pod_split_of(int64_t total, enum split_mode mode, int32_t weight);
/* The canary's share in percent, rounded, but 0 or 100 only if that is exact. */
int32_t pod_split_percent(struct pod_split split);

/* Is the replica count known, so that the real traffic share of a weight can be computed? */
static inline bool spec_knows_pods(const struct spec *s)
{
    return s->weight_by_pods && s->pods.replicas > 0;
}
enum split_mode spec_split_mode(const struct spec *s);
/* Does each later step need a second tick, because `maxSurge: 0` lets no pod start in advance? */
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
/*
 * The peak number of pods of both sides in a successful release. With a blue/green switch or a bake
 * time, `last_weight` is 100.
 */
int64_t pods_peak(const struct pod_total *pods, enum split_mode mode, int32_t last_weight);
int64_t spec_pods_peak(const struct spec *s);

/* The state of a release with replica-based steps. */
struct split {
    bool noted;       /* the release has begun to split the pods */
    int32_t weight;   /* as the engine has asked for it */
    int32_t prepared; /* the canary gets pods for this weight too, and the extra ones are idle */
    int64_t total;    /* the primary's pods without a release; with an autoscaler, its pods now */
    enum split_mode mode;
    struct pod_total pods; /* for the budget */
};

enum split_activity {
    SPLIT_STEPS,     /* the analysis */
    SPLIT_FLIGHT,    /* traffic leaves the canary, and cannot wait for a gradual swap of pods */
    SPLIT_UPDATE,    /* the promotion: the primary replaces the pods that it has */
    SPLIT_HAND_BACK, /* after that update: the primary grows as the canary shrinks */
};

struct split_now {
    enum split_activity activity;
    struct pod_split has;          /* the replicas that were last asked for */
    int64_t serving;               /* ready canary pods that get traffic */
    int64_t primary_ready;         /* ready pods of the primary */
    struct pod_total primary_pods; /* the primary's current maxSurge and maxUnavailable */
    bool is_worker;
    bool is_outdated; /* in a promotion: an edit replaces the canary's analysed version */
    bool is_replaced; /* no canary pod of the analysed version is left */
    bool users_drain; /* traffic has just left the canary, so its pods must not stop yet */
    bool is_stuck;    /* the rolling update of a new deploy cannot create a pod */
};

/* The weight whose pods may start while the release is at `weight`. */
int32_t pod_split_prepares(const struct spec *s, const struct split *split, int32_t weight,
                           enum phase phase);
/* Does the canary need more pods for this step? Yes, if the number of pods is unknown. */
bool spec_step_starts_pods(const struct spec *s, int32_t from, int32_t to);
/* Does the step need an extra tick, because its pods cannot start in advance? */
bool spec_step_waits_for_pods(const struct spec *s, int32_t from, int32_t to);
/* How many pods the canary needs for `weight` and `prepared`, ignoring the budget. At least 1. */
int64_t pod_split_ahead(const struct split *s);
/*
 * The budget for the primary's rolling update; all zero = use the Deployment's own. `has.canary`
 * counts ready pods.
 */
struct pod_budget pod_split_update(const struct split *s, struct pod_split has, bool is_worker);
/*
 * A larger budget that speeds up the primary's update if the canary is outdated, because the
 * primary can grow only after that update. All zero if it does not apply.
 */
struct pod_budget pod_split_hurry(const struct split *s, const struct split_now *now);
/* The replicas of both sides after the next move. Not for SPLIT_AUTOSCALED. */
struct pod_split pod_split_next(const struct split *s, const struct split_now *now);
/*
 * Set how many pods the traffic shift `m` waits for. Returns false, and leaves `m` unchanged, if
 * the need is the same as behind a mesh.
 */
bool pod_split_need(const struct split *s, bool is_worker, bool hands_back, struct pods_move *m);

#endif
