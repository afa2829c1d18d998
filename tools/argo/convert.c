/* The files as a whole: which object becomes what. */
#include <errno.h>

#include "adapters/yaml/node.h"
#include "tools/argo/convert_text.h"
#include "tools/argo/converting.h"
#include "adapters/yaml/yaml_out.h"

/* What becomes of one object of the files. */
struct result {
    const struct document *doc; /* NULL for an item of a List */
    cJSON *object;              /* NULL = it is left out */
    cJSON *made;                /* the list of objects that follow it */
};

struct files {
    const struct object *objects;
    struct result *results; /* of each of them */
};

/* ---- the Canary ---- */

cJSON *convert_metadata(const struct converting *v, const char *name)
{
    return build_object("name", build_str(name), "namespace", build_given(v->r.object->ns), NULL);
}

static cJSON *reference_to(const struct object *o)
{
    return build_object("apiVersion", build_str(argo_text(node_get(o->root, "apiVersion"))), "kind",
                        build_str(o->kind), "name", build_str(o->name), NULL);
}

static cJSON *target_reference(const struct converting *v)
{
    return build_object("apiVersion", build_str("apps/v1"), "kind", build_str("Deployment"), "name",
                        build_str(v->target), NULL);
}

static void lose_notifications(struct converting *v)
{
    static const char prefix[] = "notifications.argoproj.io/subscribe";
    const struct node *all = node_at(v->r.object->root, "metadata", "annotations", NULL);

    for (size_t i = 0; all && all->kind == NODE_MAP && i < all->u.map.count; i++)
        if (strncmp(all->u.map.members[i].key, prefix, strlen(prefix)) == 0)
            convert_tell(v, LOST, convert_at(v, all->u.map.members[i].value),
                         "write analysis.alerts and an AlertProvider",
                         "Argo sends no notifications about a Canary");
}

static void lose_the_rest(struct converting *v)
{
    const struct argo_rollout *r = &v->r;
    const struct node *aborts = node_get(r->spec, "progressDeadlineAbort");

    lose_notifications(v);
    if (!argo_bool(aborts, true))
        convert_tell(v, LOST, convert_at(v, aborts), NULL,
                     "a Canary rolls back when it misses its progress deadline");
    convert_lose_others(
        v, r->spec,
        "replicas selector template minReadySeconds revisionHistoryLimit strategy "
        "progressDeadlineSeconds progressDeadlineAbort workloadRef");
    convert_lose_others(v, node_get(r->spec, "strategy"), r->canary ? "canary" : "blueGreen");
    convert_lose_others(v, r->canary,
                        "steps analysis trafficRouting stableService canaryService maxSurge "
                        "maxUnavailable");
    convert_lose_others(v, r->canary ? NULL : r->blue_green,
                        "activeService previewService autoPromotionEnabled autoPromotionSeconds "
                        "prePromotionAnalysis postPromotionAnalysis scaleDownDelaySeconds "
                        "maxUnavailable");
    for (size_t i = 0; i < r->step_count; i++)
        convert_lose_others(v, r->steps[i].at.node, "setWeight pause analysis");
}

static cJSON *make_canary(struct converting *v)
{
    const struct argo_rollout *r = &v->r;
    cJSON *metadata = convert_metadata(v, r->object->name);

    v->annotations = build_object(NULL);
    v->analysis = build_object(NULL);
    v->spec =
        build_object("targetRef", target_reference(v), "analysis", v->analysis, "autoscalerRef",
                     r->autoscaler ? reference_to(r->autoscaler) : NULL, NULL);
    if (argo_int(node_get(r->spec, "progressDeadlineSeconds"), 0) > 0)
        build_set(v->spec, "progressDeadlineSeconds",
                  node_to_json(node_get(r->spec, "progressDeadlineSeconds")));
    convert_routing(v);
    convert_metrics(v);
    convert_steps(v);
    lose_the_rest(v);
    if (json_is_empty(v->annotations))
        json_free(v->annotations);
    else
        build_set(metadata, "annotations", v->annotations);
    return build_object("apiVersion", build_str("flagger.app/v1beta1"), "kind", build_str("Canary"),
                        "metadata", metadata, "spec", v->spec, NULL);
}

/* ---- the files ---- */

static struct result *result_of(struct files *f, const struct object *o)
{
    return &f->results[o - f->objects];
}

static void leave_out(struct result *r)
{
    json_free(r->object);
    r->object = NULL;
}

static void leave_out_template(struct converting *v, struct files *f, const struct object *o)
{
    if (argo_kind_of(o->root) == ARGO_CLUSTER_TEMPLATE)
        convert_tell(v, MISSING, (struct argo_at){o, o->root},
                     "keep it in Git until no Rollout of the cluster uses it",
                     "ClusterAnalysisTemplate %.80s is left out, but other Rollouts may need it",
                     o->name);
    leave_out(result_of(f, o));
}

static void change_others(struct converting *v, struct files *f)
{
    const char *const services[] = {v->r.stable_service, v->r.new_service};
    const struct object *vertical =
        argo_scaler_of(v->all, v->r.object, "Rollout", v->r.object->name, true);

    if (vertical)
        convert_tell(v, MISSING, (struct argo_at){vertical, argo_scale_target(vertical)}, NULL,
                     "the Rollout is gone: name Deployment %.80s-primary, whose pods serve",
                     v->target);
    if (v->r.autoscaler) {
        cJSON *scaler = result_of(f, v->r.autoscaler)->object;
        cJSON *spec = json_get(scaler, "spec"), *target = target_reference(v);

        build_set(target, "envSourceContainerName",
                  build_copy(json_at(spec, "scaleTargetRef", "envSourceContainerName", NULL)));
        build_set(spec, "scaleTargetRef", target);
        convert_remove_live_parts(scaler);
    }
    for (size_t i = 0; i < 2; i++) {
        const struct object *o = argo_find(v->all, v->r.object, "Service", services[i], NULL);
        cJSON *service = o ? result_of(f, o)->object : NULL;

        json_remove(json_at(service, "spec", "selector", NULL), ARGO_HASH_LABEL);
        convert_remove_live_parts(service);
    }
    if (v->retired)
        leave_out(result_of(f, v->retired));
    for (const struct argo_analysis *a = v->r.analyses; a; a = a->next)
        for (const struct argo_metric *m = a->metrics; m; m = m->next)
            leave_out_template(v, f, m->at.object);
}

