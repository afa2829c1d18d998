/* adapters/operator/keep/state.h — how the files of keep/ call each other. Internal. */
#ifndef COALMINE_OPERATOR_KEEP_STATE_H
#define COALMINE_OPERATOR_KEEP_STATE_H

#include "adapters/operator/keep/keep.h"

/* ---- store.c ---- */

/* One write of the Canary. After a conflict, its functions are called again with a newer one. */
struct canary_change {
    /* Return the new state, or NULL if nothing is to be remembered. Without it, the state stays. */
    cJSON *(*state)(struct op_tick *t, const void *ctx);
    /* Edit a copy of the status; false = it need not be written. Without it, only the state
     * changes. */
    bool (*edit)(struct op_tick *t, cJSON *status, const void *ctx);
    const void *ctx;
    enum retries retries;
    bool is_save;           /* it moves the release on, so it may build on an end that was undone */
    bool counts_in_dry_run; /* the rest of the tick sees it, although the server does not keep it */
};
/* 0 or -Exxx. `reterr` may be NULL. */
int canary_store(struct op_tick *t, const struct canary_change *change, struct kube_error *reterr);
/* Take over the API server's answer to a write of the Canary. */
void take_answer(struct op_tick *t, cJSON *object);
/* A share of the stored state, or of the one that is being stored; NULL = there is none. */
cJSON *state_now(struct op_tick *t);

/* ---- status.c ---- */

/* What a SAVE_SYNC has to know of the target. */
struct sync_facts {
    char applied[WORKLOAD_HASH_SIZE];
    char promoted[WORKLOAD_HASH_SIZE]; /* what an installation has found in the primary, or "" */
    cJSON *configs; /* NULL = configs are not tracked */
    struct target_seen seen;
};
int sync_facts_read(struct op_tick *t, struct sync_facts *f);

/* Give a status the phase Initializing. */
void status_begin(const struct op_tick *t, cJSON *status);

/* ---- release.c ---- */

/* Put the record, with state_now(), into a status that `save` has made `now`. */
void release_put(struct op_tick *t, cJSON *status, const struct status *now,
                 const struct save *save);
/* The same for a status whose phase and counts are as they are stored. */
void release_put_stored(struct op_tick *t, cJSON *status);
/* Does the target have other images than the primary? Init containers count too. */
bool release_changes_image(struct op_tick *t);
/* Is this a save in the middle of a tick that has got past its wait? */
bool wait_is_over(const struct op_tick *t);
/* Give the Canary's member of a group the set of revisions that the record has. */
void release_recall_set(struct op_tick *t, const cJSON *record);

/* ---- held_restart.c ---- */

/* Add to `record` what is needed to recognise a restart of the revision in `now`. */
void held_restart_record(struct op_tick *t, cJSON *record, const struct status *now);

/* ---- held.c, problem.c ---- */

void held_put(struct op_tick *t, cJSON *status);
/* Set a condition of a status that is about to be written, or remove it if it has no message. */
void problem_put(const struct op_tick *t, cJSON *status, const struct problem *p);

/* ---- adopt.c ---- */

/* Are these the checksums of the target's configs, as Flagger makes them? */
bool configs_are_unchanged(struct op_tick *t, const cJSON *recorded);

/* ---- state.c ---- */

/* The rollout's release with this memory, and all notes of the operator. */
cJSON *state_build(struct op_tick *t, const struct release_memory *memory);
/* Store that with the memory that the engine has now. 0 or -Exxx. */
int state_store_engine(struct op_tick *t);
/* A copy of the stored state, to change a note in. */
cJSON *state_copy(struct op_tick *t);
/* Store such a copy, unless somebody else has changed the Canary. Takes it over. 0 or -Exxx. */
int state_store(struct op_tick *t, cJSON *state);
/* The state that goes with a save. */
cJSON *state_of_save(struct op_tick *t, const struct save *save);
/* Store a pause, an abort or an expired yes of a gate that no save has stored. 0 or -Exxx. */
int state_follow_engine(struct op_tick *t);
/* Where this rollout began, as an earlier process noted it, or NULL. The caller frees it. */
char *held_recall(const cJSON *canary);

/* ---- backup.c ---- */

/* The state with which a Canary begins if it brings an annotation along; NULL = none. */
cJSON *backup_first_state(struct op_tick *t);
/* A copy of the member `restored` of the state `before`, or NULL after the installation. */
cJSON *backup_note_kept(const struct op_tick *t, const cJSON *before);
/* Had a person aborted the target's version, which has the revision `applied`? */
bool backup_has_aborted(struct op_tick *t, const char *applied);

/* ---- policy_note.c ---- */

/* Set the members `policies` and `autoscaler` of a new state. */
void policy_note_put(const struct op_tick *t, cJSON *state, const cJSON *before);

/* ---- production_size.c ---- */

/* Set keep_job.size from a stored state, if that has a size. */
void production_size_recall(struct op_tick *t, const cJSON *state);
/* Note that `save` begins or ends a release, so that the same write stores it. */
void production_size_follow_save(struct op_tick *t, const struct save *save);
/* Does `state` agree with keep_job.size? */
bool production_size_is_in(const struct op_tick *t, const cJSON *state);
void production_size_put(const struct op_tick *t, cJSON *state);

/* ---- command_condition.c, waiting.c ---- */

/*
 * Put pause, abort and answered commands into a status. With `anyway`, add the condition even if
 * there are none. False if nothing changed.
 */
bool steered_put(const struct op_tick *t, cJSON *status, const struct release_memory *memory,
                 bool anyway);
/* Put the result of the current command into `status`. Returns whether that changed it. */
bool command_result_put(const struct op_tick *t, cJSON *status);
/* The new member `waits` of the state; `before` is the old one. NULL = no release waits. */
cJSON *waiting_json(struct op_tick *t, const cJSON *before);

/* ---- hold_edits.c ---- */

/* Put the rollout's place into `status`, which is about to become `now`. */
void hold_put(const struct op_tick *t, cJSON *status, const struct status *now);
bool hold_is_in_status(const struct op_tick *t);

/* ---- failures.c ---- */

/* The new list of failed checks, or NULL if the state is up to date; and the stored list. */
cJSON *failures_json(struct op_tick *t);
cJSON *failures_kept(struct op_tick *t);

/* ---- end_again.c ---- */

bool ends_rollout(const struct save *save);
/* The state with a new note, if `save` is an end that has none yet; else NULL. */
cJSON *end_note(struct op_tick *t, const struct save *save);
/* If `status` has the end that `state` notes, make it the status from before. */
void end_undo_status(cJSON *status, const cJSON *state);
/* The memory from before the end that `state` notes. */
struct release_memory end_memory(const cJSON *state);
/* The place of the rollout whose end is noted, or NULL. The caller frees it. */
char *end_place(const cJSON *canary);
/* The state while an end is repeated and `save` is made. */
cJSON *end_note_kept(struct op_tick *t, const struct save *save, const cJSON *redo);

#endif
