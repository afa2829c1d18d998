/* Which autoscaler a Canary has. This repeats the manual, and shares no code with the operator. */
#include <stdio.h>
#include <string.h>

#include "adapters/base/object.h"
#include "testbed/story/rules_parts.h"

struct unnamed_hpas {
    const struct stage *s;
    const char *target;
    size_t count;                /* of the target's HPAs */
    const cJSON *last, *copied;  /* of those; `copied` has a copy */
    bool primary_has_users_own;
};

static const cJSON *get_scaler(const struct stage *s, const char *name, const char *suffix)
{
    char whole[300];

    snprintf(whole, sizeof whole, "%s%s", name, suffix);
    return story_get(s->k, "autoscaling", "horizontalpodautoscalers", whole);
}

static bool see_hpa(void *ctx, const cJSON *hpa)
{
    struct unnamed_hpas *u = ctx;
    const char *scales = json_text(json_at(hpa, "spec", "scaleTargetRef", NULL), "name");

    u->primary_has_users_own |=
        name_is_joined(scales, u->target, "-primary") && object_owners(hpa) == nullptr;
    if (strcmp(scales, u->target) != 0 || object_owners(hpa) != nullptr)
        return true;
    u->count++;
    u->last = hpa;
    if (get_scaler(u->s, object_name(hpa), "-primary") != nullptr)
        u->copied = hpa;
    return true;
}

/* Does the HPA measure its own pods, and allow as many as the primary has? */
static bool fits_primary(const struct unnamed_hpas *u, const cJSON *hpa)
{
    const cJSON *primary = stage_side(u->s, u->target, SIDE_PRIMARY);
    const cJSON *metric;

    cJSON_ArrayForEach(metric, json_at(hpa, "spec", "metrics", NULL))
    {
        if (json_get(metric, "object") != nullptr || json_get(metric, "external") != nullptr)
            return false;
    }
    return json_int(json_get(primary, "spec"), "replicas", 0) <=
           json_int(json_get(hpa, "spec"), "maxReplicas", 0);
}

const char *stage_scaler_name(const struct stage *s, const char *canary)
{
    const cJSON *object = stage_canary(s, canary);
    const cJSON *annotations = object_annotations(object);
    const char *named = json_text(json_at(object, "spec", "autoscalerRef", NULL), "name");
    struct unnamed_hpas u = {.s = s, .target = stage_target(object)};

    if (*named != '\0' || s->options.flagger > 0 ||
        json_get(annotations, "coalmine.dev/replicas") != nullptr ||
        strcmp(json_text(annotations, "coalmine.dev/in-place"), "true") == 0)
        return named;
    simkube_each(s->k, "autoscaling", "horizontalpodautoscalers", STORY_NS, see_hpa, &u);
    if (u.primary_has_users_own)
        return "";
    if (u.copied != nullptr)
        return object_name(u.copied);
    return u.count == 1 && fits_primary(&u, u.last) ? object_name(u.last) : "";
}

const cJSON *stage_scaler(const struct stage *s, const char *canary, enum story_side side)
{
    return get_scaler(s, stage_scaler_name(s, canary), side == SIDE_PRIMARY ? "-primary" : "");
}
