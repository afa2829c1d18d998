/* The calls of workload.h, by kind of target. */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/base/knative_hash.h"
#include "adapters/workload/build.h"

typedef int step(struct workload *p);
struct steps {
    step *pods, *service, *knative;
};

static int do_nothing(struct workload *p)
{
    (void)p;
    return 0;
}

static int run(const struct workload_request *q, const struct steps *s, struct object_plan *ret)
{
    struct workload p;
    int code;

    workload_open(&p, q, ret);
    code = p.traits->has_template    ? s->pods(&p)
           : p.traits->has_revisions ? s->knative(&p)
                                     : s->service(&p);
    ret->code = code;
    return workload_close(&p);
}

int workload_initialize(const struct workload_request *q, struct object_plan *ret_plan)
{
    static const struct steps s = {pods_initialize, core_service_initialize, knative_initialize};

    return run(q, &s, ret_plan);
}

int workload_promote(const struct workload_request *q, struct object_plan *ret_plan)
{
    static const struct steps s = {pods_promote, core_service_promote, knative_promote};

    return run(q, &s, ret_plan);
}

int workload_scale_up(const struct workload_request *q, struct object_plan *ret_plan)
{
    static const struct steps s = {pods_scale_up, do_nothing, do_nothing};

    return run(q, &s, ret_plan);
}

int workload_scale_zero(const struct workload_request *q, struct object_plan *ret_plan)
{
    static const struct steps s = {pods_scale_zero, do_nothing, do_nothing};

    return run(q, &s, ret_plan);
}

int workload_revert(const struct workload_request *q, struct object_plan *ret_plan)
{
    static const struct steps s = {pods_revert, do_nothing, do_nothing};

    return run(q, &s, ret_plan);
}

void workload_metadata_release(struct workload_metadata *m)
{
    free(m->label);
    free(m->value);
    json_free(m->to_canary);
    json_free(m->to_primary);
    json_free(m->pod_spec);
    memset(m, 0, sizeof(*m));
}

static bool fits(const cJSON *selector, const cJSON *labels)
{
    for (const cJSON *m = build_members(selector); m; m = m->next) {
        if (!json_equal(m, json_get(labels, m->string)))
            return false;
    }
    return selector != NULL;
}

bool workloads_overlap(const struct workload_metadata *a, const struct workload_metadata *b)
{
    return fits(a->to_canary, b->to_canary) || fits(b->to_canary, a->to_canary) ||
           fits(a->to_primary, b->to_primary) || fits(b->to_primary, a->to_primary);
}

int workload_metadata(const struct workload_request *q, struct workload_metadata *ret_metadata,
                      struct object_plan *ret_plan)
{
    cJSON *target = NULL;
    struct workload p;
    int code = 0;

    memset(ret_metadata, 0, sizeof(*ret_metadata));
    workload_open(&p, q, ret_plan);
    if (p.traits->has_template) {
        code = plan_get(p.plan, p.traits->resource, p.target, &target);
        if (code != 0)
            plan_fail(p.plan, code, "%s %s.%s get query error: %s", p.traits->noun, p.target, p.ns,
                      plan_api_error(p.plan));
        else if ((code = selector_find(&p, target)) != 0 && p.plan->code == 0)
            plan_fail(p.plan, code, "getSelectorLabel failed: %s", plan_api_error(p.plan));
    }
    if (code == 0) {
        ret_metadata->label = build_dup(strbuf_str(&p.label));
        ret_metadata->value = build_dup(strbuf_str(&p.value));
        ret_metadata->to_canary = build_copy(p.to_canary);
        ret_metadata->to_primary = build_copy(p.to_primary);
        ret_metadata->has_primary = p.has_primary;
        ret_metadata->is_narrow = p.is_narrow;
        ret_metadata->primary_serves = p.primary_serves;
        ret_metadata->pod_spec = build_copy(json_at(target, "spec", "template", "spec", NULL));
    }
    json_free(target);
    return workload_close(&p);
}

/* ---- what makes a revision ---- */

int workload_revision(const struct workload_request *q, char ret_hash[WORKLOAD_HASH_SIZE],
                      struct strbuf *reterr_text)
{
    struct object_plan unused;
    cJSON *target = NULL;
    struct workload p;
    int code;

    workload_open(&p, q, &unused);
    code = plan_get(p.plan, p.traits->resource, p.target, &target);
    if (code != 0) {
        strbuf_addf(reterr_text, "%s %s.%s get query error: %s", p.traits->noun, p.target, p.ns,
                    plan_api_error(p.plan));
    } else if (p.traits->has_revisions) {
        const char *latest = json_text(json_get(target, "status"), "latestCreatedRevisionName");

        if (*latest == '\0' && deviates(p.o, REVISION_FIRST)) {
            strbuf_addf(reterr_text, "Knative Service %s.%s has no revision yet", p.target, p.ns);
            code = -EAGAIN;
        }
        knative_hash(latest, ret_hash);
    } else {
        revision_name(&p, target, ret_hash);
    }
    json_free(target);
    (void)workload_close(&p);
    plan_release(&unused);
    return code;
}

static bool same_images(const cJSON *target, const cJSON *primary, const char *list)
{
    const cJSON *ours = json_at(target, "spec", "template", "spec", list, NULL),
                *theirs = json_at(primary, "spec", "template", "spec", list, NULL);

    for (const cJSON *c = ours ? ours->child : NULL; c; c = c->next) {
        const cJSON *other = theirs ? theirs->child : NULL;

        while (other && strcmp(json_text(other, "name"), json_text(c, "name")) != 0)
            other = other->next;
        if (other && strcmp(json_text(other, "image"), json_text(c, "image")) != 0)
            return false;
    }
    return true;
}

