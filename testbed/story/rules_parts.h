/*
 * testbed/story/rules_parts.h — what the files that hold a life to its rules share.
 *
 * The timed rules follow a release, and give the operator a time for each thing:
 *     rules_time.c      how long something has been so
 *     rules_write.c     what one write has changed
 *     rules_people.c    what people have said
 *     rules_progress.c, rules_load.c, rules_group.c   ends, enough pods, groups
 *     rules_second_deploy.c   when replaced pods may serve for more than a minute
 *     rules_sync.c      what deploy tools undo
 *     rules_replicas.c  the number of pods, and the budget of a release
 *     rules_pods.c      what the checked pods have read
 *     rules_declared.c  what Git says, and production has at rest
 *     rules_policies.c  the primary's copies of policies and budgets
 *     rules_verdict.c   good, bad and unclear versions, and how many bad checks end a release
 *     rules_fleet.c, git_host.c   the set of a group, turns, reverts in Git
 * The others hold however late the operator is:
 *     rules_objects.c   whose object it writes, and in which order; hands each write on to
 *     rules_routes.c, rules_release.c, rules_advance.c, rules_held.c and rules_commands.c
 *     rules_serving.c   ports, hosts, Services and autoscalers that served before it came
 *     rules_end.c       how it leaves things
 * A release in place has those of rules_in_place.h instead of the ones about routes and copies.
 */
#ifndef COALMINE_STORY_RULES_PARTS_H
#define COALMINE_STORY_RULES_PARTS_H

#include "testbed/story/watch.h"

/* What requests take, and an operator that looks a moment later. */
#define SLACK_MS 10000
#define SAVE_MS 100       /* from reading the target to storing its revision */
#define TICK_MS 3000      /* a tick that has begun goes by what it has read */
#define UNREAD_MS 600000  /* the least time that metrics may be unread */
#define UPDATE_MS 600000  /* a rolling update has the deadline of its Deployment */
#define PATIENCE_MS 60000 /* for pods before users come back, for a write that was refused */
#define GRACE_MS 180000   /* how long after a pod went down a write may still not know of it */

/* Report that a rule is broken, once in a life. */
void rule_broken(struct stage *s, enum story_rule rule, const struct watched *w, const char *format,
                 ...) __attribute__((format(printf, 4, 5)));

/* ---- what the Canary asks for: rules_spec.c ---- */

struct story_asked {
    ms_t interval_ms, deadline_ms;
    int64_t threshold;
    int64_t step;       /* 0 = it has no equal steps */
    int64_t weight_max; /* the last step may overshoot maxWeight */
    bool has_steps;     /* weights, and no iterations */
    bool matches;       /* an A/B test: any share of the users may match */
    int64_t last_step, promotion_step;
    const cJSON *step_weights;
    unsigned checks;      /* at least, before a promotion */
    unsigned more_checks; /* that a long first step and a watch add */
    unsigned warm_up_checks; /* after a step, so many may excuse a slow version */
    bool watches, at_once;
    int64_t manual_weight; /* the step that waits for a person; 100 = the promotion, 0 = none */
    ms_t quick_revert_ms;
    ms_t gather_ms; /* the success rate's `max-wait`; 0 = it has no `gather` */
    const cJSON *metrics, *webhooks;
    bool skips;
};

const cJSON *annotations_of(const struct stage *s, const struct watched *w);
const cJSON *status_of(const struct stage *s, const struct watched *w);
struct story_asked asked_by(const struct stage *s, const struct watched *w);
bool reading_is_bad(const struct story_reading *r, const cJSON *metric);
const char *asked_metric_name(const cJSON *metric);
bool is_only_observed(const struct stage *s, const struct watched *w, const cJSON *metric);
bool asked_no_mesh(const struct stage *s, const cJSON *canary);
unsigned asked_count_hooks(const struct story_asked *a, const char *type);
bool asked_has_hook(const struct story_asked *a, const char *type);
/* What the newest answer of the gates of this type is: open or not. */
bool has_gate(const struct stage *s, const struct story_asked *a, const char *type, bool open);
/* Do the operator's settings forbid a webhook now that the release must wait for? */
bool has_denied_hook(const struct stage *s, const struct story_asked *a);
/* May a webhook fail a check, or roll the release back? */
bool hooks_may_fail(const struct stage *s, const struct story_asked *a);
/* For how long the webhooks take together. */
ms_t hooks_take_ms(const struct stage *s, const struct story_asked *a);

/* ---- a deploy during the analysis: rules_second_deploy.c ---- */

void second_deploy_change(const struct stage *s, struct watched *w, const struct seen *now);
/* May the replaced pods still serve, because their replacements are not ready? */
bool replaced_pods_may_serve(const struct stage *s, const struct watched *w);
/* In place: must they? */
bool replaced_pods_must_serve(const struct stage *s, const struct watched *w);

/* ---- good, bad or unclear: rules_verdict.c ---- */

