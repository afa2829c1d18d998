/*
 * tools/whatif/own_faults.h — a history without the faults that came and went with a version.
 *
 * A healthy release at that time would not have had such a fault, so its rollback is no false one.
 */
#ifndef COALMINE_WHATIF_OWN_FAULTS_H
#define COALMINE_WHATIF_OWN_FAULTS_H

#include "adapters/store/deploys.h"
#include "tools/whatif/args.h"

/*
 * Find each version that was clearly worse for all of its time, while the service was alike before
 * and after it, and give its time the usual errors or latency. `rest` is a copy of `recorded`, and
 * gets the changes. Returns the number of those versions.
 */
size_t own_faults_remove(const struct history *recorded, const struct deploy_times *deploys,
                         struct history *rest);
/*
 * Let the setup simulate releases in the loaded s->history, without the own faults of its `deploys`.
 * s->history stays as recorded. `metrics` is as for whatif_use_history().
 */
void own_faults_use_history(struct whatif_setup *s, const struct deploy_times *deploys,
                            const char *metrics);

/* Return the setup's history with the counts that were recorded, to describe the service. */
static inline const struct history *own_faults_recorded(const struct whatif_setup *s)
{
    return s->is_typical ? s->plan.model.history : &s->history;
}

#endif
