/* adapters/router/istio_destination_rule.h — the DestinationRules of the primary and the canary. */
#ifndef COALMINE_ROUTER_ISTIO_DESTINATION_RULE_H
#define COALMINE_ROUTER_ISTIO_DESTINATION_RULE_H

#include "adapters/router/build.h"

/* Plan to create or update the DestinationRule of the Service `name`. Returns 0 or -Exxx. */
int istio_reconcile_destination_rule(struct call *c, const char *name);

#endif
