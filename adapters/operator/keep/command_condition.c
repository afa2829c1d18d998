/*
 * Keeps what people have said in a condition of the status. Annotations come and go with manifests,
 * also while no operator runs; the status stays.
 *
 *     type: Steered
 *     status: "True"       # "False" when nobody holds the Canary
 *     reason: Paused       # or Aborted, AbortedAndPaused, Automatic
 *     message: "Commands answered: 5d1c9e02 77a0b3f4"      # hashes, the newest first
 *
 * A command is listed as soon as it is accepted, because a manifest may remove it while no operator
 * runs. The message then begins with UNDER_WAY, and a new process goes on with that command for as
 * long as its annotation stays.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/base/time.h"
#include "adapters/base/words.h"
#include "adapters/operator/command_result.h"
#include "adapters/operator/keep/state.h"

#define ANSWERED "Commands answered:"
#define UNDER_WAY "Commands answered (the first is under way):"
enum { MARK_LEN = 9, ANSWERED_MAX = 32 };

static void mark_of(uint32_t hash, char out[MARK_LEN + 1])
{
    snprintf(out, MARK_LEN + 1, " %08x", (unsigned)hash);
}

void steered_answer(struct job *j, uint32_t hash)
{
    uint32_t *marks = j->keep->answered;

    if (marks[0] != hash)
        memmove(marks + 1, marks, (UNSTORED_MAX - 1) * sizeof(*marks));
    marks[0] = hash;
}

static bool says_under_way(const char *message, uint32_t hash)
{
    char mark[MARK_LEN + 1];

    mark_of(hash, mark);
    return starts_with(message, UNDER_WAY) && starts_with(message + strlen(UNDER_WAY), mark);
}

bool steered_has_answered(const struct op_tick *t, const char *command)
{
    const char *message =
        json_text(condition_find(json_get(t->canary, "status"), STEERED_TYPE), "message");
    uint32_t hash = command_hash(command);
    char mark[MARK_LEN + 1];

    for (int i = 0; i < UNSTORED_MAX; i++) {
        if (t->job->keep->answered[i] == hash)
            return true;
    }
    mark_of(hash, mark);
    return strstr(message, mark) != NULL && !says_under_way(message, hash);
}

/*
 * Put `hash` first in the list of `message`, and begin the message with `head`. A repeated command
 * moves to the front, so that one that is kept in Git is never forgotten.
 */
static void list_first(struct strbuf *message, const char *head, uint32_t hash)
{
    const char *old = strchr(strbuf_str(message), ':');
    struct strbuf listed = STRBUF_INIT;
    char mark[MARK_LEN + 1];

    mark_of(hash, mark);
    strbuf_addf(&listed, "%s%s", head, mark);
    old = old ? old + 1 : "";
    for (int count = 1; count < ANSWERED_MAX && strlen(old) >= MARK_LEN; old += MARK_LEN) {
        if (strncmp(old, mark, MARK_LEN) != 0) {
            strbuf_add(&listed, old, MARK_LEN);
            count++;
        }
    }
    strbuf_release(message);
    *message = listed;
}

/*
 * The hash of the command that this process is obeying, if it is to be listed; or 0. An abort or a
 * pause is safer obeyed twice than never, so it is listed only when its annotation is gone.
 */
static uint32_t accepted_hash(const struct op_tick *t)
{
    const struct queued_command *w = t->job->commands;

    if (w == NULL || w->state != QUEUED_TAKEN || !w->counts_once || w->uid != t->uid)
        return 0;
    if ((w->command == COMMAND_ABORT || w->command == COMMAND_PAUSE) && *canary_command(newest(t)))
        return 0;
    return command_hash(w->text);
}

/* Bring the list of commands in the condition's message up to date. */
static void list_commands(const struct op_tick *t, struct strbuf *message)
{
    const uint32_t accepted = accepted_hash(t), annotated = command_hash(canary_command(newest(t)));

    if (starts_with(strbuf_str(message), UNDER_WAY) &&
        !says_under_way(strbuf_str(message), annotated))
        list_first(message, ANSWERED,
                   (uint32_t)strtoul(strbuf_str(message) + strlen(UNDER_WAY), NULL, 16));
    for (int i = UNSTORED_MAX; i-- > 0;) {
        if (t->job->keep->answered[i] != 0)
            list_first(message, ANSWERED, t->job->keep->answered[i]);
    }
    if (accepted != 0)
        list_first(message, accepted == annotated ? UNDER_WAY : ANSWERED, accepted);
}

