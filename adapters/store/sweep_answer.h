/* adapters/store/sweep_answer.h — the sentences that open a sweep, in a terminal and on a page. */
#ifndef COALMINE_STORE_SWEEP_ANSWER_H
#define COALMINE_STORE_SWEEP_ANSWER_H

#include "adapters/store/sweep.h"

#define SWEEP_MISS_MAX 0.05 /* more misses are too many, as in the view sweep_front */

/* Format a share as a percentage, such as "8.5%", "<0.1%" or "100%". Returns `out`. */
const char *sweep_share_text(char *out, size_t cap, double share);
/* Append the most healthy releases that one setting rolls back, and the fewest bad ones. */
void sweep_add_worst_case(struct strbuf *b, const struct sweep_point *points, size_t count);
/*
 * Append that `ties` settings share the first rank, unless it is only one. `points` are those of
 * the first setting, and `is_written` says whether the Canary has that setting.
 */
void sweep_add_tie(struct strbuf *b, const struct sweep_point *points, size_t count, size_t ties,
                   bool is_written);

#endif
