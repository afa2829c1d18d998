/* How many pods a Deployment has after a promotion, and when it is about to get users. */
#include <stdlib.h>
#include <string.h>

#include "adapters/workload/build.h"
#include "engine/enough_pods.h"

/* On the primary: "GIVEN HAD", its replicas after and before the last promotion. */
#define REPLICAS_ANNOTATION "coalmine.dev/replicas"
/*
 * On an autoscaler, while its minimum is raised: "OWN UNTIL RAISED". The primary's gets its own
 * minimum back at that time, and the target's when its users have left. A fourth
 * number is its own maximum, while that is lowered to the same value.
 */
#define RAISED_ANNOTATION "coalmine.dev/raised-from"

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

/* What the last promotion has noted on the primary. */
struct promoted_replicas {
    bool known;
    int64_t given, had;
    bool may_be_scaled; /* by somebody else since then; the next promotion keeps that */
};

static struct promoted_replicas promoted_replicas_of(const cJSON *primary)
{
    const char *text =
        json_text(json_at(primary, "metadata", "annotations", NULL), REPLICAS_ANNOTATION);
    struct promoted_replicas last;
    char *end;

    last.given = strtoll(text, &end, 10);
    last.had = strtoll(end, NULL, 10);
    last.known = end != text;
    last.may_be_scaled = !last.known || last.given != replicas_of(primary);
    return last;
}

void replicas_settle(const struct workload *p, const cJSON *live, cJSON *spec, cJSON *annotations)
{
    int64_t wanted = json_int(spec, "replicas", 1), has = live ? replicas_of(live) : wanted;
    struct promoted_replicas last = promoted_replicas_of(live);
    bool repeated = last.known && strcmp(pods_id(spec), pods_id(json_get(live, "spec"))) == 0;

    if (!p->traits->has_replicas || p->spec->scaler.given || p->q->served == NULL ||
        !deviates(p->o, ENOUGH_PODS))
        return;
    if (wanted < has && (last.may_be_scaled || repeated)) {
        strbuf_addf(&p->plan->log,
                    "%s.%s keeps its %lld pods: it may have been scaled since the last promotion. "
                    "The next release sets the replicas of %s, now %lld",
                    p->primary, p->ns, (long long)has, p->target, (long long)wanted);
        wanted = has;
        build_set(spec, "replicas", build_int(has));
    }
    build_set(annotations, REPLICAS_ANNOTATION,
              build_strf("%lld %lld", (long long)wanted, (long long)(repeated ? last.had : has)));
}

/* ---- the minimum of an autoscaler ---- */

struct side_scaler {
    const struct resource *resource;
    const char *min, *max; /* members of its spec */
    int64_t min_default;
    cJSON *object; /* NULL = there is none */
};

static struct side_scaler scaler_of_kind(const struct workload *p, cJSON *object)
{
    if (p->spec->scaler_kind == SCALER_KEDA)
        return (struct side_scaler){&RESOURCE_SCALED_OBJECT, "minReplicaCount", "maxReplicaCount",
                                    0, object};
    return (struct side_scaler){&RESOURCE_HPA, "minReplicas", "maxReplicas", 1, object};
}

static struct side_scaler side_scaler_get(struct workload *p, bool canary)
{
    struct side_scaler s = scaler_of_kind(p, NULL);
    char *name;

    if (p->spec->scaler_kind == SCALER_NONE)
        return s;
    name = build_join(p->spec->scaler.name, canary ? "" : "-primary");
    (void)plan_get(p->plan, s.resource, name, &s.object);
    free(name);
    if (strcmp(json_text(json_at(s.object, "spec", "scaleTargetRef", NULL), "name"),
               canary ? p->target : p->primary) != 0) {
        json_free(s.object);
        s.object = NULL;
    }
    return s;
}

struct minimum {
    bool noted; /* the object has the annotation */
    int64_t now, own, until_ms;
    int64_t own_max; /* 0 = the maximum is untouched */
};

/* If somebody has set another minimum since it was raised, that is now the autoscaler's own. */
static struct minimum minimum_of(const struct side_scaler *s)
{
    const char *text =
        json_text(json_at(s->object, "metadata", "annotations", NULL), RAISED_ANNOTATION);
    struct minimum m = {.now = json_int(json_get(s->object, "spec"), s->min, s->min_default)};
    int64_t raised;
    char *end;

    m.own = strtoll(text, &end, 10);
    m.noted = end != text;
    m.until_ms = strtoll(end, &end, 10);
    raised = strtoll(end, &end, 10); /* 0 in a note of version 0.4.1 */
    if (json_int(json_get(s->object, "spec"), s->max, 0) == raised)
        m.own_max = strtoll(end, NULL, 10);
    if (!m.noted || (raised != 0 && raised != m.now))
        m.own = m.now;
    return m;
}

static cJSON *raised_note(int64_t own, int64_t until_ms, int64_t raised)
{
    return build_strf("%lld %lld %lld", (long long)own, (long long)until_ms, (long long)raised);
}

/* Takes over `note`. With `most` 0, the maximum stays. */
static void set_bounds(struct workload *p, const struct side_scaler *s, int64_t pods, int64_t most,
                       cJSON *note)
{
    cJSON *patch = patch_of(
        s->object, "spec",
        build_object(s->min, build_int(pods), s->max, most > 0 ? build_int(most) : NULL, NULL));

    build_set(build_child(patch, "metadata"), "annotations",
              build_object(RAISED_ANNOTATION, note, NULL));
    plan_update(p->plan, s->resource, s->object, patch);
}

