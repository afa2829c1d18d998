/* How many pods the primary Deployment has after a promotion, and when users return to it. */
#include <stdlib.h>
#include <string.h>

#include "adapters/workload/build.h"
#include "engine/enough_pods.h"

/* On the primary: "GIVEN HAD", its replicas after and before the last promotion. */
#define REPLICAS_ANNOTATION "coalmine.dev/replicas"
/* On its autoscaler, while the minimum is raised: "MINIMUM UNTIL", to be put back at that time. */
#define RAISED_ANNOTATION "coalmine.dev/raised-from"

/* An annotation of two numbers. False when the object has none. */
static bool read_pair(const cJSON *object, const char *name, int64_t *ret_first,
                      int64_t *ret_second)
{
    const char *text = json_text(json_at(object, "metadata", "annotations", NULL), name);
    char *end;

    *ret_first = strtoll(text, &end, 10);
    *ret_second = strtoll(end, NULL, 10);
    return end != text;
}

static cJSON *pair_json(int64_t first, int64_t second)
{
    return build_strf("%lld %lld", (long long)first, (long long)second);
}

static int64_t replicas_of(const cJSON *deployment)
{
    return json_int(json_get(deployment, "spec"), "replicas", 1);
}

/* Pods that are ready, and are not about to go. */
static int64_t serving_of(const cJSON *deployment)
{
    int64_t available = json_int(json_get(deployment, "status"), "availableReplicas", 0);

    return available < replicas_of(deployment) ? available : replicas_of(deployment);
}

/* ---- promotion ---- */

static const char *pods_id(const cJSON *spec)
{
    return json_text(json_at(spec, "template", "metadata", "annotations", NULL), "flagger-id");
}

void replicas_settle(const struct workload *p, const cJSON *live, cJSON *spec, cJSON *annotations)
{
    int64_t wanted = json_int(spec, "replicas", 1), has = live ? replicas_of(live) : wanted;
    int64_t given, had;
    bool known = read_pair(live, REPLICAS_ANNOTATION, &given, &had);
    bool repeated = known && strcmp(pods_id(spec), pods_id(json_get(live, "spec"))) == 0;

    if (!p->traits->has_replicas || p->spec->scaler.given || p->q->served == NULL ||
        !deviates(p->o, ENOUGH_PODS))
        return;
    if (wanted < has && (!known || given != has || repeated)) {
        strbuf_addf(&p->plan->log,
                    "%s.%s keeps its %lld pods: it may have been scaled since the last promotion. "
                    "The next release sets the replicas of %s, now %lld",
                    p->primary, p->ns, (long long)has, p->target, (long long)wanted);
        wanted = has;
        build_set(spec, "replicas", build_int(has));
    }
    build_set(annotations, REPLICAS_ANNOTATION, pair_json(wanted, repeated ? had : has));
}

/* ---- the primary's autoscaler ---- */

struct primary_scaler {
    const struct resource *resource;
    const char *min, *max; /* members of its spec */
    int64_t min_default;
    cJSON *object; /* NULL = there is none */
};

static struct primary_scaler primary_scaler_get(struct workload *p)
{
    struct primary_scaler s = {&RESOURCE_HPA, "minReplicas", "maxReplicas", 1, NULL};
    char *name;

    if (p->spec->scaler_kind == SCALER_NONE)
        return s;
    if (p->spec->scaler_kind == SCALER_KEDA)
        s = (struct primary_scaler){&RESOURCE_SCALED_OBJECT, "minReplicaCount", "maxReplicaCount",
                                    0, NULL};
    name = build_join(p->spec->scaler.name, "-primary");
    (void)plan_get(p->plan, s.resource, name, &s.object);
    free(name);
    if (strcmp(json_text(json_at(s.object, "spec", "scaleTargetRef", NULL), "name"), p->primary) !=
        0) {
        json_free(s.object);
        s.object = NULL;
    }
    return s;
}

