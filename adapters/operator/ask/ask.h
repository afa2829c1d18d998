/*
 * adapters/operator/ask/ask.h — performs what the engine asks for, in the cluster, at metric
 * servers and at webhooks.
 *
 * steps_run() goes back and forth between the engine and perform(), which has a function for each
 * kind of ask (see perform.h). The other functions here do what no ask covers: they give back what
 * an edit left behind, delete old copies, and query metrics for the flight record.
 */
#ifndef COALMINE_OPERATOR_ASK_ASK_H
#define COALMINE_OPERATOR_ASK_ASK_H

#include "adapters/operator/ask/shifting.h"
#include "adapters/operator/base/waits.h"
#include "adapters/operator/keep/keep.h"
#include "adapters/router/service_pods.h"
#include "adapters/workload/pod_crashes.h"
#include "engine/command_fit.h"
#include "engine/fleet.h"
#include "engine/hurry.h"

/* ---- parts of the operator, a Canary, a tick ---- */

#define CLAIM_BUCKETS 2048

struct ask_op {
    struct claim *claims[CLAIM_BUCKETS]; /* see claims.c */
    struct fleet fleet;                  /* groups and turns; see loop/groups.c */
    int64_t stuck_look_ms;               /* when to look for stuck releases again */
    struct token_store *tokens;          /* tokens that clouds gave to metric providers */
    bool old_kuma;                       /* the last result of mesh_is_old_kuma() */
    int64_t kuma_until_ms;               /* that result is valid until this time */
    size_t calls;                        /* of webhooks, which may outlast their ticks */
};

/* What was last seen of the canary's pods in this release (crashes.c). Times are wall times. */
struct pods_seen {
    revision_t revision;
    uint32_t version;  /* a hash of the target's resourceVersion at the last look; 0 = none yet */
    int32_t available; /* ready pods, as the target counts them */
    int64_t ready_ms;  /* when it last had some; 0 = never, or their loss is reported */
    bool unreadable;   /* the operator may not list them, or the list lacks them */
    uint8_t losses;    /* how often it has lost all pods without a crash */
    uint8_t repeated;  /* the check that was last repeated, see check_must_be_repeated() */
    uint16_t replacing_ticks; /* since it last had all pods: it lacked only replacements */
    struct pod_history history;
};
void pods_seen_forget(struct job *j);

/* How things stood when the pods were last labelled (by_pods_labels.c). */
struct labels_seen {
    uint32_t target, primary; /* hashes of their resourceVersions; primary 0 = it needs no labels */
    int32_t wanted, serving;  /* labelled pods of the canary, and how many of them were ready */
    int32_t available, replicas; /* of the target */
};

/* The pods of both sides, without their specs (pod_list.c). */
struct pod_list {
    cJSON *canary, *primary; /* arrays; NULL = this tick has not listed them */
    int64_t available;       /* as the target counted them at that time */
    uint32_t version;        /* of the target, at that time */
    bool is_outdated;        /* it was used after that count had changed, so a TICK_REACT follows */
    bool write_failed;       /* so a pod may have other labels than the list says */
    int code;                /* 0, or -Exxx with `error` */
    const char *error;
};

/* When the present step got its users (step_time.c). */
struct step_time {
    int64_t began_ms;
    bool is_known;     /* otherwise the status tells */
    bool is_unplanned; /* the scheduler has not yet looked whether the next tick comes too soon */
    bool is_hurried;   /* the primary has lost its pods, so the next tick must not be postponed */
    bool is_found;     /* it was found in the routes, and the state does not say so yet */
    bool knows_share;  /* this process has read the routes */
    uint8_t share;     /* as last read or written, see routed_share() */
};
/* Store when a step was found in the routes, for the next process. */
void step_time_keep(struct op_tick *t);

/* The target, when this tick looked for crashes (crashes.c). */
struct crash_look {
    uint32_t version; /* 0 = it has not looked */
    int64_t generation, available;
};

/* Was the target pushed, or has it lost ready pods, since the last look? */
bool target_has_news(struct op_tick *t);
/* Have changes of the target wake the Canary, and those of what belongs to it (wake_ups.c). */
void target_follow(struct op_tick *t, const struct status *status);

/* hurry.c: After a run of any kind, update ask_job.hurry. */
void hurry_follow(struct op_tick *t);

/* When a release in place needs a run that no watch would bring; 0 = it does not. */
struct alarms {
    int64_t tick_ms; /* the next TICK_ANALYSIS, before its interval is over */
    int64_t mend_ms;
};
struct alarms alarms_take(struct job *j);

