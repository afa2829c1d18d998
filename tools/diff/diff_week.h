/* tools/diff/diff_week.h — compare two policies in the saved week of a MetricSeries. */
#ifndef COALMINE_COMPARE_DIFF_WEEK_H
#define COALMINE_COMPARE_DIFF_WEEK_H

#include "tools/diff/diff_pair.h"

/* What a ✓ adds if healthy releases were simulated at constant figures. */
#define DIFF_ONE_MOMENT "This verdict knows only one moment of the service, not its week."

/*
 * Let both sides simulate their table in the service's saved week, if it has one and no option
 * replaces its traffic. Call it after both have the same service.
 */
void diff_week_share(struct diff_pair *p, const struct args *args);
/*
 * Simulate the table of one side: in the week, or at the usual figures if it has none or no release
 * fits into it. In that case side->week becomes NULL. Returns 0 or an error of whatif_run.
 */
int diff_week_simulate(struct side *side);
/*
 * Simulate again where the first results do not settle the verdict: without the week if only one
 * side could use it, or with more healthy releases. Returns 0 or an error of whatif_run.
 */
int diff_week_settle(struct diff_pair *p);
/*
 * Append the hours in which the edit loses healthy releases; or else those in which both policies
 * do.
 */
void diff_week_say_hours(struct strbuf *out, const struct diff_pair *p, bool is_worse);
/* Return the metric that rolls back the most healthy releases in the week, or NULL. */
const char *diff_week_failing_metric(const struct side *side);
/* Build the JSON object with the week's `from` and `to`, or return NULL without a week. */
cJSON *diff_week_json(const struct side *side);

#endif
