/*
 * adapters/router/route_status.h — what a gateway says of a route, for every kind of route that has
 * conditions in its status. Private to adapters/router.
 */
#ifndef COALMINE_ROUTER_ROUTE_STATUS_H
#define COALMINE_ROUTER_ROUTE_STATUS_H

#include "adapters/router/build.h"

/* One type of route condition, and the status with which it refuses the route. */
struct route_verdict {
    const char *type, *no; /* "Accepted", "False" */
    bool wait; /* the route counts only after this condition has seen the newest version */
};
extern const struct route_verdict route_verdicts_gateway[];
extern const struct route_verdict route_verdicts_contour[];

/*
 * Read the conditions of one gateway. `route` is the whole object, `label` names it in texts, and
 * `gateway` names who speaks.
 *   0                 nothing speaks against the route
 *   -EAGAIN           the newest version has not been judged yet
 *   ROUTER_REFUSED    the gateway refuses it; the call's error quotes the gateway
 * A condition without observedGeneration may be about an earlier version. A yes counts as a yes,
 * and a no counts only when the route has stood for an interval (router_options.just_written).
 */
int route_status_read(struct call *c, const cJSON *route, const struct route_verdict *verdicts,
                      const cJSON *conditions, const char *label, const char *gateway);

/*
 * Run route_status_read() for all parents of an HTTPRoute or GRPCRoute, or for an HTTPProxy. With
 * `must_answer`, a missing status gives ROUTER_UNANSWERED.
 */
int route_status_of_parents(struct call *c, const cJSON *route, const char *kind, bool must_answer);
int route_status_of_proxy(struct call *c, const cJSON *proxy, bool must_answer);

#endif
