#include "testbed/swarm/invariants.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "testbed/swarm/shares.h"
#include "engine/hash.h"
#include "engine/rollout.h"
#include "engine/spec.h"

#define OUTAGE_PERMILLE 500 /* of queries that fail: a release may then never be judged */
#define GRACE_MS 180000     /* how long after a pod went down a write may still not know of it */

/* ---- reading the cluster ---- */

static int number_after(const char *text, char mark)
{
    const char *at = strchr(text, mark);
    long n = at ? strtol(at + 1, NULL, 10) : 0;

    return n > 0 && n < SWARM_VERSIONS_MAX ? (int)n : 0;
}

static int image_of(const cJSON *workload)
{
    const cJSON *list = json_at(workload, "spec", "template", "spec", "containers", NULL);

    return number_after(json_str_or(cJSON_GetArrayItem(list, 0), "image", ""), ':');
}

static const char *workloads(const struct judge *j)
{
    return j->plan->daemonset ? "daemonsets" : "deployments";
}

const cJSON *judge_workload(const struct judge *j, const char *name)
{
    return simkube_get(j->k, "apps", workloads(j), SWARM_NS, name);
}

/* The ConfigMap that the pods of a template read. */
static const char *config_name_of(const cJSON *pod_spec)
{
    const cJSON *container = cJSON_GetArrayItem(json_get(pod_spec, "containers"), 0),
                *from = cJSON_GetArrayItem(json_get(container, "envFrom"), 0);

    return json_str_or(json_get(from, "configMapRef"), "name", "");
}

static int config_of(const struct judge *j, const char *name)
{
    const cJSON *map = simkube_get(j->k, "", "configmaps", SWARM_NS, name);

    return number_after(json_str_or(json_get(map, "data"), "version", ""), 'v');
}

struct revision judge_revision(const struct judge *j, bool primary)
{
    const cJSON *workload = judge_workload(j, primary ? SWARM_NAME "-primary" : SWARM_NAME);
    struct revision r = {image_of(workload), 0};

    if (j->plan->renamed)
        r.config =
            config_of(j, config_name_of(json_at(workload, "spec", "template", "spec", NULL)));
    else if (j->plan->configs)
        r.config = config_of(j, primary ? SWARM_CONFIG "-primary" : SWARM_CONFIG);
    return r;
}

bool judge_is_bad(const struct judge *j, struct revision r)
{
    return j->bad_image[r.image] || j->bad_config[r.config];
}

static bool same(struct revision a, struct revision b)
{
    return a.image == b.image && a.config == b.config;
}

static const cJSON *canary_of(const struct judge *j)
{
    return simkube_get(j->k, "flagger.app", "canaries", SWARM_NS, SWARM_NAME);
}

/* Pods that are wanted of a workload: a DaemonSet's way to none is a selector without nodes. */
static int64_t wanted(const cJSON *workload)
{
    const cJSON *selector = json_at(workload, "spec", "template", "spec", "nodeSelector", NULL);

    if (json_get(selector, "flagger.app/scale-to-zero"))
        return 0;
    return json_int(json_get(workload, "spec"), "replicas", 1);
}

/* ---- failing ---- */

void judge_fail(struct judge *j, const char *rule, const char *format, ...)
{
    struct swarm_result *r = j->result;
    va_list args;
    char line[500];

    if (r->failed)
        return;
    r->failed = true;
    snprintf(r->rule, sizeof(r->rule), "%s", rule);
    va_start(args, format);
    vsnprintf(r->text, sizeof(r->text), format, args);
    va_end(args);
    if (j->tell) {
        snprintf(line, sizeof(line), "BROKEN %s: %s", r->rule, r->text);
        j->tell(j->ctx, line);
    }
}

