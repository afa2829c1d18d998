/* tools/whatif/tested.h — would `coalmine test` fail a Canary after some advice has changed it? */
#ifndef COALMINE_WHATIF_TESTED_H
#define COALMINE_WHATIF_TESTED_H

#include "tools/whatif/args.h"

/* Remember which scenarios among the command's files test the Canary, or its group, and pass. */
void whatif_find_scenarios(struct whatif_setup *s, const struct args *args);
/*
 * Test `object` in place of a member of the setup, at the rate that `test` would take and at each
 * one of --rps, and in those scenarios. Returns NULL if it passes, or else the line of `test`, in
 * the setup's arena.
 */
const char *whatif_test_failure(const struct whatif_setup *s, const struct args *args,
                                size_t member, const cJSON *object);

#endif
