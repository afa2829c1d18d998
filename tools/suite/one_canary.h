/* tools/suite/one_canary.h — single tests of `coalmine test`, for other commands. */
#ifndef COALMINE_SUITE_ONE_CANARY_H
#define COALMINE_SUITE_ONE_CANARY_H

#include "tools/args/args.h"
#include "tools/scenario/scenario.h"

/* Returns NULL if the test passes, or else its summary in `arena`. */
const char *suite_canary_failure(struct arena *arena, const struct scenario_options *options,
                                 const struct manifests *files, const struct document *canary,
                                 const struct healthy_service *stated);

/* From the worst to the best. The last one passes under --require-expect too. */
enum scenario_grade { SCENARIO_FAILS, SCENARIO_PASSES, SCENARIO_PASSES_STRICTLY };
enum scenario_grade suite_scenario_grade(const struct args *args,
                                         const struct scenario_options *options, const char *path);

#endif
