/*
 * adapters/router/router.h — what a Canary means for a mesh, an ingress or a gateway.
 *
 * A router is a set of pure object builders. It reads the objects it needs and answers with a plan
 * of writes (base/object_plan.h); it performs nothing, reads no clock, and draws random letters
 * (session cookies) only from the source it is handed. The operator, the renderer and the tests
 * drive the same builders.
 *
 * One file per provider in this folder. Source: Flagger 1.44, pkg/router.
 */
#ifndef COALMINE_ROUTER_ROUTER_H
#define COALMINE_ROUTER_ROUTER_H

#include <errno.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "adapters/base/json.h"
#include "adapters/base/object_plan.h"
#include "adapters/base/resource.h"
#include "adapters/base/strbuf.h"
#include "adapters/manifest/canary.h"
#include "engine/deviation.h"

/* Percent of the traffic for each version, and whether requests are mirrored to the canary. */
struct routing {
    int64_t primary, canary;
    bool mirror;
};

struct service_pods;

struct router_options {
    bool set_owner_references;
    const char *ingress_class;              /* Contour; NULL or "" = none */
    const cJSON *apex_selector;             /* if a release moves it; NULL = the primary's */
    const char *ingress_annotations_prefix; /* nginx; NULL = "nginx.ingress.kubernetes.io" */
    const char *selector_label; /* label key that selects the target's pods; NULL = "app" */
    const char *selector_value; /* its value on the target; NULL = the target's name */
    /* Selectors of the pods of each; NULL = by that label alone. */
    const cJSON *to_canary, *to_primary;
    bool ignore_match; /* the primary has no pods, so the weights count for everybody */
    bool old_kuma; /* it takes no routes in a Canary's namespace: TrafficRoutes are written */
    /* The route may have changed less than an interval ago, so what is said of it may be old. */
    bool just_written;
    int64_t now_ms;      /* Knative: the wall time, to tell how long a revision has been idle */
    bool keep_selectors; /* no pod of the primary serves yet: existing Services stay with theirs */
    /* {labels, annotations} to use in place of spec.service.apex (service.h says why); NULL = as in
     * the spec */
    const cJSON *apex_metadata;
    struct service_pods *pods; /* behind the Services; NULL = their ports are as the Canary says */
    struct deviations deviations;
    uint64_t (*random)(void *self); /* 64 random bits; needed only where cookies are made */
    void *random_self;
    /*
     * List the objects of a kind that the cluster may lack, in `ns` or everywhere if that is NULL.
     * The caller frees the list. If this is NULL, there are none.
     */
    cJSON *(*list)(void *self, const struct resource *kind, const char *ns);
    void *list_self;
};

struct router;

/*
 * The router of a provider string (spec.provider, or the process-wide default when that is empty).
 * Flagger takes Istio for an unknown string, and so does this.
 */
const struct router *router_find(const char *provider);
/* Is it such an unknown one? Then *ret_near is the provider that may be meant, or NULL. */
bool router_is_missing(const char *provider, const char **ret_near);
/* Whether reconcile comes before the primary workload exists (App Mesh injects its sidecars
 * then). */
bool router_reconciles_first(const char *provider);

/* What every call borrows. */
struct router_request {
    const struct canary *canary; /* what the Canary says */
    const cJSON *object;         /* the same in the API: its metadata and status count */
    const struct router_options *options;
    const struct object_reader *world;
};

/*
 * The code of router_get() when the gateway refuses the route as it stands: its requests get
 * errors. The error quotes the gateway. Also when the route cannot carry out the strategy.
 */
#define ROUTER_REFUSED (-ENOEXEC)
/* The code of router_review() when no gateway has said that it serves the route. */
#define ROUTER_UNANSWERED (-ENOMSG)
/* The code of router_review() when callers in the mesh do not follow the route. */
#define ROUTER_BYPASSED (-ENOLINK)

/*
 * The calls of the contract. Each clears `ret_plan`, which the caller releases, and returns
 * its code. router_get() makes no writes; *ret_routing is set only when it returns 0 or
 * ROUTER_REFUSED.
 */
int router_reconcile(const struct router_request *q, struct object_plan *ret_plan);
int router_get(const struct router_request *q, struct routing *ret_routing,
               struct object_plan *ret_plan);
int router_set(const struct router_request *q, const struct routing *routing,
               struct object_plan *ret_plan);
/* Give the canary this weight, and change nothing else of what is there: lead_back.c. */
int router_set_weight(const struct router_request *q, int64_t canary, struct object_plan *ret_plan);
int router_finalize(const struct router_request *q, struct object_plan *ret_plan);
/* Delete the canary Ingress that the operator has made for the Canary's ingressRef, if any. */
int router_drop_ingress(const struct router_request *q, struct object_plan *ret_plan);
/* Delete the canary Ingress of provider nginx, if it is idle and for another controller. */
int router_drop_idle_ingress(const struct router_request *q, struct object_plan *ret_plan);
/*
 * If the plan of router_reconcile() or router_finalize() moves users to another Service, turn it
 * into the next stage of that move (stages.c) and return true. Then write it, give the proxies time
 * to follow, and plan again. At most ROUTER_STAGES come before the last write.
 */
bool router_stage(const struct router_request *q, struct object_plan *plan);
#define ROUTER_STAGES 2

/* These make no writes (review.c). */
/* May a new Canary begin? Not if its route cannot work, or would replace one that does more. */
int router_may_take_over(const struct router_request *q, struct object_plan *ret_plan);
/* -EEXIST if its route bypasses authentication in the metadata of its Service (auth_metadata.h). */
int router_keeps_auth(const struct router_request *q, struct object_plan *ret_plan);
/* Is the route in use? -EINVAL if it cannot be written, or one of the three codes above. */
int router_review(const struct router_request *q, struct object_plan *ret_plan);

#endif
