/*
 * engine/judge_edit.h — what the metrics have counted, when the Canary is edited in mid-release.
 *
 * Each statistical test gives the members of struct judge_state its own meaning. So a state stays
 * only with a metric of the same name and the same layout.
 */
#ifndef COALMINE_ENGINE_JUDGE_EDIT_H
#define COALMINE_ENGINE_JUDGE_EDIT_H

#include "engine/engine.h"

/* A number above 0 that says how the test uses its state. It is stored. */
unsigned judge_state_layout(const struct judge_spec *judge);
/*
 * Move the states of the metrics in `before` to their places in `after`, and clear the others.
 * A step has to pass again if the edit moves the last check, or changes the requests that it needs.
 */
void judge_states_follow_edit(struct judge_state states[JUDGED_METRICS_MAX],
                              const struct spec *before, const struct spec *after);

#endif
