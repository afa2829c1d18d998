/*
 * adapters/flight/upgrade.h — what another version of this program would do first: does it see a
 * new revision where there is none?
 *
 * The operator keeps beside its ticks what each target looked like, without what may be secret in
 * it, and the hash that it made of just that. A program that makes another hash of the same would
 * start a rollout of every such Canary on the day of the upgrade.
 */
#ifndef COALMINE_FLIGHT_UPGRADE_H
#define COALMINE_FLIGHT_UPGRADE_H

#include "adapters/base/json.h"
#include "adapters/flight/replay.h"
#include "adapters/workload/workload.h"

/* The asides that hold a target; their answer is target_note's. */
#define TARGET_ASK "{\"kind\":\"target\"}"
/* Print a Canary's target, as the API returns it, as {"hash":…,"object":…} without its secrets. The
 * hash also goes to `ret_hash`. Returns NULL if the target cannot be hashed. The caller frees the
 * text. */
char *target_note(const struct canary *canary, const cJSON *target,
                  char ret_hash[WORKLOAD_HASH_SIZE]);

struct upgrade_report {
    uint64_t canaries;  /* at rest at their last tick */
    uint64_t starts;    /* of these, rollouts that would begin */
    uint64_t unhashed;  /* Canaries whose target is not in the record */
    uint64_t undecided; /* Canaries whose first tick asks what nobody had asked */
};
/* The callback that gets each rollout that an upgrade would start, and the reason. */
typedef void upgrade_on_start(void *ctx, const char *ns, const char *name, const char *why);
/*
 * Check whether an upgrade to this Coalmine version would start rollouts. Simulate its first tick
 * for each chosen Canary that is between releases, and call `on_start` if a rollout would begin.
 * Returns 0, or -Exxx with the reason in `reterr`.
 */
int upgrade_check(struct sqlite3 *db, const struct replay_choice *choice,
                  upgrade_on_start *on_start, void *ctx, struct upgrade_report *ret_report,
                  char *reterr, size_t reterr_size);

#endif
