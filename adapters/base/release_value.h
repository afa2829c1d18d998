/*
 * adapters/base/release_value.h — struct release_state as JSON, and back. The keys stand in
 * adapters/operator/keep/state.c.
 */
#ifndef COALMINE_BASE_RELEASE_VALUE_H
#define COALMINE_BASE_RELEASE_VALUE_H

#include "adapters/base/json.h"
#include "engine/rollout.h"
#include "engine/spec.h"

/*
 * Encode a release's state as JSON, except what it waits for, which goes into the part of the
 * record that people read. The counters of the statistical tests are stored under the names of the
 * metrics in `analysis`.
 */
cJSON *release_state_json(const struct release_state *r, const struct analysis_spec *analysis);
/*
 * Encode a wait as the record's member "waits", or return NULL if there is no wait. `name` is the
 * gate, limit or group member that the release waits for.
 */
cJSON *release_wait_json(const struct waiting *w, const char *name);
/*
 * Decode a release's state from the JSON `state`, and what it waits for from `record`. Both may be
 * NULL. Fields that cannot be read are zero.
 */
void release_state_read(const cJSON *state, const cJSON *record, enum phase phase,
                        const struct analysis_spec *analysis, struct release_state *ret);

/* ---- parts ---- */

/*
 * Read from the record what the release waits for. The result's `hook` index stays 0, because the
 * record identifies a gate by its name.
 */
struct waiting release_record_waiting(const cJSON *record);
/*
 * versions_json() encodes up to VERSIONS_MAX promoted versions as a list, for quick reverts, or
 * returns NULL if there are none. versions_read() decodes the list "versions" of `state`.
 */
cJSON *versions_json(const struct promoted_version *versions);
void versions_read(const cJSON *state, struct promoted_version *ret_versions);
/*
 * Store the hashes of the last good version and the one before it as "production" and "previous" in
 * the record of a release that begins.
 */
void version_hashes_put(cJSON *record, const struct rollout *r);
/*
 * Complete `versions` from the record's members "production" and "previous". Without quick reverts,
 * version 0.10 stored only those hashes.
 */
void version_hashes_read(const cJSON *record, const struct status *status,
                         struct promoted_version *versions);

/*
 * Pack a release's flags and counters into one number, except those with a JSON key of their own.
 * It is stored as "memory" in the state annotation, the release's record, flight records and
 * databases.
 */
uint32_t release_memory_bits(const struct release_memory *m);
/* Unpack a release's flags and counters. Three flags share a bit, and `phase` tells which. */
struct release_memory release_memory_of_bits(uint32_t bits, enum phase phase);

/*
 * Store a release's flags and counters in `object`. The older ones are packed into the number
 * "memory". The others each have a key of their own, which is left out if the value is zero.
 */
void release_memory_put(cJSON *object, const struct release_memory *m);
/*
 * Read a release's flags and counters from `object`. Any that is missing or out of range is zero.
 * `phase` tells apart the flags that share a bit.
 */
struct release_memory release_memory_get(const cJSON *object, enum phase phase);

#endif
