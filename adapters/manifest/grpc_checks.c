#include "adapters/manifest/grpc_checks.h"

#include <string.h>

#include "adapters/base/words.h"
#include "adapters/manifest/protocol.h"
#include "adapters/metrics/queries/builtin.h"
#include "adapters/metrics/queries/requests.h"

bool success_rate_misses_grpc(const struct spec *spec)
{
    const struct requests *named = builtin_named_series(spec);

    if (named && !named->proxy)
        return requests_has_only_http_status(named);
    return exporter_of_family(builtin_name(builtin_of(spec)))->misses_grpc;
}

static const char *metadata_of(const struct hook_spec *h, const char *name)
{
    for (uint32_t i = 0; i < h->metadata_count; i++)
        if (strcmp(h->metadata[i].name, name) == 0)
            return h->metadata[i].value;
    return NULL;
}

/* The load tester answers a background task before that task has made a call. */
static bool can_fail_version(const struct hook_spec *h)
{
    const char *type = or_default(metadata_of(h, "type"), "");
    const bool is_background = (*type == '\0' && metadata_of(h, "cmd")) ||
                               strcmp(type, "cmd") == 0 || strcmp(type, "ngrinder") == 0;

    return (h->type == HOOK_ROLLOUT || h->type == HOOK_PRE_ROLLOUT) && !is_background;
}

static bool has_own_query(const struct metric_spec *m)
{
    return m->template_name || (m->query && *m->query && !m->series);
}

bool canary_lacks_grpc_check(const struct node *canary, const struct spec *spec)
{
    const struct analysis_spec *a = &spec->analysis;
    bool has_success_rate = false;

    if (!deviates(spec, COUNTED_REQUESTS) || spec->skip_analysis || !canary_declares_grpc(canary))
        return false;
    for (uint32_t i = 0; i < a->hook_count; i++)
        if (can_fail_version(&a->hooks[i]))
            return false;
    for (uint32_t i = 0; i < a->metric_count; i++) {
        if (a->metrics[i].observe_only)
            continue;
        if (has_own_query(&a->metrics[i]))
            return false;
        has_success_rate = has_success_rate || metric_is_success_rate(&a->metrics[i]);
    }
    return has_success_rate && success_rate_misses_grpc(spec);
}
