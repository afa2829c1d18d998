/*
 * adapters/base/release_record.h — the record of a release, in a condition of the Canary's status.
 * A replaced manifest loses annotations, and Flagger's CRD drops unknown fields. Conditions stay.
 * docs/reference/status.md has the format.
 */
#ifndef COALMINE_BASE_RELEASE_RECORD_H
#define COALMINE_BASE_RELEASE_RECORD_H

#include "adapters/base/arena.h"
#include "adapters/base/json.h"
#include "adapters/base/strbuf.h"
#include "engine/release.h"

#define RELEASE_TYPE "Release"
/* The result of a release whose target went back. Its phase may be Succeeded all the same. */
#define RELEASE_CANCELLED "Cancelled"

/*
 * Was the record written together with this status? If not, Flagger or an older version has written
 * the status since, and the record may be of another release.
 */
bool release_record_is_current(const cJSON *status);
/* The stored stage; RELEASE_UNKNOWN unless the record is current. */
enum release_stage release_record_stage(const cJSON *status);
/* The JSON in the record's message, which the caller frees. NULL unless the record is current. */
cJSON *release_record_parse(const cJSON *status);

/* These take what release_record_parse() has returned, or an entry of its list "earlier". */

/* What the release waits for. `hook` stays 0, because the record has the gate's name. */
struct waiting release_record_waiting(const cJSON *record);
/* Add what changes: "app:1 → app:2", "configmap/settings changed", or "the pod template changed".
 */
void release_record_add_change(struct strbuf *out, const cJSON *record);
/* The same in an arena. NULL if the record names no release. */
const char *release_record_change(struct arena *arena, const cJSON *record);
/* Add "waits for an approval (approve): open the gate, or …". False if it waits for nothing. */
bool release_record_add_wait(struct strbuf *out, const cJSON *record);

#endif
