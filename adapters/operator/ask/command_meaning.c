/*
 * Which release a command means, and whether the engine may have the command now.
 *
 * The engine obeys for the release that the status names. A command may mean a push that the status
 * does not name yet, and must never hit a push that came after it.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/base/release_record.h"
#include "adapters/base/time.h"
#include "adapters/operator/ask/perform.h"
#include "adapters/operator/target_version.h"

#define PROMPT_MS 5000         /* a command that is taken this soon finds the target as it was */
#define CLOCKS_DIFFER_MS 30000 /* the sender's and ours */

/* What the status names, and what the target has. A name is "" if it is not known. */
struct releases {
    struct status status;
    char shown[RELEASE_NAME_SIZE], target[RELEASE_NAME_SIZE];
};

static struct releases releases_shown(struct op_tick *t)
{
    struct releases r = {0};

    status_read(newest(t), &r.status);
    release_read(newest(t), r.shown);
    return r;
}

static void read_target(struct op_tick *t, struct releases *r)
{
    t->reads.past_caches++;
    (void)release_of_target(t, r->target);
    t->reads.past_caches--;
}

static int64_t wall_ms(const struct op_tick *t)
{
    return t->op->o.clock->wall_ms(t->op->o.clock->self);
}

bool command_lets_release_go_on(enum command command)
{
    return command == COMMAND_PROMOTE || command == COMMAND_APPROVE;
}

/* ---- a command for the target as it was when the command was sent ---- */

static bool is_taken_promptly(const struct op_tick *t, const struct queued_command *w,
                              int64_t sent_ms)
{
    return w->was_watched && op_now_ms(t->op) - w->seen_ms < PROMPT_MS &&
           sent_ms > wall_ms(t) - CLOCKS_DIFFER_MS;
}

/* Has an earlier process begun the release under way for this command? */
static bool release_began_at(struct op_tick *t, int64_t sent_ms)
{
    cJSON *record = release_record_parse(json_get(newest(t), "status"));
    const int64_t began_ms = json_time(record, "began");

    json_free(record);
    return sent_ms > began_ms - PROMPT_MS && sent_ms < began_ms + PROMPT_MS;
}

/*
 * The sender names the target's template if it may read it, but never its configs. A prompt look
 * fills in the rest. After a delay, whatever the sender did not name must be as the status had it.
 */
static void bind_to_target(struct op_tick *t, struct queued_command *w, const cJSON *parsed,
                           const struct releases *r)
{
    const char *sent = json_text(parsed, "target");
    const char *configs = strchr(json_text(parsed, "revision"), '.');
    const int64_t sent_ms = json_int(parsed, "id", 0);

    if (is_taken_promptly(t, w, sent_ms) && *r->target && release_fits(sent, r->target))
        memcpy(w->release, r->target, sizeof w->release);
    else if (*r->shown && release_began_at(t, sent_ms) && release_fits(sent, r->shown))
        memcpy(w->release, r->shown, sizeof w->release);
    else if (*sent)
        snprintf(w->release, sizeof w->release, "%.32s%.9s", sent,
                 configs ? configs : (strchr(r->target, '.') ? ".none" : ""));
}

/* False if a promote has to name its release. */
static bool bind_release(struct op_tick *t, struct queued_command *w, const cJSON *parsed)
{
    struct releases r = releases_shown(t);

    if (*json_text(parsed, "revision"))
        snprintf(w->release, sizeof w->release, "%s", json_text(parsed, "revision"));
    if (!json_get(parsed, "target") ||
        (w->command != COMMAND_PROMOTE && w->command != COMMAND_ABORT))
        return true;
    read_target(t, &r);
    bind_to_target(t, w, parsed, &r);
    return w->command == COMMAND_ABORT || t->job->rollout->release.memory.rolling_back ||
           !release_fits(w->release, r.target) ||
           !release_was_just_replaced(newest(t), r.target, wall_ms(t));
}

static void tell_asked(struct op_tick *t, enum command command, const cJSON *parsed)
{
    const char *who = json_text(parsed, "who"), *why = json_text(parsed, "why");
    struct strbuf message = STRBUF_INIT;

    if (command == COMMAND_NONE)
        strbuf_addf(&message,
                    "unknown command in annotation %s: use promote, abort, retry, pause, "
                    "resume or approve",
                    COMMAND_ANNOTATION);
    else
        strbuf_addf(&message, "%s asked for by %s%s%s", command_name(command),
                    *who ? who : "somebody", *why ? ": " : "", why);
    tell_event_for(t, "Command", command == COMMAND_NONE ? LEVEL_WARNING : LEVEL_NORMAL,
                   json_text(json_get(t->canary, "status"), "phase"), strbuf_str(&message));
    strbuf_release(&message);
}

void command_acknowledge(struct op_tick *t, struct queued_command *w)
{
    cJSON *parsed;

    if (w->is_acknowledged)
        return;
    w->is_acknowledged = true;
    parsed = json_parse(w->text, strlen(w->text), NULL);
    tell_asked(t, w->command, parsed);
    w->needs_revision = !bind_release(t, w, parsed);
    json_free(parsed);
}

