/* tools/check/findings/ignored.h — for a rule whose finding may be ignored in two places. */
#ifndef COALMINE_CHECK_IGNORED_H
#define COALMINE_CHECK_IGNORED_H

#include "tools/check/internal.h"

/* Would a comment or the configuration suppress a finding there? */
bool check_is_ignored_at(struct check *c, enum rule_id rule, uint32_t file, uint32_t line);

#endif
