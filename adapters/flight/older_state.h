/*
 * adapters/flight/older_state.h — the state of a rollout as releases up to 0.4.1 recorded it.
 *
 * Their engine was a table, and a record named its rows. Only `stopped_at` mattered between ticks.
 */
#ifndef COALMINE_FLIGHT_OLDER_STATE_H
#define COALMINE_FLIGHT_OLDER_STATE_H

#include "adapters/base/json.h"
#include "engine/rollout.h"

/* Did such a release write this state? */
bool older_state_is(const char *text);
/* Take the members that no longer exist out of `state`, and put what they meant into `r`. */
void older_state_upgrade(cJSON *state, struct rollout *r);

#endif