void judge_told(struct judge *j, const char *what, const char *text)
{
    struct swarm_result *r = j->result;
    uint64_t hash = fnv1a_64_text(fnv1a_64_text(FNV1A_64_INIT, what), text);

    for (size_t i = 0; i < r->told_count; i++) {
        if (r->told[i].hash == hash)
            return;
    }
    if (r->told_count == SWARM_TOLD_MAX)
        return;
    r->told[r->told_count].hash = hash;
    snprintf(r->told[r->told_count].text, sizeof(r->told[0].text), "%s%.60s", what, text);
    r->told_count++;
}

/* ---- traffic ---- */

/* A side that is sent more traffic has ready pods, or had some when the write was decided. */
static bool may_serve(const struct judge *j, int side, size_t own, size_t other, int64_t now_ms)
{
    if (own > 0 || other == 0)
        return true;
    return swarm_plan_has(j->plan, ACT_UNREADY) && j->ready_ms[side] + GRACE_MS > now_ms;
}

static void judge_sides(struct judge *j, const struct shares *was, const struct shares *now,
                        int64_t at_ms)
{
    size_t canary = judge_ready(j, false), primary = judge_ready(j, true);

    if (now->canary > was->canary && !may_serve(j, 1, canary, primary, at_ms))
        judge_fail(j, "no traffic to a side without ready pods",
                   "canary weight %d -> %d, no canary pod ready, %zu primary", was->canary,
                   now->canary, primary);
    if (now->primary > was->primary && !may_serve(j, 0, primary, canary, at_ms))
        judge_fail(j, "no traffic to a side without ready pods",
                   "primary weight %d -> %d, no primary pod ready, %zu canary", was->primary,
                   now->primary, canary);
}

/*
 * After a promotion the primary may turn out broken, and its pods may be down at any time: then the
 * canary serves alone.
 */
static bool is_promoted(const struct judge *j)
{
    return same(judge_revision(j, false), judge_revision(j, true));
}

static void judge_weights(struct judge *j, const struct shares *was, const struct shares *now)
{
    bool down = now->weight <= was->weight;

    if (now->bad_sum)
        judge_fail(j, "weights sum to 100", "a rule of the routes sums to %d", now->bad_sum);
    if (j->plan->strategy != SWARM_CANARY ||
        (now->weight == 100 &&
         (is_promoted(j) || swarm_plan_has(j->plan, ACT_UNREADY) || judge_ready(j, true) == 0)))
        return;
    if (down && j->plan->promotion_step > 0 && (now->weight <= j->plan->max || is_promoted(j)))
        return; /* traffic goes back to the primary in steps, perhaps from 100 % on the canary */
    if (down && j->plan->promotion_step > 0 && was->weight - now->weight == j->plan->promotion_step)
        return; /* the same, while the next version is pushed */
    if (now->weight > j->plan->max || !shares_in_table(j->plan, now->weight))
        judge_fail(j, "weights stay in the step table", "canary weight %d -> %d, maxWeight %d",
                   was->weight, now->weight, (int)j->plan->max);
}

/* A cookie that users are given is in the status already: a crash would lose their session. */
static void judge_cookies(struct judge *j, const cJSON *routes)
{
    const char *cookie = json_str(json_get(canary_of(j), "status"), "sessionAffinityCookie");
    char *text = json_print(json_get(routes, "spec"));

    if (text && strstr(text, "Max-Age=86400") && (cookie == NULL || strstr(text, cookie) == NULL))
        judge_fail(j, "cookies are saved before they are used", "status has %s",
                   cookie ? cookie : "no cookie");
    free(text);
}

/* A late write may land on an object of a deleted Canary, just before Kubernetes removes it. */
static bool is_of_earlier_canary(const struct judge *j, const cJSON *object)
{
    const cJSON *owners = json_at(object, "metadata", "ownerReferences", NULL),
                *owner = cJSON_GetArrayItem(owners, 0);

    return owner && strcmp(json_str_or(owner, "uid", ""),
                           json_str_or(json_get(canary_of(j), "metadata"), "uid", "")) != 0;
}

