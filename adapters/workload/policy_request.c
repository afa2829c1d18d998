/* Reads the inputs of policies_plan() from a Canary and its workloads. */
#include <string.h>

#include "adapters/base/object.h"
#include "adapters/base/words.h"
#include "adapters/workload/policies.h"

static const cJSON *pod_labels(const cJSON *workload)
{
    return json_at(pod_template_of(workload), "metadata", "labels", NULL);
}

static const cJSON *selector_of(const cJSON *workload)
{
    return json_at(workload, "spec", "selector", "matchLabels", NULL);
}

bool policy_provider_needs_rules(const char *provider)
{
    return strcmp(provider, "istio") == 0 || starts_with(provider, "gatewayapi");
}

struct policy_pods policy_pods_of(const char *ns, const cJSON *target, const cJSON *primary)
{
    return (struct policy_pods){.ns = ns,
                                .labels = {pod_labels(target), pod_labels(primary)},
                                .selector = selector_of(primary),
                                .target_selector = selector_of(target)};
}

void policy_request_init(struct policy_request *q, const struct canary *canary, const cJSON *target,
                         const cJSON *primary)
{
    const struct spec *spec = &canary->spec;
    const bool is_istio = strcmp(spec->provider, "istio") == 0;

    *q = (struct policy_request){
        .pods = policy_pods_of(spec->ns, target, primary),
        .is_new = primary == NULL,
        .target = spec->target_name,
        .apex = spec->is_worker ? nullptr : canary->objects.apex,
        .service = policy_provider_needs_rules(spec->provider) ? canary->objects.apex : NULL,
        .traffic_policy = is_istio ? canary->objects.service.traffic_policy : NULL,
        .replicas = json_int(json_get(primary ? primary : target, "spec"), "replicas", 1)};
}

bool policy_pods_of_primary(struct policy_pods *pods, struct arena *arena, const cJSON *target,
                            const cJSON *primary)
{
    pods->selector = selector_of(primary);
    for (const cJSON *l = build_members(pods->selector); l != NULL; l = l->next) {
        const char *value = json_text(pods->selector, l->string);
        const size_t len = policy_plain_length(value);

        if (value[len] != '\0' && !json_equal(l, json_get(selector_of(target), l->string))) {
            pods->key = l->string;
            pods->value = arena_strndup(arena, value, len);
            return pods->value != NULL;
        }
    }
    return false;
}
