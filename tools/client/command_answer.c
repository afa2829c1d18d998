/*
 * The operator answers a command in Events, and then removes its annotation. So wait for the
 * annotation to go, and read the Events once.
 */
#include "tools/client/command_answer.h"

#include <string.h>

#include "tools/args/prove_args.h"
#include "adapters/base/json_build.h"
#include "adapters/base/time.h"
#include "adapters/manifest/group.h"
#include "adapters/operator/stored.h"

#define LOOK_MS 100
#define LOOK_MAX_MS 1000
#define CLOCKS_DIFFER_MS 30000

bool command_patience(const struct args *args, int64_t *ret_ms)
{
    return duration_option(args, "timeout", args_has(args, "wait") ? "30s" : "5s", ret_ms);
}

bool command_is_open(const cJSON *canary, const struct command_order *order)
{
    const char *text =
        json_text(json_at(canary, "metadata", "annotations", NULL), COMMAND_ANNOTATION);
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

/* The newest Event that begins with these words and may be about the order, or NULL. */
static const cJSON *find_recent(const cJSON *events, const char *words, int64_t sent_ms)
{
    const cJSON *asked = NULL;

    for (const cJSON *e = events->child; e; e = e->next) {
        int64_t at_ms = 0;

        (void)kube_time_parse(json_text(e, "lastTimestamp"), &at_ms);
        if (at_ms >= sent_ms - CLOCKS_DIFFER_MS && is_newer(e, asked) &&
            strncmp(json_text(e, "message"), words, strlen(words)) == 0)
            asked = e;
    }
    return asked;
}

/* The first Event after it is the answer. */
static const cJSON *find_answer(const cJSON *events, const cJSON *asked)
{
    const cJSON *answer = NULL;

    for (const cJSON *e = events->child; e; e = e->next) {
        if (is_newer(e, asked) && (answer == NULL || is_newer(answer, e)))
            answer = e;
    }
    return answer;
}

/* A refusal is a warning that names the command: "Too late to abort ...". */
static bool is_refusal(const cJSON *event, const char *command, struct arena *arena)
{
    const char *message = json_text(event, "message");
    const char *forms[] = {arena_printf(arena, "to %s", command),
                           arena_printf(arena, "not %s", command),
                           arena_printf(arena, "%s is given up", command)};

    for (size_t i = 0; i < sizeof forms / sizeof *forms; i++) {
        const char *found = forms[i] ? strstr(message, forms[i]) : NULL;

        if (found && (size_t)(found - message) <= strlen("Too late "))
            return true;
    }
    return false;
}

/* Without the right to list Events, `a` keeps what the annotation has shown. */
static void read_events(struct kube_client *kube, struct arena *arena, const cJSON *canary,
                        const struct command_order *order, struct command_answer *a)
{
    const cJSON *metadata = json_get(canary, "metadata"), *asked, *answer, *refusal;
    const struct kube_list_options options = {
        .field_selector = arena_printf(arena, "involvedObject.kind=Canary,involvedObject.name=%s",
                                       json_text(metadata, "name"))};
    const char *words = arena_printf(arena, "%s asked for by ", order->command);
    const char *refusing = arena_printf(arena, "cannot %s: ", order->command);
    cJSON *events = build_list(NULL);
    struct kube_error unused;

    if (words && refusing &&
        kube_list(kube, &RESOURCE_EVENT, json_text(metadata, "namespace"), &options, keep_answer,
                  events, NULL, &unused) == 0) {
        asked = find_recent(events, words, order->now_ms);
        answer = asked ? find_answer(events, asked) : NULL;
        /* A Canary that gets no tick refuses a command without taking it. */
        refusal = find_recent(events, refusing, order->now_ms);
        if (refusal && is_newer(refusal, asked))
            answer = refusal;
        a->taken = asked != NULL && answer == NULL;
        if (a->answered && answer) {
            a->said = arena_strdup(arena, json_text(answer, "message"));
            a->refused = is_refusal(answer, order->command, arena);
        }
    }
    json_free(events);
}

/* ---- waiting ---- */

static bool has_command(const cJSON *canary)
{
    return json_at(canary, "metadata", "annotations", COMMAND_ANNOTATION, NULL) != NULL;
}

struct command_answer command_await(struct kube_client *kube, struct arena *arena, const char *ns,
                                    const char *name, const struct command_order *order,
                                    int64_t patience_ms)
{
    const struct clock *clock = kube_client_clock(kube);
    int64_t end_ms = clock->mono_ms(clock->self) + patience_ms;
    struct command_answer a = {.phase = "", .said = ""};
    struct kube_error error = {0};
    cJSON *canary = NULL;

    for (int64_t pause_ms = LOOK_MS;; pause_ms += pause_ms < LOOK_MAX_MS ? LOOK_MS : 0) {
        int64_t left_ms;

        json_free(canary);
        canary = NULL;
        (void)kube_get(kube, &RESOURCE_CANARY, ns, name, &canary, &error);
        left_ms = end_ms - clock->mono_ms(clock->self);
        if (left_ms <= 0 ||
            (canary ? !command_is_open(canary, order)
                    : error.reason == KUBE_FORBIDDEN || error.reason == KUBE_NOT_FOUND))
            break;
        clock->sleep_ms(clock->self, pause_ms < left_ms ? pause_ms : left_ms);
    }
    if (canary == NULL) {
        a.is_unreadable = true;
        a.said = arena_strdup(arena, error.message);
        return a;
    }
    a.answered = !has_command(canary);
    a.phase = arena_strdup(arena, json_text(json_get(canary, "status"), "phase"));
    a.group = group_name_of(arena, canary);
    read_events(kube, arena, canary, order, &a);
    if (!a.answered && !command_is_open(canary, order))
        a.said = "another command has replaced it";
    json_free(canary);
    return a;
}
