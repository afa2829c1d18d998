/*
 * adapters/base/release_record.h — the record of a release, in a condition of the Canary's status.
 * A replaced manifest loses annotations, and Flagger's CRD drops unknown fields. Conditions stay.
 * adapters/operator/keep/release.c has its keys.
 */
#ifndef COALMINE_BASE_RELEASE_RECORD_H
#define COALMINE_BASE_RELEASE_RECORD_H

#include "adapters/base/arena.h"
#include "adapters/base/json.h"
#include "adapters/base/release_value.h"
#include "adapters/base/strbuf.h"

#define RELEASE_TYPE "Release"
/* The result of a release whose target went back. Its phase may be Succeeded all the same. */
#define RELEASE_CANCELLED "Cancelled"

/*
 * Read the release's stage from its record, the condition Release. Returns RELEASE_UNKNOWN unless
 * the record is current. It is not current if Flagger or an older Coalmine has written the status
 * since, because it may then be of another release.
 */
enum release_stage release_record_stage(const cJSON *status);
/*
 * Read from the condition Release whether the release has taken its last step. Returns
 * STEPS_UNKNOWN if the condition does not say, is out of date, or was written by Coalmine 0.5.
 */
enum release_steps release_record_steps(const cJSON *status);
/*
 * Parse the release's record, the last line of the condition Release; the caller frees it. Returns
 * NULL if it is missing or invalid, or if the status has since been written without updating it.
 */
cJSON *release_record_parse(const cJSON *status);
/*
 * Parse the operator's state from the condition Release; the caller frees it. Returns NULL if there
 * is none, or if the status has since been written without updating the condition. The state is a
 * separate line of the message, because version 0.5 keeps unknown JSON members, but drops unknown
 * lines.
 */
cJSON *release_record_state(const cJSON *status);

/* These take what release_record_parse() has returned, or an entry of its list "earlier". */

/*
 * Append a description of what the release changes, such as "app:1 → app:2",
 * "configmap/settings changed" or "the pod template changed".
 */
void release_record_add_change(struct strbuf *out, const cJSON *record);
/*
 * Describe what the release changes, such as "app:1 → app:2". The text lives in `arena`. Returns
 * NULL if the record has no release.
 */
const char *release_record_change(struct arena *arena, const cJSON *record);
/* Does the release wait for an update that keeps getting new pods? Then nobody has to act. */
bool release_record_advances(const cJSON *record);
/*
 * Append what the release waits for: "waits for an approval (approve): open the gate, or …".
 * Returns false if it waits for nothing.
 */
bool release_record_add_wait(struct strbuf *out, const cJSON *record);

#endif
