/*
 * adapters/flight/older_state.h — the state of a rollout as earlier releases recorded it.
 *
 * Up to 0.4.1 the engine was a table, and a record named its rows. Only `stopped_at` mattered
 * between ticks.
 */
#ifndef COALMINE_FLIGHT_OLDER_STATE_H
#define COALMINE_FLIGHT_OLDER_STATE_H

#include "adapters/base/json.h"
#include "engine/rollout.h"

/* Does this recorded state have members that no longer exist, from Coalmine up to 0.4.1 or 0.7? */
bool older_state_is(const char *text);
/*
 * Does this state lack `steps`? Up to 0.5.1, no status said whether its release had taken the last
 * step.
 */
bool older_state_lacks_steps(const char *text);
/*
 * Does this recorded state have the member `due`? Coalmine 0.7 used it during a time without
 * traffic, to count the requests that should have come. Later versions keep judge_state.surprise
 * instead.
 */
bool older_state_counts_due(const char *text);
/* Take the members that no longer exist out of `state`, and put what they meant into `r`. */
void older_state_upgrade(cJSON *state, struct rollout *r);
/* Remove the members that an answer no longer has. */
void older_answer_upgrade(cJSON *answer);

#endif
