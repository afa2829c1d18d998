/*
 * adapters/metrics/cloud_store.h — the managed Prometheus stores of Google, Amazon and Azure: which
 * address is one, and how to log in there.
 *
 * Tenants write addresses, so the process's identity goes only to a store's own hosts over verified
 * HTTPS, or to a mock that the process's environment names. No redirect is followed.
 */
#ifndef COALMINE_METRICS_CLOUD_STORE_H
#define COALMINE_METRICS_CLOUD_STORE_H

#include "adapters/metrics/provider_int.h"

/* Whose store is at p->url? For Amazon's, it also sets p->spec.region. */
enum cloud cloud_store_find(struct metric_provider *p, struct arena *arena);
/* The `authorize` of a provider whose p->cloud may be set. */
const char *cloud_store_log_in(const struct metric_provider *p, const struct http_client *http,
                               const struct clock *clock, struct arena *arena,
                               struct metric_provider *ret_known);
/* Have a GET signed for Amazon's store, with the credentials that the login has put into `p`. */
void cloud_store_sign(const struct metric_provider *p, struct arena *arena,
                      struct http_request *req);

#endif
