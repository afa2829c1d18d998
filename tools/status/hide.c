#include "tools/status/hide.h"

#include <string.h>

#include "adapters/base/denial.h"
#include "adapters/base/event_text.h"
#include "adapters/base/held.h"
#include "adapters/base/json_build.h"
#include "adapters/base/words.h"
#include "adapters/flight/withhold.h"
#include "adapters/operator/stored.h"
#include "tools/status/canary_events.h"

/* Does the condition Held's message begin with a subject that the operator has put there? */
static bool held_has_subject(const cJSON *canary, const struct held_by *held)
{
    const cJSON *spec = json_get(canary, "spec"), *analysis = json_get(spec, "analysis"), *hook;

    if (held->reason == FOR_PERMISSION || held->reason == HELD_UNCHECKABLE)
        return true;
    /* The error of a gate may be a denial, or the text of its server. */
    cJSON_ArrayForEach(hook,
                       json_get(analysis ? analysis : json_get(spec, "canaryAnalysis"), "webhooks"))
    {
        if (denial_is_of_webhook(held->message, json_text(hook, "name")))
            return true;
    }
    return false;
}

static void hide_in_held(cJSON *canary, const struct held_by *held)
{
    struct arena *arena = arena_new_small(0);
    const size_t subject_len =
        held_has_subject(canary, held) ? denial_subject_len(held->message) : 0;
    const char *shown = arena ? denial_without_quotes(arena, held->message, subject_len) : WITHHELD;

    build_set(condition_find(json_get(canary, "status"), HELD_TYPE), "message", build_str(shown));
    arena_free(arena);
}

/* The message of Held is a quoted error, except in a planned wait, a pause or a wait for pods. */
static bool held_may_quote(const struct held_by *held)
{
    return held->reason != FOR_NOTHING && held_has_words(held) && !held_is_planned(held->reason) &&
           held->reason != FOR_RESUME && held->reason != FOR_CANARY &&
           held->reason != FOR_PRIMARY && held->reason != FOR_MISSING_PODS;
}

void hide_in_canary(cJSON *canary)
{
    cJSON *status = json_get(canary, "status"), *routed = condition_find(status, ROUTED_TYPE);
    const struct held_by held = held_read(status);

    withhold_all_values(canary);
    if (held_may_quote(&held))
        hide_in_held(canary, &held);
    /* A gateway's refusal, or a description of a route, may repeat a header match. */
    if (*json_text(routed, "message") != '\0')
        build_set(
            routed, "message",
            build_strf("its route has the problem %s: " WITHHELD, json_text(routed, "reason")));
}

/* Find where the engine's wording of this message puts an error. An unknown message is all error.
 */
static size_t own_bytes_of_wording(const struct spec *spec, const char *message)
{
    const struct event_text read = event_text_read(spec, message);

    if (read.text_len == 0 || !event_may_quote(read.id))
        return strlen(message);
    return (size_t)(read.text - message);
}

const char *hide_quote(struct arena *arena, const struct spec *spec, const char *message,
                       int64_t own_bytes)
{
    const char *text = event_text_without_prefix(message);
    const size_t own = own_bytes < 0 ? own_bytes_of_wording(spec, text) : (size_t)own_bytes;
    const char *quote, *shown = WITHHELD;

    if (own >= strlen(text) || says_target_is_missing(spec, text))
        return message;
    quote = text + own;
    if (event_text_read(spec, text).id == EVENT_DENIED)
        shown = denial_without_quotes(arena, quote, denial_subject_len(quote));
    return or_no_memory(arena_printf(arena, "%.*s%s", (int)(quote - message), message, shown));
}
