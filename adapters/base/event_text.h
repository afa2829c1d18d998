/*
 * adapters/base/event_text.h — what an Event of a rollout says, read back from its text. So the
 * page knows what an operator decided without asking it, and that of Flagger as well.
 */
#ifndef COALMINE_BASE_EVENT_TEXT_H
#define COALMINE_BASE_EVENT_TEXT_H

#include <stdbool.h>
#include <stddef.h>

#include "engine/note.h"

#define EVENT_TEXT_NOTHING UINT16_MAX

struct event_text {
    uint8_t id;           /* enum event_id; EVENT_RAW = an error in its own words */
    uint16_t index;       /* the metric or webhook; EVENT_TEXT_NOTHING */
    bool valued, bounded; /* `value`, `bound` were told: percent, milliseconds, or as queried */
    double value, bound;
    int32_t number;   /* weight, iteration or count */
    const char *text; /* an error, within the message; "" */
    size_t text_len;
};

/* The message without the "(combined from similar events): " that frequent Events get. */
const char *event_text_without_prefix(const char *message);
/* What `message` tells of a Canary with this spec. */
struct event_text event_text_read(const struct spec *spec, const char *message);
/* Another release has begun, or this one anew. */
bool event_text_is_start(const struct event_text *r);
/* Percent of the traffic that the new version gets from then on, in an A/B test of the requests
 * that match; -1 = as before. */
int32_t event_text_weight(const struct spec *spec, const struct event_text *r);

/* ---- Events about a person's command, and others that need no spec to be read ---- */

/* "ann: lunch" of "pause asked for by ann: lunch", or NULL. A NULL `command` means any. */
const char *event_text_asker(const char *message, const char *command);
/* "Too late to abort ...", and other answers that refuse the command. */
bool event_text_is_refusal(const char *message, const char *command);
/* "cannot abort: ...": a Canary that gets no tick refuses a command without taking it. */
bool event_text_is_refusal_untaken(const char *message, const char *command);
/* The command waits for a release that has not begun. */
bool event_text_is_deferral(const char *message);
bool event_text_is_rollback(const char *message);
bool event_text_is_promotion_by_person(const char *message);
/* Of the Event Why: was the release aborted, and does the Event also say who did it? */
bool event_text_is_abort(const char *message);
bool event_text_names_aborter(const char *message);
/* What follows NAME.NAMESPACE at the start of the message; NULL if it starts differently. */
const char *event_text_after_name(const char *message, const char *name, const char *ns);
/* Is this a wait for pods, which may end by itself, and no refusal by the cluster? */
bool event_text_awaits_pods(const struct event_text *r);
bool event_text_is_about_primary(const struct spec *spec, const struct event_text *r);

#endif
