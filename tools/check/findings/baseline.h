/* tools/check/findings/baseline.h — the findings that a user has accepted before. */
#ifndef COALMINE_CHECK_FINDINGS_BASELINE_H
#define COALMINE_CHECK_FINDINGS_BASELINE_H

#include "tools/check/internal.h"

/*
 * Check whether an ignore comment, the configuration or the baseline would suppress the finding `f`
 * in the file with this index. No entry of the baseline is used up.
 */
bool check_is_accepted(struct check *c, struct finding f, uint32_t file);
/*
 * Check whether the baseline has this finding, and use up that entry. An entry covers one finding.
 */
bool check_in_baseline(struct check *c, const struct finding *f);

#endif
