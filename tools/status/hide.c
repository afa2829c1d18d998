#include "tools/status/hide.h"

#include <string.h>

#include "adapters/base/event_text.h"
#include "adapters/base/held.h"
#include "adapters/base/json_build.h"
#include "adapters/base/words.h"
#include "adapters/flight/withhold.h"
#include "adapters/operator/stored.h"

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
        build_set(condition_find(status, HELD_TYPE), "message", build_str(WITHHELD));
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

    if (own >= strlen(text))
        return message;
    return or_no_memory(arena_printf(arena, "%.*s" WITHHELD, (int)(text + own - message), message));
}