static bool set_text(cJSON *condition, const char *name, const char *text)
{
    if (strcmp(json_text(condition, name), text) == 0)
        return false;
    build_set(condition, name, build_str(text));
    return true;
}

/*
 * Should the status have the condition Steered? It is added for a pause, an abort or a listed
 * command, or if `anyway` is set. Some profiles never add it, but all update an existing one.
 */
static bool is_wanted(const struct op_tick *t, const struct release_memory *memory, bool anyway)
{
    const bool has_command =
        memory->paused || memory->aborted || t->job->keep->answered[0] || accepted_hash(t);

    if (condition_find(json_get(newest(t), "status"), STEERED_TYPE) != NULL)
        return true;
    return deviates(&t->op->o, KEEP_WORD) && state_is_kept(t) && (has_command || anyway);
}

bool command_result_put(const struct op_tick *t, cJSON *status)
{
    const struct clock *clock = t->op->o.clock;
    const struct queued_command *w = t->job->commands;
    struct command_report report;
    cJSON *parsed;

    if (w == NULL || w->state == QUEUED_WAITS || w->command == COMMAND_NONE || w->uid != t->uid ||
        !deviates(&t->op->o, KEEP_WORD) || !state_is_kept(t) ||
        json_is_empty(json_get(status, "conditions"))) /* Promoted comes first */
        return false;
    parsed = json_parse(w->text, strlen(w->text), NULL);
    report = (struct command_report){command_name(w->command), json_int(parsed, "id", 0),
                                     w->is_refused              ? RESULT_REFUSED
                                     : w->state == QUEUED_TAKEN ? RESULT_ACCEPTED
                                                                : RESULT_CARRIED_OUT,
                                     w->answer};
    json_free(parsed);
    /* Nobody waits for a command without an id, but it must end an older one's Accepted. */
    return (report.id != 0 || condition_find(status, COMMAND_TYPE) != NULL) &&
           command_report_put(status, &report, clock->wall_ms(clock->self));
}

static bool put_result(struct op_tick *t, cJSON *status, const void *unused)
{
    (void)unused;
    return command_result_put(t, status);
}

void command_result_keep(struct op_tick *t)
{
    cJSON *status = build_copy(json_get(newest(t), "status"));

    /* If this fails, the next try of the command writes it. */
    if (t->job->keep->end == END_NONE && command_result_put(t, status))
        (void)canary_store(t, &(struct canary_change){.edit = put_result}, NULL);
    json_free(status);
}

bool steered_put(const struct op_tick *t, cJSON *status, const struct release_memory *memory,
                 bool anyway)
{
    const struct clock *clock = t->op->o.clock;
    cJSON *list = json_get(status, "conditions"), *c = condition_find(status, STEERED_TYPE);
    struct strbuf message = STRBUF_INIT;
    bool changed;

    if (!is_wanted(t, memory, anyway) || json_count(list) == 0) /* Promoted comes first */
        return false;
    if (c == NULL) {
        c = build_object("type", build_str(STEERED_TYPE), NULL);
        build_append(list, c);
    }
    if (set_text(c, "status", memory->paused || memory->aborted ? "True" : "False"))
        build_set(c, "lastTransitionTime", kube_time_json(clock->wall_ms(clock->self)));
    changed = set_text(c, "reason", steered_reason(memory));
    /* Argo CD's health check fails without a message. */
    strbuf_adds(&message,
                json_get(c, "message") ? json_text(c, "message") : "No commands answered");
    list_commands(t, &message);
    changed |= set_text(c, "message", strbuf_str(&message));
    if (changed)
        build_set(c, "lastUpdateTime", kube_time_json(clock->wall_ms(clock->self)));
    strbuf_release(&message);
    return changed;
}

static bool put_steering(struct op_tick *t, cJSON *status, const void *memory)
{
    const bool has_changed = steered_put(t, status, memory, false);

    return command_result_put(t, status) || has_changed;
}

int steered_keep(struct op_tick *t)
{
    const struct job *j = t->job;
    /* While a command or an end is under way, the engine's memory is ahead of what is stored. */
    bool settled = j->loaded && j->rollout->command == COMMAND_NONE && j->keep->end == END_NONE;
    const struct release_memory memory =
        settled ? j->rollout->release.memory : memory_read(newest(t));
    const struct canary_change change = {
        .edit = put_steering, .ctx = &memory, .retries = RETRY_AT_ONCE};
    int code = settled && state_is_kept(t) ? state_follow_engine(t) : 0;

    if (code == 0 && is_wanted(t, &memory, false))
        code = canary_store(t, &change, NULL);
    if (code == 0)
        memset(j->keep->answered, 0, sizeof(j->keep->answered));
    return code;
}
