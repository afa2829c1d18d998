/*
 * engine/enough_pods.h — a side gets more users only when it has the pods for them.
 *
 * An autoscaler gives each side pods for the users it has, not for those it is about to get. So the
 * engine asks ASK_CAPACITY before it writes routes (engine/tick/routes.c). Every driver then
 * requests the missing pods, and answers by the rules of this header. Waits that are shorter than
 * most intervals are the driver's, and longer ones are the engine's.
 */
#ifndef COALMINE_ENGINE_ENOUGH_PODS_H
#define COALMINE_ENGINE_ENOUGH_PODS_H

#include "engine/engine.h"

/* Within a tick, users wait this long for pods, and only once. See also engine/second_deploy.h. */
#define PODS_WAIT_MS_MAX 60000
/* The autoscaler must keep those pods during the wait, and until it has measured their load. */
#define PODS_RAISED_MS 120000
/* Proxies get this long to follow a route, before the pods that its users have left are stopped. */
#define PODS_DRAIN_MS 5000

/* ask.index of ASK_CAPACITY. */
enum pods_patience {
    PODS_LOOK,    /* answer at once */
    PODS_WAIT,    /* wait for the pods first, up to PODS_WAIT_MS_MAX */
    PODS_OVERDUE, /* the deadline has passed: half of the pods are enough, and fewer are FAILED */
};

/* A move of users, as the side that gains them sees it. All zero = nothing has to be compared. */
struct pods_move {
    bool to_canary;
    int32_t from, to;  /* its share of the users */
    int32_t threshold; /* its ready threshold, in percent */
    int64_t all;       /* how many pods serve all users */
    int64_t needed;    /* for the share `to` */
    int64_t fewest;    /* a budget of pods allows no fewer ready ones, until they are overdue */
    int64_t ready, other_ready;
    bool may_shrink; /* the answer names the share that fits, even if that is below `from` */
    bool progresses; /* a trade of pods has gained one within the deadline, so none is overdue */
};

struct side_pods {
    int64_t ready; /* and not about to go */
    int64_t wanted;
    int64_t most; /* by its autoscaler or its manifest */
    int64_t held; /* the minimum of its autoscaler, also a raised one; 0 = unknown */
};

struct pod_counts {
    struct side_pods primary, canary;
    /* Without an autoscaler: the primary's replicas if a promotion would keep them, else 0. */
    int64_t kept;
};

struct split;

/* What a driver knows of the pods. The operator and both simulators compute the need from this. */
struct pods_facts {
    struct pod_counts counts;
    int64_t served_all; /* how many pods last served all users; 0 = unknown */
    enum phase phase;
    enum user_move move;
    bool stands_in;            /* the canary stands in for a primary without pods */
    bool is_emergency;         /* see rollout_is_emergency() */
    const struct split *split; /* with weight by pods (engine/pod_split.h), or NULL */
};

/* How many pods a share of the traffic needs, if `all` pods serve all of it. */
static inline int64_t pods_for_share(int64_t all, int32_t weight)
{
    return (all * weight + WEIGHT_TOTAL - 1) / WEIGHT_TOTAL;
}

/* Has the canary all users at this weight? An A/B test gives it only the requests that match. */
bool pods_canary_has_all(const struct spec *s, const struct pods_facts *f, int32_t weight);
/* Do users return as planned, after a promotion? */
bool pods_are_handed_back(const struct pods_facts *f);
/* How many pods serve all users at this weight. More than f->served_all if the load has grown. */
int64_t pods_for_load(const struct spec *s, const struct pods_facts *f, int32_t weight);
/* The move between two weights of the canary. Raises f->served_all if the load has grown. */
struct pods_move pods_need(const struct spec *s, struct pods_facts *f, int32_t canary_now,
                           int32_t canary_next);
/* The pods that an autoscaled canary gets at this weight, for the step after it. */
int64_t pods_ahead(const struct spec *s, const struct pods_facts *f, int32_t weight);
/* Read the ready pods of a move again. */
void pods_count_ready(struct pods_move *m, const struct pod_counts *n);
/* May a move of users wait for pods? Only an autoscaler or a step by pods leaves a side too few. */
bool pods_may_lack(const struct spec *s, bool is_promotion);
/* Nine in ten of the needed pods suffice. So do fewer, if the users are worse off where they are.
 */
bool pods_suffice(const struct pods_move *m);
/* Answer ASK_CAPACITY. Unless that is OK, answer.primary and .canary are the routes that fit. */
void pods_answer(const struct pods_move *m, const struct ask *ask, struct answer *out);
/*
 * The largest share that the canary may have after the step that follows this weight. Drivers
 * request its pods a step ahead, so that they start while the present step is judged.
 */
int32_t pods_next_share(const struct spec *s, int32_t weight);
/* Must the idle primary keep the pods for all users? It must from a watch until they are back. */
bool pods_stand_by(const struct spec *s, const struct status *status);

#endif