static void judge_routes(struct judge *j, enum swarm_provider provider,
                         const struct simkube_write *w)
{
    struct shares was = shares_of(provider, w->before), now = shares_of(provider, w->after);

    if (!now.known)
        return;
    judge_weights(j, &was, &now);
    if (now.weight < 100)
        j->held = false;
    if (is_of_earlier_canary(j, w->after))
        return;
    judge_sides(j, &was, &now, w->at_ms);
    if (j->plan->affinity)
        judge_cookies(j, w->after);
}

/* ---- workloads ---- */

static unsigned checks_needed(const struct judge *j)
{
    const struct swarm_plan *p = j->plan;
    int64_t step = p->step < p->max ? p->step : p->max;

    if (p->strategy != SWARM_CANARY)
        return (unsigned)p->iterations;
    if (j->held)
        return 1;
    if (p->uneven)
        return step == p->max ? 1 : (p->max - step) / 2 > 0 ? 3 : 2;
    return (unsigned)((p->max + step - 1) / step);
}

static void judge_promotion(struct judge *j)
{
    struct revision r = judge_revision(j, true);

    if (j->plan->skip || swarm_plan_has(j->plan, ACT_PROMOTE) || same(r, j->installed))
        return;
    if (judge_is_bad(j, r))
        judge_fail(j, "promoted only after its checks passed", "podinfo:%d v%d, whose checks fail",
                   r.image, r.config);
    else if (j->checks[r.image][r.config] < checks_needed(j))
        judge_fail(j, "promoted only after its checks passed",
                   "podinfo:%d v%d, after %u good checks of %u", r.image, r.config,
                   j->checks[r.image][r.config], checks_needed(j));
    else if (j->plan->hooks & SWARM_HOOK(HOOK_CONFIRM_PROMOTION) &&
             !j->confirmed[r.image][r.config])
        judge_fail(j, "promoted only after its checks passed",
                   "podinfo:%d v%d, which confirm-promotion never allowed", r.image, r.config);
}

static const char *id_of(const cJSON *workload)
{
    return json_str_or(json_at(workload, "spec", "template", "metadata", "annotations", NULL),
                       "flagger-id", "");
}

static void judge_workloads(struct judge *j, const struct simkube_write *w)
{
    bool is_primary = strstr(w->name, "-primary") != NULL;
    struct shares s = shares_now(j);

    if (w->before && wanted(w->before) > 0 && wanted(w->after) == 0 && s.known &&
        (is_primary ? s.primary : s.canary) > 0)
        judge_fail(j, "a side with traffic is not scaled to zero", "%s has weight %d", w->name,
                   is_primary ? s.primary : s.canary);
    if (strcmp(w->name, SWARM_NAME "-primary") != 0)
        return;
    if (w->before == NULL)
        j->installed = judge_revision(j, true);
    else if (strcmp(id_of(w->before), id_of(w->after)) != 0)
        judge_promotion(j);
    judge_copy(j);
}

/* ---- the status ---- */

static bool is_end(const char *phase)
{
    return strcmp(phase, "Succeeded") == 0 || strcmp(phase, "Failed") == 0;
}

/* What starts a rollout is a release: something that the primary does not run yet. */
static void judge_start_of(struct judge *j, const char *phase_before)
{
    static const enum swarm_act others[] = {ACT_REVERT, ACT_RETRY, ACT_PROMOTE, ACT_ABORT,
                                            ACT_EDIT_TARGET};

    for (size_t i = 0; i < sizeof(others) / sizeof(others[0]); i++) {
        if (swarm_plan_has(j->plan, others[i]))
            return;
    }
    if (j->plan->command == 0 && is_promoted(j) &&
        (is_end(phase_before) || strcmp(phase_before, "Initialized") == 0))
        judge_fail(j, "a rollout begins with a release",
                   "%s -> Progressing, and the primary runs it", phase_before);
}

/* The garbage collector takes what a Canary before this one has left. */
static void judge_primary_of(struct judge *j, const struct simkube_write *w, const char *phase)
{
    const cJSON *owner = cJSON_GetArrayItem(
        json_at(judge_workload(j, SWARM_NAME "-primary"), "metadata", "ownerReferences", NULL), 0);

    if (strcmp(phase, "Initialized") == 0 && owner &&
        strcmp(json_str_or(owner, "uid", ""),
               json_str_or(json_get(w->after, "metadata"), "uid", "")) != 0)
        judge_fail(j, "an installed Canary has a primary", "it belongs to a Canary that is gone");
}

