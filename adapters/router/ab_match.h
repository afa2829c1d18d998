/*
 * adapters/router/ab_match.h — who reaches the canary in an A/B test, the same for every provider.
 * Private to adapters/router.
 *
 * Each entry of analysis.match is an alternative, and all conditions of one entry must hold. The
 * conditions of the service itself hold as well.
 */
#ifndef COALMINE_ROUTER_AB_MATCH_H
#define COALMINE_ROUTER_AB_MATCH_H

#include "adapters/router/build.h"

/* Check that no entry of analysis.match is empty, and that the provider can match at least one.
 * Otherwise all traffic would go to the canary. Returns 0, or the code of the call's error. */
int ab_match_check(struct call *c);

/* Merge a condition of the A/B test into a copy of an entry of spec.service.match. Both are in
 * Istio's form. If both name the same header, the condition wins. The caller frees the result. */
cJSON *ab_match_join(const cJSON *condition, const cJSON *service);

#endif
