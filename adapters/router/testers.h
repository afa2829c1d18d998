/*
 * adapters/router/testers.h — the rule of coalmine.dev/testers, for Istio and the Gateway API. It
 * is always there, in first place, and follows the weight. Private to adapters/router.
 */
#ifndef COALMINE_ROUTER_TESTERS_H
#define COALMINE_ROUTER_TESTERS_H

#include "adapters/router/build.h"

/*
 * Return the canary's weight for requests with the header that coalmine.dev/testers names. It is
 * 100 if the canary's `weight` for other traffic is above 0, and otherwise 0.
 */
int64_t testers_weight(int64_t weight);
/*
 * Build a list like analysis.match for the header in the annotation coalmine.dev/testers. Returns
 * NULL if the Canary lacks that annotation. The caller frees the list.
 */
cJSON *testers_match(const struct spec *spec);
/* Does this Gateway API or Istio rule match on the header that coalmine.dev/testers names? */
bool testers_own_rule(const struct spec *spec, const cJSON *rule);
/*
 * Does a rule for the header in coalmine.dev/testers have wrong weights? It must send all its
 * requests to the canary if `weight` is above 0, and otherwise to the primary.
 */
bool testers_are_astray(const struct call *c, const cJSON *rules, int64_t weight);

#endif
