#include "tools/status/pods.h"

#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/base/object.h"
#include "adapters/base/second_owner.h"
#include "adapters/base/time.h"
#include "adapters/workload/pod_status.h"
#include "adapters/workload/replica_sets.h"
#include "tools/status/audience.h"
#include "tools/status/row.h"
#include "tools/status/deletion.h"

#define LISTED_MAX 20 /* pods of one version; the counts cover all of them */
#define NO_RIGHT                                                                                   \
    "the pods are not shown, because this account may not list them; for the operator's page, "    \
    "set the chart's value readPods"

struct side {
    const struct outlook *o;
    bool is_primary;
    const cJSON *workload;
    const cJSON *selector; /* of the Service, if that alone decides who has users; else NULL */
    int64_t count, ready, with_users, restarts;
    cJSON *troubled, *well; /* the pods that are listed */

    /* In place, the primary has the pods with the stable hash, and the canary has all others. */
    const char *stable_hash; /* NULL = the side has all pods of the workload */
    cJSON *first_pod;
    bool is_mixed;      /* its pods have different hashes */
    int64_t restart_ms; /* see restart_ms_of() */
};

/* ---- one pod ---- */

static bool is_selected(const cJSON *selector, const cJSON *pod)
{
    const cJSON *labels = json_at(pod, "metadata", "labels", NULL);

    for (const cJSON *l = build_members(selector); l; l = l->next) {
        if (!json_equal(l, json_get(labels, l->string)))
            return false;
    }
    return true;
}

/* Check whether the route sends traffic to this version, judging by the phase and the weight. */
static bool is_routed(const struct side *s)
{
    const struct outlook *o = s->o;

    if (o->status.phase == PHASE_NONE || o->status.phase == PHASE_INITIALIZING)
        return !s->is_primary;
    if (s->is_primary)
        return o->weight < WEIGHT_TOTAL || o->is_matched;
    return o->weight > 0 || audience_is_copy(o);
}

static bool has_users(const struct side *s, const cJSON *pod, bool ready)
{
    if (s->o->canary.spec.is_worker)
        return strcmp(json_text(json_get(pod, "status"), "phase"), "Running") == 0;
    if (!ready)
        return false;
    return s->selector ? is_selected(s->selector, pod) : s->o->canary.spec.in_place || is_routed(s);
}

/*
 * Describe how the container ended before its last restart, such as "OOMKilled in app". Returns
 * NULL if that is not known.
 */
static const char *restart_cause(struct arena *arena, const cJSON *container)
{
    const cJSON *ended = json_at(container, "lastState", "terminated", NULL);
    const char *name = json_text(container, "name");

    if (ended == NULL)
        return NULL;
    if (strcmp(json_text(ended, "reason"), "OOMKilled") == 0)
        return arena_printf(arena, "OOMKilled in %s", name);
    return arena_printf(arena, "exit code %lld in %s", (long long)json_int(ended, "exitCode", 0),
                        name);
}

struct restarts {
    int64_t count, last_ms;
    const char *cause; /* the cause of the most recent restart */
};

static void add_restarts(struct restarts *r, struct arena *arena, const cJSON *containers)
{
    const cJSON *container;

    cJSON_ArrayForEach(container, containers)
    {
        int64_t count = json_int(container, "restartCount", 0);
        int64_t at_ms =
            json_time(json_at(container, "lastState", "terminated", NULL), "finishedAt");

        if (count <= 0 || count > INT32_MAX)
            continue;
        r->count += count;
        if (at_ms >= r->last_ms) {
            r->last_ms = at_ms;
            r->cause = restart_cause(arena, container);
        }
    }
}

static void add_pod(struct side *s, const cJSON *pod)
{
    struct arena *arena = s->o->arena;
    const char *trouble = pod_trouble(arena, pod);
    bool ready = trouble == NULL, users = has_users(s, pod, ready);
    struct restarts restarts = {0};
    cJSON *list;

    add_restarts(&restarts, arena, json_at(pod, "status", "initContainerStatuses", NULL));
    add_restarts(&restarts, arena, json_at(pod, "status", "containerStatuses", NULL));
    s->count++;
    s->ready += ready;
    s->with_users += users;
    s->restarts += restarts.count;
    list = ready && restarts.count == 0 ? s->well : s->troubled;
    if (json_count(list) >= LISTED_MAX)
        return;
    build_append(list,
                 build_object("name", build_str(json_text(json_get(pod, "metadata"), "name")),
                              "ready", build_bool(ready), "hasUsers", build_bool(users), "trouble",
                              build_text_or_null(trouble && *trouble ? trouble : NULL), "restarts",
                              build_int(restarts.count), "restartCause",
                              build_text_or_null(restarts.cause), "restartedAt",
                              build_time(restarts.last_ms), NULL));
}

