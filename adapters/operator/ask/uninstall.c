/*
 * The Service of a Canary that was deleted together with its target. The operator has protected it
 * from pruning, so the deploy tool may have left it behind. Then the Canary becomes its owner, and
 * the garbage collector deletes it like the Services that the operator has made. A route that was
 * taken over goes or stays with the Service.
 */
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/base/second_owner.h"
#include "adapters/operator/ask/perform.h"
#include "adapters/router/service.h"
#include "adapters/router/service_protect.h"
#include "adapters/workload/split.h"

struct pod_search {
    const char *target;
    bool found; /* a pod of another workload */
};

/*
 * Does the pod with this metadata belong to the workload named `target` plus `suffix`? A ReplicaSet
 * is named after its Deployment and the hash of its template.
 */
static bool belongs_to(const cJSON *metadata, const char *target, const char *suffix)
{
    const char *hash = json_text(json_get(metadata, "labels"), "pod-template-hash");
    const cJSON *owner = cJSON_GetArrayItem(json_get(metadata, "ownerReferences"), 0);
    char *name = build_text("%s%s%s%s", target, suffix, *hash ? "-" : "", hash);
    bool belongs = strcmp(json_text(owner, "name"), name) == 0 &&
                   strcmp(json_text(owner, "kind"), *hash ? "ReplicaSet" : "DaemonSet") == 0;

    free(name);
    return belongs;
}

static bool on_pod(void *ctx, cJSON *pod)
{
    struct pod_search *s = ctx;
    const cJSON *metadata = json_get(pod, "metadata");

    s->found |= json_get(metadata, "deletionTimestamp") == NULL &&
                !belongs_to(metadata, s->target, "") &&
                !belongs_to(metadata, s->target, "-primary");
    json_free(pod);
    return true;
}

/* Does `selector` match pods of another workload? Also true if the pods cannot be listed. */
static bool may_have_other_pods(struct op_tick *t, const cJSON *selector)
{
    struct pod_search search = {t->spec->target_name, false};
    struct kube_list_options options = {0};
    struct strbuf labels = STRBUF_INIT;
    struct kube_error unused;
    int code;

    for (const cJSON *l = build_members(selector); l != NULL; l = l->next)
        strbuf_addf(&labels, "%s%s=%s", labels.len ? "," : "", l->string,
                    json_text(selector, l->string));
    options.label_selector = strbuf_str(&labels);
    code = kube_list(t->op->o.kube, &RESOURCE_POD, t->job->ns, &options, on_pod, &search, NULL,
                     &unused);
    strbuf_release(&labels);
    return code != 0 || search.found;
}

static bool selects_for_canary(const cJSON *service)
{
    static const char suffix[] = "-primary";
    const cJSON *selector = json_at(service, "spec", "selector", NULL);
    bool selects = json_get(selector, SERVES_LABEL) != NULL;

    for (const cJSON *l = build_members(selector); l != NULL && !selects; l = l->next) {
        const char *value = json_text(selector, l->string);

        selects = strlen(value) > strlen(suffix) &&
                  strcmp(value + strlen(value) - strlen(suffix), suffix) == 0;
    }
    return selects;
}

bool service_has_successor(struct op_tick *t, const cJSON *service, const cJSON *target)
{
    const cJSON *labels = json_at(target, "spec", "template", "metadata", "labels", NULL);

    return shifting_of(t)->has_service && service_is_unmarked(service) &&
           !json_is_empty(json_at(service, "spec", "selector", NULL)) &&
           !selects_for_canary(service) && !service_selects_labels(service, labels);
}

static int put(struct op_tick *t, const struct resource *r, cJSON *object)
{
    struct object_plan plan = {.ns = t->job->ns};
    const char *name = json_text(json_get(object, "metadata"), "name");

    plan_write(&plan, WRITE_PUT, r, name, object, "%s %s update error: ", r->kind, name);
    return write_apart(t, &plan);
}

/*
 * Restore an object to `as_found`. If `goes`, make the Canary its owner, so that both are deleted
 * together, or warn if that is forbidden. Returns 0 or -Exxx.
 */
