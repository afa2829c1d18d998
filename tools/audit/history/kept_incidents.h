/*
 * tools/audit/history/kept_incidents.h — the incidents of a history file, which advice must keep
 * stopped.
 */
#ifndef COALMINE_AUDIT_KEPT_INCIDENTS_H
#define COALMINE_AUDIT_KEPT_INCIDENTS_H

#include "tools/audit/base/backtest.h"
#include "tools/audit/history/past.h"

struct kept_incident;

/*
 * List the incidents in the history file that the Canary stops today, and so must still stop after
 * an advised change. The list is in the setup's arena. Each of the Canary's other incidents gets a
 * note in the setup. Returns 0 or -ENOMEM.
 */
int kept_incidents_load(struct past *p, struct whatif_setup *s, const struct primary_series *series,
                        const struct budget *budget, const struct kept_incident **ret_list);
/* Return the first listed incident that the changed Canary stops too rarely, or NULL. */
const struct incident_time *kept_incidents_find_lost(const struct kept_incident *list,
                                                     const struct whatif_source *changed);

#endif
