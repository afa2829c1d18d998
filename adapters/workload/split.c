#include "adapters/workload/split.h"

#include <errno.h>

#include "adapters/manifest/pod_total.h"
#include "adapters/workload/build.h"
#include "adapters/workload/split_notes.h"
#include "engine/facts.h"

/* ---- reading ---- */

struct sides {
    cJSON *primary, *target; /* a deleted target is NULL */
    struct split_notes notes;
    struct pod_budget lent; /* for the primary's update; no surge = none */
};

static struct split_notes notes_of(const struct workload *p, const cJSON *primary,
                                   const cJSON *target)
{
    struct split_notes n = split_notes_read(p->q->object, primary);

    n.split.pods = pod_total_of(target ? target : primary);
    n.split.mode = n.split.pods.no_surge ? SPLIT_NO_SURGE : SPLIT_SURGE;
    if (p->told->has_autoscaler || p->q->primary_has_scaler) {
        n.split.mode = SPLIT_AUTOSCALED;
        n.split.total = replicas_of(primary);
    }
    /* The promotion may delete an autoscaler that the Canary does not name. */
    if (target && !p->told->has_autoscaler)
        split_notes_see_target(&n, target);
    return n;
}

int64_t split_whole_replicas(const cJSON *canary, const cJSON *primary)
{
    return split_notes_read(canary, primary).split.total;
}

static int sides_get(struct workload *p, struct sides *ret)
{
    const char *name = p->primary;
    int code;

    *ret = (struct sides){0};
    code = plan_get(p->plan, p->traits->resource, name, &ret->primary);
    if (code == 0) {
        name = p->target;
        code = plan_get(p->plan, p->traits->resource, name, &ret->target);
        code = code == -ENOENT ? 0 : code;
    }
    if (code != 0)
        return plan_fail(p->plan, code, "%s %s.%s get query error: %s", p->traits->noun, name,
                         p->ns, plan_api_error(p->plan));
    ret->notes = notes_of(p, ret->primary, ret->target);
    return 0;
}

static int sides_close(struct workload *p, struct sides *s)
{
    json_free(s->primary);
    json_free(s->target);
    return workload_close(p);
}

int split_read(const struct workload_request *q, struct split *ret_split, struct strbuf *reterr)
{
    struct object_plan plan;
    struct workload p;
    struct sides s;
    int code;

    workload_open(&p, q, &plan);
    (void)sides_get(&p, &s);
    *ret_split = s.notes.split;
    code = sides_close(&p, &s);
    strbuf_adds(reterr, strbuf_str(&plan.error));
    plan_release(&plan);
    return code;
}

/* ---- writing ---- */

static bool changes_map(const cJSON *live, const cJSON *patch, const char *map)
{
    const cJSON *had = json_at(live, "metadata", map, NULL);

    for (const cJSON *m = build_members(json_at(patch, "metadata", map, NULL)); m; m = m->next) {
        const cJSON *old = json_get(had, m->string);

        if (cJSON_IsNull(m) ? old != NULL : !json_equal(m, old))
            return true;
    }
    return false;
}

static cJSON *rolling_update_of(const cJSON *deployment)
{
    return json_at(deployment, "spec", "strategy", "rollingUpdate", NULL);
}

static cJSON *rolling_update_with(struct pod_budget budget)
{
    return build_object("maxSurge", build_int(budget.surge), "maxUnavailable",
                        build_int(budget.unavailable), NULL);
}

/*
 * Return the rollingUpdate that the primary should get, or NULL for no change. The primary may have
 * its own maxSurge and maxUnavailable until its update is over, and then gets the target's.
 */
static cJSON *next_rolling_update(const struct sides *s)
{
    const bool is_over = s->notes.promotion == PROMOTION_UPDATED ||
                         (s->notes.promotion == PROMOTION_COPIED && !s->notes.split.noted);
    const cJSON *has = rolling_update_of(s->primary), *own = rolling_update_of(s->target);
    cJSON *next = NULL;

    if (has && s->lent.surge > 0)
        next = rolling_update_with(s->lent);
    else if (has && own && is_over)
        next = build_copy(own);
    if (next && !json_equal(next, has))
        return next;
    json_free(next);
    return NULL;
}

/*
 * Plan one patch of the primary's replicas, its rollingUpdate, and the metadata that stores the
 * state of the replica-based steps. Plans nothing if none of them changes.
 */
