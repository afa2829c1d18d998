#include "adapters/metrics/providers/refusal.h"

#include <errno.h>
#include <string.h>

#include "adapters/metrics/providers/provider_int.h"
#include "adapters/metrics/providers/types.h"

#define KEYS_MAX 16

/*
 * Fill `secret` with a dummy value for every key of this provider type, and return the count. The
 * real Secret is read only when the source is queried.
 */
static size_t fill_secret(const char *type, struct metric_secret *secret)
{
    size_t count = 0;

    for (const struct provider_entry *e = metric_providers; e->type; e++) {
        const struct provider_key *k = strcmp(e->type, type) == 0 ? e->ops->keys : NULL;

        for (; k && k->name && count < KEYS_MAX; k++)
            secret[count++] = (struct metric_secret){k->name, "1"};
    }
    return count;
}

static const char *try_request(const struct metric_provider_spec *spec, const char *query,
                               struct arena *arena)
{
    struct metric_secret secret[KEYS_MAX];
    struct metric_provider_spec whole = {.type = spec->type,
                                         .address = spec->address,
                                         .region = spec->region,
                                         .insecure_skip_verify = spec->insecure_skip_verify,
                                         .environment = spec->environment,
                                         .interval = "1m",
                                         .has_secret = true,
                                         .secret = secret,
                                         .secret_count = fill_secret(spec->type, secret)};
    struct metric_provider *p;
    struct http_request req;
    const char *why = NULL;

    if (strcmp(spec->type, "externalmetrics") == 0)
        whole.address = "http://cluster"; /* the operator's own, where none is given */
    p = metric_provider_new(arena, &whole, &why);
    if (!p || !query)
        return why;
    return metric_provider_request(p, query, 0, arena, &req, &why) == -EINVAL ? why : NULL;
}

const char *metric_refusal(const struct metric_provider_spec *spec, const char *query,
                           struct arena *arena)
{
    struct arena *scratch = arena_new(QUERY_SCRATCH_BYTES);
    const char *why = scratch ? try_request(spec, query, scratch) : NULL;

    why = why ? provider_text(arena, "%s", why) : NULL;
    arena_free(scratch);
    return why;
}

const char *metric_gather_refusal(const char *type, const char *query)
{
    if (!metric_type_is_promql(type))
        return "a judge with gather needs the provider prometheus";
    return strstr(query, "interval") ? NULL : GATHER_NEEDS_INTERVAL;
}
