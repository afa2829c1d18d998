/* The rules for a write that changes the size of a ReplicaSet, while its Deployment is held. */
#include <string.h>

#include "adapters/base/json_build.h"
#include "engine/least.h"
#include "testbed/story/rules_parts.h"

/* A config edit at most this long before a deploy counts as part of that deploy. */
#define WITH_PUSH_MS 300000

struct resizing {
    struct stage *stage;
    struct watched *watched;
    const struct owned_sets *sets;
    const cJSON *before, *set;
    int64_t size;
    bool is_stable;
    struct recent replicas;
};

/* ---- the Deployment's budget ---- */

static int64_t surge_of(const struct owned_sets *o, int64_t replicas)
{
    return rolling_budget(o->deployment, "maxSurge", replicas, 99);
}

int64_t in_place_floor(const struct owned_sets *o, int64_t replicas)
{
    return replicas - most(rolling_budget(o->deployment, "maxUnavailable", replicas, 0),
                           surge_of(o, replicas) == 0);
}

/* In an outage the version on trial may get all pods, unless a gate has to allow each step. */
static bool may_stand_in(const struct resizing *r)
{
    const struct stage *s = r->stage;
    const struct watched *w = r->watched;
    const struct story_asked a = asked_by(s, w);
    const ms_t read_ms = stage_now(s) - in_place_lag_ms(s);
    const bool is_newest = r->set == r->sets->newest || w->in_place.pushed_ms >= read_ms;
    const bool is_paused = w->paused_ms != MS_NEVER && w->paused_ms + TICK_MS < read_ms;

    return !r->is_stable && is_newest && !is_paused && r->size <= r->replicas.most &&
           recent_of(s, w->in_place.outage).most > 0 &&
           !asked_has_hook(&a, "confirm-traffic-increase");
}

/* A single pod, and one whose config may have changed, cannot make room for a new one. */
static void judge_surge(const struct resizing *r)
{
    const struct in_place_facts *f = &r->watched->in_place;
    const struct stage *s = r->stage;
    const cJSON *stable = owned_stable_set(s->k, r->watched->target);
    bool may_be_unread = *f->config_name && s->story->faults.hits_api && !s->settled;
    bool needs_one =
        may_be_unread || r->replicas.least <= 1 || recent_of(s, f->config_changed).most > 0;
    int64_t peak = r->replicas.most + most(surge_of(r->sets, r->replicas.most), needs_one);

    if (!r->is_stable && r->set != r->sets->newest &&
        stage_now(s) <= f->pushed_ms + in_place_lag_ms(s))
        return; /* a revert has overtaken this write, and Kubernetes has filled its room */
    if (owned_set_size(stable) == 1 && owned_set_serving(s->k, stable) == 0 &&
        r->sets->wanted[SIDE_PRIMARY] > 1)
        peak++; /* while an older version serves, the stable one keeps a pod beside its repair */
    if (may_stand_in(r) && (may_be_unread || recent_of(s, f->config_changed).most > 0))
        peak += r->replicas.most; /* all old pods stay beside a full set */
    if (r->is_stable) /* the pods of a rollback return first */
        peak += recent_of(s, f->leaving_pods).most;
    if (r->sets->wanted[SIDE_PRIMARY] + r->sets->wanted[SIDE_CANARY] > peak)
        rule_broken(r->stage, RULE_BUDGET, r->watched, "the pods exceed maxSurge");
}

static bool pods_have_just_gone(const struct stage *s)
{
    const ms_t now_ms = stage_now(s), from_ms = now_ms - in_place_lag_ms(s);

    return happened_between(s, ACTION_PODS, from_ms, now_ms) ||
           happened_between(s, ACTION_DELETE, from_ms, now_ms);
}

/* A worker's unpromoted pods stop at once. A server's stop after a minute, if any other serves. */
static void judge_floor(const struct resizing *r)
{
    struct stage *s = r->stage;
    struct watched *w = r->watched;
    int64_t serving = 0, floor = in_place_floor(r->sets, r->replicas.least);

    if (owned_set_serving(s->k, r->before) <= r->size || pods_have_just_gone(s) ||
        (!r->is_stable && stage_now(s) < w->pods.changed_ms + SAVE_MS) ||
        (w->is_worker && in_place_is_on_trial(w, r->set)))
        return;
    if (in_place_is_leaving(s, w, r->sets, r->set) && w->in_place.leaving_pods.now > 0 &&
        stage_now(s) >= w->in_place.leaving_ms + PATIENCE_MS - TICK_MS &&
        !replaced_pods_must_serve(s, w))
        floor = least(floor, 1);
    for (size_t i = 0; i < r->sets->count; i++)
        serving += owned_set_serving(s->k, r->sets->all[i]);
    if (serving < floor)
        rule_broken(s, RULE_BUDGET, w, "ready pods are stopped beyond maxUnavailable");
}

/* ---- steps ---- */

static int64_t weight_after(const struct story_asked *a, unsigned checks)
{
    const cJSON *step = cJSON_GetArrayItem(a->step_weights, (int)checks);

    if (a->step_weights)
        return step ? step->valueint : a->last_step;
    return a->step * (checks + 1);
}