/* Cookies are saved before the routes are written, whatever those say until then. */
static bool saves_cookie(const cJSON *before, const cJSON *after)
{
    return strcmp(json_str_or(before, "sessionAffinityCookie", ""),
                  json_str_or(after, "sessionAffinityCookie", "")) != 0;
}

static void judge_status(struct judge *j, const struct simkube_write *w)
{
    const cJSON *before = json_get(w->before, "status"), *after = json_get(w->after, "status");
    const char *phase = json_str_or(after, "phase", ""),
               *phase_before = json_str_or(before, "phase", "");
    int64_t was = json_int(before, "canaryWeight", 0), now = json_int(after, "canaryWeight", 0);
    int routes = judge_canary_weight(j);

    if (*phase_before == '\0')
        j->ended_ms = 0; /* a Canary made again: nobody tells how the one before it ended */
    if (is_end(phase) && strcmp(phase, phase_before) != 0)
        j->ended_ms = w->at_ms;
    judge_primary_of(j, w, phase);
    if (strcmp(phase, "Progressing") == 0)
        judge_start_of(j, phase_before);
    if (strcmp(phase, "Progressing") == 0 && strcmp(phase, phase_before) != 0)
        j->held = routes == 100 && (j->whole_ms == 0 || j->whole_ms + GRACE_MS > w->at_ms);
    if (j->plan->strategy == SWARM_CANARY && routes >= 0 && now != routes &&
        (was != now || (j->settled && !saves_cookie(before, after))))
        judge_fail(j, "the status says what the routes do", "status %d -> %d, routes %d (phase %s)",
                   (int)was, (int)now, routes, phase);
}

/* ---- whose object it is ---- */

static bool is_bookkeeping(const struct simkube_write *w)
{
    return strcmp(w->resource, "events") == 0 || strcmp(w->resource, "leases") == 0;
}

/* NAME, NAME-primary or NAME-canary. */
static bool is_named(const char *name, const char *target)
{
    size_t len = strlen(target);

    return strncmp(name, target, len) == 0 &&
           (name[len] == '\0' || strcmp(name + len, "-primary") == 0 ||
            strcmp(name + len, "-canary") == 0);
}

static bool is_copy(const struct simkube_write *w)
{
    static const char end[] = "-primary";
    size_t len = strlen(w->name);

    return strcmp(w->resource, "configmaps") == 0 &&
           strncmp(w->name, SWARM_CONFIG, strlen(SWARM_CONFIG)) == 0 && len >= strlen(end) &&
           strcmp(w->name + len - strlen(end), end) == 0;
}

static bool is_ours(const struct judge *j, const struct simkube_write *w)
{
    static const char *const kinds[] = {"deployments",      "daemonsets",
                                        "services",         "virtualservices",
                                        "destinationrules", "httproutes",
                                        "httpproxies",      "traefikservices",
                                        "canaries",         "horizontalpodautoscalers"};

    if (strcmp(w->namespace_name, SWARM_NS) != 0 ||
        (w->verb == SIMKUBE_DELETED && strcmp(w->resource, "canaries") != 0 && !is_copy(w)))
        return false;
    if (strcmp(w->resource, "configmaps") == 0)
        return is_copy(w);
    for (size_t i = 0; i < sizeof(kinds) / sizeof(kinds[0]); i++) {
        if (strcmp(w->resource, kinds[i]) == 0)
            return is_named(w->name, SWARM_NAME) ||
                   (swarm_plan_has(j->plan, ACT_EDIT_TARGET) && is_named(w->name, SWARM_OTHER));
    }
    return false;
}

struct reader {
    const char *config;
    const char *pod; /* the pod that reads `config` */
};

