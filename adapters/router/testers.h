/*
 * adapters/router/testers.h — the rule of coalmine.dev/testers, for Istio and the Gateway API. It
 * is always there, in first place, and follows the weight. Private to adapters/router.
 */
#ifndef COALMINE_ROUTER_TESTERS_H
#define COALMINE_ROUTER_TESTERS_H

#include "adapters/router/build.h"

/*
 * Return the canary's weight for requests with the testers' header. It is 100 if the canary's
 * `weight` for other traffic is above 0, and otherwise 0.
 */
int64_t testers_weight(int64_t weight);
/*
 * Build the testers' header condition, as a list like analysis.match. Returns NULL if the Canary
 * lacks the annotation. The caller frees the list.
 */
cJSON *testers_match(const struct spec *spec);
/* Does this rule of an HTTPRoute, a GRPCRoute or a VirtualService match the testers' header? */
bool testers_own_rule(const struct spec *spec, const cJSON *rule);
/* Does a testers' rule in `rules` have other weights than the canary's `weight` calls for? */
bool testers_are_astray(const struct call *c, const cJSON *rules, int64_t weight);

#endif