/* A quick revert or a person's promote may start as many pods at once as a rolling update. */
static bool is_within_wave(const struct resizing *r, const struct story_asked *a, size_t version)
{
    const int64_t replicas = r->replicas.most;
    const int64_t stopped = least(replicas - in_place_floor(r->sets, replicas), replicas / 4);
    /* With delays, the rules do not know which version a promote has meant. */
    const bool is_promoted = r->watched->checked[version].by_hand ||
                             (r->stage->story->has_delays && release_has(r->stage, PROMOTES));

    return (is_promoted || may_be_quick_revert(r->watched, a)) &&
           r->size <= surge_of(r->sets, replicas) + stopped;
}

/* A step must be in the status, and the metric server must have seen the checks before it. */
static void judge_step(const struct resizing *r)
{
    struct watched *w = r->watched;
    const struct story_asked a = asked_by(r->stage, w);
    const size_t version = in_place_version_index(w, r->set);
    int64_t weight = recent_of(r->stage, w->in_place.weight).most;

    w->in_place.on_trial |= UINT64_C(1) << version;
    if (weight < 0) {
        rule_broken(r->stage, RULE_HELD, w, "a version gets pods without a release");
        return;
    }
    weight = most(weight, weight_after(&a, 0));
    if (a.metrics)
        weight = least(weight, weight_after(&a, w->checked[version].good));
    if (r->size > (r->replicas.most * weight + 99) / 100 && !may_stand_in(r) &&
        !is_within_wave(r, &a, version))
        rule_broken(r->stage, RULE_HELD, w, "a version gets more pods than its step");
}

/* ---- pods that must stay ---- */

/* If the new version never loses a pod, it has one start for each replica. */
static void judge_starts(const struct resizing *r)
{
    struct stage *s = r->stage;
    struct watched *w = r->watched;
    const struct in_place_facts *f = &w->in_place;
    const struct story_asked a = asked_by(s, w);
    int64_t weight = most(recent_of(s, f->weight).least, weight_after(&a, 0));

    if (r->set != r->sets->newest || stage_now(s) <= f->pushed_ms + in_place_lag_ms(s))
        return;
    if (r->is_stable && r->size < r->replicas.least && r->replicas.least == r->replicas.most)
        rule_broken(s, RULE_STARTS_ONCE, w, "pods of the promoted version are stopped");
    if (in_place_is_on_trial(w, r->set) && !in_place_is_leaving(s, w, r->sets, r->set) &&
        r->size < r->replicas.least * weight / 100 && f->replicas.changed_ms < f->pushed_ms)
        rule_broken(s, RULE_STARTS_ONCE, w, "pods are stopped while they are judged");
}

static void judge_config(const struct resizing *r)
{
    const struct in_place_facts *f = &r->watched->in_place;
    /* Kubernetes gives the start of a pod in whole seconds. */
    const bool is_proven =
        f->started_ms + 2000 > f->edited_ms && f->edited_ms + WITH_PUSH_MS < f->pushed_ms;

    if (f->was_opened && owned_set_serving(r->stage->k, r->before) <= r->size)
        return; /* only a pod goes that had just been started for the rollback */
    if (!is_proven && r->is_stable && r->size < r->replicas.least &&
        r->stage->options.config_tracking && strcmp(f->config_reader, f->stable_hash) == 0 &&
        recent_of(r->stage, f->config_changed).least > 0)
        rule_broken(r->stage, RULE_OLD_CONFIG, r->watched,
                    "a pod of the stable version is stopped");
}

/* Until its own mark has changed too, the version before a promotion is scaled as a stable one. */
static bool was_stable(const struct resizing *r)
{
    const cJSON *annotations = json_at(r->set, "metadata", "annotations", NULL);

    return r->set != r->sets->newest &&
           strcmp(json_text(annotations, STABLE_ANNOTATION), owned_set_hash(r->set)) == 0;
}

/* If a paused Deployment has no pods, Kubernetes scales up the latest ReplicaSet that is left. */
static bool is_last_resort(const struct resizing *r, const struct simkube_write *write)
{
    return !write_is_operators(write) &&
           json_bool(json_get(r->sets->deployment, "spec"), "paused", false) &&
           owned_stable_set(r->stage->k, r->watched->target) == NULL;
}

void in_place_judge_size(struct stage *s, struct watched *w, const struct owned_sets *o,
                         const struct simkube_write *write)
{
    const char *hash = owned_set_hash(write->after);
    const struct resizing r = {.stage = s,
                               .watched = w,
                               .sets = o,
                               .before = write->before,
                               .set = owned_set_named_in(o, hash),
                               .size = owned_set_size(write->after),
                               .is_stable = strcmp(hash, o->stable_hash) == 0,
                               .replicas = recent_of(s, w->in_place.replicas)};
    const int64_t added = r.size - owned_set_size(r.before);

    if (r.set == NULL)
        return;
    if (added > 0 && !r.is_stable && !was_stable(&r) && !is_last_resort(&r, write))
        judge_step(&r);
    if (added > 0 && write_is_operators(write))
        judge_surge(&r);
    if (added < 0)
        judge_starts(&r);
    if (added < 0 && write_is_operators(write)) {
        judge_floor(&r);
        judge_config(&r);
    }
}
