#include "testbed/story/rules_in_place.h"

#include <stdio.h>
#include <string.h>

#include "adapters/base/json_build.h"
#include "engine/hash.h"
#include "engine/least.h"
#include "testbed/simkube/guard.h"
#include "testbed/story/rules_parts.h"

#define LOOK_MS 1100 /* the operator goes by one look at the cluster for a second */

/* ---- numbers that have just changed ---- */

ms_t in_place_lag_ms(const struct stage *s)
{
    return s->story->has_delays || refusals_of(s).were_met ? GRACE_MS : LOOK_MS;
}

struct recent recent_of(const struct stage *s, struct recent r)
{
    if (stage_now(s) > r.changed_ms + in_place_lag_ms(s))
        r.least = r.most = r.now;
    return r;
}

static void note(const struct stage *s, struct recent *r, int64_t value)
{
    struct recent was;

    if (value == r->now)
        return;
    was = recent_of(s, *r);
    *r = (struct recent){value, least(was.least, value), most(was.most, value), stage_now(s)};
}

/* ---- versions ---- */

size_t in_place_version_index(struct watched *w, const cJSON *workload)
{
    return checked_index(w, watch_revision_of(stage_version_of(workload)));
}

static uint64_t bit_of(struct watched *w, const cJSON *workload)
{
    return UINT64_C(1) << in_place_version_index(w, workload);
}

bool in_place_is_on_trial(struct watched *w, const cJSON *set)
{
    return (w->in_place.on_trial & bit_of(w, set)) != 0;
}

bool in_place_was_let_through(struct watched *w, const cJSON *workload)
{
    return w->is_in_place && (w->in_place.let_through & bit_of(w, workload)) != 0;
}

bool in_place_was_stable(struct watched *w, const cJSON *workload)
{
    return w->is_in_place && (w->in_place.was_stable & bit_of(w, workload)) != 0;
}

/* The weight in the status, or -1 if no version is being judged. */
static int64_t weight_of(const struct stage *s, const struct watched *w)
{
    const cJSON *status = status_of(s, w);
    const char *phase = json_text(status, "phase");
    bool judges = strcmp(phase, "Progressing") == 0 || strcmp(phase, "WaitingPromotion") == 0;

    return judges ? json_int(status, "canaryWeight", 0) : -1;
}

/* The phase changes only after a rollback, so the label tells when that begins. */
bool in_place_is_leaving(const struct stage *s, struct watched *w, const struct owned_sets *o,
                         const cJSON *set)
{
    const char *side = json_text(json_at(set, "metadata", "labels", NULL), SIDE_LABEL);

    return in_place_is_on_trial(w, set) &&
           (set != o->newest || weight_of(s, w) < 0 || strcmp(side, "canary") != 0);
}

/*
 * While the admission policies are missing or bypassed, the version of the Deployment may become
 * stable without checks, even after an abort. Any other version needs its checks.
 */
static void note_trials(const struct stage *s, struct watched *w, const struct owned_sets *o)
{
    struct in_place_facts *f = &w->in_place;
    int64_t leaving = 0, others_ready = 0;

    if (f->is_open && !w->written.gone) {
        size_t i = in_place_version_index(w, o->deployment);

        f->unjudged |= bit_of(w, o->deployment);
        if (f->was_opened && strcmp(stage_version_of(o->deployment), f->stable_version) != 0)
            f->let_through |= bit_of(w, o->deployment);
        f->on_trial = 0;
        w->unseen = false;
        w->checked[i].vouched = w->checked[i].by_hand = true;
    }
    for (size_t i = 0; i < o->count; i++) {
        if (json_at(o->all[i], "metadata", "labels", SIDE_LABEL, NULL) &&
            strcmp(owned_set_hash(o->all[i]), f->stable_hash) != 0)
            f->on_trial |= bit_of(w, o->all[i]); /* a trial may begin with pods that are there */
        if (owned_set_size(o->all[i]) > 0 && in_place_is_leaving(s, w, o, o->all[i]))
            leaving += owned_set_size(o->all[i]);
        else
            others_ready += owned_set_serving(s->k, o->all[i]);
    }
    f->only_leaving_serve = leaving > 0 && others_ready == 0;
    if (leaving > 0 && f->leaving_pods.now == 0)
        f->leaving_ms = stage_now(s);
    note(s, &f->leaving_pods, leaving);
}

