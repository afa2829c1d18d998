/* tools/settings/coarse_rows.h — exports whose rows are further apart than the checks. */
#ifndef COALMINE_SETTINGS_COARSE_ROWS_H
#define COALMINE_SETTINGS_COARSE_ROWS_H

#include "tools/settings/trial.h"

/*
 * Append a warning for each export in which one row decides several checks of the trial. Returns
 * the time between rows that those checks need, or MS_NEVER without a warning.
 */
ms_t coarse_rows_warn(struct strbuf *out, const struct trial *t);

#endif
