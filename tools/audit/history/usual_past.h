/* tools/audit/history/usual_past.h — a history without its incidents, to which advice is fitted. */
#ifndef COALMINE_AUDIT_USUAL_PAST_H
#define COALMINE_AUDIT_USUAL_PAST_H

#include "tools/init/measure/recurrence.h"
#include "tools/whatif/args.h"

/*
 * Find the one-off periods in which the history breaks the Canary's metric bounds. The search is
 * repeated with wider bounds, so that incidents stand out from daily peaks. The result is in the
 * setup's arena. A made-up history has no such periods. Returns 0 or -ENOMEM.
 */
int usual_past_find_rare(const struct whatif_setup *s, struct rare_periods *ret_periods);
/*
 * Copy a history. Its rare periods keep their traffic, but get the errors and the latency of the
 * rest. Returns 0 or -ENOMEM.
 */
int usual_past_make(const struct history *h, const struct rare_periods *rare,
                    struct history *ret_history);

#endif
