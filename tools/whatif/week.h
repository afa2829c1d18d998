/* tools/whatif/week.h — simulate releases in the saved week of a MetricSeries, as `audit` does. */
#ifndef COALMINE_WHATIF_WEEK_H
#define COALMINE_WHATIF_WEEK_H

#include "tools/whatif/args.h"

enum { WEEK_RUNS = 4000 };

/* Return the saved week of a service; or NULL if it has none, or options replace its figures. */
const struct saved_week *week_of(const struct healthy_service *h);
/*
 * Expand the saved week into a history of minutes, with random counts from a fixed seed. A row
 * without latency gets that of s->healthy, if that was measured. Returns &s->history.
 */
const struct history *week_expand(struct whatif_setup *s, const struct saved_week *week);
/*
 * Return a copy of `plan` that runs in the history `h`. The plan has one request rate. Its first
 * error rate stands for good releases, and the others come on top of the history's errors.
 */
struct whatif_plan week_plan(const struct whatif_setup *s, const struct whatif_plan *plan,
                             const struct history *h);
/*
 * Simulate the cells of week_plan(), like whatif_run(). `ret_ends` gets the end of each good
 * release. -ENODATA means that no release fits.
 */
int week_run(const struct whatif_setup *s, const struct whatif_plan *plan, const struct history *h,
             struct whatif_end *ret_ends, struct whatif_result **ret_results, size_t *ret_count);

#endif
