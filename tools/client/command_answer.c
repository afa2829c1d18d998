/*
 * The operator answers a command in the status and in Events, and then removes its annotation. So
 * wait for the annotation to go. Events are read only if the status lacks the answer.
 */
#include "tools/client/command_answer.h"

#include <string.h>

#include "adapters/base/advice.h"
#include "adapters/base/event_text.h"
#include "tools/args/prove_args.h"
#include "adapters/base/json_build.h"
#include "adapters/base/release_record.h"
#include "adapters/base/time.h"
#include "adapters/base/words.h"
#include "adapters/manifest/group.h"
#include "adapters/operator/command_result.h"
#include "adapters/operator/stored.h"
#include "tools/client/command_guards.h"
#include "tools/status/audience.h"
#include "tools/status/outlook.h"

#define LOOK_MS 100
#define LOOK_MAX_MS 1000
#define EVENT_LAG_MS 3000

bool command_patience(const struct args *args, int64_t *ret_ms)
{
    return duration_option(args, "timeout", args_has(args, "wait") ? "30s" : "5s", ret_ms);
}

/* Check whether `order` is still pending in the Canary's command annotation. */
static bool command_is_open(const cJSON *canary, const struct command_order *order)
{
    const char *text = canary_command(canary);
    cJSON *wish = json_parse(text, strlen(text), NULL);
    bool open = json_int(wish, "id", 0) == order->now_ms;

    json_free(wish);
    return open;
}

/* ---- the Events ---- */

static bool keep_answer(void *list, cJSON *event)
{
    if (strcmp(json_text(event, "reason"), "Command") == 0)
        build_append(list, event);
    else
        json_free(event);
    return true;
}

static bool is_newer(const cJSON *event, const cJSON *than)
{
    return than == NULL ||
           kube_version_compare(json_text(json_get(event, "metadata"), "resourceVersion"),
                                json_text(json_get(than, "metadata"), "resourceVersion")) > 0;
}

/*
 * List the Canary's Events with the reason Command, or without `name` those of all Canaries. Returns
 * NULL if they cannot be listed. The caller frees the list.
 */
static cJSON *list_answers(struct kube_client *kube, struct arena *arena, const char *ns,
                           const char *name)
{
    const struct kube_list_options options = {
        .field_selector =
            name ? arena_printf(arena, "involvedObject.kind=Canary,involvedObject.name=%s", name)
                 : "involvedObject.kind=Canary,reason=Command"};
    cJSON *events = build_list(NULL);
    struct kube_error unused;

    if (kube_list(kube, &RESOURCE_EVENT, ns, &options, keep_answer, events, NULL, &unused) == 0)
        return events;
    json_free(events);
    return NULL;
}

static bool is_request(const char *message, const char *command)
{
    return event_text_asker(message, command) != NULL;
}

/*
 * Find the newest Event that is newer than `after` and whose message `fits` the command, or return
 * NULL. If `fits` is NULL, any message will do.
 */
static const cJSON *find_newest(const cJSON *events, bool (*fits)(const char *, const char *),
                                const char *command, const cJSON *after)
{
    const cJSON *found = after;

    for (const cJSON *e = events->child; e; e = e->next) {
        if (is_newer(e, found) && (!fits || fits(json_text(e, "message"), command)))
            found = e;
    }
    return found == after ? NULL : found;
}

cJSON *command_last_answer(struct kube_client *kube, struct arena *arena, const char *ns,
                           const char *name)
{
    cJSON *events = list_answers(kube, arena, ns, name);
    cJSON *last = events ? build_copy(find_newest(events, NULL, NULL, NULL)) : NULL;

    json_free(events);
    return last;
}

bool command_was_taken(struct kube_client *kube, struct arena *arena, const char *ns,
                       const char *name, const char *command, int64_t sent_ms)
{
    cJSON *events = list_answers(kube, arena, ns, name);
    const cJSON *asked = events ? find_newest(events, is_request, command, NULL) : NULL;
    const bool was_taken = asked && json_time(asked, "lastTimestamp") >= sent_ms - 1000;

    json_free(events);
    return was_taken;
}