bool in_place_stays_rejected(const struct watched *w)
{
    const struct in_place_facts *f = &w->in_place;

    return *f->rejected_version && strcmp(f->rejected_version, f->pushed_version) == 0 &&
           f->replaced_ms < LOOK_MS;
}

static void note_rejection(struct watched *w)
{
    struct in_place_facts *f = &w->in_place;

    if (strcmp(w->seen.phase, "Failed") != 0) {
        *f->rejected_version = '\0';
        f->replaced_ms = 0;
    } else if (!*f->rejected_version && f->pushed_ms < w->progress.under_way_ms) {
        memcpy(f->rejected_version, f->pushed_version, sizeof f->rejected_version);
    }
}

static bool waits_at_manual_step(const cJSON *status)
{
    return strstr(json_text(condition_find(status, "Release"), "message"), "waits for an approval");
}

/* Goes by the last status before phase Terminating. */
static void note_kept_version(const struct stage *s, struct watched *w, const struct owned_sets *o)
{
    struct in_place_facts *f = &w->in_place;
    const cJSON *status = status_of(s, w);
    const char *phase = json_text(status, "phase");
    bool is_against;

    if (status == NULL || strcmp(phase, "Terminating") == 0)
        return;
    is_against = strcmp(phase, "Failed") == 0 || json_int(status, "failedChecks", 0) > 0 ||
                 strcmp(phase, "WaitingPromotion") == 0 || waits_at_manual_step(status);
    if (!is_against && weight_of(s, w) >= 0 && o->newest &&
        json_at(o->newest, "metadata", "labels", SIDE_LABEL, NULL))
        f->judged_ms = stage_now(s);
    if (is_against)
        f->objected |= bit_of(w, o->deployment);
    f->may_be_kept =
        (f->objected & bit_of(w, o->deployment)) || strcmp(phase, "Waiting") == 0 ||
        is_halted(s, w) || has_happened(s, ACTION_COMMAND) || f->leaving_pods.now > 0 ||
        strcmp(json_text(condition_find(status, "Held"), "reason"), "TargetPaused") == 0;
    (void)snprintf(f->kept_version, sizeof f->kept_version, "%s",
                   is_against && f->pushed_ms < f->judged_ms ? f->pushed_version : "");
}

static void note_push(const struct stage *s, struct watched *w, const struct owned_sets *o)
{
    struct in_place_facts *f = &w->in_place;
    const char *version = stage_version_of(o->deployment);

    if (strcmp(version, f->pushed_version) != 0) {
        (void)snprintf(f->pushed_version, sizeof f->pushed_version, "%s", version);
        f->pushed_ms = stage_now(s);
        f->awaits_first_pod = is_rest(w->seen.phase) && !in_place_stays_rejected(w) &&
                              (int64_t)w->seen.users.ready[SIDE_PRIMARY] == o->replicas &&
                              in_place_is_at_rest(s, w);
    }
    if (owned_set_size(o->newest) > 0 || f->stands_still || is_halted(s, w) || refusals_of(s).go_on)
        f->awaits_first_pod = false;
}

static bool is_down(const struct stage *s, const struct watched *w)
{
    const cJSON *stable = owned_stable_set(s->k, w->target);

    return owned_set_size(stable) > 0 && owned_set_serving(s->k, stable) == 0;
}

