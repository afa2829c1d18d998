/* The Deployment that takes over the pods of a Rollout: a new one, or that of its workloadRef. */
#include "adapters/manifest/labels.h"
#include "tools/argo/converting.h"
#include "adapters/manifest/pod_total.h"
#include "engine/pod_split.h"

#define MOVE_HINT "follow the steps of docs/migrate/from-argo.md, and do not apply all at once"

static cJSON *to_json(const struct node *n)
{
    return n ? node_to_json(n) : NULL;
}

/* Remove the fields that the API server and Argo add to an object, which a cluster dump has. */
void convert_remove_live_parts(cJSON *object)
{
    static const char *const fields[] = {"uid", "resourceVersion", "creationTimestamp",
                                         "generation", "managedFields"};
    cJSON *metadata = json_get(object, "metadata"),
          *annotations = json_get(metadata, "annotations");

    json_remove(object, "status");
    for (size_t i = 0; i < sizeof fields / sizeof *fields; i++)
        json_remove(metadata, fields[i]);
    json_remove(annotations, "kubectl.kubernetes.io/last-applied-configuration");
    json_remove(annotations, "rollout.argoproj.io/revision");
    json_remove(annotations, "argo-rollouts.argoproj.io/managed-by-rollouts");
    if (annotations && json_is_empty(annotations))
        json_remove(metadata, "annotations");
}

/*
 * Add the label `app` to the selector and the pods, unless the selector has app, name or
 * app.kubernetes.io/name. An existing selector cannot be changed, but this Deployment is new.
 */
static void add_selector_label(struct converting *v, cJSON *spec)
{
    cJSON *labels = build_child(build_child(spec, "selector"), "matchLabels"), *own;

    if (version_label_of(node_at(v->r.spec, "selector", "matchLabels", NULL)))
        return;
    own = build_child(build_child(build_child(spec, "template"), "metadata"), "labels");
    if (!json_str(own, "app"))
        build_set(own, "app", build_str(v->target));
    build_set(labels, "app", build_copy(json_get(own, "app")));
    convert_tell(v, NOTE, argo_member(convert_at(v, v->r.spec), "selector"), NULL,
                 "the selector gains the label app, which tells the versions apart");
}

/* The settings of a Rollout that a Deployment has, too. */
static const char *const pod_settings[] = {"minReadySeconds", "revisionHistoryLimit",
                                           "progressDeadlineSeconds", NULL};
static const char *const update_settings[] = {"maxSurge", "maxUnavailable", NULL};

static const struct node *strategy_of(const struct converting *v)
{
    return v->r.canary ? v->r.canary : v->r.blue_green;
}

static void copy_settings(const struct node *from, const char *const *names, cJSON *to)
{
    for (; *names; names++)
        if (argo_get(from, *names))
            build_set(to, *names, to_json(argo_get(from, *names)));
}

static void carry_settings(struct converting *v, cJSON *spec)
{
    cJSON *update = build_object(NULL);

    copy_settings(v->r.spec, pod_settings, spec);
    copy_settings(strategy_of(v), update_settings, update);
    if (json_is_empty(update))
        json_free(update);
    else
        build_set(spec, "strategy", build_object("rollingUpdate", update, NULL));
}

/*
 * Remove `replicas`, and tell the user to scale the Deployment. Only the cluster knows the number,
 * and a number in the file would replace it at each apply.
 */
static void leave_replicas_to_autoscaler(struct converting *v, cJSON *spec)
{
    json_remove(spec, "replicas");
    convert_tell(v, MISSING, (struct argo_at){v->r.autoscaler, v->r.autoscaler->root}, MOVE_HINT,
                 "Deployment %.80s has no replicas, so it starts with one pod: scale it to the "
                 "pods that run now before it gets traffic",
                 v->target);
}

void convert_make_deployment(struct converting *v, cJSON *object)
{
    static const char *const kept[] = {"replicas", "selector", "template", NULL};
    cJSON *spec = build_object(NULL);

    copy_settings(v->r.spec, kept, spec);
    carry_settings(v, spec);
    if (v->r.autoscaler)
        leave_replicas_to_autoscaler(v, spec);
    else if (!argo_get(v->r.spec, "replicas"))
        convert_tell(v, NOTE, convert_at(v, v->r.spec),
                     "if an autoscaler scales the Rollout, name its file, too",
                     "without replicas, the Deployment has one pod");
    add_selector_label(v, spec);
    build_set(object, "apiVersion", build_str("apps/v1"));
    build_set(object, "kind", build_str("Deployment"));
    build_set(object, "spec", spec);
    convert_remove_live_parts(object);
    v->deployment = object;
}

void convert_name_hash_label(struct converting *v, struct argo_at at)
{
    const struct node *n = at.node;

    if (strstr(argo_text(n), ARGO_HASH_LABEL) != NULL)
        convert_tell(v, LOST, at, "a Deployment's pods have the label pod-template-hash",
                     "the pods no longer have the label " ARGO_HASH_LABEL);
    for (size_t i = 0; i < node_length(n); i++)
        convert_name_hash_label(v, (struct argo_at){at.object, node_item(n, i)});
    for (size_t i = 0; n != NULL && i < node_member_count(n); i++)
        convert_name_hash_label(v, (struct argo_at){at.object, n->u.map.members[i].value});
}

