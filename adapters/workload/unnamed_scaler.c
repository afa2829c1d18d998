/* An HPA of the target that the Canary does not name. Without a copy, production would not scale.
 */
#include <stdlib.h>
#include <string.h>

#include "adapters/base/object.h"
#include "adapters/manifest/in_place.h"
#include "adapters/workload/policies.h"

bool canary_may_adopt_scaler(const cJSON *canary)
{
    const cJSON *spec = json_get(canary, "spec");

    return json_is_empty(json_get(spec, "autoscalerRef")) &&
           strcmp(json_text(json_get(spec, "targetRef"), "kind"), "Deployment") == 0 &&
           json_get(object_annotations(canary), "coalmine.dev/replicas") == NULL &&
           !canary_asks_in_place(canary);
}

bool hpa_scales(const cJSON *hpa, const char *deployment)
{
    const cJSON *ref = json_at(hpa, "spec", "scaleTargetRef", NULL);

    return strcmp(json_str_or(ref, "kind", "Deployment"), "Deployment") == 0 &&
           strcmp(json_text(ref, "name"), deployment) == 0;
}

/* An Object or External metric names its series, so its copy might measure the wrong pods. */
static bool measures_own_pods(const cJSON *hpa)
{
    const cJSON *metric;

    cJSON_ArrayForEach(metric, json_at(hpa, "spec", "metrics", NULL))
    {
        if (json_get(metric, "object") != NULL || json_get(metric, "external") != NULL)
            return false;
    }
    return true;
}

/* Name the autoscaler that the Canary must refer to. KEDA's HPA stands for its ScaledObject. */
static void add_loss(struct losses *losses, const cJSON *hpa, const char *target,
                     const char *caution)
{
    const cJSON *owner = controller_of(hpa);
    const bool is_keda = strcmp(json_text(owner, "kind"), RESOURCE_SCALED_OBJECT.kind) == 0;
    const struct resource *r = is_keda ? &RESOURCE_SCALED_OBJECT : &RESOURCE_HPA;
    const char *name = is_keda ? json_text(owner, "name") : object_name(hpa);

    losses_add(losses, LOSS_STOPS, SCALER_REASON,
               "%s %s scales %s but not its primary: %sadd spec.autoscalerRef: {apiVersion: %s/%s, "
               "kind: %s, name: %s}",
               r->kind, name, target, is_keda ? "" : caution, r->group, r->version, r->kind, name);
}

/* Would a first copy of the HPA take pods from the primary, however busy they are? */
static bool would_shrink(const cJSON *hpas, const cJSON *source, int64_t primary_pods)
{
    char *copy = build_join(object_name(source), PRIMARY_SUFFIX);
    bool has_copy = false;

    for (const cJSON *hpa = hpas->child; hpa != nullptr; hpa = hpa->next)
        has_copy |= strcmp(object_name(hpa), copy) == 0;
    free(copy);
    return !has_copy && json_int(json_get(source, "spec"), "maxReplicas", INT64_MAX) < primary_pods;
}

const char *unnamed_scaler_choose(const cJSON *hpas, const char *target, int64_t primary_pods,
                                  struct losses *losses)
{
    char *primary = build_join(target, PRIMARY_SUFFIX);
    const cJSON *first = NULL;
    size_t count = 0;
    bool primary_has_own = false;

    for (const cJSON *hpa = hpas->child; hpa != NULL; hpa = hpa->next) {
        primary_has_own |= hpa_scales(hpa, primary) && !object_has_canary(hpa);
        if (!hpa_scales(hpa, target))
            continue;
        count++;
        if (first == NULL || strcmp(object_name(hpa), object_name(first)) < 0)
            first = hpa;
    }
    free(primary);
    if (first == NULL || primary_has_own)
        return NULL;
    if (count > 1)
        add_loss(losses, first, target, "keep one of its autoscalers, and ");
    else if (!measures_own_pods(first))
        add_loss(losses, first, target, "check that its metrics also fit the primary, and ");
    else if (controller_of(first) != NULL)
        add_loss(losses, first, target, "");
    else if (would_shrink(hpas, first, primary_pods))
        losses_add(losses, LOSS_ALERTS, SCALER_REASON,
                   "%s %s scales %s but not its primary, which has more pods than its maxReplicas: "
                   "raise that, or give the primary an autoscaler of its own",
                   RESOURCE_HPA.kind, object_name(first), target);
    else
        return object_name(first);
    return NULL;
}

void unnamed_scaler_expect_keda(cJSON *hpas, const cJSON *scaled_objects, const char *target)
{
    char *primary = build_join(target, PRIMARY_SUFFIX);

    for (const cJSON *scaled = scaled_objects->child; scaled != nullptr; scaled = scaled->next) {
        char *name = build_join("keda-hpa-", object_name(scaled));

        if (hpa_scales(scaled, primary) && !object_has_canary(scaled))
            build_set(hpas, name,
                      build_object("metadata", build_object("name", build_str(name), nullptr),
                                   "spec", build_copy(json_get(scaled, "spec")), nullptr));
        free(name);
    }
    free(primary);
}

cJSON *canary_with_scaler(const cJSON *canary, const char *hpa)
{
    cJSON *copy = build_own(build_copy(canary));

    build_set(build_child(copy, "spec"), "autoscalerRef",
              build_object("apiVersion", build_str("autoscaling/v2"), "kind",
                           build_str(RESOURCE_HPA.kind), "name", build_str(hpa), NULL));
    return copy;
}
