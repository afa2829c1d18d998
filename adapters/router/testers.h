/*
 * adapters/router/testers.h — the rule of coalmine.dev/testers, for Istio and the Gateway API. It
 * is always there, in first place, and follows the weight. Private to adapters/router.
 */
#ifndef COALMINE_ROUTER_TESTERS_H
#define COALMINE_ROUTER_TESTERS_H

#include "adapters/router/build.h"

/* The canary's weight in that rule, while it has `weight` for everybody else. */
int64_t testers_weight(int64_t weight);
/* The condition, as a list like analysis.match; the caller's. NULL without the annotation. */
cJSON *testers_match(const struct spec *spec);
/* Is this a rule of an HTTPRoute, a GRPCRoute or a VirtualService that asks for the header? */
bool testers_own_rule(const struct spec *spec, const cJSON *rule);
/* Does one of their rules in this list lead elsewhere than the canary's `weight` says? */
bool testers_are_astray(const struct call *c, const cJSON *rules, int64_t weight);

#endif
