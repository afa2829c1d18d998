/*
 * tools/scenario/read/idle_faults.h — faults that a scenario states, and that change nothing.
 *
 * The reader notes which fields of the plans each fault has set. A run is repeated with those
 * fields reset, so no file is read again.
 */
#ifndef COALMINE_SCENARIO_IDLE_FAULTS_H
#define COALMINE_SCENARIO_IDLE_FAULTS_H

#include "tools/scenario/scenario.h"

/*
 * Repeat a recorded run without each fault that has had no effect so far. Call it once for each
 * run. It changes the scenario's plans while it works. Returns 0 or -ENOMEM.
 */
int idle_faults_try(const struct scenario *s, const struct scenario_run *run,
                    const struct record *record, struct sim *sim);
/* Check whether a fault has had no effect in the runs so far. */
bool idle_faults_remain(const struct scenario *s);
/* Append a note for each fault without an effect, if all runs were tried and none rolled back. */
void idle_faults_say(struct strbuf *out, const struct scenario *s);

#endif