static bool see_reader(void *ctx, const cJSON *pod)
{
    struct reader *r = ctx;

    if (strcmp(config_name_of(json_get(pod, "spec")), r->config) == 0 &&
        json_get(json_get(pod, "metadata"), "deletionTimestamp") == NULL)
        r->pod = json_str_or(json_get(pod, "metadata"), "name", "?");
    return r->pod == NULL;
}

static void judge_deleted_copy(struct judge *j, const struct simkube_write *w)
{
    struct reader r = {w->name, NULL};

    simkube_each(j->k, "", "pods", SWARM_NS, see_reader, &r);
    if (r.pod)
        judge_fail(j, "what pods read stays", "%s is deleted, and %s reads it", w->name, r.pod);
}

/* What the operator makes goes when the Canary goes. */
static void judge_owner(struct judge *j, const struct simkube_write *w)
{
    const cJSON *owner =
        cJSON_GetArrayItem(json_at(w->after, "metadata", "ownerReferences", NULL), 0);

    if (w->verb != SIMKUBE_CREATED)
        return;
    if (strcmp(json_str_or(owner, "kind", ""), "Canary") != 0 ||
        strcmp(json_str_or(owner, "name", ""), SWARM_NAME) != 0)
        judge_fail(j, "what is made belongs to the Canary", "%s/%s has %s owner", w->resource,
                   w->name, owner ? "another" : "no");
}

/* ---- order ---- */

static size_t object_index(struct judge *j, const struct simkube_write *w)
{
    char key[160];
    size_t i = 0;

    snprintf(key, sizeof(key), "%s/%s", w->resource, w->name);
    while (i < j->object_count && strcmp(j->objects[i].key, key) != 0)
        i++;
    if (i == j->object_count && i < JUDGE_OBJECTS_MAX) {
        memset(&j->objects[i], 0, sizeof(j->objects[i]));
        snprintf(j->objects[i].key, sizeof(key), "%s", key);
        j->object_count++;
    }
    return i;
}

/* Who was succeeded as the writer of an object writes it no more; nor does an older request
 * land. */
static void judge_order(struct judge *j, const struct simkube_write *w, int writer)
{
    size_t i = object_index(j, w);

    if (i == JUDGE_OBJECTS_MAX)
        return;
    if (j->objects[i].banned & (1 << writer))
        judge_fail(j, "a deposed leader changes nothing after its successor",
                   "process %d wrote %s after process %d had succeeded it", writer,
                   j->objects[i].key, j->objects[i].writer);
    else if (j->objects[i].writer && j->objects[i].writer != writer)
        j->objects[i].banned |= 1 << j->objects[i].writer;
    j->objects[i].writer = writer;
    if (w->request < j->objects[i].request)
        judge_fail(j, "an older write never lands over a newer one",
                   "%s: request %llu took effect after request %llu", j->objects[i].key,
                   (unsigned long long)w->request, (unsigned long long)j->objects[i].request);
    else
        j->objects[i].request = w->request;
}

/* ---- every write ---- */

static void tell_write(struct judge *j, const struct simkube_write *w)
{
    static const char *const verbs[] = {"created", "updated", "deleted"};
    const cJSON *c = canary_of(j);
    struct shares s = shares_now(j);
    char line[400];

    snprintf(line, sizeof(line), "%9lld %-14s %s %s/%s%s%s  [%s weight %lld; routes %d/%d; %d %d]",
             (long long)(w->at_ms % 100000000), w->user, verbs[w->verb], w->resource, w->name,
             *w->subresource ? "/" : "", w->subresource,
             json_str_or(json_get(c, "status"), "phase", "-"),
             (long long)json_int(json_get(c, "status"), "canaryWeight", 0), s.primary, s.canary,
             judge_revision(j, false).image, judge_revision(j, true).image);
    j->tell(j->ctx, line);
}

