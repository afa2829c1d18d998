/* adapters/flight/upgrade_int.h — the hash of a recorded target. Private to adapters/flight. */
#ifndef COALMINE_FLIGHT_UPGRADE_INT_H
#define COALMINE_FLIGHT_UPGRADE_INT_H

#include "adapters/base/json.h"
#include "adapters/workload/workload.h"

/*
 * Compute the revision hash of `object`, the Canary's target. Returns false if it cannot be hashed.
 */
bool target_hash(const struct canary *canary, const cJSON *object,
                 char ret_hash[WORKLOAD_HASH_SIZE]);

#endif