bool workload_runs_same_images(const struct workload_request *q)
{
    cJSON *target = NULL, *primary = NULL;
    struct object_plan unused;
    struct workload p;
    bool same = true;

    workload_open(&p, q, &unused);
    if (p.traits->has_template && plan_get(p.plan, p.traits->resource, p.target, &target) == 0 &&
        plan_get(p.plan, p.traits->resource, p.primary, &primary) == 0)
        same = same_images(target, primary, "containers") &&
               same_images(target, primary, "initContainers");
    json_free(target);
    json_free(primary);
    (void)workload_close(&p);
    plan_release(&unused);
    return same;
}

/* The checksums that were last recorded for this revision, the caller's; NULL = it is a new one. */
static cJSON *recorded_configs(const struct workload *p, const cJSON *target)
{
    const cJSON *status = json_get(p->q->object, "status");
    const cJSON *tracked = json_get(status, "trackedConfigs");
    char name[WORKLOAD_HASH_SIZE], unused[WORKLOAD_HASH_SIZE];
    cJSON *promoted = NULL;

    revision_name(p, target, name);
    if (strcmp(name, json_text(status, "lastAppliedSpec")) != 0) {
        if (strcmp(name, json_text(status, "lastPromotedSpec")) != 0)
            return NULL;
        if (workload_made_of(p->q, unused, &promoted) == 0 && promoted != NULL)
            return promoted;
    }
    return tracked ? build_copy(tracked) : build_object(NULL);
}

/*
 * A deleted config is no new version. The Secrets Store CSI driver even deletes its Secret whenever
 * no pod mounts it. One that has no recorded checksum was not tracked.
 */
static void keep_vanished(const struct workload *p, const cJSON *target, cJSON *configs)
{
    cJSON *recorded = NULL, *next;

    for (cJSON *c = configs ? configs->child : NULL; c != NULL; c = next) {
        next = c->next;
        if (!config_is_missing(c))
            continue;
        if (recorded == NULL && (recorded = recorded_configs(p, target)) == NULL)
            return;
        if (json_str(recorded, c->string) == NULL)
            json_free(cJSON_DetachItemViaPointer(configs, c));
        else
            build_set(configs, json_get(recorded, c->string)->string,
                      build_copy(json_get(recorded, c->string)));
    }
    json_free(recorded);
}

int workload_configs(const struct workload_request *q, cJSON **ret_configs,
                     struct strbuf *reterr_text)
{
    struct object_plan result;
    cJSON *target = NULL;
    struct workload p;
    int code = 0;

    *ret_configs = NULL;
    workload_open(&p, q, &result);
    if (p.traits->has_template && !p.o->no_config_tracking && !p.told->in_place) {
        p.notes_missing = deviates(p.o, ERRORS_END_TICK);
        code = plan_get(p.plan, p.traits->resource, p.target, &target);
        if (code != 0)
            plan_fail(p.plan, code, "%s %s.%s get query error: %s", p.traits->noun, p.target, p.ns,
                      plan_api_error(p.plan));
        else
            code = configs_find(&p, json_at(target, "spec", "template", "spec", NULL), ret_configs);
        if (code != 0)
            strbuf_addf(reterr_text, "GetTargetConfigs failed: %s", strbuf_str(&result.error));
        else
            keep_vanished(&p, target, *ret_configs);
    }
    json_free(target);
    (void)workload_close(&p);
    plan_release(&result);
    return code;
}

/* The revision that its traffic is pinned to needs no note. */
static int knative_made_of(struct workload *p, char ret_hash[WORKLOAD_HASH_SIZE])
{
    cJSON *service = NULL;
    int code = plan_get(p->plan, &RESOURCE_KNATIVE_SERVICE, p->target, &service);
    const char *primary = knative_primary(service);

    if (code == 0 && *primary == '\0')
        code = -ENOENT;
    if (code == 0)
        knative_hash(primary, ret_hash);
    json_free(service);
    return code;
}

static int pods_made_of(struct workload *p, char ret_hash[WORKLOAD_HASH_SIZE], cJSON **ret_configs)
{
    cJSON *primary = NULL, *made_of;
    int code = p->told->in_place ? stable_note_get(p->q, p->plan, &primary)
                                 : plan_get(p->plan, p->traits->resource, p->primary, &primary);
    const char *text =
                   json_text(json_at(primary, "metadata", "annotations", NULL), MADE_OF_ANNOTATION),
               *revision;

    made_of = json_parse(text, strlen(text), NULL);
    revision = json_text(made_of, "revision");
    if (code == 0 &&
        (!workload_revision_is_ours(revision) || strlen(revision) >= WORKLOAD_HASH_SIZE))
        code = -ENOENT;
    if (code == 0) {
        snprintf(ret_hash, WORKLOAD_HASH_SIZE, "%s", revision);
        if (json_get(made_of, "configs"))
            *ret_configs = build_copy(json_get(made_of, "configs"));
    }
    json_free(made_of);
    json_free(primary);
    return code;
}

int workload_made_of(const struct workload_request *q, char ret_hash[WORKLOAD_HASH_SIZE],
                     cJSON **ret_configs)
{
    struct object_plan unused;
    struct workload p;
    int code = -ENOENT;

    *ret_configs = NULL;
    workload_open(&p, q, &unused);
    if (p.traits->has_revisions)
        code = knative_made_of(&p, ret_hash);
    else if (p.traits->has_template)
        code = pods_made_of(&p, ret_hash, ret_configs);
    (void)workload_close(&p);
    plan_release(&unused);
    return code;
}
