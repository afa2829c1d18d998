/*
 * adapters/operator/target_version.h — lets a client read the current version of a Canary's target.
 * The status names that version only once its release has begun.
 */
#ifndef COALMINE_OPERATOR_TARGET_VERSION_H
#define COALMINE_OPERATOR_TARGET_VERSION_H

#include "adapters/kube/client.h"
#include "adapters/operator/stored.h"
#include "adapters/workload/workload.h"
#include "engine/command_fit.h"

struct target_version {
    char revision[WORKLOAD_HASH_SIZE]; /* as in lastAppliedSpec; "" = the target cannot be read */
    char images[512];                  /* "shop:1.5, proxy:2"; "" = it has none */
    bool has_no_replicas;
    bool reports_failure; /* its condition Progressing is False, for its present generation */
    bool knows_configs;
    revision_t configs; /* as in struct status */
};
/*
 * Read the version of the Canary's target from the API server. Its configs are left out, because
 * few users may read Secrets.
 */
struct target_version target_version_read(struct kube_client *kube, const cJSON *canary);
/* Compute the version of a `target` that the caller has already read, without its configs. */
struct target_version target_version_of(const cJSON *target, const cJSON *canary);
/* Does the status show that no operator has seen this version? */
bool target_version_is_unseen(const struct target_version *version, const cJSON *canary);
/* Has the operator found that this revision is only a restart of the aborted one? */
bool revision_is_held_restart(const char *revision, const cJSON *canary);
struct target_version target_version_read_with_configs(struct kube_client *kube,
                                                       const cJSON *canary);
/* The same, with the objects from `source`. */
struct target_version target_version_read_from(const struct object_reader *source,
                                               const cJSON *canary);

/*
 * Hash the two parts of a release name, TARGET or TARGET.CONFIGS. The name may come from
 * release_name() or from a person.
 */
struct release_id release_id_of(const char *name);
/*
 * Read from the Canary the facts that decide whether a person's command is accepted. `memory`,
 * `is_unseen` and the facts about the target are left zero.
 */
struct command_facts command_facts_read(const cJSON *canary, int64_t now_ms);
/*
 * Does the name `meant` match `release`? A name without configs matches any configs, and an empty
 * name matches too.
 */
bool release_fits(const char *meant, const char *release);
/*
 * Has a deploy replaced the running release so recently that a promote could mean either one?
 * `target` names the release that the target has now.
 */
bool release_was_just_replaced(const cJSON *canary, const char *target, int64_t now_ms);
/*
 * Read the target's last seen hash, UID and generation from the operator's stored `state`
 * (stored.h). All are zero if the state lacks them.
 */
struct target_seen target_seen_read(const cJSON *state);

#endif
