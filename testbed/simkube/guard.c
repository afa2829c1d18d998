/*
 * The policies hold, adopt, keep, resume and clock of charts/coalmine/templates/in-place.yaml, in C.
 * tests/cluster/calls-in-place.jsonl holds both to the same answers.
 */
#include "testbed/simkube/guard.h"

#include <stdlib.h>
#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/base/object.h"
#include "adapters/manifest/in_place.h"
#include "engine/least.h"
#include "testbed/simkube/workload.h"

#define REVISION "deployment.kubernetes.io/revision"
#define DESIRED "deployment.kubernetes.io/desired-replicas"
#define REJECTION "Coalmine rejected"
#define UNJUDGED                                                                                   \
    "Coalmine has not judged this version: its operator is not running, or the Canary is gone or " \
    "cannot run. To roll it out unchecked, run: kubectl -n %s annotate --overwrite deployment/%s " \
    "replicaset/%s-%s " STABLE_ANNOTATION "=off"
#define TIMED_OUT "ProgressDeadlineExceeded"

void simkube_set_guard(struct simkube *k, bool is_installed)
{
    k->lacks_guard = !is_installed;
    /* A real controller tries again when it next looks at all Deployments. */
    for (size_t i = 0; i < k->deployments->count; i++)
        sk_task_add(k, k->now_ms + k->config.controller_delay_ms, SK_TASK_DEPLOYMENT,
                    k->deployments, k->deployments->objects[i]->key, NULL);
}

bool simkube_has_guard(const struct simkube *k)
{
    return !k->lacks_guard;
}

static bool is_guarded(const cJSON *object)
{
    return strcmp(json_str_or(object_annotations(object), STABLE_ANNOTATION, "off"), "off") != 0;
}

static bool has_reason(const cJSON *condition, const char *reason)
{
    return strcmp(json_text(condition, "reason"), reason) == 0;
}

/* ---- hold ---- */

struct resize {
    int64_t asked, had; /* replicas of the ReplicaSet */
    int64_t total, was; /* of its Deployment; -1 = not known */
};

static int64_t total_of(const cJSON *set)
{
    return least(strtoll(json_str_or(object_annotations(set), DESIRED, "-1"), NULL, 10), INT32_MAX);
}

static bool is_rescaled(const struct resize *r)
{
    return r->total >= 0 && r->was >= 0 && r->total != r->was;
}

static int64_t shrunk(const struct resize *r)
{
    return (r->had * r->total + r->was - 1) / r->was;
}

static int64_t stable_size(const struct resize *r)
{
    if (!is_rescaled(r))
        return most(r->asked, r->had);
    if (r->total == 0 || r->asked == r->total)
        return r->total;
    if (r->total > r->was)
        return least(r->total, r->had + r->total - r->was);
    return most(shrunk(r), 1);
}

static int64_t other_size(const struct resize *r)
{
    if (!is_rescaled(r))
        return least(r->asked, r->had);
    return r->total < r->was ? shrunk(r) : r->had;
}

static bool is_stable(const cJSON *set)
{
    return json_equal(json_get(object_annotations(set), STABLE_ANNOTATION),
                      json_at(set, "metadata", "labels", "pod-template-hash", NULL));
}

static void hold(const cJSON *old, cJSON *set)
{
    const struct resize r = {.asked = json_int(json_get(set, "spec"), "replicas", 1),
                             .had = json_int(json_get(old, "spec"), "replicas", 0),
                             .total = total_of(set),
                             .was = total_of(old)};

    json_set_int(json_get(set, "spec"), "replicas",
                 is_stable(set) ? stable_size(&r) : other_size(&r));
}

static bool is_restored(const cJSON *old, const cJSON *set)
{
    const cJSON *metadata = json_get(set, "metadata");

    return old == NULL && json_count(json_get(metadata, "ownerReferences")) == 0 &&
           json_get(metadata, "labels");
}

