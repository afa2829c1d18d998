/*
 * adapters/operator/ask/policy_copies.h — gives the primary the policies of its target.
 *
 * adapters/workload/policies.h has the rule. policy_search.c feeds it from the caches,
 * policy_writes.c sends its writes, and policy_copies.c decides when.
 */
#ifndef COALMINE_OPERATOR_ASK_POLICY_COPIES_H
#define COALMINE_OPERATOR_ASK_POLICY_COPIES_H

#include "adapters/operator/ask/losses.h"
#include "adapters/operator/ask/perform.h"
#include "adapters/workload/policies.h"

/* ---- policy_copies.c ---- */

/* The finder of losses.c for policies, and for an autoscaler that the Canary does not name. */
void policies_find_losses(struct loss_search *s);
/*
 * Write the copies for a Canary that is being installed, after every stop has passed. Fails `plan`
 * if the primary must not get the traffic yet.
 */
int policies_install(struct op_tick *t, struct object_plan *plan);
/* Note whether the release that is being promoted has led the Service's callers to the canary. */
void policies_see_promotion(struct op_tick *t);

/* ---- policy_search.c ---- */

/* The policies, and then the HPAs. */
enum { SEARCHED_KIND_COUNT = POLICY_KIND_COUNT + 1 };
const struct resource *searched_kind(size_t index);

/* The inputs of the rule. Do not copy this struct, since its parts point to each other. */
struct policy_search {
    struct op_tick *t;
    struct policy_world world;
    struct policy_request request;
    struct feed *feeds[SEARCHED_KIND_COUNT]; /* NULL = the kind cannot be read now */
    unsigned forbidden, unlisted; /* a bit for each such kind that the cluster may have */
    cJSON *target, *primary, *owners;
    cJSON *home; /* the Canary's Namespace, once the rule has asked for it */
    bool has_asked_home;
    bool follows_labels; /* a change of the pods' labels will wake the Canary */
    bool has_failed; /* a read has failed, so the rule's writes may be wrong */
};
/* Returns false if the Canary's pods are unknown. Call policy_search_release() in any case. */
bool policy_search_begin(struct op_tick *t, struct policy_search *s);
/* Add the HPAs that KEDA will make for the primary to `hpas`, unless that is empty or NULL. */
void policy_search_keda(struct op_tick *t, cJSON *hpas);
/* Add the reason why the primary lacks its target's autoscaler, if it does. */
void policy_search_scalers(struct policy_search *s, struct losses *losses);
void policy_search_release(struct policy_search *s);

/* ---- policy_held.c ---- */

/* Is this entry of policy_plan.waiting or .held of one of these kinds? */
bool policy_entry_is_of(const cJSON *entry, unsigned kinds);
/* Call policies_plan(). An installed primary gets a held policy only if that has been edited. */
void policy_held_plan(struct policy_search *s, struct policy_plan *ret_plan);
/* Store which policies the plan has held. Returns 0 or -Exxx. */
int policy_held_store(const struct policy_search *s, const struct policy_plan *plan);

/* ---- policy_writes.c ---- */

struct write_failures {
    struct losses refusals;  /* another try would fail too */
    struct losses accidents; /* another try may succeed */
};
bool write_failures_any(const struct write_failures *failed);
void write_failures_release(struct write_failures *failed);
/* Ask the API server whether it would create the plan's new objects. */
void policy_writes_try(struct op_tick *t, const struct object_plan *plan, enum loss_effect effect,
                       struct write_failures *failed);
/* Send each write, also after another one has failed. */
void policy_writes_send(struct op_tick *t, const struct object_plan *plan, enum loss_effect effect,
                        struct write_failures *failed);
/* Delete the objects that `plan` has created. */
void policy_writes_undo(struct op_tick *t, const struct object_plan *plan);

#endif