static void patch_primary(struct workload *p, const struct sides *s, int64_t replicas)
{
    cJSON *patch =
        patch_of(s->primary, "spec", build_object("replicas", build_int(replicas), NULL));
    cJSON *rolling = next_rolling_update(s);

    split_notes_patch(&s->notes, replicas, patch);
    if (rolling)
        build_set(json_get(patch, "spec"), "strategy",
                  build_object("rollingUpdate", rolling, NULL));
    if (rolling || replicas != replicas_of(s->primary) ||
        changes_map(s->primary, patch, "labels") || changes_map(s->primary, patch, "annotations"))
        plan_write(p->plan, WRITE_PATCH, p->traits->resource, p->primary, patch,
                   "scaling %s.%s to %lld failed: ", p->primary, p->ns, (long long)replicas);
    else
        json_free(patch);
}

static void scale_target(struct workload *p, const struct sides *s, int64_t replicas)
{
    if (s->target && replicas != replicas_of(s->target))
        plan_write(p->plan, WRITE_PATCH, p->traits->resource, p->target,
                   patch_of(s->target, "spec", build_object("replicas", build_int(replicas), NULL)),
                   "scaling %s.%s to %lld failed: ", p->target, p->ns, (long long)replicas);
}

int split_note(const struct workload_request *q, int32_t weight, int32_t prepared, enum phase phase,
               struct object_plan *ret_plan)
{
    struct workload p;
    struct sides s;

    workload_open(&p, q, ret_plan);
    if (sides_get(&p, &s) == 0) {
        struct split *split = &s.notes.split;
        bool starts_over =
            s.notes.promotion != PROMOTION_NONE && (phase_facts[phase] & F_ANALYSING);
        bool same = split->noted && split->weight == weight && split->prepared == prepared;

        if (!split->noted && s.notes.next == 0 && s.target != NULL)
            s.notes.next = replicas_tried(&p, s.target, s.primary);
        if (!split->noted)
            split_notes_ask(&s.notes, s.target, replicas_of(s.target));
        split->noted = true;
        split->weight = weight;
        split->prepared = prepared;
        if (starts_over)
            s.notes.promotion = PROMOTION_NONE;
        if (!same || starts_over)
            patch_primary(&p, &s, replicas_of(s.primary));
    }
    return sides_close(&p, &s);
}

/* ---- scaling ---- */

static enum split_activity activity_of(const struct sides *s, const struct split_moment *moment)
{
    const bool promotes = phase_facts[moment->phase] & (F_PROMOTING | F_FINALISING);
    /* Pods of the old version may start only if something speaks against the new one. */
    const bool goes_on =
        promotes && !moment->is_ending && (moment->is_outdated || replicas_of(s->target) == 0);

    if (moment->evacuates_canary && !goes_on)
        return SPLIT_FLIGHT;
    if (s->notes.promotion == PROMOTION_NONE && !promotes)
        return SPLIT_STEPS;
    if (s->notes.promotion == PROMOTION_UPDATED || replicas_are_updated(s->primary))
        return SPLIT_HAND_BACK;
    return SPLIT_UPDATE;
}

/*
 * Must the canary of a worker (a workload without a Service) stop, because an edit during the
 * promotion gives it an untested version? False if the canary has all the weight, or the primary
 * has no pods to do the work.
 */
static bool worker_is_outdated(const struct workload *p, const struct sides *s,
                               const struct split_moment *moment)
{
    return p->told->is_worker && moment->is_outdated && s->notes.split.weight < WEIGHT_TOTAL &&
           replicas_serving(s->primary) > 0;
}

static void scale_beside_autoscaler(struct workload *p, struct sides *s,
                                    const struct split_moment *moment)
{
    int64_t canary = pod_split_ahead(&s->notes.split);
    bool is_exact = moment->pods_start || p->told->is_worker;

    if (s->target == NULL)
        return;
    if (worker_is_outdated(p, s, moment)) {
        scaler_set_paused(p, true);
        scale_target(p, s, 0);
        return;
    }
    if (p->told->is_worker && replicas_of(s->target) == 0) {
        scaler_set_paused(p, false);
        if (p->plan->count > 0)
            return; /* a second write of the ScaledObject would conflict, so the next move scales */
    }
    canary = scaler_hold_canary(p, canary, p->told->is_worker);
    if (canary == replicas_of(s->target) || (canary < replicas_of(s->target) && !is_exact))
        return;
    if (!p->told->has_autoscaler) { /* or this number would be taken for the manifest's */
        split_notes_ask(&s->notes, s->target, canary);
        patch_primary(p, s, replicas_of(s->primary));
    }
    scale_target(p, s, canary);
}