static const char *hash_of(const cJSON *pod)
{
    return json_text(json_at(pod, "metadata", "labels", NULL), HASH_LABEL);
}

static bool is_on_side(const struct side *s, const cJSON *pod)
{
    return pod_belongs_to(pod, s->workload) && !pod_ends(pod) &&
           (!s->stable_hash || (strcmp(hash_of(pod), s->stable_hash) == 0) == s->is_primary);
}

/* Return the time that `kubectl rollout restart` wrote into this pod or pod template, or 0. */
static int64_t restart_ms_of(const cJSON *pod)
{
    return json_time(json_at(pod, "metadata", "annotations", NULL),
                     "kubectl.kubernetes.io/restartedAt");
}

static void note_version(struct side *s, const cJSON *pod)
{
    s->restart_ms = restart_ms_of(pod);
    if (s->first_pod == NULL)
        s->first_pod = build_copy(pod);
    s->is_mixed |= strcmp(hash_of(pod), hash_of(s->first_pod)) != 0;
}

static bool on_pod(void *ctx, cJSON *pod)
{
    struct side *s = ctx;

    if (is_on_side(s, pod)) {
        add_pod(s, pod);
        note_version(s, pod);
    }
    json_free(pod);
    return true;
}

/* ---- one version ---- */

/* Build {"CONTAINER": "IMAGE"} for a pod or a pod template. */
static cJSON *build_images(const cJSON *pod)
{
    cJSON *images = build_object(NULL);
    const cJSON *container;

    cJSON_ArrayForEach(container, json_at(pod, "spec", "containers", NULL))
    {
        build_set(images, json_text(container, "name"), build_str(json_text(container, "image")));
    }
    return images;
}

/* Set one version's pod counts and list of pods in `side`. Pods in trouble come first. */
static void set_listed(cJSON *side, const struct side *s)
{
    cJSON *list = build_copy(s->troubled);

    for (const cJSON *pod = s->well ? s->well->child : NULL; pod; pod = pod->next) {
        if (json_count(list) < LISTED_MAX)
            build_append(list, build_copy(pod));
    }
    build_set(side, "count", build_int(s->count));
    build_set(side, "ready", build_int(s->ready));
    build_set(side, "withUsers", build_int(s->with_users));
    build_set(side, "restarts", build_int(s->restarts));
    build_set(side, "pods", list);
}

/* Set one version's pod counts from its workload's status, for when the pods cannot be listed. */
static void set_counted(cJSON *side, const struct side *s)
{
    const struct target_traits *kind = target_traits(s->o->canary.spec.target_kind);
    const cJSON *status = json_get(s->workload, "status");

    build_set(side, "count", build_int(json_int(status, kind->current, 0)));
    build_set(side, "ready", build_int(json_int(status, kind->available, 0)));
    build_set(side, "withUsers", cJSON_CreateNull());
    build_set(side, "restarts", cJSON_CreateNull());
    build_set(side, "pods", build_list(NULL));
}

static const char *role_in_place(const struct side *s)
{
    if (s->stable_hash == NULL)
        return "all";
    if (outlook_promotes(s->o))
        return s->is_primary ? "new" : "old";
    if (s->is_mixed)
        return "others";
    return s->is_primary ? "stable" : "new";
}

/*
 * Set one version's role, ReplicaSet and images in `side`, in in-place mode. They come from the
 * pods, so no permission to read ReplicaSets is needed.
 */
static void set_version_in_place(cJSON *side, const struct side *s)
{
    const char *role = role_in_place(s);

    build_set(side, "role", build_str(role));
    if (s->first_pod && !s->is_mixed) {
        build_set(side, "workload",
                  build_strf("%s-%s", s->o->canary.spec.target_name, hash_of(s->first_pod)));
        build_set(side, "images", build_images(s->first_pod));
    } else if (strcmp(role, "new") != 0) { /* only that one has the Deployment's images */
        build_set(side, "images", build_object(NULL));
    }
}

/* Set in `side` how many pods still have an older template, and why new pods are refused. */
static void set_update(cJSON *side, const struct side *s)
{
    const struct target_traits *kind = target_traits(s->o->canary.spec.target_kind);
    const cJSON *status = json_get(s->workload, "status");
    const int64_t outdated =
        json_int(status, kind->current, 0) - json_int(status, kind->updated, 0);

    if (outdated > 0 && !s->o->canary.spec.in_place)
        build_set(side, "outdated", build_int(outdated));
    build_set(side, "refusal",
              build_str(json_str(condition_find(status, "ReplicaFailure"), "message")));
}

