/* tools/whatif/tested.h — what `coalmine test` says of a new Canary, or of an advised one. */
#ifndef COALMINE_WHATIF_TESTED_H
#define COALMINE_WHATIF_TESTED_H

#include "tools/suite/test_suite.h"
#include "tools/whatif/args.h"

/* Test the Canary of the setup, which is among `files`. Release the case afterwards. */
struct test_case whatif_test(const struct whatif_setup *s, const struct args *args,
                             const struct manifests *files);
/* Remember which scenarios among the command's files test the Canary, or its group, and pass. */
void whatif_find_scenarios(struct whatif_setup *s, const struct args *args);
/*
 * Test `object` in place of a member of the setup, at the rate that `test` would take and at each
 * one of --rps, and in the scenarios of whatif_find_scenarios(). Returns NULL if it passes, or else
 * the line of `test`, in the setup's arena.
 */
const char *whatif_test_failure(const struct whatif_setup *s, const struct args *args,
                                size_t member, const cJSON *object);

#endif