static const cJSON *find_next(const cJSON *events, const cJSON *after)
{
    const cJSON *next = NULL;

    for (const cJSON *e = events->child; e; e = e->next) {
        if (is_newer(e, after) && (next == NULL || is_newer(next, e)))
            next = e;
    }
    return next;
}

/*
 * Find the operator's answer to the command that the Event `asked` announces. The answer is the
 * last Event after `asked` and before the next command's announcement. Returns NULL if none exists.
 */
static const cJSON *find_answer(const cJSON *events, const cJSON *asked)
{
    const cJSON *answer = NULL;

    for (const cJSON *e = find_next(events, asked); e && !is_request(json_text(e, "message"), NULL);
         e = find_next(events, e))
        answer = e;
    return answer;
}

/*
 * Fill in `a` from the Events that answer the command. If the Events cannot be listed, only set
 * a->lacks_events.
 */
static void read_events(const struct command_sent *sent, struct command_answer *a)
{
    const char *command = sent->order->command;
    cJSON *events = list_answers(sent->kube, sent->arena, sent->ns, sent->name);
    const cJSON *asked, *answer, *refusal;

    a->lacks_events = events == NULL;
    if (events) {
        asked = find_newest(events, is_request, command, sent->last_answer);
        answer = asked ? find_answer(events, asked) : NULL;
        refusal = find_newest(events, event_text_is_refusal_untaken, command,
                              asked ? asked : sent->last_answer);
        answer = refusal ? refusal : answer;
        a->taken = asked != NULL;
        if (answer) {
            a->said = arena_strdup(sent->arena, json_text(answer, "message"));
            a->refused = event_text_is_refusal(json_text(answer, "message"), command);
        }
    }
    json_free(events);
}

/* ---- waiting ---- */

static bool has_command(const cJSON *canary)
{
    return json_at(canary, "metadata", "annotations", COMMAND_ANNOTATION, NULL) != NULL;
}

/*
 * List the old or the new images in the Canary's release record, separated by commas. `when` is
 * "before" or "after". Returns NULL if the record names none.
 */
static const char *recorded_images(struct arena *arena, const cJSON *canary, const char *when)
{
    cJSON *record = release_record_parse(json_get(canary, "status"));
    const char *images = NULL;

    for (const cJSON *i = build_members(json_get(record, when)); i; i = i->next) {
        if (cJSON_IsString(i))
            images = arena_printf(arena, "%s%s%s", images ? images : "", images ? ", " : "",
                                  i->valuestring);
    }
    json_free(record);
    return images;
}

static int share_of(const cJSON *canary, int64_t now_ms)
{
    const struct outlook_options options = {.canary = {.deviations = PROFILE_DEFAULT},
                                            .now_ms = now_ms};
    struct outlook o;
    int share = -1;

    if (outlook_read(&o, &options, canary, NULL) == 0 && phase_moves(o.status.phase) &&
        !audience_now(&o))
        share = spec_share(&o.canary.spec, outlook_working_weight(&o));
    outlook_release(&o);
    return share;
}

static struct command_report report_of(const cJSON *canary, const struct command_order *order)
{
    return command_report_read(json_get(canary, "status"), order->command, order->now_ms);
}

/* Can an answer still come? The operator finishes an accepted command that a manifest removed. */
static bool is_pending(const cJSON *canary, const struct command_order *order)
{
    return has_command(canary) ? command_is_open(canary, order)
                               : report_of(canary, order).result == RESULT_ACCEPTED;
}

/*
 * Fill in `a` from the Events, and wait a moment for them, but not beyond `end_ms`. The operator
 * posts them in the background, so they may come after the annotation has gone.
 */
