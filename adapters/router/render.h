/*
 * adapters/router/render.h — the objects that a Canary produces at a given step, without a cluster.
 */
#ifndef COALMINE_ROUTER_RENDER_H
#define COALMINE_ROUTER_RENDER_H

#include "adapters/manifest/lookup.h"
#include "adapters/router/router.h"
#include "engine/spec.h"

/* Where in the rollout; RENDER_WEIGHT takes `number` as the canary's weight, RENDER_STEP counts
 * from 1. */
enum render_at { RENDER_AT_REST, RENDER_AT_WEIGHT, RENDER_AT_STEP };

struct render_request {
    const struct canary *canary;
    const cJSON *object;  /* the same in the API: its metadata counts */
    struct given_objects objects; /* the target, source Ingresses or ApisixRoutes */
    enum render_at at;
    int64_t number;
    struct deviations deviations;
    const char *ingress_class;
    /*
     * The workload copies (primary Deployment or DaemonSet, its autoscaler, ConfigMaps and
     * Secrets): appends them to the list. `target` may be NULL. NULL = none are rendered.
     */
    int (*workload)(void *self, const struct canary *canary, const cJSON *object,
                    const cJSON *target, const struct given_objects *objects, cJSON *list,
                    struct strbuf *reterr_text);
    void *workload_self;
    bool *ret_may_stop; /* is set if a loss would stop this Canary; may be NULL */
};

/*
 * The objects in the order in which they would be created, as they stand at that step. Returns 0
 * and a list that the caller frees; or -Exxx and the text of what is wrong (a step that does not
 * exist: -ERANGE).
 */
int render_objects(const struct render_request *q, cJSON **ret_list, struct strbuf *reterr_text);

/*
 * Is there nothing in a Canary that a router refuses? Then render_objects() never returns -EINVAL
 * for what the Canary says. False: who knows, and rendering tells.
 */
bool render_is_sure(const struct canary *canary);

/*
 * Where the traffic is after step `step` (from 1) of a Canary: weights and mirror as the rollout
 * sets them when every check passes. *ret_last is the number of steps. -ERANGE when there is no
 * such step.
 */
int render_step(const struct spec *s, int64_t step, struct routing *ret_routing, int64_t *ret_last);

#endif
