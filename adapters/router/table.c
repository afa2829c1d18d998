#include "adapters/router/table.h"

#include <string.h>

#include "adapters/base/diag.h"
#include "adapters/router/build.h"
#include "adapters/router/features.h"

const struct provider_row provider_rows[] = {
#define PROVIDER_ROW(provider, match, id, features_id, queries)                                    \
    {provider, PROVIDER_##match, &router_##id, &features_##features_id, queries},
    ROUTERS(PROVIDER_ROW)
#undef PROVIDER_ROW
        {0},
};

static const struct provider_row *row_of(const char *provider)
{
    const struct provider_row *best = NULL;
    size_t best_len = 0;

    for (const struct provider_row *r = provider_rows; r->provider; r++) {
        size_t len;

        if (r->provider[0] != provider[0])
            continue;
        len = strlen(r->provider);
        if (strcmp(r->provider, provider) == 0)
            return r;
        if (r->match == PROVIDER_PREFIX && len > best_len &&
            strncmp(r->provider, provider, len) == 0) {
            best = r;
            best_len = len;
        }
    }
    return best;
}

const struct router *router_find(const char *provider)
{
    const struct provider_row *row = row_of(provider);

    return row ? row->router : &router_istio;
}

bool router_is_missing(const char *provider, const char **ret_near)
{
#define PROVIDER_NAME(name, match, id, features_id, queries) name,
    static const char *const names[] = {ROUTERS(PROVIDER_NAME) NULL};
#undef PROVIDER_NAME

    if (row_of(provider))
        return false;
    *ret_near = nearest_name(provider, strlen(provider), names);
    return true;
}

const struct provider_features *provider_features_find(const char *provider)
{
    const struct provider_row *row = provider ? row_of(provider) : NULL;

    return row ? row->features : NULL;
}
