/*
 * adapters/operator/ask/in_place.h — a release within the user's own Deployment: the rows
 * `in_place` of shifting.c. docs/design/in-place.md
 *
 * An ask only marks what should be. in_place_settle() then moves the pods towards that, as it does
 * after each tick and each change of the Deployment.
 */
#ifndef COALMINE_OPERATOR_ASK_IN_PLACE_H
#define COALMINE_OPERATOR_ASK_IN_PLACE_H

#include "adapters/operator/ask/perform.h"
#include "adapters/workload/replica_sets.h"

/* What a process remembers of such a Canary. Losing it repeats an Event or restarts a wait. */
struct in_place_job {
    struct alarms alarms;
    int failures;           /* runs in a row in which a request has failed */
    bool could_take_over;   /* at the last look before the takeover */
    uint64_t news;          /* a hash of what the last tick has seen, or was called for */
    int64_t leaving_due_ms; /* leaving pods stop then; 0 = there are none */
    int64_t gained_ms;      /* when the promotion last gained a ready pod; 0 = there is none */
    int64_t stable_ready, canary_ready; /* the most that the promotion and the step have had */
    int32_t full_weight, short_weight;  /* the last step seen with all its pods, and without */
    int64_t woken_ms;                   /* when no stable pod was last asked for */
    bool has_served;                    /* a stable pod has been ready since then */
    revision_t lacks_room;              /* a version whose extra pod was refused for too long */
    revision_t refused;                 /* a version whose release was refused */
    revision_t told_guard, told_config; /* the versions for which those warnings were sent */
    revision_t let_through;  /* a version that Kubernetes has rolled out during a release */
    bool watches_configs;    /* they were compared at the last run, so an edit is news */
    revision_t tested_clock; /* see in_place_test_clock() */
    revision_t told_queries;            /* the version that the next member is about */
    uint64_t unclear_metrics;           /* a bit for each metric whose query has had its warning */
};

struct in_place_tick {
    struct replica_sets sets;
    int64_t read_ms;
    enum { GUARD_UNTESTED, GUARD_WORKS, GUARD_GONE } guard;
    bool lacks_stable; /* its ReplicaSet could not be created again */
    bool knows_scalers, scales_by_memory;
};

/* ---- in_place_sets.c: reading and writing ---- */

struct in_place_job *in_place_job(struct op_tick *t);
/*
 * The Deployment and its ReplicaSets, sorted by the newest status. They are valid until the next
 * look or write. NULL with t->text; if no read has failed, the Deployment is gone.
 */
const struct replica_sets *in_place_look(struct op_tick *t);
/* Make the next look ask the API server. */
void in_place_forget(struct op_tick *t);
/* The pod-template-hash of a side, in the tick's arena; NULL = unknown. */
const char *in_place_hash(struct op_tick *t, bool canary);
cJSON *in_place_side(struct op_tick *t, bool canary);

typedef void in_place_planner(struct op_tick *t, const struct replica_sets *s,
                              struct object_plan *plan);
/* Look, plan and write, again after a conflict. False with t->text. */
bool in_place_change(struct op_tick *t, in_place_planner *planner);

/* ---- in_place_guard.c: what must hold before a release ---- */

/* Do the admission policies work? If they do not, it alerts. False also if nobody can tell. */
bool in_place_is_guarded(struct op_tick *t, const struct replica_sets *s);
/* Alert, once for each trial, if the policy `clock` fails. The API server ignores its errors. */
void in_place_test_clock(struct op_tick *t, const struct replica_sets *s);
/* Is this Deployment unfit for a release in place? Then t->text says why. */
bool in_place_refuses(struct op_tick *t, const struct replica_sets *s);

/* ---- in_place_queries.c ---- */

/*
 * Why must this metric not decide? NULL if it may, and with the copy. `text` is its query for a
 * source of this type; NULL = built in. Where nobody can tell, an Event warns.
 */
const char *in_place_query_refusal(struct op_tick *t, const struct metric_spec *m, const char *type,
                                   const char *text);

/* ---- in_place_follow.c: between the asks ---- */

/* Move the pods towards what the marks and the status say. False with t->text. */
bool in_place_settle(struct op_tick *t);
/* Keep the stable template in its PodTemplate. False with t->text. */
bool in_place_note_stable(struct op_tick *t);
/* Write the Deployment's condition. False with t->text. */
bool in_place_report(struct op_tick *t);
/* All three, after a run. It also sets the alarms. */
void in_place_follow(struct op_tick *t);
/* While a tick waits: trade pods, and keep the Deployment's deadline from passing. */
void in_place_meanwhile(struct op_tick *t);
/* Keep the newest template, which is about to become the stable one. False with t->text. */
bool in_place_note_next(struct op_tick *t, const struct replica_sets *s);
/* A regular tick sees this, so it needs no tick of its own. */
void in_place_saw(struct op_tick *t, const struct replica_sets *s);

/* ---- in_place_ready.c ---- */

/* Has the step just got the last of its pods? Then its time begins now. */
void in_place_time_step(struct op_tick *t, const struct replica_sets *s);
void in_place_canary_ready(struct op_tick *t, struct workload_readiness *ret_readiness);
perform_one in_place_perform_canary_ready;
perform_one in_place_perform_primary_ready;

/* ---- in_place_config.c ---- */

/* Note when the stable version's configs change. False if that has failed, which stops no tick. */
bool in_place_note_edits(struct op_tick *t);
/* Name the config of a rejected push, and the pods that have read it. False = try it again. */
bool in_place_follow_config(struct op_tick *t);

/* ---- in_place_service.c ---- */

/* Alert if a rejected push has left the Service without endpoints. False = try it again. */
bool in_place_follow_service(struct op_tick *t);

/* ---- in_place_leave.c ---- */

/* What would keep a version off if the Canary were deleted with this status. */
enum kept_off in_place_objection(struct op_tick *t, const struct status *status);
perform_one in_place_perform_leave;

/* ---- in_place.c ---- */

/*
 * Give Kubernetes a moment before the next look, and then wait for as long as the Deployment has
 * this side_version(), but not past `until_ms`. False if the process ends.
 */
bool in_place_wait(struct op_tick *t, uint32_t version, int64_t until_ms);
/* Stop the pods of the version on trial, and wait until they have gone. False with t->text. */
bool in_place_stop_trial(struct op_tick *t);
extern perform_one *const in_place_asks[ASK_KIND_COUNT];
void in_place_get(struct op_tick *t, struct answer *answer);

#endif