static void restore(cJSON *set)
{
    const int64_t asked = json_int(json_get(set, "spec"), "replicas", 1);

    json_set_int(json_get(set, "spec"), "replicas",
                 is_stable(set) && asked > 0 ? most(asked, total_of(set)) : 0);
    json_set_str(json_at(set, "metadata", "labels", NULL), RESTORED_LABEL,
                 json_text(object_annotations(set), STABLE_ANNOTATION));
    json_remove(object_annotations(set), STABLE_ANNOTATION);
}

/* ---- adopt ---- */

static bool is_canary_of(const struct sk_object *canary, const cJSON *set)
{
    const cJSON *metadata = json_get(set, "metadata"), *owner;
    const cJSON *target = json_at(canary->tree, "spec", "targetRef", NULL);

    if (canary->deleting || strcmp(canary->ns, json_text(metadata, "namespace")) != 0 ||
        !canary_asks_in_place(canary->tree))
        return false;
    cJSON_ArrayForEach(owner, json_get(metadata, "ownerReferences"))
    {
        if (json_equal(json_get(owner, "kind"), json_get(target, "kind")) &&
            json_equal(json_get(owner, "name"), json_get(target, "name")))
            return true;
    }
    return false;
}

static void adopt(const struct simkube *k, const cJSON *old, cJSON *set)
{
    const char *hash = json_str(json_at(set, "metadata", "labels", NULL), RESTORED_LABEL);
    const struct sk_kind *canaries = hash ? sk_kind_find(k, "flagger.app", "canaries") : NULL;

    if (canaries == NULL || old == NULL ||
        json_count(json_at(old, "metadata", "ownerReferences", NULL)) > 0)
        return;
    for (size_t i = 0; i < canaries->count; i++) {
        if (is_canary_of(canaries->objects[i], set))
            json_set_str(json_child_object(json_get(set, "metadata"), "annotations"),
                         STABLE_ANNOTATION, hash);
    }
}

/* ---- keep ---- */

static void keep(const cJSON *old, cJSON *deployment)
{
    const char *had = json_str(object_annotations(old), STABLE_ANNOTATION);
    cJSON *metadata = json_get(deployment, "metadata"), *notes = object_annotations(deployment);

    if (had == NULL) {
        json_remove(notes, STABLE_ANNOTATION);
        if (notes && notes->child == NULL)
            json_remove(metadata, "annotations");
        return;
    }
    if (has_reason(sk_condition(old, "Progressing"), TIMED_OUT) &&
        !json_equal(json_at(old, "spec", "template", NULL),
                    json_at(deployment, "spec", "template", NULL)))
        json_remove(notes, REVISION);
    if (strcmp(json_text(notes, STABLE_ANNOTATION), "off") != 0)
        json_set_str(json_child_object(metadata, "annotations"), STABLE_ANNOTATION, had);
}

/* ---- resume ---- */

/* The caller frees it. */
static cJSON *template_without_restarts(const cJSON *deployment)
{
    cJSON *template = json_copy(json_at(deployment, "spec", "template", NULL));
    cJSON *notes = json_child_object(json_get(template, "metadata"), "annotations");

    json_remove(notes, "kubectl.kubernetes.io/restartedAt");
    json_remove(notes, "reloader.stakater.com/last-reloaded-from");
    return template;
}

/* The part whose change ends the pause. The caller frees it. */
static cJSON *version_of(const cJSON *deployment, bool is_judged, const char *held)
{
    if (is_judged)
        return json_copy(json_at(deployment, "spec", "template", NULL));
    return strcmp(held, HELD_IMAGE) == 0 ? pod_spec_without_stamps(deployment)
                                         : template_without_restarts(deployment);
}

