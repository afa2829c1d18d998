/*
 * Every write of a Canary's status and state goes through canary_store().
 *
 * The state is stored in the record, in the same write as the status. The annotation and the
 * condition Steered are derived from it, for backups and for Canaries without a record.
 */
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/base/release_record.h"
#include "adapters/operator/keep/state.h"

#define ATTEMPTS_MAX 4

/* ---- the Canary as we know it ---- */

const cJSON *newest(const struct op_tick *t)
{
    return t->keep->latest ? t->keep->latest : t->canary;
}

void take_answer(struct op_tick *t, cJSON *object)
{
    struct feed *f = t->op->cluster.canaries;

    if (object == NULL)
        return;
    if (t->op->o.dry_run) {
        json_free(object);
        return;
    }
    kube_cache_observe(f->cache, object);
    json_free(t->keep->latest);
    t->keep->latest = object;
}

void newest_take(struct op_tick *t)
{
    if (t->keep->latest == NULL)
        return;
    json_free(t->canary);
    t->canary = t->keep->latest;
    t->keep->latest = NULL;
}

int status_read_again(struct op_tick *t)
{
    cJSON *object = NULL;
    struct kube_error error;
    int code = kube_get(t->op->o.kube, &RESOURCE_CANARY, t->job->ns, t->job->name, &object, &error);

    if (code == 0 && canary_uid(object) != t->uid) {
        kube_cache_observe(t->op->cluster.canaries->cache, object);
        json_free(object);
        return -ENOENT; /* our Canary is gone, and another one has its name */
    }
    if (code == 0)
        take_answer(t, object);
    return code;
}

cJSON *state_now(struct op_tick *t)
{
    const char *version = json_text(json_get(newest(t), "metadata"), "resourceVersion");
    struct keep_tick *k = t->keep;

    if (!k->is_storing && (k->state_version == NULL || strcmp(k->state_version, version) != 0)) {
        json_free(k->state);
        k->state = state_parse(newest(t));
        k->state_version = arena_strdup(t->arena, version);
    }
    return k->state ? json_share(k->state) : NULL;
}

/* ---- single writes ---- */

int annotations_write(struct op_tick *t, const char *key, cJSON *value, struct kube_error *reterr)
{
    cJSON *object = NULL,
          *patch = build_object(
              "metadata",
              build_object("resourceVersion",
                           build_str(json_text(json_get(newest(t), "metadata"), "resourceVersion")),
                           "annotations", build_object(key, value, NULL), NULL),
              NULL);
    int code = kube_patch(t->op->o.kube, &RESOURCE_CANARY, t->job->ns, t->job->name, NULL,
                          KUBE_PATCH_MERGE, patch, &object, reterr);

    json_free(patch);
    t->needs_tick = true;
    if (code == 0)
        take_answer(t, object);
    return code;
}

/*
 * Can the write of the state annotation be skipped? It can if `annotation` differs from `state`
 * only in members that an older Coalmine does not need, or finds in the release record.
 */
static bool differs_only_in_hints(const struct op_tick *t, const char *annotation,
                                  const cJSON *state)
{
    static const char *const hints[] = {"target", "failed", "versions", "images"};
    cJSON *recorded = release_record_state(json_get(newest(t), "status"));
    cJSON *has = json_parse(annotation, strlen(annotation), NULL), *wanted = build_copy(state);
    /* The first versions come with the save that begins the first record. */
    const bool has_record = recorded || json_get(state, "versions");
    bool only;

    for (size_t i = 0; i < sizeof hints / sizeof *hints; i++) {
        json_remove(has, hints[i]);
        json_remove(wanted, hints[i]);
    }
    only = has_record && deviates(t->spec, RELEASE_RECORD) && json_equal(has, wanted);
    json_free(wanted);
    json_free(has);
    json_free(recorded);
    return only;
}

static int annotation_follow(struct op_tick *t, const cJSON *state, struct kube_error *reterr)
{
    const char *stored = state_annotation_text(newest(t));
    char *text = state ? json_print(state) : NULL;
    int code = 0;

    if (state && text == NULL)
        code = -ENOMEM;
    else if (text && (stored == NULL ||
                      (strcmp(stored, text) != 0 && !differs_only_in_hints(t, stored, state))))
        code = annotations_write(t, STATE_ANNOTATION, build_str(text), reterr);
    else if (text == NULL && stored)
        code = annotations_write(t, STATE_ANNOTATION, cJSON_CreateNull(), reterr);
    free(text);
    return code;
}