struct ask_job {
    struct in_place_job *in_place; /* see in_place.h; or NULL */
    struct pods_seen pods;
    struct labels_seen labels;
    struct step_time step;
    struct hurry hurry;
    struct claim *claims;
    struct written *written; /* see undone.c */
    uint64_t left_call;      /* the task of a webhook whose tick has ended (hook_task.c), or 0 */
    struct hook_task *kept_call; /* a pre-rollout hook whose answer no tick has taken, or NULL */
    struct fleet_member *member; /* NULL = it has no group and no limit */
    int64_t served[2];           /* how many pods served; see struct workload_request */
    int32_t first_bounds[2]; /* see workload_request */
    int64_t configs_due_ms;  /* the deadline of running pods whose config is gone; 0 = none */
    int64_t primary_due_ms;      /* the deadline of a primary without ready pods; 0 = it has some */
    /* steps wait until then for the canary's missing pods; 0 = none are missing */
    int64_t growth_due_ms;
    int64_t grown_to;    /* the most ready pods that it has had during that wait */
    int64_t handed_back, handed_back_ms; /* the primary's ready pods in a trade, and since when */
    int64_t pods_due_ms;  /* returning users wait until then for the primary's pods; 0 = no wait */
    int64_t drained_ms;   /* by then, all proxies have followed the last move of users */
    int32_t ignored_replicas; /* the target's number that an Event has named last */
    bool configs_may_revert; /* the target has the promoted template, see hurry.c */
    bool emptied;         /* this process has scaled its target to zero */
    bool users_must_move; /* a wait was ended for them, and no TICK_REACT has followed yet */
    uint8_t refills;      /* how often the finalizer has found its target emptied again */
    bool told_unchecked;  /* it has warned that the deleted Canary's target was not promoted */
    /* since then no gateway has answered for its route; 0 = one has */
    int64_t unanswered_ms;
    /* Hashes, see shared_target.c; 0 = unknown. */
    uint64_t selects;     /* the label that selects the pods of its target */
    uint64_t targets;     /* the kind and name of its target */
    uint64_t serves;      /* the name of its Service */
    uint32_t dropped[4];  /* hashes of the last warnings about fields that the API server dropped */
    int64_t refused_ms;   /* its mesh refused a write: wait until then */
    int64_t git_again_ms; /* a revert could not be requested: wait until then */
    revision_t old_copies;      /* a hash of the copies that were last to be deleted */
    unsigned old_copies_tries;  /* how often that was tried */
    revision_t recorded_target; /* the last target revision in the flight record */
};

#define EXTRA_METRICS_MAX 32 /* only this many metrics are queried for the record */

/* Why the second task has ended the tick's wait (meanwhile.c). */
enum wait_news { WAIT_GOES_ON, WAIT_PODS_FALLEN, WAIT_PODS_REPLACED };

struct ask_tick {
    struct in_place_tick *in_place;    /* see in_place.h; or NULL */
    struct workload_metadata metadata; /* how the target's pods are selected */
    cJSON *ports;                      /* the ports of those pods */
    cJSON *primary;                    /* the primary's Deployment or DaemonSet, or NULL */
    struct service_pods pods;          /* of both; unknown while its `target` is NULL */
    struct pod_list pod_list;
    struct crash_look crash_look;
    enum wait_news wait_news;
    bool saw_no_pods[2]; /* what the engine has last heard of the primary and of the canary */
    bool knows_scalers, has_scaler; /* see by_pods_primary_has_scaler() */
    bool has_services;              /* the tick has brought all three Services up to date */
    cJSON *apex_metadata;
    cJSON *apex_selector; /* see struct router_options */
    revision_t target;    /* the target's revision that this tick read; 0 = none */
    bool has_found_step;  /* in the routes; `step_before` is what was known until then */
    struct step_time step_before;
    bool gave_way;     /* the tick stopped for a command or a crash; it runs again at once */
    cJSON *guarded;    /* the selector that the Service must keep during this tick, or NULL */
    bool backs_off;    /* another controller keeps undoing writes that can wait, so they do */
    bool had_writes;   /* the tick has made such a write, or would have */
    bool had_update;   /* the open ask has changed an object that was there before */
    bool brings_back;  /* the tick restores what a deleted Canary left behind */
    bool checks_ended; /* a check failed before all checks were made */
    uint8_t checks_asked[EXTRA_METRICS_MAX]; /* for each metric, a bit for each enum metric_ask */
};

/* False when memory is out. Call ask_close in any case. */
bool ask_open(struct controller *o);
void ask_close(struct controller *o);

