/*
 * adapters/metrics/providers/google.h — a token for Google's APIs, in exchange for a service-account key:
 * that of the template's Secret, or of the file GOOGLE_APPLICATION_CREDENTIALS. Without a key the
 * metadata server gives one, which is only asked where the environment names it
 * (GCE_METADATA_HOST).
 */
#ifndef COALMINE_METRICS_GOOGLE_H
#define COALMINE_METRICS_GOOGLE_H

#include "adapters/metrics/providers/provider_int.h"

struct google_access {
    const char *token;
    const char *name;    /* under which it is kept, see tokens.h; NULL = it is not */
    const char *project; /* of the key, or of GOOGLE_CLOUD_PROJECT; "" = unknown */
};

/* `key`: the JSON of a service-account key, or NULL. NULL, or why there is no token. */
const char *google_find_access(const struct metric_provider *p, const struct http_client *http,
                               const char *key, int64_t now_ms, struct arena *arena,
                               struct google_access *ret_access);
/* The signed claim that is exchanged for a token; NULL with *reterr. */
const char *google_assertion(const char *mail, const char *key_id, const char *private_key,
                             const char *audience, int64_t now_ms, struct arena *arena,
                             const char **reterr);

#endif
