#include "tests/support/keda.h"

#include <stdio.h>
#include <stdlib.h>

#include "adapters/base/json_build.h"

/* Return the replicas that a poll chooses for a workload that has `pods`. */
static int64_t poll_replicas(struct keda_loop *loop, const cJSON *spec, int64_t now_ms,
                             bool is_active, int64_t pods)
{
    const int64_t minimum = json_int(spec, "minReplicaCount", 0), awake = minimum ? minimum : 1;
    const bool may_sleep = minimum == 0 || json_get(spec, "idleReplicaCount");
    const int64_t cooled_ms =
        loop->was_active ? loop->active_ms + 1000 * json_int(spec, "cooldownPeriod", 300)
                         : loop->created_ms + 1000 * json_int(spec, "initialCooldownPeriod", 0);

    loop->poll_ms = now_ms + 1000 * json_int(spec, "pollingInterval", 30);
    if (is_active) {
        loop->was_active = true;
        loop->active_ms = now_ms;
    } else if (may_sleep) {
        return now_ms >= cooled_ms ? 0 : pods;
    }
    return pods < awake ? awake : pods;
}

static void scale(struct opworld *w, const char *name, int64_t pods)
{
    cJSON *patch = build_object("spec", build_object("replicas", build_int(pods), NULL), NULL);
    struct strbuf text = STRBUF_INIT;
    char path[120];

    (void)snprintf(path, sizeof path, "/apis/apps/v1/namespaces/test/deployments/%s", name);
    json_add_to(&text, patch);
    opworld_patch(w, path, strbuf_str(&text));
    strbuf_release(&text);
    json_free(patch);
}

void keda_step(struct opworld *w, struct keda_loop *loop, bool is_active)
{
    const cJSON *scaled = simkube_get(w->k, "keda.sh", "scaledobjects", "test", loop->name);
    const cJSON *metadata = json_get(scaled, "metadata"), *spec = json_get(scaled, "spec");
    const char *target = json_text(json_get(spec, "scaleTargetRef"), "name");
    const cJSON *deployment = simkube_get(w->k, "apps", "deployments", "test", target);
    const char *pause = json_str(json_get(metadata, "annotations"), KEDA_PAUSE);
    const int64_t pods = json_int(json_get(deployment, "spec"), "replicas", 1);
    const int64_t generation = json_int(metadata, "generation", 0);
    int64_t wanted = pods;

    if (!deployment || !loop->exists)
        *loop = (struct keda_loop){loop->name, deployment != NULL, .created_ms = w->now_ms};
    if (!deployment)
        return;
    if (pause)
        wanted = strtoll(pause, NULL, 10);
    else if (loop->is_paused || generation != loop->generation || w->now_ms >= loop->poll_ms)
        wanted = poll_replicas(loop, spec, w->now_ms, is_active, pods);
    loop->is_paused = pause != NULL;
    loop->generation = generation;
    if (wanted != pods)
        scale(w, target, wanted);
}
