/*
 * adapters/operator/ask/second_owner.h — writes the owners and the note that keep a primary alive
 * after its Canary is deleted. adapters/base/second_owner.h describes them.
 */
#ifndef COALMINE_OPERATOR_ASK_SECOND_OWNER_H
#define COALMINE_OPERATOR_ASK_SECOND_OWNER_H

#include "adapters/base/second_owner.h"
#include "adapters/operator/ask/perform.h"
#include "engine/in_place.h"

/* A Canary's two workloads, as the cache has them. Each member may be NULL. */
struct owner_pair {
    cJSON *target, *primary;
    cJSON *note; /* the primary's */
};
void owner_pair_peek(struct op_tick *t, struct owner_pair *ret_pair);
/* Does the target keep the primary alive? */
bool owner_pair_holds(const struct owner_pair *pair);
void owner_pair_release(struct owner_pair *pair);
/* Does the Canary's Service select the pods of `workload`? Also true if there is no Service. */
bool apex_selects(struct op_tick *t, const cJSON *workload);

/* ---- deletion_note.c ---- */

/* Cut the tick's Canary down to the member `canary` of the note. */
cJSON *deletion_note_canary(struct op_tick *t);
/* Apply in_place_kept_off() to what is stored in `canary`. The rule is the same in all modes. */
enum kept_off canary_kept_off(const cJSON *canary, const struct status *status);
/*
 * The status that the note keeps of `canary`. Its phase is Failed if the version is rejected, or if
 * the Canary was deleted after a failed check, in a pause or at a gate. The latter is a doubt.
 */
cJSON *deletion_note_status(const cJSON *canary);
/* The doubt in a noted `status`, or KEPT_NOTHING. */
enum kept_off deletion_note_doubt(const cJSON *status);
/*
 * Plan to write the primary's `note`, or to remove it with NULL. The same write sets its `owners`,
 * which are taken over; NULL leaves them.
 */
void deletion_note_plan(struct object_plan *plan, const cJSON *primary, const cJSON *note,
                        cJSON *owners);
/*
 * Does the target have the version that the noted `status` calls rejected, while the primary has
 * another one? A target that cannot be read counts as unchanged. `ret_same_template` says whether
 * the target has the rejected pod template, whatever its configs are.
 */
bool target_has_rejected_version(struct op_tick *t, const cJSON *status, bool *ret_same_template);

/* ---- second_owner.c ---- */

/*
 * Make a new Canary the owner of what a deleted one has left for the same target. Call this before
 * the installation writes anything. Returns 0 or -Exxx.
 */
int second_owner_adopt(struct op_tick *t);
/*
 * Prepare a new Canary to move its Service, after every stop has passed. Adopt the Service and the
 * route that an earlier Canary has left (left_mark.h), and let the primary outlive this Canary.
 * Returns 0 if the Service may move, or -Exxx with t->text.
 */
int second_owner_before_move(struct op_tick *t);

/*
 * If an edit of targetRef has left a primary behind, note on it that the tick's target gets the
 * Service. Call this before the Service moves. A write that still fails after the client's retries
 * is ignored, because the Service may have no pods until it moves.
 */
void second_owner_note_successor(struct op_tick *t);
/*
 * Does the Service select the successor in the `note`? With `needs_pod`, the successor must also
 * have an available pod. Returns 1, 0, or -Exxx with t->text.
 */
int second_owner_selects_successor(struct op_tick *t, const cJSON *note, bool needs_pod);

enum owner_end {
    OWNERS_DROP,    /* all objects stay, and lose their second owner */
    OWNERS_ROUTES,  /* the routes that cannot lead to the target are deleted */
    OWNERS_PRIMARY, /* the primary and its objects are deleted; what clients call stays */
    OWNERS_ALL,     /* everything is deleted */
};
/*
 * End the second ownership. An object is deleted by leaving the deleted Canary as its only owner,
 * so the operator needs no permission to delete. Returns how many objects were written, or -Exxx
 * with t->text.
 */
int second_owner_end(struct op_tick *t, enum owner_end end);

#endif
