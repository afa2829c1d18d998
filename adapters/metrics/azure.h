/*
 * adapters/metrics/azure.h — a token of Microsoft Entra for an Azure Monitor workspace.
 *
 * A Secret with clientId, tenantId and clientSecret names a service principal. Otherwise the pod's
 * workload identity logs in, as the Secret's two IDs or as those of the environment. The metadata
 * service of a machine is never asked.
 */
#ifndef COALMINE_METRICS_AZURE_H
#define COALMINE_METRICS_AZURE_H

#include "adapters/metrics/oauth.h"

/* Is this host, in small letters and without a port, that of a workspace? */
bool azure_is_workspace(const char *host);
/* NULL, or what is wrong with the keys of the provider's Secret. */
const char *azure_check_secret(const struct metric_provider *p, struct arena *arena);
/* `host` selects the cloud; any other than a workspace's means the public one. As oauth_ask(). */
const char *azure_find_token(struct oauth *o, const char *host);

#endif