/*
 * May the canary's extra pods be stopped? If a GitOps sync started them, it would bring them back
 * again and again. They get no traffic, so they stay until the release starts over, or needs their
 * room.
 */
static bool may_trim(const struct workload *p, const struct sides *s,
                     const struct split_moment *moment, const struct split_now *now)
{
    const struct split *split = &s->notes.split;

    if (p->told->is_worker || moment->pods_start)
        return true;
    if (split->weight == WEIGHT_TOTAL || (split->weight == 0 && moment->users_drain))
        return false;
    if (now->activity == SPLIT_UPDATE || now->activity == SPLIT_HAND_BACK ||
        split->mode == SPLIT_NO_SURGE)
        return true;
    if (split->weight == 0)
        return split_notes_know(&s->notes, s->target);
    return replicas_of(s->target) == now->has.canary;
}

static int64_t status_count(const cJSON *deployment, const char *name)
{
    return json_int(json_get(deployment, "status"), name, 0);
}

static bool no_pod_starts(const cJSON *deployment)
{
    return status_count(deployment, "availableReplicas") >= status_count(deployment, "replicas");
}

bool split_primary_lacks_room(const cJSON *primary)
{
    return replicas_serving(primary) > 0 && no_pod_starts(primary) &&
           status_count(primary, "updatedReplicas") < replicas_of(primary);
}

/*
 * Is the target's rolling update stuck, as if it lacked room for new pods? This stays true while
 * the target is scaled to zero, until its old pods are gone.
 */
static bool update_is_stuck(const cJSON *target)
{
    const int64_t updated = status_count(target, "updatedReplicas");

    if (json_bool(json_get(target, "spec"), "paused", false))
        return false; /* room would not help */
    if (updated >= status_count(target, "replicas"))
        return false;
    if (updated == 0 || replicas_of(target) == 0)
        return true;
    return updated < replicas_of(target) && no_pod_starts(target);
}

/*
 * Must the canary keep its pods while a revert updates the primary? In surge mode, a canary with
 * traffic must if too few of the primary's pods are ready, even if all exist. Returns false for a
 * worker, for a canary that was edited since, and if a quota refuses the primary's pods.
 */
static bool canary_is_still_needed(const struct sides *s, const struct split_moment *moment,
                                   const struct split_now *now)
{
    const struct split *split = &s->notes.split;
    const int64_t must_serve = split->total - pod_budget_of(&split->pods, split->total).unavailable;

    return moment->turns_back && now->activity == SPLIT_UPDATE && split->weight > 0 &&
           split->mode == SPLIT_SURGE && !now->is_worker && !now->is_outdated &&
           now->primary_ready < must_serve &&
           !condition_find(json_get(s->primary, "status"), "ReplicaFailure");
}

static void scale_within_budget(struct workload *p, struct sides *s,
                                const struct split_moment *moment)
{
    const int64_t running = replicas_of(s->target);
    const struct split_now now = {
        .activity = activity_of(s, moment),
        .has = {s->notes.asked.known ? s->notes.asked.pods : running, replicas_of(s->primary)},
        .serving = moment->serving,
        .primary_ready = replicas_serving(s->primary),
        .primary_pods = pod_total_of(s->primary),
        .is_worker = p->told->is_worker,
        .is_outdated = moment->is_outdated,
        .is_replaced = moment->is_pushed && replicas_are_updated(s->target),
        .users_drain = moment->users_drain,
        .is_stuck = update_is_stuck(s->target)};
    struct pod_split next = pod_split_next(&s->notes.split, &now);
    bool trims;

    if (canary_is_still_needed(s, moment, &now))
        next.canary = now.has.canary;
    if (now.activity == SPLIT_HAND_BACK) /* our own scaling makes the primary's status look old */
        s->notes.promotion = PROMOTION_UPDATED;
    /* The note comes first, or the next process would take this number for the manifest's. */
    if (!s->notes.asked.known || next.canary != s->notes.asked.pods)
        split_notes_ask(&s->notes, s->target, next.canary);
    trims = next.canary < running && may_trim(p, s, moment, &now);
    if (trims && next.primary > now.has.primary)
        next.primary = now.has.primary; /* pods go before others come, in the next move */
    if (!trims)
        s->lent = pod_split_hurry(&s->notes.split, &now);
    patch_primary(p, s, next.primary);
    if (next.canary > running || trims)
        scale_target(p, s, next.canary);
}