/* Is the newest version rejected, suspended, at a gate or at a manual step? */
static bool is_held_back(const struct stage *s, struct watched *w, const struct owned_sets *o)
{
    const cJSON *canary = stage_canary(s, w->name), *status = json_get(canary, "status");
    /* A version that waits for confirm-rollout in phase Progressing is meant to stand in. */
    const bool waits = waits_at_manual_step(status) &&
                       !(advance_lacks_approval(s, w) && memory_read(canary).unapproved);

    return strcmp(json_text(status, "phase"), "Progressing") != 0 || waits ||
           json_bool(json_get(canary, "spec"), "suspend", false) ||
           (o->newest && in_place_is_leaving(s, w, o, o->newest));
}

static void look(const struct stage *s, struct watched *w, const struct owned_sets *o)
{
    struct in_place_facts *f = &w->in_place;

    f->is_open = !*o->stable_hash || !simkube_has_guard(s->k);
    f->was_opened |= f->is_open && *f->stable_hash && !w->written.gone;
    f->stands_still = f->is_open || o->replicas == 0 ||
                      json_bool(json_get(o->deployment, "spec"), "paused", false);
    if (f->replicas.now == 0 && *f->stable_hash)
        f->without_replicas_ms = stage_now(s);
    if (!*f->stable_hash)
        f->replicas = (struct recent){o->replicas, o->replicas, o->replicas, LONG_AGO};
    note(s, &f->replicas, o->replicas);
    note(s, &f->weight, weight_of(s, w));
    note(s, &f->outage, is_down(s, w) && !is_held_back(s, w, o));
    note_trials(s, w, o);
    note_rejection(w);
    note_push(s, w, o);
    note_kept_version(s, w, o);
    in_place_note_lapses(s, w, o);
}

void in_place_rules_look(struct stage *s, struct watched *w)
{
    const struct owned_sets o = owned_sets_of(s->k, w->target);

    look(s, w, &o);
}

/* ---- configs ---- */

static uint64_t add_values(uint64_t hash, const cJSON *config)
{
    const cJSON *value;

    cJSON_ArrayForEach(value, json_get(config, "data"))
    {
        hash = fnv1a_64_text(fnv1a_64_text(hash, value->string), value->valuestring);
    }
    return hash;
}

static uint64_t config_of(const struct stage *s, const struct in_place_facts *f)
{
    return add_values(add_values(FNV1A_64_INIT, story_get(s->k, "", "configmaps", f->config_name)),
                      story_get(s->k, "", "secrets", f->secret_name));
}

/* The last Secret of the first container's envFrom; "" = none. */
static const char *secret_name(const cJSON *pod_spec)
{
    const cJSON *container = cJSON_GetArrayItem(json_get(pod_spec, "containers"), 0), *from;
    const char *name = "";

    cJSON_ArrayForEach(from, json_get(container, "envFrom"))
    {
        name = json_str_or(json_get(from, "secretRef"), "name", name);
    }
    return name;
}

static int64_t ready_pods_of(const cJSON *set)
{
    return json_int(json_get(set, "status"), "readyReplicas", 0);
}

/* The operator learns a version's config when it first writes that version into its PodTemplate. */
static void note_config(const struct stage *s, struct watched *w, const struct simkube_write *write)
{
    struct in_place_facts *f = &w->in_place;
    const cJSON *was = json_get(write->before, "template"),
                *is = json_get(write->after, "template");

    if (name_is_joined(write->name, w->target, "-stable") && !json_equal(was, is)) {
        (void)snprintf(f->config_reader, sizeof f->config_reader, "%s", owned_set_hash(is));
        (void)snprintf(f->config_name, sizeof f->config_name, "%s",
                       stage_config_name(json_get(is, "spec")));
        (void)snprintf(f->secret_name, sizeof f->secret_name, "%s",
                       secret_name(json_get(is, "spec")));
        f->config = config_of(s, f);
    }
    if (config_of(s, f) != f->config_now) {
        f->config_now = config_of(s, f);
        f->edited_ms = stage_now(s);
    }
    if (ready_pods_of(write->after) > ready_pods_of(write->before) &&
        strcmp(owned_set_hash(write->after), f->config_reader) == 0)
        f->started_ms = stage_now(s);
    note(s, &f->config_changed, (*f->config_name || *f->secret_name) && config_of(s, f) != f->config);
}

