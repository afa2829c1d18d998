/* adapters/workload/scaler_faults.h — what goes wrong when a ScaledObject is copied. */
#ifndef COALMINE_WORKLOAD_SCALER_FAULTS_H
#define COALMINE_WORKLOAD_SCALER_FAULTS_H

#include "adapters/base/json.h"
#include "adapters/base/losses.h"

#define UNMATCHED_KEY_TEXT                                                                         \
    "a key of primaryScalerQueries matches no trigger, so the primary scales by the canary's query"
#define UNMATCHED_KEY_HINT                                                                         \
    "write that key as the trigger's `name`, beside its `type` and not under `metadata`"
#define APEX_QUERY_TEXT                                                                            \
    "a query selects a Service that the Canary's route does not call, so KEDA scales production "  \
    "down to its minimum"
#define APEX_QUERY_HINT_FORMAT                                                                     \
    "name each trigger, and write its query for %s-primary in the Canary's primaryScalerQueries"
#define IDLE_COUNT_TEXT                                                                            \
    "KEDA removes the canary's pods while its triggers are inactive, so a release may hang or be " \
    "rolled back"

/* What a Canary says that matters to its ScaledObject. */
struct scaler_setup {
    const char *provider, *target, *apex;
    const char *ns;       /* "" = unknown */
    const cJSON *queries; /* primaryScalerQueries, or NULL */
};

/*
 * Does a key of primaryScalerQueries match none of the `triggers`, while a trigger without a key
 * selects the target's series? For the triggers of a copy, that means that it kept such a query.
 */
bool scaler_misses_trigger(const struct scaler_setup *s, const cJSON *triggers);
bool scaler_has_idle_count(const cJSON *spec);

/* Add the faults of the target's ScaledObject, before a takeover. */
void scaler_find_losses(const struct scaler_setup *s, const cJSON *scaled, struct losses *found);
/* Add the faults of the primary's ScaledObject. */
void scaler_find_losses_of_copy(const struct scaler_setup *s, const cJSON *copy,
                                struct losses *found);

#endif
