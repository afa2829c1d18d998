/* The names that users see: phases, hooks, deviations, asks. */
#include <string.h>

#include "engine/engine.h"

static const char *const phase_names[PHASE_COUNT] = {
    [PHASE_NONE] = "",
    [PHASE_INITIALIZING] = "Initializing",
    [PHASE_INITIALIZED] = "Initialized",
    [PHASE_WAITING] = "Waiting",
    [PHASE_PROGRESSING] = "Progressing",
    [PHASE_WAITING_PROMOTION] = "WaitingPromotion",
    [PHASE_PROMOTING] = "Promoting",
    [PHASE_FINALISING] = "Finalising",
    [PHASE_SUCCEEDED] = "Succeeded",
    [PHASE_FAILED] = "Failed",
    [PHASE_TERMINATING] = "Terminating",
    [PHASE_TERMINATED] = "Terminated",
};

const char *phase_name(enum phase p)
{
    return (unsigned)p < PHASE_COUNT ? phase_names[p] : "?";
}

bool phase_find(const char *name, size_t len, enum phase *ret_phase)
{
    for (unsigned i = 0; i < PHASE_COUNT; i++) {
        if (strlen(phase_names[i]) == len && memcmp(phase_names[i], name, len) == 0) {
            *ret_phase = (enum phase)i;
            return true;
        }
    }
    return false;
}

const char *condition_status_name(enum condition_status s)
{
    static const char *const names[] = {"", "True", "False", "Unknown"};

    return (unsigned)s < 4 ? names[s] : "";
}

const char *hook_type_name(enum hook_type type)
{
    static const char *const names[HOOK_TYPE_COUNT] = {
        [HOOK_ROLLOUT] = "rollout",
        [HOOK_CONFIRM_ROLLOUT] = "confirm-rollout",
        [HOOK_PRE_ROLLOUT] = "pre-rollout",
        [HOOK_CONFIRM_TRAFFIC_INCREASE] = "confirm-traffic-increase",
        [HOOK_CONFIRM_PROMOTION] = "confirm-promotion",
        [HOOK_POST_ROLLOUT] = "post-rollout",
        [HOOK_ROLLBACK] = "rollback",
        [HOOK_EVENT] = "event",
    };

    return (unsigned)type < HOOK_TYPE_COUNT ? names[type] : "?";
}

const char *strategy_name(enum strategy s)
{
    static const char *const names[] = {"canary", "ab-testing", "blue-green"};

    return (unsigned)s < 3 ? names[s] : "?";
}

const char *command_name(enum command c)
{
    static const char *const names[] = {"",      "promote", "abort",  "retry",
                                        "pause", "resume",  "approve"};

    return (unsigned)c < sizeof names / sizeof names[0] ? names[c] : "?";
}

const char *ask_kind_name(enum ask_kind kind)
{
    static const char *const names[ASK_KIND_COUNT] = {
        [ASK_NONE] = "none",
        [ASK_DONE] = "done",
        [ASK_LOAD] = "load",
        [ASK_SERVICES] = "services",
        [ASK_PROVIDERS] = "providers",
        [ASK_PRIMARY_INIT] = "primary-init",
        [ASK_SCALER_PRIMARY] = "scaler-primary",
        [ASK_SCALER_PAUSE] = "scaler-pause",
        [ASK_SCALER_RESUME] = "scaler-resume",
        [ASK_APEX] = "apex",
        [ASK_ROUTES_RECONCILE] = "routes-reconcile",
        [ASK_TARGET] = "target",
        [ASK_CONFIGS] = "configs",
        [ASK_PRIMARY_READY] = "primary-ready",
        [ASK_CANARY_READY] = "canary-ready",
        [ASK_ROUTES_GET] = "routes-get",
        [ASK_HOOK] = "hook",
        [ASK_METRICS_OPEN] = "metrics-open",
        [ASK_METRIC] = "metric",
        [ASK_ROUTES_SET] = "routes-set",
        [ASK_SCALE_UP] = "scale-up",
        [ASK_SCALE_ZERO] = "scale-zero",
        [ASK_PROMOTE] = "promote",
        [ASK_SAVE] = "save",
        [ASK_REVERT_TARGET] = "revert-target",
        [ASK_REVERT_ROUTER] = "revert-router",
        [ASK_FINALIZER_REMOVE] = "finalizer-remove",
        [ASK_COOKIES] = "cookies",
        [ASK_OTHERS] = "others",
        [ASK_CAPACITY] = "capacity",
        [ASK_REPLACE_PODS] = "replace-pods",
    };

    return (unsigned)kind < ASK_KIND_COUNT ? names[kind] : "?";
}

const struct deviation_text deviation_texts[DEVIATION_COUNT] = {
#define DEVIATION_TEXT(id, place, name, flagger, ours) [DEV_##id] = {name, place, flagger, ours},
    DEVIATIONS(DEVIATION_TEXT)
#undef DEVIATION_TEXT
};