/* The queue may change while the target is read, so this works on a copy of the newest command. */
static void acknowledge_newest(struct op_tick *t)
{
    struct queued_command *w = t->job->commands, *copy;
    size_t size;

    while (w && w->next)
        w = w->next;
    if (w == NULL || w->state != QUEUED_WAITS || w->is_acknowledged || w->uid != t->uid)
        return;
    size = sizeof *w + strlen(w->text) + 1;
    copy = arena_alloc(t->arena, size);
    if (copy == NULL)
        return;
    memcpy(copy, w, size);
    command_acknowledge(t, copy);
    for (w = t->job->commands; w; w = w->next) {
        if (w->state == QUEUED_WAITS && strcmp(w->text, copy->text) == 0) {
            w->is_acknowledged = true;
            w->needs_revision = copy->needs_revision;
            memcpy(w->release, copy->release, sizeof w->release);
        }
    }
}

void answer_before_wait(struct op_tick *t)
{
    if (!t->job->rollout->release.memory.rolling_back && !command_waiting(t->job))
        return;
    acknowledge_newest(t);
    tell_rest(t);
}

/* ---- may the engine have it? ---- */

/* Does the command mean a push that has come after the release under way? */
static bool means_next_push(const char *meant, const struct releases *r)
{
    return *r->target && release_fits(meant, r->target) && !release_fits(meant, r->shown);
}

/* An abort must not stop the revert that undoes this promotion. Only a promote ends a pause. */
static enum command_fit fit_in_promotion(struct op_tick *t, const struct queued_command *w,
                                         const char *meant, struct releases *r)
{
    const char *promoted = json_text(json_get(newest(t), "status"), "lastPromotedSpec");
    const bool passes_pause = w->command == COMMAND_PROMOTE && spec_has_shortcuts(t->spec);
    const bool is_halted =
        t->spec->suspend || (t->job->rollout->release.memory.paused && !passes_pause);

    if (w->command == COMMAND_APPROVE || release_fits(w->release, r->shown) || is_halted)
        return FIT_NOW; /* the engine refuses it */
    read_target(t, r);
    if (!release_fits(meant, r->target))
        return FIT_NEVER;
    if (w->command == COMMAND_ABORT && release_fits(promoted, r->target))
        return FIT_NOW;
    return FIT_LATER;
}

/*
 * A command that names no release is bound here to the release under way, or at rest to the one
 * that came with it.
 */
enum command_fit command_fit_of(struct op_tick *t, struct queued_command *w)
{
    struct releases r = releases_shown(t);
    const enum phase phase = (enum phase)r.status.phase;
    const bool started = phase == PHASE_PROGRESSING || phase == PHASE_WAITING_PROMOTION;
    char meant[RELEASE_NAME_SIZE];

    memcpy(meant, w->release, sizeof meant);
    if (!command_lets_release_go_on(w->command)) /* changed configs block no abort or retry */
        meant[strcspn(meant, ".")] = '\0';
    if (w->command == COMMAND_RETRY)
        return phase == PHASE_FAILED && !release_fits(meant, r.shown) ? FIT_NEVER : FIT_NOW;
    if (phase == PHASE_PROMOTING || phase == PHASE_FINALISING)
        return fit_in_promotion(t, w, meant, &r);
    if (w->command == COMMAND_ABORT && (started || !*meant) && release_fits(meant, r.shown))
        return FIT_NOW;
    if (!started && phase != PHASE_WAITING && !phase_is_at_rest(phase))
        return FIT_NOW; /* the engine refuses it */
    read_target(t, &r);
    if (*w->release == '\0') {
        memcpy(meant, is_under_way(&r.status) && *r.shown ? r.shown : r.target, sizeof meant);
        memcpy(w->release, meant, sizeof meant);
    }
    if (started && means_next_push(meant, &r) && w->command != COMMAND_APPROVE)
        return w->command == COMMAND_ABORT || t->spec->suspend ? FIT_NOW : FIT_LATER;
    if (!release_fits(meant, r.target) || (started && !release_fits(meant, r.shown)))
        return FIT_NEVER;
    if (w->command == COMMAND_PROMOTE && phase == PHASE_WAITING && waiting_is_unseen(t))
        return FIT_NEVER;
    return FIT_NOW;
}

bool command_leaves_push(struct op_tick *t, const struct queued_command *w)
{
    const cJSON *in_sync = condition_find(json_get(newest(t), "status"), "InSync");
    struct releases r = releases_shown(t);
    char meant[RELEASE_NAME_SIZE];

    memcpy(meant, w->release, sizeof meant);
    /* Edited configs start no release of an aborted version, so the abort cannot wait for one. */
    if (deviates(t->spec, KEEP_WORD) && r.status.applied != r.status.promoted)
        meant[strcspn(meant, ".")] = '\0';
    if (w->command != COMMAND_ABORT || r.status.phase != PHASE_FAILED ||
        release_fits(meant, r.shown) || strcmp(json_text(in_sync, "reason"), "Pending") != 0)
        return false;
    read_target(t, &r);
    return means_next_push(w->release, &r);
}
