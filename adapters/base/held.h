/*
 * adapters/base/held.h — the condition Held: what holds a Canary up, in the words of whoever
 * refused (docs/reference/status.md#held).
 *
 *     type: Held
 *     status: "True"       # there is no such condition while nothing holds the Canary
 *     reason: GateDown
 *     message: 'Post "http://freeze/": connection refused'
 */
#ifndef COALMINE_BASE_HELD_H
#define COALMINE_BASE_HELD_H

#include "adapters/base/json.h"
#include "adapters/base/strbuf.h"
#include "engine/release.h"

#define HELD_TYPE "Held"
#define CAUSE_BYTES_MAX 1000

/* The reasons of the condition Held in addition to those of enum release_wait. */
enum {
    HELD_GATE_DOWN = FOR_COUNT, /* a gate says neither yes nor no */
    HELD_UNCHECKABLE,           /* a faulty template or a missing mesh lets no release begin */
    HELD_COUNT
};

struct held_by {
    unsigned reason;     /* FOR_NOTHING = nothing holds it */
    const char *message; /* borrowed from the status; "" = there is none */
    ms_t since_ms, worded_ms;
};

struct held_by held_read(const cJSON *status);
/* Append the Held condition's default message for `reason`, such as "paused". */
void held_add_plain_words(unsigned reason, struct strbuf *out);
/* Does the Held condition have a message other than the default for its reason? */
bool held_has_words(const struct held_by *held);
const char *held_reason_name(unsigned reason);
/* Does this wait end without anybody's help, like one for a window or for enough requests? */
bool held_is_planned(unsigned reason);
/*
 * Reduce `cause` to one line of at most CAUSE_BYTES_MAX bytes. The caller must hide secrets first,
 * because a secret that is cut in two no longer matches.
 */
void cause_shorten(struct strbuf *cause);

#endif
