/*
 * adapters/workload/undo.h — what `kubectl rollout undo` of the primary does not bring back.
 *
 * It restores the template and the annotations, so the primary claims to be made of an earlier
 * version. But its replicas and the copies of its configs are still those of the later one.
 */
#ifndef COALMINE_WORKLOAD_UNDO_H
#define COALMINE_WORKLOAD_UNDO_H

#include "adapters/workload/workload.h"

/* Each answers false if it cannot read what it needs. `configs` are checksums, or NULL. */

/* Do the primary's copies of ConfigMaps and Secrets differ from the checksums in `configs`? */
bool workload_copies_differ(const struct workload_request *q, const cJSON *configs);
/*
 * Does the primary need a promotion to complete a `kubectl rollout undo`? It does if its replicas
 * are still the later version's, or its copies of configs differ from `configs`.
 */
bool workload_is_half_undone(const struct workload_request *q, const cJSON *configs);
/* Was the primary lost, and then created again from a template that was not promoted? */
bool workload_was_made_unpromoted(const struct workload_request *q);

/* Did the primary have these `configs` before its last promotion? NULL stands for any. */
bool workload_had_configs(const struct workload_request *q, const cJSON *configs);

/* ---- private to adapters/workload ---- */

/* Read the primary. Returns NULL if there is none. The caller frees it. */
cJSON *primary_of(const struct workload_request *q);
bool copies_differ(const struct workload_request *q, const cJSON *primary, const cJSON *configs);
/* Note which configs the `live` primary had, in the `annotations` that a promotion gives it. */
void note_configs_before(const struct workload_request *q, const cJSON *live, const cJSON *configs,
                         cJSON *annotations);

#endif
