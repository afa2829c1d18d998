/*
 * The engine takes every difference between the status and the target for a release. A change of
 * the operator's options or of targetRef also makes a difference. So the status is updated for
 * those before the engine sees it.
 */
#include "adapters/base/json_build.h"
#include "adapters/operator/keep/state.h"

/*
 * Let `edit` change the Canary's status, and write it if `edit` returns true. Returns 0, or -Exxx
 * with the reason in t->text. After a conflict the next tick tries again.
 */
static int store(struct op_tick *t, bool (*edit)(struct op_tick *, cJSON *, const void *),
                 const void *ctx)
{
    const struct canary_change change = {.edit = edit, .ctx = ctx, .counts_in_dry_run = true};
    struct kube_error error;
    int code = canary_store(t, &change, &error);

    if (code != 0)
        strbuf_addf(&t->text, "updating canary %s.%s status failed: %s", t->job->name, t->job->ns,
                    error.message);
    return code;
}

/* ---- config tracking ---- */

/*
 * Set trackedConfigs in the status, or remove it if `configs` is NULL because tracking is off.
 * Always returns true, so that the status is written.
 */
static bool put_configs(struct op_tick *t, cJSON *status, const void *configs)
{
    (void)t;
    json_remove(status, "trackedConfigs");
    build_set(status, "trackedConfigs", build_copy(configs));
    return true;
}

/*
 * Update the config checksums in the status, if config tracking was switched on or off, or if
 * Flagger computed them. Returns 0 or -Exxx.
 */
static int follow_tracking(struct op_tick *t)
{
    const cJSON *recorded = json_at(newest(t), "status", "trackedConfigs", NULL);
    struct sync_facts f = {0};
    int code = 0;

    if (!t->spec->tracks_configs)
        return recorded ? store(t, put_configs, NULL) : 0;
    if ((recorded && t->job->keep->compared) || sync_facts_read(t, &f) != 0)
        return 0;
    if (f.configs && !json_equal(f.configs, recorded) &&
        (recorded == NULL || configs_are_unchanged(t, recorded)))
        code = store(t, put_configs, f.configs);
    t->job->keep->compared = code == 0 && !read_has_failed(t);
    json_free(f.configs);
    return code;
}

/* ---- another target ---- */

static bool is_recorded(const struct status *s, const char *revision)
{
    return text_revision(revision) == s->applied || text_revision(revision) == s->promoted;
}

static bool lacks_primary(struct op_tick *t)
{
    struct object_reader world;
    struct workload_request q = request_of(t, &world);
    struct workload_metadata m;
    struct object_plan unused;
    bool lacks = workload_metadata(&q, &m, &unused) == 0 && !m.has_primary;

    workload_metadata_release(&m);
    plan_release(&unused);
    return lacks;
}

/*
 * Was the status `s` written for another target? It was if the target has a new UID, and `s` names
 * neither the target's revision nor that of its primary. With `guesses`, the old UID may be
 * unknown if the primary runs the target's revision. An undo and a revert can look the same.
 */
static bool target_is_another(struct op_tick *t, const struct status *s, bool guesses)
{
    struct target_seen before = t->job->keep->seen, now = before;
    struct object_reader world;
    struct workload_request q = request_of(t, &world);
    char revision[WORKLOAD_HASH_SIZE], made_of[WORKLOAD_HASH_SIZE];
    cJSON *unused;

    q.seen = &now;
    if (workload_revision(&q, revision, &t->text) != 0 || is_recorded(s, revision) ||
        now.uid == before.uid)
        return false;
    if (workload_made_of(&q, made_of, &unused) != 0)
        return lacks_primary(t);
    json_free(unused);
    return !is_recorded(s, made_of) &&
           (before.uid != 0 || (guesses && strcmp(made_of, revision) == 0));
}

bool status_is_of_another_target(struct op_tick *t)
{
    return target_is_another(t, &t->job->rollout->stored, true);
}

static bool put_beginning(struct op_tick *t, cJSON *status, const void *ctx)
{
    (void)ctx;
    status_begin(t, status);
    return true;
}

/*
 * If a Canary at rest names another target, reset its status, so that it is installed again and
 * records the new primary's version. Returns 0 or -Exxx.
 */
static int follow_target(struct op_tick *t)
{
    struct status s;
    bool another;

    status_read(newest(t), &s);
    if (!phase_is_at_rest(s.phase) || s.canary_weight > 0 || t->job->keep->moved ||
        !target_is_another(t, &s, false))
        return 0;
    t->reads.past_caches++; /* the list may be old */
    another = target_is_another(t, &s, false);
    t->reads.past_caches--;
    if (!another || read_has_failed(t))
        return 0;
    return store(t, put_beginning, NULL);
}

int status_follow_edits(struct op_tick *t)
{
    int code;

    if (!deviates(&t->op->o, EDITS_RELEASE_NOTHING) || !canary_is_installed(t->canary) ||
        !target_traits(t->spec->target_kind)->has_template || t->spec->suspend ||
        canary_is_deleted(t->canary) || t->job->keep->end != END_NONE)
        return 0;
    code = follow_tracking(t);
    if (!is_under_way(&t->job->rollout->stored))
        return code == 0 ? follow_target(t) : code;
    /* Ignore errors, because nothing may block a rollback. At worst the analysis restarts. */
    strbuf_clear(&t->reads.failed);
    return 0;
}
