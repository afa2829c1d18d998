/*
 * The pods of a Canary's two sides. The operator watches no pods, because a cluster has too many.
 * A tick that needs them gets both sides with one request, and all of its asks share that list.
 * If pods change before the tick ends, a TICK_REACT follows at once and gets its own list.
 */
#include <errno.h>

#include "adapters/base/json_build.h"
#include "adapters/base/object.h"
#include "adapters/operator/ask/perform.h"
#include "adapters/workload/pod_status.h"

cJSON *side_get(struct op_tick *t, bool canary)
{
    const char *name =
        arena_printf(t->arena, "%s%s", t->spec->target_name, canary ? "" : "-primary");
    struct strbuf unused = STRBUF_INIT;
    cJSON *side = NULL;

    if (name)
        (void)cluster_get(t, pods_kind(t), t->job->ns, name, &side, &unused);
    strbuf_release(&unused);
    return side;
}

cJSON *side_get_fresh(struct op_tick *t, bool canary)
{
    cJSON *side;

    t->reads.past_caches++;
    side = side_get(t, canary);
    t->reads.past_caches--;
    return side;
}

int64_t side_available(const struct op_tick *t, const cJSON *side)
{
    return json_int(json_get(side, "status"), target_traits(t->spec->target_kind)->available, 0);
}

uint32_t side_version(const cJSON *side)
{
    return (uint32_t)text_revision(json_text(json_get(side, "metadata"), "resourceVersion"));
}

struct listing {
    const cJSON *target, *primary;
    struct pod_list *list;
};

static bool on_pod(void *ctx, cJSON *pod)
{
    struct listing *l = ctx;

    json_remove(pod, "spec");
    json_remove(json_get(pod, "metadata"), "managedFields");
    if (pod_belongs_to(pod, l->target))
        build_append(l->list->canary, pod);
    else if (l->primary && pod_belongs_to(pod, l->primary))
        build_append(l->list->primary, pod);
    else
        json_free(pod);
    return true;
}

static void request_list(struct op_tick *t, const cJSON *target, struct pod_list *list)
{
    cJSON *primary = shifting_of(t)->side(t, false);
    const char *both = pod_selector_of_both(t->arena, target, primary);
    struct kube_list_options options = {.label_selector = both};
    struct listing l = {target, primary, list};
    struct kube_error error;

    *list = (struct pod_list){.canary = build_list(NULL),
                              .primary = build_list(NULL),
                              .available = side_available(t, target),
                              .version = side_version(target),
                              .code = -EACCES,
                              .error = "the target has no matchLabels"};
    if (both == NULL)
        options.label_selector = pod_selector(t->arena, target);
    if (options.label_selector != NULL) {
        list->code =
            kube_list(t->op->o.kube, &RESOURCE_POD, t->job->ns, &options, on_pod, &l, NULL, &error);
        list->error = list->code != 0 ? arena_strdup(t->arena, error.message) : NULL;
    }
    json_free(primary);
}

struct pod_list *pod_list_get(struct op_tick *t, const cJSON *target)
{
    struct pod_list *list = &t->ask->pod_list;

    if (list->canary == NULL)
        request_list(t, target, list);
    list->is_outdated |= target && list->available != side_available(t, target);
    return list;
}

int pod_list_refresh(struct op_tick *t, cJSON *pod, struct kube_error *reterr)
{
    const char *name = json_text(json_get(pod, "metadata"), "name");
    cJSON *now = NULL;
    int code = kube_get(t->op->o.kube, &RESOURCE_POD, t->job->ns, name, &now, reterr);

    if (code != 0 && reterr->reason != KUBE_NOT_FOUND)
        return code;
    if (code == 0 && json_equal(object_owners(now), object_owners(pod))) {
        build_set(pod, "metadata", build_copy(json_get(now, "metadata")));
        build_set(pod, "status", build_copy(json_get(now, "status")));
    } else {
        build_set(pod, "status", build_object("phase", build_str("Succeeded"), NULL));
    }
    json_free(now);
    return 0;
}

void pod_list_clear_canary(struct op_tick *t)
{
    struct pod_list *list = &t->ask->pod_list;

    if (list->canary == NULL)
        return;
    json_free(list->canary);
    list->canary = build_list(NULL);
    list->available = 0;
}

void pod_list_forget(struct op_tick *t)
{
    json_free(t->ask->pod_list.canary);
    json_free(t->ask->pod_list.primary);
    t->ask->pod_list = (struct pod_list){0};
}