/* A canary that holds the traffic may go on holding it only while the primary is broken. */
static void note_whole(struct judge *j, const struct simkube_write *w)
{
    const cJSON *s = json_get(w->after, "status");
    bool daemons = j->plan->daemonset;
    int64_t all = daemons ? json_int(s, "desiredNumberScheduled", 0)
                          : json_int(json_get(w->after, "spec"), "replicas", 1),
            updated = json_int(s, daemons ? "updatedNumberScheduled" : "updatedReplicas", 0),
            there = json_int(s, daemons ? "numberAvailable" : "availableReplicas", 0);

    if (all == 0 || updated < all || there < all)
        j->whole_ms = 0;
    else if (j->whole_ms == 0)
        j->whole_ms = w->at_ms;
}

static void note_ready(struct judge *j, int64_t at_ms)
{
    if (judge_ready(j, true) > 0)
        j->ready_ms[0] = at_ms;
    if (judge_ready(j, false) > 0)
        j->ready_ms[1] = at_ms;
}

static bool is_routes(enum swarm_provider provider, const struct simkube_write *w)
{
    const char *group, *resource;

    judge_routes_kind(provider, &group, &resource);
    return strcmp(w->resource, resource) == 0 && strcmp(w->name, SWARM_NAME) == 0;
}

static void judge_write(struct judge *j, const struct simkube_write *w)
{
    enum swarm_provider own = (enum swarm_provider)j->plan->provider,
                        other = swarm_other_provider(j->plan);

    if (!is_ours(j, w)) {
        judge_fail(j, "no foreign object is touched", "%s/%s in %s", w->resource, w->name,
                   w->namespace_name);
        return;
    }
    if (is_copy(w) && w->verb == SIMKUBE_DELETED)
        judge_deleted_copy(j, w);
    if (w->verb == SIMKUBE_DELETED)
        return;
    judge_owner(j, w);
    judge_order(j, w, (int)strtol(w->user + strlen(SWARM_USER), NULL, 10));
    if (strcmp(w->resource, "services") == 0)
        judge_service(j, w);
    if (strcmp(w->resource, workloads(j)) == 0)
        judge_workloads(j, w);
    if (strcmp(w->resource, "canaries") == 0)
        judge_command(j, w);
    if (strcmp(w->resource, "canaries") == 0 && strcmp(w->subresource, "status") == 0) {
        judge_status(j, w);
        judge_abort(j, w);
    }
    if (is_routes(own, w))
        judge_routes(j, own, w);
    else if (swarm_plan_has(j->plan, ACT_EDIT_PROVIDER) && is_routes(other, w))
        judge_routes(j, other, w);
}

static void on_write(void *ctx, const struct simkube_write *w)
{
    struct judge *j = ctx;
    bool pods = strcmp(w->resource, "pods") == 0;

    if (j->tell && !is_bookkeeping(w) && !pods)
        tell_write(j, w);
    if (pods && swarm_plan_has(j->plan, ACT_UNREADY))
        note_ready(j, w->at_ms);
    if (strcmp(w->resource, workloads(j)) == 0 && strcmp(w->name, SWARM_NAME "-primary") == 0)
        note_whole(j, w);
    if (strcmp(w->resource, workloads(j)) == 0 && strcmp(w->name, SWARM_NAME) == 0)
        judge_learn(j);
    if (strncmp(w->user, SWARM_USER, strlen(SWARM_USER)) != 0)
        return;
    j->result->writes++;
    if (strcmp(w->resource, "events") == 0 && !j->gone)
        judge_event(j, w);
    if (!is_bookkeeping(w) && !j->gone)
        judge_write(j, w);
}

void judge_start(struct judge *j)
{
    simkube_observe(j->k, on_write, j);
}

void judge_stop(struct judge *j)
{
    simkube_unobserve(j->k, on_write, j);
}

/* ---- the rules of the end ---- */