enum quality { QUALITY_GOOD, QUALITY_UNCLEAR, QUALITY_BAD };
/* What the life now says about the metrics of the target's version. */
enum quality quality_of_metrics(const struct stage *s, const struct watched *w,
                                const struct story_asked *a);
/* The same, unless something else may decide its release. */
enum quality quality_of_release(const struct stage *s, struct watched *w,
                                const struct story_asked *a);

/* Note the first step and each failed check, from which the waits for requests are timed. */
void note_counts_from(const struct stage *s, struct watched *w, const struct story_asked *a);
/* Has the release passed its checks so far, and waits for a person or a gate to approve it? */
bool awaits_approval(const struct stage *s, const struct watched *w, const struct story_asked *a);
/* There, may an outage of both versions still go without a verdict? */
bool may_excuse_outage(const struct stage *s, const struct watched *w, const struct story_asked *a);
/* May the release now wait for the first value, or for the requests of a quiet service? */
bool may_wait_by_clock(const struct stage *s, const struct watched *w, const struct story_asked *a);

/* ---- what is so, and what has happened in this release or still lasts: rules_past.c ---- */

/* A release of this Canary has just begun or ended. An excuse ends with its release. */
void past_follow_phase(struct stage *s, const struct watched *w);
bool is_rest(const char *phase);
/* Does it lack a quarter of its pods at most? */
bool primary_can_serve(const struct seen *seen);
/* Users are on a version that is not the primary's. */
bool serves_new(const struct seen *seen);
/* The faults of this release that turn requests away, except those for Events. */
struct refusals {
    bool any;
    bool were_met;       /* by a request that users may depend on */
    bool go_on;          /* one refuses every request of its kind, and is not over ... */
    bool freeze_primary; /* ... those for the primary */
    bool block_moves;    /* ... others, so users cannot be moved */
    bool spare_weights;  /* one refuses every change of the routes but that of their weights */
};
struct refusals refusals_of(const struct stage *s);
/* Restarts, and refusals that pass. Each may have taken a tick. Lasting ones excuse nothing. */
int64_t lost_ticks(const struct stage *s);
bool has_happened(const struct stage *s, enum story_action action);
bool happened_between(const struct stage *s, enum story_action action, ms_t from_ms, ms_t to_ms);
/*
 * Did the operator restart before a tick could follow this action? After a replaced manifest, a
 * command that it has not carried out is then lost. After foreign routes, it does not know who
 * wrote them.
 */
bool restart_hid(const struct stage *s, const struct watched *w, enum story_action action);
/* Is it paused or suspended? */
bool is_halted(const struct stage *s, const struct watched *w);
/* Can it be that no check is made? Then the clock of those without one ends the release. */
bool is_hindered(const struct stage *s);
/* Has nothing happened but releases, configs, scaling, restarts of pods, and what metrics say? */
bool is_plain(const struct stage *s);
/* Have pods fallen, or has somebody else moved users? Then steps and the watch may be skipped. */
bool is_disturbed(const struct stage *s);
bool is_taking_over(const struct seen *seen);
bool is_progressing(const struct seen *seen);
bool is_analysing(const struct seen *seen); /* that, and the sides run different versions */
bool is_promoting(const struct seen *seen);
const char *group_of(const struct stage *s, const struct watched *w);
/* Has another member of its group failed or begun to leave, or is the group still going back? */
bool group_has_failure(const struct stage *s, const struct watched *w);
/* Has a member failed by itself after the deploy of `w`, and does it still have that version? */
bool group_has_rejected_deploy(const struct stage *s, const struct watched *w);
/* Is it an in-place member that has no replicas, or has had none until a moment ago? */
bool member_lacks_replicas(const struct stage *s, const struct watched *w);
/* Is `other` another member of the group of `w`? */
bool is_partner(const struct stage *s, const struct watched *w, const struct watched *other);
/* The place of this revision in w->checked; it gets one if it has none. */
size_t checked_index(struct watched *w, uint64_t revision);
/* Is the target back at the version that a promotion is replacing? */
bool is_turned_back(const struct watched *w);
/* That, or did the primary run the target's revision within the time of a quick revert? */
bool may_be_quick_revert(const struct watched *w, const struct story_asked *a);
/* The checks of the target, as it was seen last, count for this revision too. */
void checks_carry_over(struct watched *w, uint64_t revision);
ms_t longer_ms(ms_t a, ms_t b);
/* A clock runs, stands, or else goes back to 0. */
void count_time(ms_t *clock, bool runs, bool stands, ms_t ms);

/* ---- for rules_time, rules_change, rules_event and rules_hook ---- */

bool awaits_successor(const struct stage *s, struct watched *w);
void progress_time(struct stage *s, struct watched *w, const struct story_asked *a, ms_t ms);
void progress_change(struct stage *s, struct watched *w, const struct seen *now);
void progress_event(const struct stage *s, struct watched *w, const struct story_event *e);
void pods_change(struct stage *s, struct watched *w, const struct seen *now,
                 const struct simkube_write *write);
