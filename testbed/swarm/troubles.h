/*
 * testbed/swarm/troubles.h — what goes wrong in lives that are drawn from seeds.
 */
#ifndef COALMINE_SWARM_TROUBLES_H
#define COALMINE_SWARM_TROUBLES_H

#include <stddef.h>
#include <stdint.h>

/* X(function, name, the rule that it tries) */
/* clang-format off */
#define STORY_TROUBLES(X) \
    X(no_room,                      "no-room",                 JUDGED) \
    X(some_pods_away,               "some-pods-away",          JUDGED) \
    X(spec_that_cannot_be_run,      "spec-that-cannot-be-run", JUDGED) \
    X(few_requests,                 "few-requests",            JUDGED) \
    X(unread_now_and_then,          "unread-now-and-then",     JUDGED) \
    X(repaired_in_time,             "repaired-in-time",        JUDGED) \
    X(repaired_late,                "repaired-late",           JUDGED) \
    X(push_during_a_pause,          "push-during-a-pause",     JUDGED) \
    X(pods_that_fall,               "pods-that-fall",          NOWHERE) \
    X(scaled_to_zero,               "scaled-to-zero",          NOWHERE) \
    X(other_hands_on_routes,        "other-hands-on-routes",   NOWHERE) \
    X(called_back,                  "called-back",             WAY_BACK) \
    X(refused_part,                 "refused-part",            WAY_BACK) \
    X(told_to_come_later,           "told-to-come-later",      WAY_BACK) \
    X(throttled_events,             "throttled-events",        WAY_BACK) \
    X(rollback_switch,              "rollback-switch",         WAY_BACK) \
    X(production_scaled_up,         "production-scaled-up",    ENOUGH) \
    X(production_sent_home,         "production-sent-home",    ENOUGH) \
    X(paused_and_replaced,          "paused-and-replaced",     WORD) \
    X(promoted_as_seen,             "promoted-as-seen",        WORD) \
    X(pushed_while_promoted,        "pushed-while-promoted",   WORD) \
    X(command_applied_again,        "command-applied-again",   WORD) \
    X(gate_closed_again,            "gate-closed-again",       WORD) \
    X(aborted_then_configured,      "aborted-then-configured", WORD) \
    X(aborted_at_the_end,           "aborted-at-the-end",      WORD) \
    X(shared_config,                "shared-config",           SHARING) \
    X(shared_ingress,               "shared-ingress",          SHARING) \
    X(restarted,                    "restarted",               RELEASES) \
    X(other_provider,               "other-provider",          RELEASES) \
    X(tracking_switched_on,         "tracking-switched-on",    RELEASES) \
    X(smaller_weight,               "smaller-weight",          RELEASES) \
    X(config_during_a_hook,         "config-during-a-hook",    RELEASES) \
    X(config_with_a_request,        "config-with-a-request",   RELEASES) \
    X(with_a_watch,                 "with-a-watch",            JUDGED) \
    X(back_at_once,                 "back-at-once",            JUDGED) \
    X(with_a_long_step,             "with-a-long-step",        JUDGED) \
    X(reverted_quickly,             "reverted-quickly",        WORD) \
    X(trouble_before_its_window,    "before-its-window",       WORD) \
    X(in_a_group,                   "in-a-group",              SHARING) \
    X(trouble_slow_pods,            "slow-pods",               LOAD) \
    X(trouble_autoscaled,           "autoscaled",              LOAD) \
    X(trouble_one_pod_never_comes,  "one-pod-never-comes",     ENDS) \
    X(trouble_taking_turns,         "taking-turns",            ENDS) \
    X(trouble_other_replicas,       "other-replicas",          REPLICAS) \
    X(trouble_undone,               "undone",                  REPLICAS) \
    X(trouble_quota,                "quota",                   BUDGET) \
    X(trouble_crashing,             "crashing",                EVIDENCE) \
    X(trouble_harmless_pods,        "harmless-pods",           EVIDENCE) \
    X(trouble_config_under_pods,    "config-under-pods",       EVIDENCE) \
    X(trouble_pushed_at_any_moment, "pushed-at-any-moment",    SHARE) \
    X(trouble_repaired_at_night,    "repaired-at-night",       EMERGENCY) \
    X(trouble_partner_fails_first,  "partner-fails-first",     TOGETHER) \
    X(trouble_large_group,          "large-group",             TOGETHER) \
    X(trouble_neighbour_stuck,      "neighbour-stuck",         TURNS) \
    X(trouble_reverted_in_git,      "reverted-in-git",         REVERT) \
    X(trouble_healing_sync,         "healing-sync",            SYNCS) \
    X(trouble_grown_before_takeover, "grown-before-takeover",  SYNCS) \
    X(port_that_moves,              "port-that-moves",         SERVES) \
    X(taken_over,                   "taken-over",              SERVES) \
    X(second_service,               "second-service",          SERVES) \
    X(other_autoscaler,             "other-autoscaler",        SERVES)
/* clang-format on */

/* Sets of them have a bit for each, in this order. */
uint64_t troubles_all(void);
/* With this bit, `in-place`, a life releases in place. Alone it allows all troubles that fit. */
#define TROUBLES_IN_PLACE (UINT64_C(1) << 63)
/* With this bit, `verdicts`, one answer of a webhook, a window or a metric decides the release. */
#define TROUBLES_VERDICTS (UINT64_C(1) << 62)
/* With this bit, `everyday`, the load or the traffic varies, or people edit what stands in Git. */
#define TROUBLES_EVERYDAY (UINT64_C(1) << 61)
/* `all`, one by its name, or those of a rule by its switch; 0 = there is none. */
uint64_t troubles_find(const char *text, size_t len);
const char *troubles_name(size_t index); /* NULL past the last one */

struct draft;
void draw_verdicts(struct draft *d, uint64_t seed);
/* It draws from a stream of its own, so the rest of the life is the same without it. */
void draw_everyday(struct draft *d, uint64_t seed);
/* Up to three of a set happen in this story. */
void troubles_draw(struct draft *d, uint64_t set);

#endif
