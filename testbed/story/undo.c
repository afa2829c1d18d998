/* `kubectl rollout undo` of a Deployment. */
#include <stdlib.h>
#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/base/object.h"
#include "adapters/base/resource.h"
#include "testbed/story/stage.h"

#define OWN_PREFIX "deployment.kubernetes.io/"

struct history {
    const cJSON *deployment;
    const cJSON *previous; /* the ReplicaSet of the revision before the present one, or NULL */
};

static int64_t revision_number(const cJSON *object)
{
    return strtoll(json_text(object_annotations(object), OWN_PREFIX "revision"), NULL, 10);
}

static bool see_replica_set(void *ctx, const cJSON *set)
{
    struct history *h = ctx;
    const cJSON *owner = cJSON_GetArrayItem(json_at(set, "metadata", "ownerReferences", NULL), 0);

    if (json_equal(json_get(owner, "uid"), json_at(h->deployment, "metadata", "uid", NULL)) &&
        revision_number(set) < revision_number(h->deployment) &&
        revision_number(set) > revision_number(h->previous))
        h->previous = set;
    return true;
}

static void copy_annotations(cJSON *to, const cJSON *from, bool of_controller)
{
    for (const cJSON *a = build_members(object_annotations(from)); a; a = a->next) {
        if ((strncmp(a->string, OWN_PREFIX, strlen(OWN_PREFIX)) == 0) == of_controller)
            build_set(to, a->string, build_copy(a));
    }
}

const char *undo_version(const struct stage *s, const char *target)
{
    struct history h = {.deployment = stage_workload(s, target)};

    if (h.deployment)
        simkube_each(s->k, "apps", "replicasets", NULL, see_replica_set, &h);
    return stage_version_of(h.previous);
}

/* Besides the template, kubectl restores the annotations that the ReplicaSet has inherited. */
void undo_rollout(struct stage *s, const char *target, enum story_side side)
{
    struct history h = {.deployment =
                            stage_side(s, target, stage_in_place(s, target) ? SIDE_CANARY : side)};
    struct strbuf path = STRBUF_INIT;
    cJSON *undone, *annotations, *template;

    if (h.deployment)
        simkube_each(s->k, "apps", "replicasets", NULL, see_replica_set, &h);
    if (h.previous == NULL) {
        stage_tell(s, "no rollout history found");
        return;
    }
    annotations = build_object(NULL);
    copy_annotations(annotations, h.deployment, true);
    copy_annotations(annotations, h.previous, false);
    template = build_own(build_copy(json_at(h.previous, "spec", "template", NULL)));
    json_remove(json_at(template, "metadata", "labels", NULL), "pod-template-hash");
    undone = build_own(build_copy(h.deployment));
    build_set(json_get(undone, "metadata"), "annotations", annotations);
    build_set(json_get(undone, "spec"), "template", template);
    actions_path(s, &RESOURCE_DEPLOYMENT, json_text(json_get(undone, "metadata"), "name"), &path);
    stage_ask(s, "PUT", strbuf_str(&path), NULL, undone);
    strbuf_release(&path);
    json_free(undone);
}
