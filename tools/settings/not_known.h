/* tools/settings/not_known.h — the questions that a scenario's data cannot answer. */
#ifndef COALMINE_SETTINGS_NOT_KNOWN_H
#define COALMINE_SETTINGS_NOT_KNOWN_H

#include "tools/settings/trial.h"

/* If the scenario's values do not apply to the changed Canary, append why and return true. */
bool not_known_for_setting(struct strbuf *out, const struct trial *t);
/* If the verdict of the recorded run does not follow from the data, append why and return true. */
bool not_known_for_run(struct strbuf *out, const struct trial *t);
/* Check whether the recorded run has a doubt that other starts would share, as a wrong scale. */
bool not_known_for_any_start(const struct trial *t);
/* Append a line for each simplification that matters to this trial, but leaves its result known. */
void not_known_footnotes(struct strbuf *out, const struct trial *t);

#endif
