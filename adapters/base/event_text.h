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
/* Parse an Event's message for a Canary with this spec. An unknown message gets EVENT_RAW. */
struct event_text event_text_read(const struct spec *spec, const char *message);
/* Does the Event say that a release has begun or restarted? */
bool event_text_is_start(const struct event_text *r);
/*
 * Return the percentage of traffic that the new version gets after the Event, or -1 if it does not
 * change. In an A/B test, it is a percentage of the matching requests.
 */
int32_t event_text_weight(const struct spec *spec, const struct event_text *r);

/* What a viewer without a login sees in place of a value or a quoted error. */
#define WITHHELD "(hidden)"
/*
 * May the text of this Event (enum event_id) quote what a server has responded? That is true of all
 * but those whose text is the engine's own, or is about pods or other releases.
 */
bool event_may_quote(unsigned id);
/* Count the bytes with which both texts begin. */
size_t common_prefix_len(const char *a, const char *b);

/* ---- Events about a person's command, and others that need no spec to be read ---- */

/*
 * Return who asked for a command, and why: "ann: lunch" in "pause asked for by ann: lunch". Returns
 * NULL for other messages. A NULL `command` matches any command.
 */
const char *event_text_asker(const char *message, const char *command);
/* Does the message refuse the command, as "Too late to abort ..." does? */
bool event_text_is_refusal(const char *message, const char *command);
/*
 * Does the message have the form "cannot COMMAND: ..."? A Canary that is not being reconciled
 * refuses a command in this way, without acknowledging it first.
 */
bool event_text_is_refusal_untaken(const char *message, const char *command);
/* Does the message say that a command waits for its release to begin? */
bool event_text_is_deferral(const char *message);
bool event_text_is_rollback(const char *message);
bool event_text_is_promotion_by_person(const char *message);
/*
 * Does the message of a Why Event, which explains a release's end, report an abort?
 * event_text_names_aborter() also requires that the message says who aborted.
 */
bool event_text_is_abort(const char *message);
bool event_text_names_aborter(const char *message);
/* Does the message of a Why Event say that this metric was worse than the primary's? */
bool event_text_says_worse(const char *message, const char *metric);
/* What follows NAME.NAMESPACE at the start of the message; NULL if it starts differently. */
const char *event_text_after_name(const char *message, const char *name, const char *ns);
/* Is the Event about a wait for pods, which may end by itself, unlike a refusal by the cluster? */
bool event_text_awaits_pods(const struct event_text *r);
bool event_text_is_about_primary(const struct spec *spec, const struct event_text *r);

/* ---- messages of Kubernetes ---- */

/* Does a ReplicaFailure say that a ResourceQuota refuses the pods? */
bool event_text_says_quota_is_full(const char *message);
/* Does the scheduler say that other pods have the room or the ports that a pod needs? */
bool event_text_says_nodes_are_full(const char *message);

#endif
