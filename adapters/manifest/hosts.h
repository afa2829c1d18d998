/* adapters/manifest/hosts.h — which requests a Canary takes at its gateways. */
#ifndef COALMINE_MANIFEST_HOSTS_H
#define COALMINE_MANIFEST_HOSTS_H

#include "adapters/yaml/node.h"

/*
 * The callback for each host that a Canary claims. `key` is a hash of gateway, host and match. If
 * two Canaries have the same key, one of them gets no requests.
 */
typedef void hosts_on_claim(void *ctx, uint64_t key, const char *host, const struct node *where);
/*
 * Call `on_claim` for each host of spec.service at each Istio or Gateway API gateway. Istio's
 * "mesh" gateway and a service with `delegation` are skipped.
 */
void hosts_claimed(const struct node *service, const char *provider, const char *own_ns,
                   hosts_on_claim *on_claim, void *ctx);

#endif
