/* tools/whatif/tested.h — what `coalmine test` says of a new Canary, or of an advised one. */
#ifndef COALMINE_WHATIF_TESTED_H
#define COALMINE_WHATIF_TESTED_H

#include "tools/suite/test_suite.h"
#include "tools/whatif/args.h"

/*
 * Run `coalmine test` on the setup's Canary, which is among `files`. Free the result with
 * suite_release_case().
 */
struct test_case whatif_test(const struct whatif_setup *s, const struct args *args,
                             const struct manifests *files);
/*
 * Remember which scenarios among the command's files test the Canary, or its group, and pass.
 * Append the paths of those that fail or expect nothing to `ignored`, each with that reason.
 */
void whatif_find_scenarios(struct whatif_setup *s, const struct args *args, struct strbuf *ignored);
/*
 * Run `coalmine test` with `object` in place of the setup's Canary number `member`: at the request
 * rate that `test` would take, at each one of --rps, and in the scenarios that passed before.
 * Returns NULL if it passes, or else a summary of the failure, in the setup's arena.
 */
const char *whatif_test_failure(const struct whatif_setup *s, const struct args *args,
                                size_t member, const cJSON *object);

#endif