int split_scale(const struct workload_request *q, const struct split_moment *moment,
                struct object_plan *ret_plan)
{
    struct workload p;
    struct sides s;

    workload_open(&p, q, ret_plan);
    if (sides_get(&p, &s) == 0 && s.notes.split.noted) {
        if (s.notes.split.mode == SPLIT_AUTOSCALED)
            scale_beside_autoscaler(&p, &s, moment);
        else
            scale_within_budget(&p, &s, moment);
    }
    return sides_close(&p, &s);
}

/* ---- the end ---- */

int split_end(const struct workload_request *q, struct object_plan *ret_plan)
{
    struct workload p;
    struct sides s;

    workload_open(&p, q, ret_plan);
    if (sides_get(&p, &s) == -ENOENT) {
        ret_plan->code = 0; /* the notes went with the primary */
    } else if (s.notes.split.noted) {
        s.notes.split.noted = false;
        /* A number that came with a later push is kept for its release. */
        if (s.notes.promotion == PROMOTION_NONE && !target_is_pushed(&p, s.target))
            s.notes.next = 0;
        patch_primary(&p, &s, s.notes.split.total);
    }
    return sides_close(&p, &s);
}

int split_rest(const struct workload_request *q, struct object_plan *ret_plan)
{
    struct workload p;
    struct sides s;

    workload_open(&p, q, ret_plan);
    if (sides_get(&p, &s) == 0) {
        const bool is_left_over = s.notes.split.noted;

        if (is_left_over) /* first, so that nobody takes a step's number for the manifest's */
            scale_target(&p, &s, 0);
        else if (!p.told->is_worker) /* the target keeps its number until the release begins */
            s.notes.next = split_notes_read(q->object, s.primary).next;
        s.notes.split.noted = false;
        patch_primary(&p, &s, s.notes.split.total);
        if (p.told->is_worker && !is_left_over)
            scale_target(&p, &s, 0);
    }
    return sides_close(&p, &s);
}

/* ---- other writes of the primary ---- */

static void set_budget_of_update(const struct workload *p, const struct split *split,
                                 struct pod_split has, cJSON *promoted)
{
    const struct pod_budget lent = pod_split_update(split, has, p->told->is_worker);

    if (lent.surge + lent.unavailable > 0 && rolling_update_of(promoted))
        build_set(json_at(promoted, "spec", "strategy", NULL), "rollingUpdate",
                  rolling_update_with(lent));
}

/*
 * Set the replicas, the rollingUpdate and the stored state of the replica-based steps in the
 * `promoted` primary. Returns false if no such steps are in progress. Kubernetes scales before it
 * rolls, so the primary gets no more pods in this write.
 */
bool split_promote(const struct workload *p, const cJSON *target, const cJSON *live,
                   cJSON *promoted)
{
    struct split_notes n = notes_of(p, live, target);
    int64_t given = replicas_of(live);

    if (!n.split.noted)
        return false;
    set_budget_of_update(p, &n.split, (struct pod_split){replicas_serving(target), given},
                         promoted);
    if (n.split.mode != SPLIT_AUTOSCALED) {
        n.split.total = replicas_settle(p, live, n.split.total, n.next, promoted);
        if (n.split.total > 0 && given > n.split.total)
            given = n.split.total;
        build_set(json_get(promoted, "spec"), "replicas", build_int(given));
    }
    n.next = 0;
    n.promotion = PROMOTION_COPIED;
    split_notes_put(&n, given, promoted);
    return true;
}

void split_begin_again(const cJSON *target, cJSON *primary)
{
    struct split_notes n = {.split = {.noted = true, .total = replicas_of(primary)}};

    split_notes_ask(&n, target, replicas_of(target));
    split_notes_put(&n, replicas_of(primary), primary);
}

void split_set_total(const struct workload *p, const cJSON *live, int64_t total, cJSON *patch)
{
    struct split_notes n = split_notes_read(p->q->object, live);

    n.split.total = total;
    if (n.split.noted)
        split_notes_put(&n, replicas_of(live), patch);
    else
        build_set(build_child(patch, "spec"), "replicas", build_int(total));
}
