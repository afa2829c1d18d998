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

#endif