/* Without this, it would take the new pods away again, since they are idle until users come. */
static void raise_minimum(struct workload *p, bool canary, int64_t pods)
{
    struct side_scaler s = side_scaler_get(p, canary);
    struct minimum m = minimum_of(&s);
    bool runs_out =
        !canary && m.noted && m.own < pods && m.until_ms < p->q->now_ms + PODS_RAISED_MS / 2;

    if (s.object != NULL && (m.now < pods || runs_out) &&
        (canary || !scaler_is_hand_made(p, s.object)))
        set_bounds(p, &s, pods, 0,
                   raised_note(m.own, canary ? 0 : p->q->now_ms + PODS_RAISED_MS, pods));
    json_free(s.object);
}

int64_t scaler_hold_canary(struct workload *p, int64_t pods, bool exactly)
{
    enum { KEDA_MAX_DEFAULT = 100 };
    struct side_scaler s = side_scaler_get(p, true);
    struct minimum m = minimum_of(&s);
    int64_t max = json_int(json_get(s.object, "spec"), s.max, KEDA_MAX_DEFAULT);
    int64_t own_max = m.own_max > 0 ? m.own_max : max;

    if (s.object && pods > own_max)
        pods = own_max;
    if (!exactly)
        raise_minimum(p, true, pods);
    else if (s.object && (m.now != pods || max != pods))
        set_bounds(
            p, &s, pods, pods,
            build_strf("%lld 0 %lld %lld", (long long)m.own, (long long)pods, (long long)own_max));
    json_free(s.object);
    return pods;
}

bool scaler_lower(const struct workload_request *q, bool canary, bool at_once,
                  struct object_plan *ret_plan)
{
    struct side_scaler s;
    struct workload p;
    struct minimum m;

    workload_open(&p, q, ret_plan);
    s = side_scaler_get(&p, canary);
    m = minimum_of(&s);
    if (m.noted && (at_once || m.until_ms <= q->now_ms || m.until_ms > q->now_ms + PODS_RAISED_MS))
        set_bounds(&p, &s, m.own, m.own_max, cJSON_CreateNull());
    json_free(s.object);
    (void)workload_close(&p);
    return m.noted;
}

cJSON *scaler_as_written(const struct workload *p, cJSON *scaler)
{
    struct side_scaler s = scaler_of_kind(p, scaler);
    struct minimum m = minimum_of(&s);

    if (!m.noted)
        return scaler;
    scaler = build_own(scaler);
    build_set(build_child(scaler, "spec"), s.min, build_int(m.own));
    if (m.own_max > 0)
        build_set(build_child(scaler, "spec"), s.max, build_int(m.own_max));
    json_remove(json_at(scaler, "metadata", "annotations", NULL), RAISED_ANNOTATION);
    return scaler;
}

void scaler_keep_raised(const struct workload *p, const cJSON *live, cJSON *spec, cJSON *ret_notes)
{
    struct side_scaler s = scaler_of_kind(p, build_copy(live));
    struct minimum m = minimum_of(&s);
    int64_t own = json_int(spec, s.min, s.min_default), most = json_int(spec, s.max, INT32_MAX);
    int64_t raised = m.now < most ? m.now : most;

    if (m.own < m.now && own < raised) {
        build_set(spec, s.min, build_int(raised));
        build_set(ret_notes, RAISED_ANNOTATION, raised_note(own, m.until_ms, raised));
    } else {
        json_remove(ret_notes, RAISED_ANNOTATION);
    }
    json_free(s.object);
}

/* ---- before users move ---- */

static struct side_pods count_side(struct workload *p, bool canary, const cJSON *deployment)
{
    struct side_scaler s = side_scaler_get(p, canary);
    struct side_pods n = {serving_of(deployment), replicas_of(deployment),
                          json_int(json_get(s.object, "spec"), s.max, INT32_MAX)};
    struct promoted_replicas last = promoted_replicas_of(deployment);

    if (canary && s.object == NULL)
        n.most = n.wanted; /* a promotion would copy any more to the primary */
    if (!canary && workload_is_promoting(p) && last.given > 0 && last.given < last.had)
        n.most = last.given;
    json_free(s.object);
    return n;
}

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
        ret_counts->primary = count_side(&p, false, primary);
        ret_counts->canary = count_side(&p, true, target);
        ret_counts->kept = !p.spec->scaler.given && promoted_replicas_of(primary).may_be_scaled
                               ? replicas_of(primary)
                               : 0;
    }
    json_free(primary);
    json_free(target);
    (void)workload_close(&p);
    plan_release(&unused);
    return found;
}

int workload_grow(const struct workload_request *q, bool canary, int64_t pods,
                  struct object_plan *ret_plan)
{
    cJSON *side = NULL;
    struct workload p;
    const char *name;
    int code;

    workload_open(&p, q, ret_plan);
    name = canary ? p.target : p.primary;
    code = plan_get(p.plan, p.traits->resource, name, &side);
    if (code != 0) {
        plan_fail(p.plan, code, "%s %s.%s get query error: %s", p.traits->noun, name, p.ns,
                  plan_api_error(p.plan));
    } else if (replicas_of(side) < pods) {
        plan_write(p.plan, WRITE_PATCH, p.traits->resource, name,
                   patch_of(side, "spec", build_object("replicas", build_int(pods), NULL)),
                   "scaling up %s.%s to %lld failed: ", name, p.ns, (long long)pods);
    }
    if (code == 0 && (canary || deviates(p.o, ENOUGH_PODS)))
        raise_minimum(&p, canary, pods);
    json_free(side);
    return workload_close(&p);
}
