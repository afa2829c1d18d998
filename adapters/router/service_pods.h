/*
 * adapters/router/service_pods.h — each Service keeps the ports that its pods listen on.
 *
 * The Canary and the target say which ports the next version has, while the primary still runs the
 * last one. What a pod spec declares counts as what its pods listen on.
 */
#ifndef COALMINE_ROUTER_SERVICE_PODS_H
#define COALMINE_ROUTER_SERVICE_PODS_H

#include "adapters/base/json.h"
#include "adapters/base/strbuf.h"

struct call;

/* Pods that an earlier template made. */
enum old_pods { OLD_PODS_NONE, OLD_PODS_FEW, OLD_PODS_MOST };

struct service_pods {
    const cJSON *target, *primary; /* pod specs; NULL = there is no primary yet */
    enum old_pods old, old_in_target;
    /*
     * Only just before a promotion: the pod spec that the primary is about to get, and a copy of
     * the one that it has. A port that moves gets the same name in both.
     */
    cJSON *promoted, *named;
    bool can_roll; /* the primary can first replace its pods with those of `named` */
    /* Is the target another version than the primary? Asked only if no declared port decides. */
    bool (*differ)(void *self);
    void *self;

    /* Results. */
    struct strbuf kept; /* which port the primary keeps and why; the caller releases it */
    bool keeps;         /* a port differs from the wanted one */
    bool cuts;          /* no targetPort of a kept port fits both the primary and the target */
    bool needs_name;    /* the promotion must wait until all pods are those of `named` */
    bool moves; /* a port fits either the old or the new pods, so it must follow them closely */
};

/* ---- private to adapters/router ---- */

/*
 * Adjust the `ports` wanted for the canary's Service so that they fit the target's pods. `live` is
 * that Service, or NULL.
 */
void service_fit_canary(const struct call *c, cJSON *ports, const cJSON *live);
/*
 * Adjust the `ports` of the canary's Service so that the target's pods stay reachable while a
 * deploy replaces them. Call it after service_fit_canary().
 */
void service_follow_push(const struct call *c, cJSON *ports, const cJSON *live);
/*
 * Adjust the `ports` wanted for the primary's Service or the apex Service so that they fit the
 * primary's pods. `adopted` says that the user made the Service. Returns the deferred targetPort
 * changes for WAITING_ANNOTATION, or NULL if there are none. The caller frees the result.
 */
cJSON *service_fit_primary(const struct call *c, cJSON *ports, const cJSON *live, bool adopted);

/* {"80": [9090, 8080]}: the targetPort that waits, and the one that is kept. */
#define WAITING_ANNOTATION "coalmine.dev/waiting-ports"
/*
 * Return a Service's ports as its owner wants them, including the targetPort changes that are
 * deferred until a promotion. Unknown fields are dropped. The caller frees the list.
 */
cJSON *service_ports_meant(const struct call *c, const cJSON *service);
/* Return the targetPort that `port` keeps while another waits, or NULL. The caller frees it. */
cJSON *service_kept_target(const cJSON *service, const cJSON *port);

#endif
