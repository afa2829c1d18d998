/* tools/compare/diff_metrics.h — how a change has edited the metrics that decide a release. */
#ifndef COALMINE_COMPARE_DIFF_METRICS_H
#define COALMINE_COMPARE_DIFF_METRICS_H

#include "tools/whatif/args.h"

/*
 * Find the metric of `other` with the same name as metric `index` of `own`. Returns NULL if there
 * is none, or if it is only observed and cannot fail a release.
 */
const struct metric_spec *metrics_counterpart(const struct whatif_setup *own, uint32_t index,
                                              const struct whatif_setup *other);
/* Check whether `is` allows a value that `was` does not. NULL allows every value. */
bool metrics_allows_more(const struct metric_spec *was, const struct metric_spec *is);

/* Each of these returns the first such deciding metric, or NULL. */

/* Find a metric of `own` that has no counterpart in `other`. */
const struct metric_spec *metrics_find_unpaired(const struct whatif_setup *own,
                                                const struct whatif_setup *other);
/* Find a new or stricter metric whose usual values are not known. `before` may be NULL. */
const struct metric_spec *metrics_find_unmeasured(const struct whatif_setup *before,
                                                  const struct whatif_setup *after);
/*
 * Find a metric of `after` whose query can be evaluated, and differs from that of its counterpart
 * in `before`. Returns NULL if there is none.
 */
const struct metric_spec *metrics_find_changed_query(const struct whatif_setup *before,
                                                     const struct whatif_setup *after);

#endif