/* Replace the Canary with one for the provider that the user wants, if that is another. */
static void change_provider(struct converting *v)
{
    const struct argo_move move = {v->templates, convert_at_router(v), v->route};

    if (v->changes_router || v->gains_router)
        cJSON_ReplaceItemInArray(v->templates, 0,
                                 or_abort(v->c->change_provider(v->c->ctx, &move)));
}

static bool convert_rollout(struct converting *v, struct files *f, const struct object *o)
{
    struct result *result = result_of(f, o);
    const struct node *workload = argo_get(v->r.spec, "workloadRef");
    const struct object *deployment;

    v->target = workload ? argo_text(node_get(workload, "name")) : o->name;
    deployment = workload ? argo_find(v->all, o, "Deployment", v->target, NULL) : NULL;
    v->pods = argo_get(deployment ? node_get(deployment->root, "spec") : v->r.spec, "template");
    if (!*o->name || !*v->target || (!workload && (!v->pods || v->pods->kind != NODE_MAP)) ||
        (workload && !node_is(node_get(workload, "kind"), "Deployment"))) {
        convert_tell(v, "error", (struct argo_at){o, o->root},
                     "if this is a patch, pipe in what 'kustomize build' makes",
                     "a Rollout needs a name, and a pod template or a workloadRef to a Deployment");
        return false;
    }
    if (workload) {
        leave_out(result);
        convert_adopt_deployment(v, deployment, deployment ? result_of(f, deployment)->object : NULL);
    } else {
        convert_make_deployment(v, result->object);
    }
    v->templates = result->made = build_list(NULL);
    cJSON_InsertItemInArray(result->made, 0, make_canary(v));
    convert_name_hash_label(v, (struct argo_at){deployment ? deployment : o, v->pods});
    change_others(v, f);
    change_provider(v);
    return true;
}

bool argo_has_rollout(const struct objects *all)
{
    for (size_t i = 0; i < all->count; i++)
        if (argo_kind_of(all->items[i].root) == ARGO_ROLLOUT)
            return true;
    return false;
}

static void write_result(struct arena *arena, const struct result *r, struct argo_bookmark *mark,
                         struct strbuf *out)
{
    if (r->object) {
        strbuf_adds(out, out->len > 0 ? "---\n" : "");
        argo_write_like(r->doc ? argo_document_text(arena, r->doc, mark) : NULL, r->object, out);
    }
    for (const cJSON *made = r->made ? r->made->child : NULL; made; made = made->next) {
        strbuf_adds(out, out->len > 0 ? "---\n" : "");
        if (strcmp(json_text(made, "kind"), "Canary") == 0)
            strbuf_addf(out, ARGO_CONVERTED "%s.\n", json_text(json_get(made, "metadata"), "name"));
        yaml_write(out, made);
    }
}

static void hand_over(struct converting *v, size_t first_remark)
{
    struct argo_at *queries =
        arena_alloc(v->arena, (json_count(v->templates) + 1) * sizeof *queries);
    const struct argo_made made = {.rollout = &v->r,
                                   .objects = v->templates,
                                   .queries = queries,
                                   .target = v->target,
                                   .deployment = v->deployment,
                                   .losses = convert_losses_text(v, first_remark),
                                   .doubts = v->doubts};

    if (!queries)
        return;
    for (const struct carried *m = v->metrics; m; m = m->next)
        *queries++ =
            argo_member((struct argo_at){m->source->at.object, m->source->settings}, "query");
    v->c->on_made(v->c->ctx, &made);
}

int argo_convert(const struct objects *all, struct argo_conversion *c)
{
    struct arena *arena = all->arena;
    struct argo_objects objects = {.set = *all};
    struct files f = {all->items, arena_alloc(arena, (all->count + 1) * sizeof *f.results)};
    struct remarks said = {0};
    struct argo_bookmark mark = {0};
    bool fine = true;

    if (!f.results || !argo_objects_index(&objects))
        return -ENOMEM;
    for (size_t i = 0; i < all->count; i++)
        f.results[i] = (struct result){f.objects[i].summary, node_to_json(f.objects[i].root), NULL};
    for (size_t i = 0; i < all->count && !arena_failed(arena); i++) {
        struct converting v = {arena, &objects, c, .said = &said};
        const size_t first_remark = said.count;

        if (argo_kind_of(f.objects[i].root) != ARGO_ROLLOUT ||
            !argo_rollout_read(arena, &objects, &f.objects[i], &v.r))
            continue;
        fine = convert_rollout(&v, &f, &f.objects[i]) && fine;
        if (c->on_made)
            hand_over(&v, first_remark);
    }
    for (size_t i = 0; i < all->count; i++) {
        if (fine && !c->on_made)
            write_result(arena, &f.results[i], &mark, &c->out);
        json_free(f.results[i].object);
        json_free(f.results[i].made);
    }
    convert_write_remarks(arena, &said, c);
    if (arena_failed(arena) || c->out.failed)
        return -ENOMEM;
    return fine ? 0 : -EINVAL;
}