static int leave(struct op_tick *t, const struct resource *r, const cJSON *as_found, bool goes)
{
    if (goes) {
        cJSON *owned = build_own(build_copy(as_found));
        int code;

        build_set(build_child(owned, "metadata"), "ownerReferences", owner_references(t->canary));
        code = put(t, r, owned);
        if (code != -EACCES) /* some clusters let only those set an owner who may delete */
            return code;
        tell_event(t, LEVEL_WARNING, "",
                   arena_printf(t->arena,
                                "%s %s.%s stays, because the cluster does not let the operator set "
                                "its owner: delete it yourself",
                                r->kind, json_text(json_get(as_found, "metadata"), "name"),
                                t->job->ns));
    }
    return put(t, r, build_copy(as_found));
}

static bool is_protected(const cJSON *live)
{
    return json_at(live, "metadata", "annotations", PROTECTED_ANNOTATION, NULL) &&
           !object_has_canary(live) && !canary_is_deleted(live);
}

static int leave_route(struct op_tick *t, const struct object_write *w, bool service_goes)
{
    struct kube_error unused;
    cJSON *live = NULL;
    int code = kube_get(t->op->o.kube, w->resource, t->job->ns, w->name, &live, &unused);

    if (code == 0 && is_protected(live))
        code =
            leave(t, w->resource, w->object, service_goes && service_goes_with_application(live));
    json_free(live);
    return code == -ENOENT ? 0 : code;
}

static int leave_routes(struct op_tick *t, bool service_goes)
{
    struct object_plan plan;
    struct requests r;
    int code = 0;

    if (t->op->o.separate_mesh) /* no Canary can own an object there */
        return 0;
    requests_init(t, &r);
    (void)router_finalize(&r.router, &plan);
    if (read_has_failed(t) && !t->reads.forbidden)
        code = -EIO;
    for (size_t i = 0; i < plan.count && code == 0; i++) {
        if (plan.writes[i].verb == WRITE_PUT)
            code = leave_route(t, &plan.writes[i], service_goes);
    }
    plan_release(&plan);
    return code;
}

/*
 * Restore the Service as it was found, and set *ret_goes if it is to be deleted with the Canary. It
 * stays if another workload may have taken the target's place.
 */
static int leave_service(struct op_tick *t, const cJSON *live, bool *ret_goes)
{
    bool was_pointed_away = !selects_for_canary(live);
    cJSON *as_found = service_as_found(live, was_pointed_away);
    const cJSON *selector = json_at(as_found, "spec", "selector", NULL);
    int code;

    *ret_goes = service_goes_with_application(live) && !may_have_other_pods(t, selector) &&
                (!was_pointed_away || service_has_found_selector(live));
    code = leave(t, &RESOURCE_SERVICE, as_found, *ret_goes);
    json_free(as_found);
    return code;
}

int service_uninstall(struct op_tick *t)
{
    const char *name = t->decoded->objects.apex;
    struct kube_error error;
    cJSON *live = NULL;
    bool goes;
    int code;

    if (!deviates(&t->op->o, KEEP_SERVING) || !shifting_of(t)->has_service ||
        shared_service_has_others(t->job, name))
        return 0;
    code = kube_get(t->op->o.kube, &RESOURCE_SERVICE, t->job->ns, name, &live, &error);
    goes = live == NULL || object_has_canary(live) || canary_is_deleted(live) ||
           second_owner_find(live, t->spec->target_name, "");
    if (is_protected(live))
        code = leave_service(t, live, &goes);
    json_free(live);
    if (code == 0 || code == -ENOENT)
        code = leave_routes(t, goes);
    if (code != 0)
        strbuf_addf(&t->text, "Service %s.%s or its route could not be given back", name,
                    t->job->ns);
    return code;
}

bool target_is_deleted(struct op_tick *t)
{
    struct strbuf unused = STRBUF_INIT;
    cJSON *target = NULL;
    int code = cluster_get(t, pods_kind(t), t->job->ns, t->spec->target_name, &target, &unused);
    bool deleted = code == -ENOENT || (code == 0 && canary_is_deleted(target));

    json_free(target);
    strbuf_release(&unused);
    return deleted;
}