#define DEVIATION_IS_LATE(id, place, name, flagger, ours)                                          \
    +((place) == IN_DECISIONS && (int)DEV_##id >= (int)DECISION_COUNT)
static_assert(0 DEVIATIONS(DEVIATION_IS_LATE) == 0, "deviations of decisions stand first");
#undef DEVIATION_IS_LATE

const char *deviation_name(enum deviation d)
{
    return (unsigned)d < DEVIATION_COUNT ? deviation_texts[d].name : "?";
}

bool deviation_find(const char *name, enum deviation *ret_deviation)
{
    for (unsigned i = 0; i < DEVIATION_COUNT; i++) {
        if (strcmp(deviation_texts[i].name, name) == 0) {
            *ret_deviation = (enum deviation)i;
            return true;
        }
    }
    return false;
}

bool deviations_decide_alike(struct deviations a, struct deviations b)
{
    for (unsigned d = 0; d < DECISION_COUNT; d++)
        if (deviations_have(&a, (enum deviation)d) != deviations_have(&b, (enum deviation)d))
            return false;
    return true;
}

static const char *const tick_kinds[] = {
    [TICK_ANALYSIS] = "analysis", [TICK_FINALIZE] = "finalize",   [TICK_GROUP] = "group",
    [TICK_COMMAND] = "command",   [TICK_UNCHECKED] = "unchecked", [TICK_MEND] = "mend",
    [TICK_REACT] = "react"};

const char *tick_kind_name(enum tick_kind kind)
{
    return (unsigned)kind < sizeof tick_kinds / sizeof tick_kinds[0] ? tick_kinds[kind] : "?";
}

bool tick_kind_find(const char *name, enum tick_kind *ret_kind)
{
    for (unsigned k = TICK_ANALYSIS; k < sizeof tick_kinds / sizeof tick_kinds[0]; k++) {
        if (strcmp(tick_kinds[k], name) == 0) {
            *ret_kind = (enum tick_kind)k;
            return true;
        }
    }
    return false;
}

enum event_level event_level(enum event_id id)
{
    enum { N = LEVEL_NORMAL, W = LEVEL_WARNING, E = LEVEL_ERROR };
    static const uint8_t levels[EVENT_COUNT] = {
#define EVENT_LEVEL(name, level) [EVENT_##name] = level,
        EVENTS(EVENT_LEVEL)
#undef EVENT_LEVEL
    };

    return (unsigned)id < EVENT_COUNT ? (enum event_level)levels[id] : LEVEL_ERROR;
}

const char *event_name(enum event_id id)
{
    static const char *const names[EVENT_COUNT] = {
#define EVENT_NAME(name, level) [EVENT_##name] = #name,
        EVENTS(EVENT_NAME)
#undef EVENT_NAME
    };

    return (unsigned)id < EVENT_COUNT ? names[id] : "?";
}

const char *event_type(enum event_id id)
{
    return event_level(id) == LEVEL_NORMAL ? "Normal" : "Warning";
}

static const struct {
    const char *name;
    enum alert_severity severity;
    bool metadata;
} alerts[ALERT_ID_COUNT] = {
    [ALERT_INITIALIZED] = {"INIT", ALERT_INFO, true},
    [ALERT_NEW_REVISION] = {"NEWREV", ALERT_INFO, true},
    [ALERT_DONE] = {"DONE", ALERT_INFO, false},
    [ALERT_SKIPPED] = {"SKIPPED", ALERT_INFO, false},
    [ALERT_LET_THROUGH] = {"LET_THROUGH", ALERT_WARN, false},
    [ALERT_THRESHOLD] = {"THRESHOLD", ALERT_ERROR, false},
    [ALERT_MANUAL] = {"MANUAL", ALERT_WARN, false},
    [ALERT_PROMOTION_FAILED] = {"PROMO_FAILED", ALERT_ERROR, false},
    [ALERT_CONFIRM_ROLLOUT] = {"CR", ALERT_WARN, false},
    [ALERT_CONFIRM_TRAFFIC] = {"CTI", ALERT_WARN, false},
    [ALERT_CONFIRM_PROMOTION] = {"CP", ALERT_WARN, false},
    [ALERT_DEADLINE] = {"DEADLINE", ALERT_ERROR, false},
    [ALERT_ABORTED] = {"ABORTED", ALERT_WARN, false},
    [ALERT_WAIT_LATE] = {"WAIT_LATE", ALERT_ERROR, false},
    [ALERT_MANUAL_STEP] = {"MANUAL_STEP", ALERT_WARN, false},
    [ALERT_GROUP] = {"GROUP", ALERT_WARN, false},
    [ALERT_UNREAD] = {"UNREAD", ALERT_ERROR, false},
    [ALERT_UNJUDGED] = {"UNJUDGED", ALERT_ERROR, false},
    [ALERT_REFUSED] = {"REFUSED", ALERT_ERROR, false},
    [ALERT_DISASTER] = {"DISASTER", ALERT_ERROR, false},
    [ALERT_WATCH] = {"WATCH", ALERT_ERROR, false},
};

const char *alert_name(enum alert_id id)
{
    return (unsigned)id < ALERT_ID_COUNT ? alerts[id].name : "?";
}

enum alert_severity alert_id_severity(enum alert_id id)
{
    return (unsigned)id < ALERT_ID_COUNT ? alerts[id].severity : ALERT_ERROR;
}

bool alert_has_metadata(enum alert_id id)
{
    return (unsigned)id < ALERT_ID_COUNT && alerts[id].metadata;
}

const char *alert_severity_name(enum alert_severity s)
{
    static const char *const names[] = {"info", "warn", "error"};

    return (unsigned)s < 3 ? names[s] : "?";
}