/* Whether a release is promoted is then not its checks' alone to say. */
static bool others_decide(const struct swarm_plan *p)
{
    static const enum swarm_act acts[] = {ACT_PROMOTE, ACT_ABORT, ACT_CALL_BACK,
                                          ACT_REVERT,  ACT_CLOCK, ACT_UNREADY};

    for (size_t i = 0; i < sizeof(acts) / sizeof(acts[0]); i++) {
        if (swarm_plan_has(p, acts[i]))
            return true;
    }
    /* a hook that fails is a failed check */
    if (p->hooks & (SWARM_HOOK(HOOK_ROLLOUT) | SWARM_HOOK(HOOK_PRE_ROLLOUT)) &&
        (p->hook_error > 0 || p->hook_late > 0 || p->silence > 0))
        return true;
    /* a query that fails says nothing, unless they all do until the deadline */
    return p->skip || p->metric_error + p->silence >= OUTAGE_PERMILLE;
}

/* Does a process lead that never heard of the Canary? */
static bool is_led_by_stranger(const struct judge *j)
{
    const cJSON *lease =
        simkube_get(j->k, "coordination.k8s.io", "leases", SWARM_NS, "flagger-leader-election");
    const char *holder = json_str_or(json_get(lease, "spec"), "holderIdentity", "");
    size_t len = strlen(SWARM_USER);

    return j->stranger > 0 && strncmp(holder, SWARM_USER, len) == 0 &&
           strtol(holder + len, NULL, 10) >= j->stranger;
}

/*
 * Without a finalizer nobody may be there when the Canary goes, or none of those who saw it go may
 * get to its target: that may stay without pods.
 */
static bool may_be_alone(const struct judge *j)
{
    const struct swarm_plan *p = j->plan;

    if (is_led_by_stranger(j))
        return !p->revert;
    if (p->end_count >= (size_t)p->operators)
        return !p->revert;
    for (size_t i = 0; i < p->end_count; i++) {
        if (p->ends[i].end != END_DEPOSED)
            return !p->revert;
    }
    return false;
}

static void judge_deleted(struct judge *j)
{
    const cJSON *target = judge_workload(j, SWARM_NAME);

    snprintf(j->result->phase, sizeof(j->result->phase), "deleted");
    snprintf(j->result->end, sizeof(j->result->end), "deleted, target x%lld",
             (long long)wanted(target));
    if (canary_of(j))
        judge_fail(j, "every rollout ends once the faults stop", "the Canary is not deleted");
    else if (judge_workload(j, SWARM_NAME "-primary"))
        judge_fail(j, "what is made goes with the Canary", "%s-primary is left", SWARM_NAME);
    else if (wanted(target) == 0 && !may_be_alone(j) && !swarm_plan_has(j->plan, ACT_EDIT_TARGET))
        judge_fail(j, "a deleted Canary gives its target back", "%s", j->result->end);
}

/* Did the primary fail? Then the canary's pods are kept, with the traffic if it can be moved. */
static bool is_lost(const struct judge *j)
{
    const char *text = json_str_or(json_at(canary_of(j), "metadata", "annotations", NULL),
                                   "coalmine.dev/state", "");
    cJSON *state = json_parse(text, strlen(text), NULL);
    bool lost = json_int(state, "memory", 0) & MEMORY_PRIMARY_LOST;

    json_free(state);
    return lost;
}

/* Does the primary's autoscaler say what the user's does, but for whom it scales? */
static bool is_scaled_alike(const struct judge *j)
{
    cJSON *specs[2];
    bool alike;

    for (int i = 0; i < 2; i++) {
        specs[i] = json_copy(json_get(simkube_get(j->k, "autoscaling", "horizontalpodautoscalers",
                                                  SWARM_NS, i ? SWARM_NAME "-primary" : SWARM_NAME),
                                      "spec"));
        json_remove(specs[i], "scaleTargetRef");
    }
    alike = cJSON_Compare(specs[0], specs[1], true);
    json_free(specs[0]);
    json_free(specs[1]);
    return alike;
}

