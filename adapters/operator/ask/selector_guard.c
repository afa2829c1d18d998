/*
 * Restores the selector of a Canary's Service while its tick is busy. A tick may wait a minute for
 * a webhook or for pods, and users must not reach the wrong pods for so long.
 *
 * The tick's second task does it (meanwhile.c), at any moment of the tick. The resourceVersion
 * keeps it from overwriting the tick's writes.
 */
#include <stdlib.h>
#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/operator/ask/perform.h"
#include "adapters/router/service.h"

static bool has_wrong_selector(const struct op_tick *t, const cJSON *service)
{
    return service != NULL && t->ask->guarded != NULL &&
           !json_equal(json_at(service, "spec", "selector", NULL), t->ask->guarded);
}

static void restore(struct op_tick *t, struct feed *f, const cJSON *live)
{
    struct object_write w = {.verb = WRITE_PUT,
                             .resource = &RESOURCE_SERVICE,
                             .ns = t->job->ns,
                             .name = build_dup(t->decoded->objects.apex),
                             .object = build_own(build_copy(live))};
    struct kube_error unused;
    struct rewrite rewrite;
    cJSON *answer = NULL;

    build_set(build_child(w.object, "spec"), "selector", build_copy(t->ask->guarded));
    rewrite_begin(t, f, &w, live, &rewrite);
    rewrite_blame(t, &rewrite, live);
    if (kube_update(f->client, w.resource, w.object, &answer, &unused) == 0) {
        rewrite_end(t, &rewrite, answer);
        cluster_answered(t, f, w.ns, w.name, answer);
    }
    json_free(answer);
    json_free(w.object);
    free(w.name);
}

void selector_guard_restore(struct op_tick *t)
{
    struct feed *f = feed_find(t->op, &RESOURCE_SERVICE, false, NULL);
    struct kube_error unused;
    cJSON *live = NULL;

    if (f != NULL && t->ask->guarded != NULL)
        (void)kube_get(f->client, &RESOURCE_SERVICE, t->job->ns, t->decoded->objects.apex, &live,
                       &unused);
    if (has_wrong_selector(t, live))
        restore(t, f, live);
    json_free(live);
}

static bool cache_shows_wrong_selector(struct op_tick *t)
{
    cJSON *cached = NULL;
    bool wrong;

    if (t->ask->guarded != NULL)
        (void)cluster_peek(t, &RESOURCE_SERVICE, t->job->ns, t->decoded->objects.apex, &cached,
                           NULL);
    wrong = has_wrong_selector(t, cached) && !tick_is_orphan(t);
    json_free(cached);
    return wrong;
}

void selector_guard_check(struct op_tick *t)
{
    struct answer unused = {0};

    if (cache_shows_wrong_selector(t))
        perform_apex(t, NULL, &unused);
}

void selector_guard_wake(struct op_tick *t)
{
    t->meanwhile.selector_is_due = cache_shows_wrong_selector(t);
    t->op->hurried |= t->meanwhile.selector_is_due;
}

void selector_guard_begin(struct op_tick *t)
{
    selector_guard_end(t);
    if (!deviates(&t->op->o, USERS_FOLLOW_PODS) || t->op->o.dry_run ||
        !shifting_of(t)->has_service || !t->ask->metadata.primary_serves)
        return;
    t->ask->guarded =
        build_copy(t->ask->apex_selector ? t->ask->apex_selector : t->ask->metadata.to_primary);
}

static bool knows_selectors(struct op_tick *t)
{
    struct object_plan unused;
    int code;

    if (t->ask->metadata.label != NULL)
        return true;
    code = read_metadata(t, &unused);
    plan_release(&unused);
    return code == 0;
}

/* Has somebody pointed a Service that the Canary has made or taken over back at the target? */
static bool was_reset(struct op_tick *t)
{
    const struct workload_metadata *target = &t->ask->metadata;
    cJSON *service = NULL;
    bool is_ours, selects_target;

    (void)cluster_peek(t, &RESOURCE_SERVICE, t->job->ns, t->decoded->objects.apex, &service, NULL);
    is_ours = text_revision(json_text(controller_of(service), "uid")) == t->uid ||
              service_has_found_selector(service);
    selects_target = strcmp(json_text(json_at(service, "spec", "selector", NULL), target->label),
                            target->value) == 0;
    json_free(service);
    return is_ours && selects_target;
}

void selector_guard_before_wait(struct op_tick *t)
{
    if (shifting_of(t)->selects_hash)
        return; /* the Service is the user's, even if a copy was left behind */
    if (t->ask->guarded != NULL || !is_under_way(&t->status) || t->spec->suspend ||
        canary_is_deleted(t->canary) || !deviates(&t->op->o, USERS_FOLLOW_PODS) ||
        t->reads.failed.len > 0)
        return;
    if (knows_selectors(t))
        selector_guard_begin(t);
    if (cache_shows_wrong_selector(t)) {
        if (was_reset(t))
            selector_guard_restore(t);
        else
            selector_guard_end(t); /* only the set-up may take a Service over */
    }
    strbuf_clear(&t->reads.failed); /* the ask that waits has not failed */
}

void selector_guard_end(struct op_tick *t)
{
    json_free(t->ask->guarded);
    t->ask->guarded = NULL;
    tick_take_back(t); /* a write of the old selector may be on its way */
}