void pods_time(struct stage *s, struct watched *w, const struct story_asked *a, ms_t ms);
void pods_event(struct watched *w, const struct story_event *e);
void load_time(struct stage *s, struct watched *w, const struct story_asked *a, ms_t ms);
void replicas_time(struct stage *s, struct watched *w, ms_t ms);
void replicas_change(struct stage *s, struct watched *w, const struct seen *now,
                     const struct simkube_write *write);
/* maxSurge or maxUnavailable in pods. `rounding` is added to the hundredths of a pod. */
int64_t rolling_budget(const cJSON *deployment, const char *name, int64_t replicas,
                       int64_t rounding);
/* May the operator lower production to this number? */
bool replicas_were_asked_for(const struct stage *s, const struct watched *w, int64_t pods);
void load_change(struct stage *s, struct watched *w, const struct seen *now, bool foreign);
void sync_time(struct stage *s, struct watched *w, ms_t ms);
void sync_at_rest(struct stage *s, const struct watched *w);
void sync_change(struct stage *s, struct watched *w, const struct seen *now,
                 const struct simkube_write *write);
void group_change(struct stage *s, struct watched *w, const struct seen *now);
void fleet_change(struct stage *s, struct watched *w, const struct seen *now);
/* Has its version failed together with another that was reverted since? */
bool fleet_lacks_partner(const struct stage *s, const struct watched *w);
void fleet_time(struct stage *s, struct watched *w, const struct story_asked *a, ms_t ms);
void declared_event(const struct stage *s, struct watched *w, const struct story_event *e);
void declared_change(const struct stage *s, struct watched *w, const struct seen *now);
void declared_time(struct stage *s, struct watched *w, const struct story_asked *a, ms_t ms);
void policies_write(const struct stage *s, struct watched *w, const struct simkube_write *write);
void policies_time(struct stage *s, struct watched *w, const struct story_asked *a, ms_t ms);
/* These pods, or the lower maximum that the primary's autoscaler has got from Git. */
size_t declared_within_maximum(const struct stage *s, const struct watched *w, size_t pods);
void threshold_change(struct watched *w, const struct seen *now);
bool threshold_may_be_reached(const struct stage *s, const struct watched *w,
                              const struct story_asked *a);
void advance_hear_hook(const struct stage *s, struct watched *w, const char *url, bool says_yes);
/* By the answers that the webhooks really gave, does the version lack a yes of confirm-rollout? */
bool advance_lacks_approval(const struct stage *s, const struct watched *w);
void group_pre_rollout(struct stage *s, struct watched *w, bool says_yes);

/* ---- the rules about single writes ---- */

bool write_is_operators(const struct simkube_write *write);
bool write_is_workload(const struct simkube_write *write);
bool write_is_status(const struct simkube_write *write); /* of a Canary */
bool name_is_joined(const char *name, const char *begin, const char *end);
/* The object of the core group that is called `name` + `end`, or NULL. */
const cJSON *stage_object(const struct stage *s, const char *plural, const char *name,
                          const char *end);
/* Has the target the strategy Recreate? */
bool recreates_pods(const struct stage *s, const struct watched *w);
bool has_other_owner(const cJSON *object, const cJSON *canary);
/* A DaemonSet's way to no pods is a selector without nodes. */
int64_t pods_asked_of(const cJSON *workload);
/* These are of the target that the Canary had at the beginning. */
uint64_t side_revision(const struct stage *s, const struct watched *w, enum story_side side);
bool sides_run_alike(const struct stage *s, const struct watched *w);
/* Percent of the traffic that goes to the canary at most; -1 = there are no routes. */
int canary_weight_seen(const struct stage *s, const struct watched *w);

/* Anybody has written a pod, the primary or the target; a person does something. */
void rules_note_ready(const struct stage *s, struct watched *w);
void release_note_primary(const struct stage *s, struct watched *w, const cJSON *primary);
void commands_note_target(const struct stage *s, struct watched *w);
void commands_event(const struct stage *s, struct watched *w, const struct story_event *e);
/* The operator has written something of this Canary. */
void rules_of_routes(struct stage *s, struct watched *w, const struct simkube_write *write);
void rules_of_release(struct stage *s, struct watched *w, const struct simkube_write *write);
void rules_of_advance(struct stage *s, struct watched *w, const struct simkube_write *write);
void rules_of_held(struct stage *s, const struct watched *w, const struct simkube_write *write);
void rules_of_commands(struct stage *s, struct watched *w, const struct simkube_write *write);
void rules_of_event(struct stage *s, struct watched *w, const cJSON *event);
/* The primary has got another version. */
/* Is it being installed, with no users so far? Then no version of it needs a check. */
bool primary_is_unused(const struct watched *w);
void release_judge_promotion(struct stage *s, struct watched *w);
void commands_judge_promotion(struct stage *s, struct watched *w);
/* Anybody has written anything; the life ends. */
void serving_write(struct stage *s, struct watched *w, const struct simkube_write *write,
                   bool is_operator);
void serving_at_end(struct stage *s, const struct watched *w);
/* An answer that the server had put off has come. */
void commands_at_end(struct stage *s, struct watched *w);

#endif