/* ---- with a workloadRef ---- */

static void ask_for_settings(struct converting *v, const struct node *from,
                             const char *const *names)
{
    for (; *names; names++)
        if (argo_get(from, *names))
            convert_tell(v, MISSING, convert_at(v, argo_get(from, *names)), "name its file, too",
                         "Deployment %.80s needs this setting", v->target);
}

/*
 * Report the settings of the workloadRef's Deployment that begin to matter with a Canary. Argo
 * reads only its pod template and its selector.
 */
static void name_woken_settings(struct converting *v, const struct object *deployment)
{
    const struct node *spec = node_get(deployment->root, "spec");
    const struct node *strategy = argo_get(spec, "strategy");
    const bool is_replaced =
        argo_get(strategy_of(v), "maxSurge") || argo_get(strategy_of(v), "maxUnavailable");

    if (strategy)
        convert_tell(v, NOTE, (struct argo_at){deployment, strategy}, NULL, "%s",
                     is_replaced ? "the Rollout's maxSurge and maxUnavailable replace this strategy"
                                 : "Argo ignored this strategy, and now it counts");
    if (argo_bool(node_get(spec, "paused"), false))
        convert_tell(v, MISSING, (struct argo_at){deployment, node_get(spec, "paused")},
                     "remove it",
                     "Argo ignored this, and a paused Deployment starts no new version");
    if (!version_label_of(node_at(spec, "selector", "matchLabels", NULL)))
        convert_tell(
            v, MISSING, argo_member((struct argo_at){deployment, spec}, "selector"),
            "a selector cannot be changed: use a Deployment with another name",
            "a Canary needs the label app, name or app.kubernetes.io/name in the selector");
}

static void name_lost_metadata(struct converting *v)
{
    const struct node *metadata = node_get(v->r.object->root, "metadata");

    if (argo_get(metadata, "labels") || argo_get(metadata, "annotations"))
        convert_tell(v, NOTE, convert_at(v, metadata), NULL,
                     "the labels and annotations of the Rollout are left out");
}

/*
 * Give the Deployment the Rollout's replicas and settings. Under Argo, people keep it at zero pods,
 * and the primary would copy that number.
 */
void convert_adopt_deployment(struct converting *v, const struct object *deployment, cJSON *object)
{
    const struct argo_at reference = argo_member(convert_at(v, v->r.spec), "workloadRef");
    const int64_t replicas = argo_int(node_get(v->r.spec, "replicas"), 1);
    cJSON *spec = deployment ? build_child(object, "spec") : NULL;

    convert_tell(v, MISSING, reference, MOVE_HINT,
                 "scale Deployment %.80s up before the Rollout goes, or no pod is left", v->target);
    name_lost_metadata(v);
    if (deployment == NULL) {
        if (!v->r.autoscaler)
            convert_tell(v, MISSING, reference, "name its file, too",
                         "Deployment %.80s needs its %lld replicas back", v->target,
                         (long long)replicas);
        ask_for_settings(v, v->r.spec, pod_settings);
        ask_for_settings(v, strategy_of(v), update_settings);
        return;
    }
    if (v->r.autoscaler)
        leave_replicas_to_autoscaler(v, spec);
    else if (argo_get(v->r.spec, "replicas") ||
             argo_int(node_at(deployment->root, "spec", "replicas", NULL), 1) == 0)
        build_set(spec, "replicas", build_int(replicas));
    carry_settings(v, spec);
    name_woken_settings(v, deployment);
    convert_remove_live_parts(object);
    v->deployment = object;
}

/* ---- the pods of a release ---- */

void convert_name_peak(struct converting *v, int32_t last_weight)
{
    const int64_t replicas = argo_replicas(&v->r);
    const struct node *surge = argo_get(v->r.canary, "maxSurge");
    struct pod_total pods;
    enum split_mode mode;
    int64_t peak;
    bool exceeds;

    if (v->deployment == NULL || replicas < 1)
        return;
    pods = pod_total_of(v->deployment);
    pods.replicas = (int32_t)replicas;
    mode = pods.no_surge ? SPLIT_NO_SURGE : SPLIT_SURGE;
    peak = pods_peak(&pods, v->r.autoscaler ? SPLIT_AUTOSCALED : mode, last_weight);
    exceeds = surge && !v->r.routing &&
              peak > replicas + (pods.no_surge ? 0 : pod_budget_of(&pods, replicas).surge);
    convert_tell(v, exceeds ? LOST : NOTE,
                 exceeds ? convert_at(v, surge) : argo_member(convert_at(v, v->r.spec), "strategy"),
                 NULL, "at the peak, both versions together have %lld pods instead of %lld%s%s",
                 (long long)peak, (long long)replicas,
                 v->r.autoscaler ? ", if the autoscaler stays at its minimum" : "",
                 exceeds ? ": that is more than maxSurge allows" : "");
}
