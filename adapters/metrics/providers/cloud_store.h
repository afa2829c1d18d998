/*
 * adapters/metrics/providers/cloud_store.h — the managed Prometheus stores of Google, Amazon and Azure: which
 * address is one, and how to log in there.
 *
 * Tenants write addresses, so the process's identity goes only to a store's own hosts over verified
 * HTTPS, or to a mock that the process's environment names. No redirect is followed.
 */
#ifndef COALMINE_METRICS_CLOUD_STORE_H
#define COALMINE_METRICS_CLOUD_STORE_H

#include "adapters/metrics/providers/provider_int.h"

/*
 * Find out which cloud's managed Prometheus is at p->url. Also overwrite p->spec.region, with the
 * region for Amazon and with NULL otherwise.
 */
enum cloud cloud_store_find(struct metric_provider *p, struct arena *arena);
/*
 * Get the credentials for p->cloud, if it is set, and put them into `ret_known`. This implements a
 * provider's `authorize`. Returns NULL, or why it failed.
 */
const char *cloud_store_log_in(const struct metric_provider *p, const struct http_client *http,
                               const struct clock *clock, struct arena *arena,
                               struct metric_provider *ret_known);
/* Set up a GET to be signed for Amazon, with the credentials from cloud_store_log_in() in `p`. */
void cloud_store_sign(const struct metric_provider *p, struct arena *arena,
                      struct http_request *req);

#endif