/* Takes over `note`. */
static void set_minimum(struct workload *p, const struct primary_scaler *s, int64_t pods,
                        cJSON *note)
{
    cJSON *patch = patch_of(s->object, "spec", build_object(s->min, build_int(pods), NULL));

    build_set(build_child(patch, "metadata"), "annotations",
              build_object(RAISED_ANNOTATION, note, NULL));
    plan_update(p->plan, s->resource, s->object, patch);
}

/* Without this, it would take the new pods away again, since they are idle until users come. */
static void raise_minimum(struct workload *p, int64_t pods)
{
    struct primary_scaler s = primary_scaler_get(p);
    int64_t min = json_int(json_get(s.object, "spec"), s.min, s.min_default), own, until_ms;
    bool raised = read_pair(s.object, RAISED_ANNOTATION, &own, &until_ms);
    bool runs_out = raised && own < pods && until_ms < p->q->now_ms + PODS_RAISED_MS / 2;

    if (!raised)
        own = min;
    if (s.object != NULL && (min < pods || runs_out) && !scaler_is_hand_made(p, s.object))
        set_minimum(p, &s, pods, pair_json(own, p->q->now_ms + PODS_RAISED_MS));
    json_free(s.object);
}

bool scaler_lower(const struct workload_request *q, bool at_once, struct object_plan *ret_plan)
{
    struct primary_scaler s;
    struct workload p;
    int64_t own, until_ms;
    bool raised;

    workload_open(&p, q, ret_plan);
    s = primary_scaler_get(&p);
    raised = read_pair(s.object, RAISED_ANNOTATION, &own, &until_ms);
    if (raised && (at_once || until_ms <= q->now_ms || until_ms > q->now_ms + PODS_RAISED_MS))
        set_minimum(&p, &s, own, cJSON_CreateNull());
    json_free(s.object);
    (void)workload_close(&p);
    return raised;
}

/* ---- users return ---- */

bool workload_count_pods(const struct workload_request *q, struct pod_counts *ret_counts)
{
    cJSON *primary = NULL, *target = NULL;
    struct object_plan unused;
    struct workload p;
    bool found;

    workload_open(&p, q, &unused);
    found = p.traits->has_replicas &&
            plan_get(p.plan, p.traits->resource, p.primary, &primary) == 0 &&
            plan_get(p.plan, p.traits->resource, p.target, &target) == 0;
    if (found) {
        struct primary_scaler s = primary_scaler_get(&p);
        int64_t most = json_int(json_get(s.object, "spec"), s.max, INT32_MAX), given, had;

        if (workload_is_promoting(&p) && read_pair(primary, REPLICAS_ANNOTATION, &given, &had) &&
            given > 0 && given < had)
            most = given;
        *ret_counts = (struct pod_counts){.primary = serving_of(primary),
                                          .canary = serving_of(target),
                                          .primary_wanted = replicas_of(primary),
                                          .primary_max = most};
        json_free(s.object);
    }
    json_free(primary);
    json_free(target);
    (void)workload_close(&p);
    plan_release(&unused);
    return found;
}

int workload_grow_primary(const struct workload_request *q, int64_t pods,
                          struct object_plan *ret_plan)
{
    cJSON *primary = NULL;
    struct workload p;
    int code;

    workload_open(&p, q, ret_plan);
    code = plan_get(p.plan, p.traits->resource, p.primary, &primary);
    if (code != 0) {
        plan_fail(p.plan, code, "%s %s.%s get query error: %s", p.traits->noun, p.primary, p.ns,
                  plan_api_error(p.plan));
    } else if (replicas_of(primary) < pods) {
        plan_write(p.plan, WRITE_PATCH, p.traits->resource, p.primary,
                   patch_of(primary, "spec", build_object("replicas", build_int(pods), NULL)),
                   "scaling up %s.%s to %lld failed: ", p.primary, p.ns, (long long)pods);
    }
    if (code == 0 && deviates(p.o, ENOUGH_PODS))
        raise_minimum(&p, pods);
    json_free(primary);
    return workload_close(&p);
}
