#include "adapters/manifest/defaults.h"

#include <stdlib.h>
#include <string.h>

#include "adapters/base/json_build.h"

#define INTERVAL_MS 60000
#define INTERVAL_LEAST_MS 10000
#define NAME_MAX_IN_PATH 60

const struct node *canary_analysis(const struct node *spec, const char **ret_name)
{
    static const char *const names[] = {CANARY_ANALYSIS, CANARY_ANALYSIS_ALIAS};

    for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++) {
        const struct node *analysis = node_get(spec, names[i]);

        if (analysis && analysis->kind != NODE_NULL) {
            if (ret_name)
                *ret_name = names[i];
            return analysis;
        }
    }
    return NULL;
}

/* The member that a path goes on with; names may have dots, so the longest one counts. */
static const struct node *next_place(const struct node *map, const char **path)
{
    const struct node *found = NULL;
    size_t longest = 0;

    for (size_t i = 0; map->kind == NODE_MAP && i < map->u.map.count; i++) {
        const struct member *m = &map->u.map.members[i];
        size_t len = m->key_len < NAME_MAX_IN_PATH ? m->key_len : NAME_MAX_IN_PATH;

        if (len <= longest || strncmp(*path + 1, m->key, len) != 0 ||
            strchr(".[", (*path)[1 + len]) == NULL)
            continue;
        longest = len;
        found = m->value;
    }
    *path += 1 + longest;
    return found;
}

const struct node *canary_place(const struct node *root, const char *path)
{
    static const char analysis[] = ".spec." CANARY_ANALYSIS;
    const struct node *at = root, *next = canary_analysis(node_get(root, "spec"), NULL);

    if (next != NULL && strncmp(path, analysis, strlen(analysis)) == 0)
        path += strlen(analysis);
    else
        next = root;
    while (next != NULL) {
        at = next;
        if (*path == '[') {
            char *end;
            size_t i = strtoul(path + 1, &end, 10);

            next = at->kind == NODE_LIST && i < at->u.list.count ? at->u.list.items[i] : NULL;
            path = end + 1;
        } else {
            next = *path ? next_place(at, &path) : NULL;
        }
    }
    return at;
}

const cJSON *canary_analysis_json(const cJSON *spec)
{
    const cJSON *analysis = json_get(spec, CANARY_ANALYSIS);

    if (analysis == NULL || cJSON_IsNull(analysis))
        analysis = json_get(spec, CANARY_ANALYSIS_ALIAS);
    return analysis == NULL || cJSON_IsNull(analysis) ? NULL : analysis;
}

void canary_normalise(cJSON *spec)
{
    const cJSON *alias = json_get(spec, CANARY_ANALYSIS_ALIAS);

    if (alias == NULL)
        return;
    if (canary_analysis_json(spec) == alias)
        build_set(spec, CANARY_ANALYSIS, build_copy(alias));
    json_remove(spec, CANARY_ANALYSIS_ALIAS);
}

const char *canary_guess_provider(const struct node *spec)
{
    const struct node *service = node_get(spec, "service");

    if (node_get(service, "gatewayRefs"))
        return "gatewayapi:v1";
    if (node_get(spec, "ingressRef"))
        return "nginx";
    if (node_get(spec, "routeRef"))
        return "apisix";
    if (node_get(spec, "upstreamRef"))
        return "gloo";
    return node_get(service, "meshName") ? "appmesh" : CANARY_PROVIDER;
}

const char *canary_namespace(const char *ns)
{
    return ns && *ns ? ns : "default";
}

ms_t canary_interval(bool is_duration, ms_t ms)
{
    if (!is_duration)
        return INTERVAL_MS;
    return ms < INTERVAL_LEAST_MS ? INTERVAL_LEAST_MS : ms;
}

int32_t canary_threshold(int64_t threshold)
{
    return threshold <= 0 ? 1 : threshold > INT32_MAX ? INT32_MAX : (int32_t)threshold;
}

const char *canary_hook_type(const char *type)
{
    return *type ? type : hook_type_name(HOOK_ROLLOUT);
}

const char *canary_named_or_target(const char *name, const char *target)
{
    return name && *name ? name : target;
}

enum scaler_kind canary_scaler_kind(const char *kind)
{
    return strcmp(kind, "HorizontalPodAutoscaler") == 0 ? SCALER_HPA
           : strcmp(kind, "ScaledObject") == 0          ? SCALER_KEDA
                                                        : SCALER_NONE;
}