static cJSON *build_side(struct side *s, struct kube_client *kube, const char **problem)
{
    const struct outlook *o = s->o;
    struct kube_list_options options = {.label_selector = pod_selector(o->arena, s->workload)};
    cJSON *side =
        build_object("workload", build_str(json_text(json_get(s->workload, "metadata"), "name")),
                     "images", build_images(pod_template_of(s->workload)), NULL);
    struct kube_error error;

    s->troubled = build_list(NULL);
    s->well = build_list(NULL);
    if (kube_list(kube, &RESOURCE_POD, o->canary.spec.ns, &options, on_pod, s, NULL, &error) == 0) {
        set_listed(side, s);
    } else {
        set_counted(side, s);
        s->stable_hash = NULL;
        *problem = error.reason == KUBE_FORBIDDEN
                       ? NO_RIGHT
                       : arena_printf(o->arena, "the pods cannot be listed: %s", error.message);
    }
    if (o->canary.spec.in_place)
        set_version_in_place(side, s);
    else if (target_traits(o->canary.spec.target_kind)->has_replicas)
        build_set(side, "replicas",
                  build_int(json_int(json_get(s->workload, "spec"), "replicas", 1)));
    set_update(side, s);
    json_free(s->first_pod);
    json_free(s->troubled);
    json_free(s->well);
    return side;
}

/*
 * Get the workload with the target's name plus `suffix`. Returns NULL if it cannot be read, and
 * sets *problem unless it does not exist. The caller frees it.
 */
static cJSON *read_workload(const struct outlook *o, struct kube_client *kube, const char *suffix,
                            const char **problem)
{
    const struct spec *spec = &o->canary.spec;
    const char *name = arena_printf(o->arena, "%s%s", spec->target_name, suffix);
    struct kube_error error;
    cJSON *workload = NULL;

    if (name &&
        kube_get(kube, target_traits(spec->target_kind)->resource, spec->ns, name, &workload,
                 &error) != 0 &&
        error.reason != KUBE_NOT_FOUND)
        *problem = arena_printf(o->arena, "the pods are not shown: %s", error.message);
    return workload;
}

static cJSON *read_side(struct side s, struct kube_client *kube, const char **problem)
{
    cJSON *workload = read_workload(s.o, kube, s.is_primary ? "-primary" : "", problem), *side;

    s.workload = workload;
    side = workload ? build_side(&s, kube, problem) : cJSON_CreateNull();
    if (s.is_primary && second_owner_find(workload, s.o->canary.spec.target_name, ""))
        build_set(side, "outlivesCanary", build_bool(true));
    json_free(workload);
    return side;
}

/* ---- both versions ---- */

/*
 * Get the apex Service if its selector, and not a mesh or gateway, decides which pods get traffic.
 * Returns NULL otherwise, or on failure. The caller frees it.
 */
static cJSON *read_deciding_service(const struct outlook *o, struct kube_client *kube)
{
    const struct spec *spec = &o->canary.spec;
    struct kube_error unused; /* the weight then says who has users */
    cJSON *service = NULL;

    if (!spec->is_worker && (spec->weight_by_pods || !spec_has_routes(spec)))
        (void)kube_get(kube, &RESOURCE_SERVICE, spec->ns, o->canary.objects.apex, &service,
                       &unused);
    return service;
}

/*
 * Check whether the Deployment has pods, but none of its current template. Kubernetes counts these
 * itself, so this works also while no operator runs.
 */
static bool names_version_without_pods(const cJSON *deployment)
{
    const cJSON *status = json_get(deployment, "status");

    return json_int(status, "replicas", 0) > 0 && json_int(status, "updatedReplicas", 0) == 0;
}

/* Was `kubectl rollout restart` run on the Deployment after the stable pods were created? */
static bool is_restart(const cJSON *deployment, const struct side *stable)
{
    return stable->count > 0 && restart_ms_of(pod_template_of(deployment)) > stable->restart_ms;
}

static void set_sides_in_place(cJSON *pods, struct side others, struct kube_client *kube,
                               const char **problem)
{
    const char *mark =
        json_text(json_at(others.workload, "metadata", "annotations", NULL), STABLE_ANNOTATION);
    const bool is_held = *mark != '\0' && strcmp(mark, "off") != 0;
    struct side stable = others;

    stable.is_primary = true;
    stable.stable_hash = others.stable_hash = is_held ? mark : NULL;
    build_set(pods, "held", build_bool(is_held));
    build_set(pods, "replicas",
              build_int(json_int(json_get(others.workload, "spec"), "replicas", 1)));
    build_set(pods, "pushed", build_bool(is_held && names_version_without_pods(others.workload)));
    build_set(pods, "images", build_images(pod_template_of(others.workload)));
    build_set(pods, "primary", build_side(&stable, kube, problem));
    if (is_held && *problem == NULL)
        build_set(pods, "canary", build_side(&others, kube, problem));
    build_set(pods, "restarted", build_bool(is_restart(others.workload, &stable)));
    if (others.count == 0 && others.o->in_sync)
        build_set(pods, "canary", cJSON_CreateNull());
}

