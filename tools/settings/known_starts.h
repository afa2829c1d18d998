/*
 * tools/settings/known_starts.h — starts of `--start any` that only repeat an earlier release.
 *
 * Two starts differ only in the rows that they read. If each of those rows lies on the same side of
 * its metric's bounds, the engine decides alike. So the simulated starts form a tree, whose nodes
 * are reads and whose leaves are outcomes. A start that reaches a leaf needs no simulation.
 */
#ifndef COALMINE_SETTINGS_KNOWN_STARTS_H
#define COALMINE_SETTINGS_KNOWN_STARTS_H

#include "tools/settings/trial.h"

enum start_result { START_PROMOTED, START_ROLLED_BACK, START_UNDECIDED };

/*
 * Begin to note what the trial's runs read from its exports, until known_starts_free(). `end_ms` is
 * the scenario time of the last row of the export that ends first. Aborts if memory is out.
 */
struct known_starts *known_starts_new(const struct trial *t, ms_t end_ms);
void known_starts_free(struct known_starts *k);
/* Remember the result of the run in t->record, which began `at_ms` after the scenario's start. */
void known_starts_add(struct known_starts *k, ms_t at_ms, enum start_result result);
/* Look up the result of a start. Returns false if that start must be simulated. */
[[nodiscard]] bool known_starts_find(const struct known_starts *k, ms_t at_ms,
                                     enum start_result *ret_result);

#endif