static void resume(const cJSON *old, cJSON *deployment)
{
    cJSON *metadata = json_get(deployment, "metadata"), *labels = json_get(metadata, "labels");
    cJSON *spec = json_get(deployment, "spec"), *was, *is;

    if (old == NULL || json_get(labels, HELD_LABEL) == NULL)
        return;
    was = version_of(old, is_guarded(old), json_text(labels, HELD_LABEL));
    is = version_of(deployment, is_guarded(old), json_text(labels, HELD_LABEL));
    if (!json_bool(spec, "paused", false) || !json_equal(was, is)) {
        json_remove(spec, "paused");
        json_remove(labels, HELD_LABEL);
        if (labels->child == NULL)
            json_remove(metadata, "labels");
    }
    json_free(is);
    json_free(was);
}

/* ---- clock ---- */

static bool is_held(const cJSON *deployment)
{
    const cJSON *status = json_get(deployment, "status");
    int64_t pods = json_int(status, "replicas", 0);

    return pods != json_int(status, "updatedReplicas", 0) ||
           (pods == 0 && json_int(json_get(deployment, "spec"), "replicas", 1) > 0);
}

static bool is_too_early(const cJSON *old, const cJSON *deployment, const cJSON *condition)
{
    return has_reason(condition, "NewReplicaSetAvailable") && !is_held(deployment) &&
           json_int(json_get(deployment, "status"), "updatedReplicas", 0) > 0 &&
           !strstr(json_text(condition, "message"),
                   json_text(object_annotations(old), STABLE_ANNOTATION));
}

static bool is_unjudged(const cJSON *old, const cJSON *condition)
{
    const char *message = json_text(condition, "message");

    return has_reason(condition, TIMED_OUT) && strstr(message, "ReplicaSet") == message &&
           !strstr(message, json_text(object_annotations(old), STABLE_ANNOTATION));
}

static void correct_clock(const cJSON *old, cJSON *deployment)
{
    const cJSON *was = sk_condition(old, "Progressing");
    cJSON *list = json_at(deployment, "status", "conditions", NULL), *is;
    bool held = is_held(deployment), keeps;
    bool pushed = strcmp(json_str_or(object_annotations(deployment), REVISION, "none"),
                         json_text(object_annotations(old), REVISION)) != 0;

    cJSON_ArrayForEach(is, list)
    {
        if (strcmp(json_text(is, "type"), "Progressing") == 0)
            break;
    }
    if (is == NULL)
        return;
    keeps = strncmp(json_text(was, "message"), REJECTION, strlen(REJECTION)) == 0;
    if (is_too_early(old, deployment, is)) {
        json_remove(json_get(deployment, "status"), "updatedReplicas");
        held = true;
        keeps = was && !has_reason(was, "NewReplicaSetAvailable");
    }
    if (held && !pushed && keeps)
        cJSON_ReplaceItemViaPointer(list, is, json_copy(was));
    else if ((held && has_reason(is, "NewReplicaSetAvailable")) ||
             (pushed && has_reason(is, TIMED_OUT)))
        json_free(cJSON_DetachItemViaPointer(list, is));
    else if (held && is_unjudged(old, is))
        build_set(is, "message",
                  build_strf(UNJUDGED, json_text(json_get(old, "metadata"), "namespace"),
                             object_name(old), object_name(old), marked_hash(old)));
}

static bool applies_to(const struct simkube *k, const char *manager)
{
    return !k->lacks_guard && (manager == NULL || strcmp(manager, IN_PLACE_MANAGER) != 0);
}

void sk_admit(const struct simkube *k, const struct sk_kind *kind, const char *manager,
              const cJSON *old, cJSON *tree)
{
    if (!applies_to(k, manager))
        return;
    if (kind == k->replicasets && is_guarded(tree) && is_restored(old, tree))
        restore(tree);
    else if (kind == k->replicasets && is_guarded(tree))
        hold(old, tree);
    if (kind == k->replicasets)
        adopt(k, old, tree);
    if (kind == k->deployments) {
        keep(old, tree);
        resume(old, tree);
    }
}

void sk_admit_status(const struct simkube *k, const struct sk_kind *kind, const char *manager,
                     const cJSON *old, cJSON *tree)
{
    if (kind == k->deployments && applies_to(k, manager) && is_guarded(old))
        correct_clock(old, tree);
}
