/*
 * sim/prove/exceptions.h — the events that a claim does not cover.
 *
 * They are derived from the moves that the claim's graph queries exclude, so a claim cannot hide
 * one.
 */
#ifndef COALMINE_SIM_PROVE_EXCEPTIONS_H
#define COALMINE_SIM_PROVE_EXCEPTIONS_H

#include "sim/prove/move.h"

/* X(enumerator, id in JSON, the MOVE_ facts of such events, description) */
/* clang-format off */
#define CLAIM_EXCEPTIONS(X) \
    X(PROMOTE,      "promote",      MOVE_FORCED,                            "a promotion by hand") \
    X(QUICK_REVERT, "quick-revert", MOVE_FORCED,                            "a quick revert") \
    X(ROUTES,       "routes",       MOVE_OTHER_HAND,                        "routes changed by hand") \
    X(PRIMARY_DOWN, "primary-down", MOVE_PRIMARY_DOWN,                      "a primary that is down") \
    X(PUSH,         "push",         MOVE_NEW_VERSION | MOVE_WAS_REVERTED,   "a deploy during a release") \
    X(EDIT,         "edit",         0,                                      "an edited Canary") \
    X(COMMAND,      "command",      MOVE_COMMAND | MOVE_WAS_PAUSED,         "pauses and other commands") \
    X(CALLS,        "calls",        MOVE_CALL_FAILED | MOVE_OBJECT_REFUSED, "crashes and slow or failed API calls") \
    X(PODS,         "pods",         MOVE_PODS_LACK,                         "unready pods") \
    X(METRICS,      "metrics",      MOVE_UNREAD,                            "slow or unreadable metrics") \
    X(FEW_REQUESTS, "few-requests", MOVE_TOO_FEW,                           "too few requests for a verdict") \
    X(GATE,         "gate",         MOVE_GATE_CLOSED,                       "a closed gate") \
    X(RETRY_AFTER,  "retry-after",  0,                                      "a webhook's Retry-After") \
    X(SHORT_WAITS,  "short-waits",  0,                                      "webhook delays below one interval") \
    X(TURN,         "turn",         0,                                      "waiting in the queue") \
    X(CONFIG,       "config",       0,                                      "a changed ConfigMap or Secret") \
    X(REPLICAS,     "replicas",     0,                                      "scaling or lost old pods") \
    X(GUARD,        "guard",        0,                                      "a deploy that no admission policy blocks") \
    X(EVENT_HOOKS,  "event-hooks",  0,                                      "the time of event webhooks") \
    X(LATE_STORE,   "late-store",   0,                                      "a metric store that is behind") \
    X(DENIED,       "denied",       0,                                      "a request that the operator denies")
/* clang-format on */

enum claim_exception {
#define EXCEPTION_ID(name, id, facts, words) EXCEPT_##name,
    CLAIM_EXCEPTIONS(EXCEPTION_ID)
#undef EXCEPTION_ID
        EXCEPTION_COUNT
};
#define EXCEPT(name) (1u << EXCEPT_##name)

struct exception_text {
    const char *id, *words;
};
extern const struct exception_text exception_texts[EXCEPTION_COUNT];

/*
 * The EXCEPT() bits of a claim that excludes moves with the facts `left_out`. Events that cannot
 * happen with `spec` are omitted.
 */
uint32_t exceptions_of(const struct spec *spec, uint64_t left_out);

bool hook_is_gate(const struct hook_spec *hook);

#endif
