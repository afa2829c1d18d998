#include "adapters/ui/pods.h"

#include <string.h>

#include "adapters/base/json_build.h"

/* "REASON: message", either of which may be missing. */
static const char *reason_of(struct arena *arena, const cJSON *state)
{
    const char *reason = json_text(state, "reason"), *message = json_text(state, "message");

    if (!*reason && !*message)
        return NULL;
    return arena_printf(arena, "%s%s%s", reason, *reason && *message ? ": " : "", message);
}

/* What holds one of the pod's containers: it waits, or it has ended. */
static const char *container_trouble(struct arena *arena, const cJSON *statuses)
{
    const char *why = NULL;

    for (const cJSON *s = statuses ? statuses->child : NULL; s && !why; s = s->next) {
        const cJSON *state = json_get(s, "state"), *ended = json_get(state, "terminated");

        if (json_get(state, "waiting"))
            why = reason_of(arena, json_get(state, "waiting"));
        else if (ended && json_int(ended, "exitCode", 0) != 0)
            why = arena_printf(arena, "%s ended with exit code %lld", json_text(s, "name"),
                               (long long)json_int(ended, "exitCode", 0));
    }
    return why;
}

const char *pod_trouble(struct arena *arena, const cJSON *pod)
{
    const cJSON *status = json_get(pod, "status"), *ready = condition_find(status, "Ready");
    const cJSON *scheduled = condition_find(status, "PodScheduled");
    const char *why = NULL;

    if (strcmp(json_text(ready, "status"), "True") == 0)
        return NULL;
    if (strcmp(json_text(scheduled, "status"), "False") == 0)
        why = reason_of(arena, scheduled);
    why = why ? why : container_trouble(arena, json_get(status, "initContainerStatuses"));
    why = why ? why : container_trouble(arena, json_get(status, "containerStatuses"));
    why = why ? why : reason_of(arena, ready);
    return why ? why : "";
}

/* ---- which ---- */

struct looking {
    struct arena *arena;
    const char *name, *why;
};

static bool on_pod(void *ctx, cJSON *pod)
{
    struct looking *l = ctx;

    l->why = pod_trouble(l->arena, pod);
    if (l->why)
        l->name = arena_strdup(l->arena, json_text(json_get(pod, "metadata"), "name"));
    json_free(pod);
    return l->why == NULL;
}

/* "app=podinfo,tier=web" of the workload that is waited for; NULL when it cannot be read. */
static const char *selector_of(const struct outlook *o, struct kube_client *kube)
{
    const struct spec *spec = &o->canary.spec;
    const char *primary = arena_printf(o->arena, "%s-primary", spec->target_name);
    bool is_primary = primary && strstr(o->holder.sentence, primary);
    const struct resource *kind = target_traits(spec->target_kind)->resource;
    struct strbuf labels = STRBUF_INIT;
    struct kube_error error;
    cJSON *workload = NULL;
    const char *copy;

    if (kube_get(kube, kind, spec->ns, is_primary ? primary : spec->target_name, &workload,
                 &error) != 0)
        return NULL;
    for (const cJSON *l = build_members(json_at(workload, "spec", "selector", "matchLabels", NULL));
         l; l = l->next)
        if (cJSON_IsString(l))
            strbuf_addf(&labels, "%s%s=%s", labels.len ? "," : "", l->string, l->valuestring);
    copy = labels.len ? arena_strdup(o->arena, strbuf_str(&labels)) : NULL;
    strbuf_release(&labels);
    json_free(workload);
    return copy;
}

void pods_find_holder(struct outlook *o, struct kube_client *kube)
{
    struct looking l = {.arena = o->arena};
    struct kube_list_options options = {0};
    struct kube_error error;

    if (!kube || o->holder.kind != HOLDER_PODS || !o->holder.sentence ||
        !target_traits(o->canary.spec.target_kind)->has_template)
        return;
    options.label_selector = selector_of(o, kube);
    if (!options.label_selector ||
        kube_list(kube, &RESOURCE_POD, o->canary.spec.ns, &options, on_pod, &l, NULL, &error) != 0)
        return;
    if (!l.why)
        return;
    o->holder.name = l.name;
    o->holder.answer = *l.why ? l.why : NULL;
    o->holder.sentence =
        arena_printf(o->arena, "pod %s is not ready%s%s", l.name, *l.why ? ": " : "", l.why);
}
