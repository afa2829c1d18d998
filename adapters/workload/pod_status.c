#include "adapters/workload/pod_status.h"

#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/base/object_plan.h"
#include "adapters/base/time.h"

const char *pod_selector(struct arena *arena, const cJSON *workload)
{
    const cJSON *labels = json_at(workload, "spec", "selector", "matchLabels", NULL);
    struct strbuf text = STRBUF_INIT;
    const char *copy;

    for (const cJSON *l = build_members(labels); l; l = l->next) {
        if (cJSON_IsString(l))
            strbuf_addf(&text, "%s%s=%s", text.len ? "," : "", l->string, l->valuestring);
    }
    copy = text.len ? arena_strdup(arena, strbuf_str(&text)) : NULL;
    strbuf_release(&text);
    return copy;
}

const char *pod_selector_of_both(struct arena *arena, const cJSON *a, const cJSON *b)
{
    const cJSON *others = json_at(b, "spec", "selector", "matchLabels", NULL);
    struct strbuf text = STRBUF_INIT;
    const char *copy;

    for (const cJSON *l = build_members(json_at(a, "spec", "selector", "matchLabels", NULL)); l;
         l = l->next) {
        const char *other = json_str(others, l->string), *comma = text.len ? "," : "";

        if (!cJSON_IsString(l) || other == NULL)
            continue;
        if (strcmp(l->valuestring, other) == 0)
            strbuf_addf(&text, "%s%s=%s", comma, l->string, other);
        else
            strbuf_addf(&text, "%s%s in (%s,%s)", comma, l->string, l->valuestring, other);
    }
    copy = text.len ? arena_strdup(arena, strbuf_str(&text)) : NULL;
    strbuf_release(&text);
    return copy;
}

/* ---- whose pod it is ---- */

/*
 * Is `set` the name of a ReplicaSet of `deployment`? Kubernetes names a ReplicaSet
 * "DEPLOYMENT-HASH", and labels its pods with the hash. So the operator needs no permission to read
 * ReplicaSets.
 */
static bool is_replica_set_of(const char *set, const char *deployment, const char *hash)
{
    size_t len = strlen(deployment);

    return *hash != '\0' && strncmp(set, deployment, len) == 0 && set[len] == '-' &&
           strcmp(set + len + 1, hash) == 0;
}

bool pod_belongs_to(const cJSON *pod, const cJSON *workload)
{
    const cJSON *owner = controller_of(pod), *metadata = json_get(workload, "metadata");
    const char *hash = json_text(json_at(pod, "metadata", "labels", NULL), "pod-template-hash");

    if (strcmp(json_text(owner, "kind"), "ReplicaSet") == 0 &&
        strcmp(json_text(workload, "kind"), "ReplicaSet") != 0)
        return strcmp(json_text(workload, "kind"), "DaemonSet") != 0 &&
               is_replica_set_of(json_text(owner, "name"), json_text(metadata, "name"), hash);
    return json_str(owner, "uid") &&
           strcmp(json_text(owner, "uid"), json_text(metadata, "uid")) == 0;
}

/* ---- how it is ---- */

bool pod_is_ready(const cJSON *pod)
{
    return strcmp(json_text(condition_find(json_get(pod, "status"), "Ready"), "status"), "True") ==
           0;
}

int64_t pod_ready_since_ms(const cJSON *pod)
{
    const cJSON *ready = condition_find(json_get(pod, "status"), "Ready");

    return pod_is_ready(pod) ? json_time(ready, "lastTransitionTime") : 0;
}

bool pod_ends(const cJSON *pod)
{
    const char *phase = json_text(json_get(pod, "status"), "phase");

    return json_at(pod, "metadata", "deletionTimestamp", NULL) != NULL ||
           strcmp(phase, "Failed") == 0 || strcmp(phase, "Succeeded") == 0;
}

const char *pod_template_hash(const cJSON *pod)
{
    const cJSON *labels = json_at(pod, "metadata", "labels", NULL);

    return json_str_or(labels, "pod-template-hash", json_text(labels, "controller-revision-hash"));
}

/* ---- why a pod is not ready ---- */

/*
 * Format a state or condition as "REASON: message". Either part may be missing. Returns NULL if
 * both are.
 */
static const char *reason_of(struct arena *arena, const cJSON *state)
{
    const char *reason = json_text(state, "reason"), *message = json_text(state, "message");

    if (!*reason && !*message)
        return NULL;
    return arena_printf(arena, "%s%s%s", reason, *reason && *message ? ": " : "", message);
}

/* Describe the first container in `statuses` that is waiting or has failed, or return NULL. */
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

    if (pod_is_ready(pod))
        return NULL;
    if (strcmp(json_text(scheduled, "status"), "False") == 0)
        why = reason_of(arena, scheduled);
    why = why ? why : container_trouble(arena, json_get(status, "initContainerStatuses"));
    why = why ? why : container_trouble(arena, json_get(status, "containerStatuses"));
    why = why ? why : reason_of(arena, ready);
    return why ? why : "";
}