static void judge_rest(struct judge *j, const char *phase, int weight, int64_t status)
{
    struct revision last = judge_revision(j, false), runs = judge_revision(j, true);
    bool promoted = strcmp(phase, "Succeeded") == 0 || strcmp(phase, "Initialized") == 0,
         failed = strcmp(phase, "Failed") == 0,
         bad = judge_is_bad(j, last) && !same(last, j->installed);
    /* After a failed promotion the canary's pods stay, even if its users had to leave them. */
    bool has_left = weight == 0 && same(last, runs) && swarm_plan_has(j->plan, ACT_UNREADY);
    bool as_routed = weight == (j->plan->provider == SWARM_KUBERNETES ? 0 : 100) ||
                     (weight % 100 == 0 && swarm_plan_has(j->plan, ACT_EDIT_PROVIDER));
    bool held = failed && is_lost(j) && weight == status && (as_routed || has_left) &&
                (swarm_plan_has(j->plan, ACT_UNREADY) || swarm_plan_has(j->plan, ACT_CLOCK));
    /* A bad release that was there from the begin is checked when the target comes back. */
    bool either = others_decide(j->plan) ||
                  (judge_is_bad(j, last) && !bad && swarm_plan_has(j->plan, ACT_EDIT_TARGET));
    const char *end = j->result->end;

    if (!promoted && !failed)
        judge_fail(j, "every rollout ends once the faults stop", "%s", end);
    else if (!either && (bad ? !failed : !promoted))
        judge_fail(j, "a rollout ends as its checks say", "%s", end);
    else if (promoted && !same(last, runs))
        judge_fail(j, "the primary runs what was promoted", "%s", end);
    else if (failed && same(last, runs) && !either)
        judge_fail(j, "the primary runs what was promoted", "%s", end);
    else if (promoted && j->plan->autoscaler && !swarm_plan_has(j->plan, ACT_REVERT) &&
             !swarm_plan_has(j->plan, ACT_EDIT_TARGET) && !is_scaled_alike(j))
        judge_fail(j, "the primary is scaled as the user says", "%s", end);
    else if (!held && (weight != 0 || status != 0 || wanted(judge_workload(j, SWARM_NAME)) != 0))
        judge_fail(j, "at rest all traffic goes to the primary", "%s", end);
    else if (j->plan->hooks & SWARM_HOOK(HOOK_POST_ROLLOUT) && j->told_ms < j->ended_ms &&
             !swarm_plan_has(j->plan, ACT_REVERT))
        judge_fail(j, "the end of a rollout is told", "phase %s, no post-rollout hook", phase);
}

/* How often one looked at pods, and when, is chance; so is how much of a rollout was seen by the
 * process that rolls it back, and explains it. */
static bool is_told_by_chance(const char *message)
{
    return strstr(message, "not ready") != NULL || strstr(message, " was rolled back") != NULL;
}

static bool add_event(void *ctx, const cJSON *event)
{
    static const char combined[] = "(combined from similar events): ";
    struct judge *j = ctx;
    const char *message = json_str_or(event, "message", "");

    if (strncmp(message, combined, sizeof(combined) - 1) == 0)
        message += sizeof(combined) - 1;
    if (!is_told_by_chance(message))
        judge_told(j, "event ", message);
    return true;
}

void judge_end(struct judge *j)
{
    const cJSON *s = json_get(canary_of(j), "status");
    const char *phase = json_str_or(s, "phase", "");
    struct revision last = judge_revision(j, false), runs = judge_revision(j, true);
    int64_t status = json_int(s, "canaryWeight", 0);
    int weight = judge_canary_weight(j);

    simkube_each(j->k, "", "events", SWARM_NS, add_event, j);
    if (j->gone) {
        judge_deleted(j);
        return;
    }
    snprintf(j->result->phase, sizeof(j->result->phase), "%s", phase);
    snprintf(j->result->end, sizeof(j->result->end),
             "phase %s, weight %lld, routes %d, target podinfo:%d v%d x%lld, primary podinfo:%d "
             "v%d x%lld",
             phase, (long long)status, weight, last.image, last.config,
             (long long)wanted(judge_workload(j, SWARM_NAME)), runs.image, runs.config,
             (long long)wanted(judge_workload(j, SWARM_NAME "-primary")));
    judge_rest(j, phase, weight, status);
    judge_owed_answer(j);
}