static void await_events(const struct command_sent *sent, int64_t end_ms, struct command_answer *a)
{
    const struct clock *clock = kube_client_clock(sent->kube);
    const int64_t late_ms = clock->mono_ms(clock->self) + EVENT_LAG_MS;

    read_events(sent, a);
    for (int64_t pause_ms = LOOK_MS; a->answered && !a->lacks_events && !*a->said; pause_ms *= 2) {
        if (clock->mono_ms(clock->self) + pause_ms > (end_ms < late_ms ? end_ms : late_ms))
            return;
        clock->sleep_ms(clock->self, pause_ms);
        read_events(sent, a);
    }
}

/* Fill in `a` from the condition Command, or else from the Events. */
static void read_answer(const struct command_sent *sent, const cJSON *canary, int64_t end_ms,
                        struct command_answer *a)
{
    const struct command_report report = report_of(canary, sent->order);

    a->answered = !has_command(canary) || report.result > RESULT_ACCEPTED;
    if (report.result == RESULT_UNKNOWN) {
        a->skips_events = sent->skips_events;
        if (!sent->skips_events)
            await_events(sent, end_ms, a);
        a->is_done = a->answered && a->taken && *a->said && !a->refused &&
                     !event_text_is_deferral(a->said);
        return;
    }
    a->taken = true;
    a->refused = report.result == RESULT_REFUSED;
    a->is_done = report.result == RESULT_CARRIED_OUT;
    a->said = or_no_memory(arena_strdup(sent->arena, report.words));
}

struct command_answer command_await(const struct command_sent *sent, int64_t patience_ms)
{
    struct kube_client *kube = sent->kube;
    struct arena *arena = sent->arena;
    const struct command_order *order = sent->order;
    const struct clock *clock = kube_client_clock(kube);
    int64_t end_ms = clock->mono_ms(clock->self) + patience_ms;
    struct command_answer a = {.phase = "", .said = ""};
    struct kube_error error = {0};
    cJSON *canary = NULL;

    for (int64_t pause_ms = LOOK_MS;; pause_ms += pause_ms < LOOK_MAX_MS ? LOOK_MS : 0) {
        int64_t left_ms;

        json_free(canary);
        canary = NULL;
        (void)kube_get(kube, &RESOURCE_CANARY, sent->ns, sent->name, &canary, &error);
        left_ms = end_ms - clock->mono_ms(clock->self);
        if (left_ms <= 0 ||
            (canary ? !is_pending(canary, order)
                    : error.reason == KUBE_FORBIDDEN || error.reason == KUBE_NOT_FOUND))
            break;
        clock->sleep_ms(clock->self, pause_ms < left_ms ? pause_ms : left_ms);
    }
    if (canary == NULL) {
        a.is_unreadable = true;
        a.said = arena_strdup(arena, error.message);
        return a;
    }
    a.phase = arena_strdup(arena, json_text(json_get(canary, "status"), "phase"));
    a.group = group_name_of(arena, canary);
    read_answer(sent, canary, end_ms, &a);
    if (a.refused)
        a.said = advice_complete(arena, a.said, canary, (struct approval){});
    a.is_replaced = !a.answered && !command_is_open(canary, order);
    a.rolls_back = !a.answered && !a.is_replaced && event_text_is_rollback(a.said);
    a.knows_pause = state_annotation_text(canary) != NULL;
    a.is_paused = canary_will_be_paused(canary);
    a.has_failed = is_same_text(a.phase, "Failed") || memory_read(canary).rolling_back;
    a.still_serves = is_same_text(a.phase, "Failed") &&
                     json_int(json_get(canary, "status"), "canaryWeight", 0) > 0;
    a.promotes = a.is_done && event_text_is_promotion_by_person(a.said);
    if (a.is_replaced)
        a.said = "another command has replaced it";
    if (a.taken && !a.refused && !event_text_is_deferral(a.said))
        a.images = recorded_images(arena, canary, "after");
    a.old_images = recorded_images(arena, canary, "before");
    a.share = share_of(canary, order->now_ms);
    json_free(canary);
    return a;
}