/* ---- a tick: drive.c ---- */

/* A tick together with the parts of all rooms. */
struct whole_tick {
    struct op_tick t;
    struct tell_tick tell;
    struct keep_tick keep;
    struct ask_tick ask;
};
/* Open a tick of this Canary, and take over `canary`, which may be NULL. Returns 0 or -ENOMEM; see
 * tick_decode. Call tick_close in any case. */
int tick_open(struct whole_tick *w, struct job *j, cJSON *canary);
void tick_close(struct op_tick *t);
/*
 * Read what earlier processes stored in the Canary: its status, the annotation, and an end that was
 * not announced yet.
 */
int tick_load(struct op_tick *t);
/* Ask the engine what to do, do it, and answer, until the tick is over. */
void steps_run(struct op_tick *t);
void perform(struct op_tick *t, const struct ask *ask, struct answer *answer);

/* ---- may a tick begin? ---- */

/*
 * measure.c: Does a metric template lack something that its source needs? Then t->text says what.
 */
bool measure_is_refused(struct op_tick *t);
/* mesh.c: Must this Canary wait for its mesh, because a kind is missing or a write was refused? */
bool mesh_is_missing(struct op_tick *t);
/* Read the routes, only so that their changes are noticed. */
void routes_watch(struct op_tick *t);

/* ---- work that the engine does not ask for ---- */

/* give_back.c: Give back what the Canary had before an edit, and note in the annotation what it has
 * now. */
void managed_objects_update(struct op_tick *t);
/* routed_condition.c: Report what keeps users from getting what the status says. */
void routes_review(struct op_tick *t);
/* waiting_edits.c: Report edits that wait for a promotion. */
void waiting_edits_review(struct op_tick *t);
/* Somebody else has given the target this number, and the operator is about to replace it. */
void waiting_edits_see_replicas(struct op_tick *t, int64_t replicas);
/* git_revert.c: Open the pull request that reverts a failed release, if one is due. */
void git_revert_request(struct op_tick *t);
/* old_copies.c: Delete copies of configs that earlier promotions have left behind. */
void old_copies_drop(struct op_tick *t);
/*
 * extra_metrics.c: For the flight record, query metrics that the tick did not need, and describe
 * the target.
 */
void extra_metrics_ask(struct op_tick *t);
void extra_target_note(struct op_tick *t);

/* selector_guard.c: Restore the selector of the Service now, although a tick is running. */
void selector_guard_wake(struct op_tick *t);
/* meanwhile.c: Look at the pods from this time on, as soon as the tick waits. */
void meanwhile_look_at(struct op_tick *t, int64_t at_ms);
/* Start the second task if it is due. Returns when it will be; INT64_MAX = not without a change. */
int64_t meanwhile_run_due(struct job *j, int64_t now_ms);
/* hook_task.c: End the call of a webhook that has outlasted its tick. */
void hook_cancel_left(struct job *j);
/* Drop the answer of such a call, which holds only for its own release. */
void hook_forget_kept(struct job *j);
/* undone.c: Send the Events about undone writes that are due; free what is remembered of them. */
void undone_tell(struct op_tick *t);
void undone_forget(struct job *j);
/* uninstall.c: The Canary and its target are both deleted. 0, or -Exxx with t->text. */
int service_uninstall(struct op_tick *t);

/* claims.c: Note what the Canary cannot share, and warn if another one has it. */
void claims_note(struct op_tick *t);
void claims_forget(struct job *j);

/* ---- a target or a Service belongs to one Canary at a time: shared_target.c ---- */

/* Note which target and which Service the Canary has. */
void shared_mark(struct job *j, const cJSON *canary);
bool shares_target(const struct job *a, const struct job *b);
/* Has another Canary taken over this one's target? */
bool shared_target_has_heir(const struct job *j);
/* The Canary that already has this one's target or Service, if this one is not installed yet; or
 * NULL. */
const struct job *shared_target_owner(const struct op_tick *t);

/* ---- which release a command means: command_meaning.c ---- */

/* Say who has asked for it, and note in `w` which release it means. This happens once. */
void command_acknowledge(struct op_tick *t, struct queued_command *w);
/* A tick may wait minutes for pods. Tell of its rollback now, and acknowledge new commands. */
void answer_before_wait(struct op_tick *t);
/* Ask command_fit(). The result is never FIT_NEEDS_TARGET. */
struct command_decision command_decide(struct op_tick *t, struct queued_command *w);
/* Has an abort ended only the release before the push that it means? */
bool command_leaves_push(struct op_tick *t, const struct queued_command *w);

#endif
