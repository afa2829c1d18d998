/*
 * adapters/metrics/queries/subtracted.h — the built-in queries with subtracted counters.
 *
 * rate() misses the first sample of each series, and needs two scrapes in its window. So the
 * built-in metrics read the same series through promql_count(), as coalmine.dev/series does.
 */
#ifndef COALMINE_METRICS_SUBTRACTED_H
#define COALMINE_METRICS_SUBTRACTED_H

#include "adapters/base/arena.h"

/*
 * Replace each sum(rate(…)) in `text`, a query template of builtin.c for this family, with the sum
 * of a count. Returns NULL if memory is out.
 */
const char *subtracted_query(struct arena *arena, const char *family, const char *text);

#endif
