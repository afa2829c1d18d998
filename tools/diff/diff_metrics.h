/* tools/diff/diff_metrics.h — how a change has edited the metrics that decide a release. */
#ifndef COALMINE_COMPARE_DIFF_METRICS_H
#define COALMINE_COMPARE_DIFF_METRICS_H

#include "tools/diff/diff_findings.h"
#include "tools/whatif/args.h"

/*
 * Find the metric of `other` with the same name as metric `index` of `own`. Returns NULL if there
 * is none, or if it is only observed and cannot fail a release.
 */
const struct metric_spec *metrics_counterpart(const struct whatif_setup *own, uint32_t index,
                                              const struct whatif_setup *other);
/* Check whether a metric is not built in and has no query, so that every check fails (CM302). */
bool metrics_is_undefined(const struct metric_spec *m);
/*
 * Let `before` only observe each metric that could never pass, if its counterpart in `after` can:
 * failing every release was no protection. Returns whether there is such a metric. If so, the plan
 * of `before` simulates *ret_baseline from now on, and the caller frees only its `object`.
 */
bool metrics_leave_out_repaired(struct whatif_setup *before,
                                const struct side_findings *old_findings,
                                const struct whatif_setup *after,
                                const struct side_findings *new_findings,
                                struct whatif_source *ret_baseline);
/* Check whether a metric is known to have other units now, as when a ratio becomes a percentage. */
bool metrics_change_units(const struct whatif_setup *before, const struct metric_spec *was,
                          const struct whatif_setup *after, const struct metric_spec *is);
/*
 * Find the first metric of `before` that has a looser bound in `after`, or return NULL. Its name,
 * window, query or units may have changed too.
 */
const struct metric_spec *metrics_find_loosened(const struct whatif_setup *before,
                                                const struct whatif_setup *after);

/*
 * Find the first metric of `before` that decides nothing in `after`, under any name. Returns NULL
 * if there is none, or if `after` has a new metric, which may have replaced it.
 */
const struct metric_spec *metrics_find_removed(const struct whatif_setup *before,
                                               const struct whatif_setup *after);
/*
 * Find the first new or stricter metric of `after` that can fail a release, and whose usual values
 * are not known, or return NULL. A changed statistical test counts too. `before` is NULL for a new
 * Canary, whose share of 4xx is then skipped, because nobody could supply its values.
 */
const struct metric_spec *metrics_find_unmeasured(const struct whatif_setup *before,
                                                  const struct whatif_setup *after);
/*
 * Find the first metric of `after` whose query can be evaluated, and differs from that of its
 * counterpart in `before`. Returns NULL if there is none.
 */
const struct metric_spec *metrics_find_changed_query(const struct whatif_setup *before,
                                                     const struct whatif_setup *after);
/* Check whether a metric loses `gather`, and so gets the default numbers. `is` may be NULL. */
bool metrics_drop_gather(const struct metric_spec *was, const struct metric_spec *is);
/* Check whether the edit does that to any metric. */
bool metrics_replace_gather(const struct whatif_setup *before, const struct whatif_setup *after);

#endif
