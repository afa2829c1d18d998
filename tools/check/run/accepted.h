/* tools/check/run/accepted.h — for a finding that users may have accepted in another place. */
#ifndef COALMINE_CHECK_ACCEPTED_H
#define COALMINE_CHECK_ACCEPTED_H

#include "tools/check/internal.h"

/* Would a comment, the configuration or the baseline cover `f` in the file with this index? */
bool check_is_accepted(struct check *c, struct finding f, uint32_t file);

#endif
