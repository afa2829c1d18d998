/* tools/scenario/read/guesses.h — help for people who guess the format of a scenario. */
#ifndef COALMINE_SCENARIO_GUESSES_H
#define COALMINE_SCENARIO_GUESSES_H

#include <stdio.h>

#define HINT_PHASE "write `phase: Succeeded` for a promotion, or `phase: Failed` for a rollback"
#define HINT_ALERTS "write `alerts: [NAME]` or `never: {alert: NAME}`"
#define HINT_ERRORS "at the top level, write `model: {requests: 100, versions: {v2: {errors: 5%}}}`"

/*
 * Return the right form for `word`, which stands where one of `names` is expected. Returns NULL
 * unless the word is a usual guess at that place.
 */
const char *guess_hint(const char *word, const char *const *names);
/* Print example.yaml below a heading, after all that stdout has buffered. */
void guess_print_example(FILE *out);

#endif
