/*
 * engine/enough_pods.h — the primary or the canary gets more traffic only when it has enough pods.
 *
 * An autoscaler sizes each side for its current traffic, so a sudden shift would overload it. The
 * engine therefore asks ASK_CAPACITY before it writes routes (engine/tick/routes.c). The driver
 * requests the missing pods, and answers with these functions. The driver handles short waits
 * within a tick. For a longer wait, the engine asks again in later ticks.
 */
#ifndef COALMINE_ENGINE_ENOUGH_PODS_H
#define COALMINE_ENGINE_ENOUGH_PODS_H

#include "engine/engine.h"

/*
 * A traffic shift waits this long for pods within a tick, and only once. For the exceptions, see
 * engine/second_deploy.h.
 */
#define PODS_WAIT_MS_MAX 60000
/*
 * How long an autoscaler must keep the requested pods: for the wait, and until it has measured
 * their load.
 */
#define PODS_RAISED_MS 120000
/* Proxies get this long to apply a new route before the pods that lost their traffic stop. */
#define PODS_DRAIN_MS 5000

/* ask.index of ASK_CAPACITY. */
enum pods_patience {
    PODS_LOOK,    /* answer at once */
    PODS_WAIT,    /* wait for the pods first, up to PODS_WAIT_MS_MAX */
    PODS_OVERDUE, /* past the deadline: accept fewer pods (usually half), or answer FAILED */
};

/* A traffic shift, seen from the side that gains traffic. All zero = it needs no pods. */
struct pods_move {
    bool to_canary;
    int32_t from, to;  /* that side's traffic share before and after, in percent */
    int32_t threshold; /* its ready threshold, in percent */
    int64_t all;       /* pods needed for all traffic */
    int64_t needed;    /* for the share `to` */
    int64_t fewest;    /* minimum of ready pods by maxUnavailable; waived when overdue */
    int64_t ready, other_ready;
    bool may_shrink; /* the answer names the share that fits, even if that is below `from` */
    bool progresses; /* a replica-based swap gained a pod within the deadline: not overdue */
};

struct side_pods {
    int64_t ready; /* excludes pods that are about to stop, or within their minReadySeconds */
    int64_t wanted;
    int64_t most; /* the maximum, from its autoscaler or its manifest */
    int64_t held; /* its autoscaler's current minimum, even if raised; 0 = unknown */
    bool serves;  /* a pod takes requests, even if only within its minReadySeconds */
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
    int64_t served_all; /* how many pods last served all traffic; 0 = unknown */
    enum phase phase;
    enum user_move move;
    bool stands_in;            /* the canary stands in for a primary without pods */
    bool is_emergency;         /* see rollout_is_emergency() */
    const struct split *split; /* for replica-based steps (engine/pod_split.h), or NULL */
};

/* How many pods a share of the traffic needs, if `all` pods serve all of it. */
static inline int64_t pods_for_share(int64_t all, int32_t weight)
{
    return (all * weight + WEIGHT_TOTAL - 1) / WEIGHT_TOTAL;
}

/* Does the canary get all traffic at this weight? In an A/B test it gets only matching requests. */
bool pods_canary_has_all(const struct spec *s, const struct pods_facts *f, int32_t weight);
/* Is this shift the planned return of traffic to the primary after a promotion? */
bool pods_are_handed_back(const struct pods_facts *f);
/*
 * How many pods all traffic needs, judging by the pods at this weight. The result exceeds
 * f->served_all if the load has grown.
 */
int64_t pods_for_load(const struct spec *s, const struct pods_facts *f, int32_t weight);
/* The move between two weights of the canary. Raises f->served_all if the load has grown. */
struct pods_move pods_need(const struct spec *s, struct pods_facts *f, int32_t canary_now,
                           int32_t canary_next);
/* How many pods an autoscaled canary gets at this weight, so that it is ready for the next step. */
int64_t pods_ahead(const struct spec *s, const struct pods_facts *f, int32_t weight);
/* Update m->ready and m->other_ready from `n`. */
void pods_count_ready(struct pods_move *m, const struct pod_counts *n);
/* Can a traffic shift have to wait for pods? Only with an autoscaler or replica-based steps. */
bool pods_may_lack(const struct spec *s, bool is_promotion);
/*
 * Does the gaining side have enough ready pods? 90% of the need, or its ready threshold, is enough.
 * So are fewer pods, if their load would be no higher than the other side's is now.
 */
bool pods_suffice(const struct pods_move *m);
/*
 * Answer ASK_CAPACITY. If pods are missing but a part of the shift is possible, answer.primary and
 * answer.canary are the weights that the ready pods can carry.
 */
void pods_answer(const struct pods_move *m, const struct ask *ask, struct answer *out);
/*
 * The largest share that the canary may have after the step that follows this weight. Drivers
 * request its pods a step ahead, so that they start while the present step is analysed.
 */
int32_t pods_next_share(const struct spec *s, int32_t weight);
/*
 * Must the primary keep enough pods for all traffic? It must from the start of the bake time until
 * the traffic has returned, and behind a router when a rollback is one failed check away.
 */
bool pods_stand_by(const struct spec *s, const struct status *status);
/*
 * Does a promotion wait for the primary's pods? The primary must then keep enough pods for all
 * traffic too. Otherwise its autoscaler would stop the idle ones before the next tick counts them.
 */
bool pods_return_is_waiting(const struct spec *s, const struct status *status,
                            const struct rollout *r);

#endif
