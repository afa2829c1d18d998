/* tools/scenario/expect/idle_run.h — runs that end before their releases do. */
#ifndef COALMINE_SCENARIO_IDLE_RUN_H
#define COALMINE_SCENARIO_IDLE_RUN_H

#include "tools/scenario/scenario.h"

/*
 * Check whether the run has reached its default limit only because releases wait at closed gates,
 * and its expectations allow that.
 */
bool scenario_expects_closed_gate(const struct scenario_run *run, const struct record *record);

#endif
