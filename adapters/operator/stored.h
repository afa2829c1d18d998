/* adapters/operator/stored.h — reads what the operator stores in a Canary: its status and
 * annotations. */
#ifndef COALMINE_OPERATOR_STORED_H
#define COALMINE_OPERATOR_STORED_H

#include <stdbool.h>

#include "adapters/base/json.h"
#include "adapters/base/release_value.h"
#include "engine/rollout.h"

#define COMMAND_ANNOTATION "coalmine.dev/command"
/* A value that the user's chart changes with each version. The status repeats it. */
#define VERSION_ANNOTATION "coalmine.dev/version"
#define STATE_ANNOTATION "coalmine.dev/state"
/* Members of the state; see keep/policy_note.c. */
#define STATE_POLICIES "policies"
#define STATE_AUTOSCALER "autoscaler"

void status_read(const cJSON *canary, struct status *ret_status);
void status_parse(const cJSON *status, struct status *ret_status);
/*
 * Parse a Canary's status, including `steps` from the release record, which status_parse() omits.
 * Only the engine needs `steps`.
 */
void status_parse_all(const cJSON *status, struct status *ret_status);
/* Read only condition_transition_ms of a status, which is much faster than status_parse(). */
ms_t status_condition_transition_ms(const cJSON *status);
/* Is a rollout under way? */
bool is_under_way(const struct status *s);
/* The checksum that webhooks get with a status. */
void checksum_read(const cJSON *canary, char out[16]);
revision_t configs_revision(const cJSON *configs);
/*
 * Parse the state that the operator stores in a Canary: one JSON object with the engine's release
 * (adapters/base/release_value.h) and the operator's own data. It comes from the release record, or
 * from the state annotation if no record is current. The caller frees it; NULL = there is none.
 */
cJSON *state_parse(const cJSON *canary);
/* The text of STATE_ANNOTATION, or NULL. */
const char *state_annotation_text(const cJSON *canary);
/* Extract the engine's release_memory from a result of state_parse(). */
struct release_memory memory_of(const cJSON *canary, const cJSON *state);
/*
 * Read the engine's release_memory from the Canary. Without a current release record, pause and
 * abort come from the condition Steered.
 */
struct release_memory memory_read(const cJSON *canary);

/* The condition that stores pause and abort; see keep/command_condition.c. */
#define STEERED_TYPE "Steered"
const char *steered_reason(const struct release_memory *memory);

/* The condition that says what is wrong with the route or the Services; see keep/problem.c. */
#define ROUTED_TYPE "Routed"
/* The condition that says which bounds of the autoscaler wait for a promotion. */
#define SCALED_TYPE "Scaled"
/* The reason of Scaled and its Events, if it lists more than edits that await a promotion. */
#define NOT_ARRIVED_REASON "NotArrived"
/* The condition, and the Event, that say that somebody has changed the primary. */
#define PRIMARY_CHANGED_TYPE "PrimaryChanged"
/* The reasons of the Events of keep/held_restart.c and ask/old_pods.c. */
#define NOT_RESTARTED_REASON "NotRestarted"
#define OLD_PODS_REASON "OldPodsMissing"

/* The condition that names the config of a rejected deploy; see ask/in_place_config.c. */
#define REJECTED_CONFIG_TYPE "RejectedConfig"
/* The same for a Service that selects no old pod; see ask/in_place_service.c. */
#define REJECTED_SERVICE_TYPE "RejectedService"

/* The condition of a Canary installed in in-place mode. Its message names the Deployment. */
#define IN_PLACE_TYPE "InPlace"
/* The Deployment that the condition InPlace names; NULL without that condition. */
const char *in_place_target(const cJSON *canary);

/* The name of a release in commands: its lastAppliedSpec, then a dot and a hash of any configs. */
#define RELEASE_NAME_SIZE 48
void release_name(const char *applied, const cJSON *configs, char out[RELEASE_NAME_SIZE]);
/* The Canary's current release: the waiting one, or else the last to start. "" = none. */
void release_read(const cJSON *canary, char out[RELEASE_NAME_SIZE]);
/* The text of the command in the Canary's annotation, or "". */
const char *canary_command(const cJSON *canary);
/* The hash by which the condition Steered remembers an answered command. */
uint32_t command_hash(const char *text);

#endif
