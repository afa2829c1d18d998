/* tools/suite/one_canary.h — the four releases of `coalmine test`, for other commands. */
#ifndef COALMINE_SUITE_ONE_CANARY_H
#define COALMINE_SUITE_ONE_CANARY_H

#include "tools/scenario/scenario.h"

/* Returns NULL if the test passes, or else its summary in `arena`. */
const char *suite_canary_failure(struct arena *arena, const struct scenario_options *options,
                                 const struct manifests *files, const struct document *canary,
                                 const struct healthy_service *stated);

#endif
