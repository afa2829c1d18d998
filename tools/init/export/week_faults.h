/* tools/init/export/week_faults.h — apply the rule of tools/whatif/own_faults.h to a week. */
#ifndef COALMINE_INIT_WEEK_FAULTS_H
#define COALMINE_INIT_WEEK_FAULTS_H

#include "tools/init/export/measured_week.h"

/*
 * Query the deploys in the series `r`, and give the time of each bad version the usual errors or
 * latency. The week stays as it is if the series name no pods, or if a query fails. `s` records no
 * such failure.
 */
void week_faults_remove(const struct init_search *s, const struct requests *r,
                        struct measured_week *w);

#endif
