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
 * Check in one gateway's `conditions` whether it accepts the route. `route` is the whole object.
 * `label` and `gateway` name the route and the gateway in messages.
 *   0                 no condition refuses the route
 *   -EAGAIN           the gateway has not evaluated the newest generation yet
 *   ROUTER_REFUSED    the gateway refuses it; the call's error quotes the gateway
 * A condition without observedGeneration may be out of date. Its acceptance counts at once, but its
 * refusal counts only after the route is unchanged for an interval (router_options.just_written).
 */
int route_status_read(struct call *c, const cJSON *route, const struct route_verdict *verdicts,
                      const cJSON *conditions, const char *label, const char *gateway);

/*
 * route_status_of_parents() checks that all parents accept an HTTPRoute or GRPCRoute, and
 * route_status_of_proxy() that Contour accepts an HTTPProxy. Both return 0, ROUTER_REFUSED, or
 * -EAGAIN while the status is out of date or undecided. With `must_answer`, a missing status or an
 * orphaned HTTPProxy gives ROUTER_UNANSWERED.
 */
int route_status_of_parents(struct call *c, const cJSON *route, const char *kind, bool must_answer);
int route_status_of_proxy(struct call *c, const cJSON *proxy, bool must_answer);

#endif
