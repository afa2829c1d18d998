/*
 * adapters/metrics/providers/azure.h — a token of Microsoft Entra for an Azure Monitor workspace.
 *
 * A Secret with clientId, tenantId and clientSecret names a service principal. Otherwise the pod's
 * workload identity logs in, as the Secret's two IDs or as those of the environment. The metadata
 * service of a machine is never asked.
 */
#ifndef COALMINE_METRICS_AZURE_H
#define COALMINE_METRICS_AZURE_H

#include "adapters/metrics/providers/oauth.h"

/* Is `host` an Azure Monitor workspace? It must be in lower case and without a port. */
bool azure_is_workspace(const char *host);
/* Check the Azure keys of the provider's Secret. Returns NULL, or what is wrong with them. */
const char *azure_check_secret(const struct metric_provider *p, struct arena *arena);
/*
 * Set o->token to a cached or new Entra token. A workspace's `host` selects its cloud, and any
 * other host the public cloud. Returns NULL, or why there is no token.
 */
const char *azure_find_token(struct oauth *o, const char *host);

#endif