static cJSON *build_in_place(const struct outlook *o, struct kube_client *kube)
{
    const char *problem = NULL;
    cJSON *deployment = read_workload(o, kube, "", &problem);
    cJSON *pods = build_object("canary", cJSON_CreateNull(), "primary", cJSON_CreateNull(), NULL);
    cJSON *service = read_deciding_service(o, kube);
    const struct side side = {
        .o = o, .workload = deployment, .selector = json_at(service, "spec", "selector", NULL)};

    if (deployment)
        set_sides_in_place(pods, side, kube, &problem);
    else if (problem == NULL)
        build_set(pods, "targetMissing", build_bool(true));
    json_free(service);
    build_set(pods, "problem", build_text_or_null(problem));
    json_free(deployment);
    return pods;
}

static cJSON *build_with_copy(const struct outlook *o, struct kube_client *kube)
{
    const char *problem = NULL;
    cJSON *service, *pods;
    struct side side = {.o = o};

    service = read_deciding_service(o, kube);
    side.selector = json_at(service, "spec", "selector", NULL);
    pods = build_object("canary", read_side(side, kube, &problem), NULL);
    if (cJSON_IsNull(json_get(pods, "canary")) && problem == NULL)
        build_set(pods, "targetMissing", build_bool(true));
    side.is_primary = true;
    build_set(pods, "primary", read_side(side, kube, &problem));
    build_set(pods, "problem", build_text_or_null(problem));
    json_free(service);
    return pods;
}

cJSON *pods_build(const struct outlook *o, struct kube_client *kube)
{
    cJSON *pods, *losses;

    if (!kube || !o->readable || !target_traits(o->canary.spec.target_kind)->has_template)
        return NULL;
    pods = o->canary.spec.in_place ? build_in_place(o, kube) : build_with_copy(o, kube);
    losses = o->in_sync ? deletion_losses(o, kube) : NULL;
    if (losses)
        build_set(pods, "deletedWithCanary", losses);
    return pods;
}

static bool waits_for_primary(const struct outlook *o)
{
    return o->record ? o->waiting.what == FOR_PRIMARY : o->holder.is_about_primary;
}

/*
 * Report in o->holder that the target is missing between releases, or that the cluster refuses the
 * pods of an installation. Returns whether it did.
 */
static bool name_workload_trouble(struct outlook *o, const cJSON *pods)
{
    const char *refusal = json_str(json_get(pods, "primary"), "refusal");
    const bool has_other_cause = o->holder.kind != HOLDER_NONE && o->holder.kind != HOLDER_PODS;

    if (has_other_cause || phase_moves(o->status.phase))
        return false;
    if (json_bool(pods, "targetMissing", false)) {
        obstacles_name_missing_target(o);
        return true;
    }
    if (refusal == NULL || o->status.phase > PHASE_INITIALIZING)
        return false;
    o->holder = (struct holder){
        .kind = HOLDER_PODS,
        .needs_person = true,
        .is_stuck = true,
        .since_ms = o->holder.since_ms,
        .sentence = arena_printf(o->arena, "its pods cannot be created: %s", refusal)};
    return true;
}

void pods_name_holder(struct outlook *o, const cJSON *pods)
{
    const cJSON *pod;

    if (name_workload_trouble(o, pods))
        return;
    if (!pods || o->holder.kind != HOLDER_PODS || !o->holder.sentence || o->holder.failed_check ||
        o->waiting.what == FOR_OBJECTS || o->waiting.what == FOR_ROUTES)
        return;
    cJSON_ArrayForEach(pod,
                       json_at(pods, waits_for_primary(o) ? "primary" : "canary", "pods", NULL))
    {
        const char *why = json_text(pod, "trouble");

        if (json_bool(pod, "ready", true))
            continue;
        o->holder.name = arena_strdup(o->arena, json_text(pod, "name"));
        o->holder.answer = *why ? arena_strdup(o->arena, why) : NULL;
        o->holder.sentence = arena_printf(o->arena, "pod %s is not ready%s%s",
                                          json_text(pod, "name"), *why ? ": " : "", why);
        return;
    }
}
