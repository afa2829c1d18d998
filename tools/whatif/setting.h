/*
 * tools/whatif/setting.h — read the Canary of one setting as if its file had been edited. A value
 * of --set may change a load test, the session cookie or a query, and so the model.
 */
#ifndef COALMINE_WHATIF_SETTING_H
#define COALMINE_WHATIF_SETTING_H

#include "tools/whatif/args.h"

/* Make the setup's plan read again what its --set options may change. */
void setting_plan_rereading(struct whatif_setup *s, const struct args *args);
/*
 * Give `plan` the traffic, metrics and notes of `canary`, which is the Canary of this cell. They
 * live in `arena`. Returns false if the rate of a load test is not known.
 */
bool setting_reread(struct whatif_plan *plan, size_t cell, const struct canary *canary,
                    struct arena *arena);
/*
 * Add the notes that only a setting has, such as the rate of its load test. Mark the settings in
 * `blind` whose verdict on errors, or on latency, cannot be simulated, and return their number.
 * Call this after whatif_check().
 */
size_t setting_review_all(struct whatif_setup *s, bool on_errors, bool on_latency, bool *blind);

#endif