/* ---- writes ---- */

static bool is_of_own_set(const struct watched *w, const struct simkube_write *write)
{
    const cJSON *owners = json_at(write->after, "metadata", "ownerReferences", NULL);

    return strcmp(write->resource, "replicasets") == 0 &&
           strcmp(json_text(cJSON_GetArrayItem(owners, 0), "name"), w->target) == 0;
}

static bool is_of(const struct simkube_write *write, const char *resource, const char *name,
                  const char *end)
{
    return strcmp(write->resource, resource) == 0 && name_is_joined(write->name, name, end);
}

bool in_place_may_write(const struct watched *w, const struct simkube_write *write)
{
    return is_of(write, "deployments", w->target, "") || is_of_own_set(w, write) ||
           is_of(write, "podtemplates", w->target, "-stable") ||
           is_of(write, "podtemplates", w->target, "-stable-next") ||
           is_of(write, "services", w->service, "-canary");
}

/*
 * The operator may only pause the Deployment of a deleted Canary, to keep an unpromoted version
 * off. That needs an objection against some version, or a life in which calls fail.
 */
static void judge_spec(struct stage *s, const struct watched *w, const struct simkube_write *write)
{
    const cJSON *after = json_get(write->after, "spec");
    cJSON *before = json_copy(json_get(write->before, "spec"));
    bool is_promoted = strcmp(stage_version_of(write->after), w->in_place.stable_version) == 0;

    if (before && w->written.gone && !is_promoted && json_bool(after, "paused", false) &&
        (w->in_place.may_be_kept || !is_prompt(s)))
        json_set_bool(before, "paused", true);
    if (!json_equal(before, after))
        rule_broken(s, RULE_OWN_SPEC, w, "the operator changes the spec in %s", write->resource);
    json_free(before);
}

/* The Deployment names another stable version: a takeover, or a promotion. */
static void judge_mark(struct stage *s, struct watched *w, const struct owned_sets *o)
{
    struct in_place_facts *f = &w->in_place;
    const cJSON *set = owned_set_named_in(o, o->stable_hash);

    if (set == NULL) /* somebody has just deleted it */
        set = o->deployment;
    (void)snprintf(f->stable_hash, sizeof f->stable_hash, "%s", o->stable_hash);
    (void)snprintf(f->stable_version, sizeof f->stable_version, "%s", stage_version_of(set));
    f->was_stable |= bit_of(w, set);
    f->on_trial &= ~bit_of(w, set);
    if (f->unjudged & bit_of(w, set)) {
        w->written.installed = side_revision(s, w, SIDE_PRIMARY);
        w->aborted[0] = '\0';
        w->again |= f->was_opened; /* the status records it as a release without steps */
        return;
    }
    release_judge_promotion(s, w);
    commands_judge_promotion(s, w);
}

void in_place_rules_write(struct stage *s, struct watched *w, const struct simkube_write *write)
{
    const struct owned_sets o = owned_sets_of(s->k, w->target);
    const bool is_of_target = is_of(write, "deployments", w->target, "");

    if (write_is_operators(write) && (is_of_target || is_of(write, "services", w->service, "") ||
                                      is_of(write, "horizontalpodautoscalers", w->target, "")))
        judge_spec(s, w, write);
    if (is_of_target && !json_equal(json_at(write->before, "spec", "template", NULL),
                                    json_at(write->after, "spec", "template", NULL)))
        w->begun = 0; /* a new stamp is a release too, and so is a version after its revert */
    if (*o.stable_hash && strcmp(o.stable_hash, w->in_place.stable_hash) != 0)
        judge_mark(s, w, &o);
    if (is_of_own_set(w, write) && !w->in_place.is_open)
        in_place_judge_size(s, w, &o, write);
    note_config(s, w, write);
    look(s, w, &o);
}
