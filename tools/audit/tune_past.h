/* tools/audit/tune_past.h — `coalmine tune` on a history: few changes, as a diff of the file. */
#ifndef COALMINE_AUDIT_TUNE_PAST_H
#define COALMINE_AUDIT_TUNE_PAST_H

#include "tools/audit/base/backtest.h"

/*
 * Run `coalmine tune` on past traffic: get the history, search for Canary settings that meet the
 * budget, print them, and save them with --write. Returns the exit code.
 */
int tune_past(struct whatif_setup *s, const struct args *args, const struct budget *budget);

#endif