/*
 * Update the condition Held in `status`, and InSync too if `c` moves the release on. Then write the
 * status. Takes over `status`. Returns 0 or -Exxx.
 */
static int status_send(struct op_tick *t, const struct canary_change *c, cJSON *status,
                       struct kube_error *reterr)
{
    cJSON *object = build_copy(newest(t)), *answer = NULL;
    int code;

    held_put(t, status);
    build_set(object, "status", status);
    if (c->is_save)
        in_sync_put(t, object);
    code = kube_update_status(t->op->o.kube, &RESOURCE_CANARY, object, &answer, reterr);
    t->needs_tick = true;
    if (code == 0)
        take_answer(t, answer);
    if (code == 0 && t->op->o.dry_run && c->counts_in_dry_run) {
        json_free(t->keep->latest);
        t->keep->latest = object;
    } else {
        json_free(object);
    }
    return code;
}

/* ---- a change ---- */

/*
 * Put the operator's state into the conditions Steered and Release of `status`. Returns whether the
 * status must be written.
 */
static bool put_state(struct op_tick *t, cJSON *status, const void *ctx)
{
    cJSON *state = state_now(t);
    const struct release_memory memory = memory_of(newest(t), state);

    (void)ctx;
    json_free(state);
    (void)steered_put(t, status, &memory, false);
    release_put_stored(t, status);
    return !t->op->o.dry_run && !json_equal(status, json_get(newest(t), "status"));
}

static int store_status(struct op_tick *t, const struct canary_change *c, struct kube_error *reterr)
{
    const cJSON *stored = json_get(newest(t), "status");
    cJSON *status = cJSON_IsObject(stored) ? build_copy(stored) : build_object(NULL);

    if ((c->edit ? c->edit : put_state)(t, status, c->ctx))
        return status_send(t, c, status, reterr);
    json_free(status);
    return 0;
}

/* Does this change pause or resume the Canary, without a status edit of its own? */
static bool only_steers(const struct op_tick *t, const struct canary_change *c, const cJSON *state)
{
    return c->edit == NULL && memory_of(newest(t), state).paused != memory_read(newest(t)).paused;
}

static int store_once(struct op_tick *t, const struct canary_change *c, struct kube_error *reterr)
{
    struct keep_tick *k = t->keep;
    cJSON *state;
    int code;

    if (c->state == NULL)
        return store_status(t, c, reterr);
    state = c->state(t, c->ctx);
    json_free(k->state);
    k->state = state;
    k->is_storing = true;
    if (only_steers(t, c, state)) {
        /* The person has had the answer, and a manifest can remove both command and annotation. */
        code = store_status(t, c, reterr);
        if (code == 0)
            code = annotation_follow(t, state, reterr);
    } else {
        /* Where the annotation is all there is, a crash after it only repeats the save. */
        code = annotation_follow(t, state, reterr);
        if (code == 0)
            code = store_status(t, c, reterr);
    }
    k->is_storing = false;
    k->state_version = NULL;
    return code;
}

bool conflict_is_over(struct op_tick *t, enum retries retries, int attempt,
                      const struct kube_error *error)
{
    const struct clock *clock = t->op->o.clock;
    int64_t pause_ms;

    if (error->reason != KUBE_CONFLICT || retries == RETRY_NEVER)
        return false;
    if (retries == RETRY_AT_ONCE)
        return status_read_again(t) == 0 && attempt < ATTEMPTS_MAX;
    pause_ms = kube_retry_pause_ms(attempt, clock->random ? clock->random(clock->self) : 0);
    if (pause_ms < 0)
        return false;
    clock->sleep_ms(clock->self, pause_ms);
    return status_read_again(t) == 0;
}

int canary_store(struct op_tick *t, const struct canary_change *c, struct kube_error *reterr)
{
    struct kube_error unused, *error = reterr ? reterr : &unused;
    int code, attempt = 0;

    /* While an end is repeated, t->canary has the status from before it, which is not stored. */
    if (t->job->keep->end == END_REPEATED && t->keep->latest == NULL && !c->is_save)
        t->keep->latest = kube_cache_read(t->op->cluster.canaries->cache, t->job->ns, t->job->name);
    do {
        memset(error, 0, sizeof *error);
        code = store_once(t, c, error);
    } while (code != 0 && conflict_is_over(t, c->retries, ++attempt, error));
    return code;
}

void keep_tick_release(struct op_tick *t)
{
    json_free(t->keep->latest);
    json_free(t->keep->state);
    json_free(t->keep->lacking);
}
