/*
 * adapters/metrics/providers/settling.h — chooses a value from a source that shows a window before all of its
 * data have arrived. CloudWatch's newest sums keep growing, and its FILL, Datadog's default_zero
 * and Dynatrace's default put zeros where data are still on their way.
 *
 * A window is settled SETTLED_MS after its end. Only a settled window can pass a check, but any
 * complete window above the metric's maximum fails it.
 */
#ifndef COALMINE_METRICS_SETTLING_H
#define COALMINE_METRICS_SETTLING_H

#include "adapters/metrics/metric.h"
#include "engine/spec.h"

struct arena;
struct evidence;
struct evidence_rule;

/* What the check that asks knows. Times are wall times, and 0 = none. */
struct settling {
    struct threshold_range bounds;
    int64_t step_ms;    /* the check may promote, so its window must end after this step began */
    int64_t counted_ms; /* windows until this time have already been found above the maximum */
    int64_t until_ms;   /* the query supports a value of this time, and needs no settled window */
};

/* Like evidence_choose(), for an answer with `settles`. It may set metric_answer.is_pending. */
void settling_choose(const struct evidence *e, const struct evidence_rule *rule,
                     const struct settling *s, struct metric_answer *ret_answer);

/*
 * Check whether the answers to this query of a MetricTemplate have to settle. If so, return the
 * period that the query asks for, or 0 if it names none.
 */
bool settling_applies(const char *type, const char *query, struct arena *arena,
                      int64_t *ret_period_ms);
/* The providers' parts of settling_applies(). */
int64_t cloudwatch_period_ms(const char *query, struct arena *arena);
bool dynatrace_fills_gaps(const char *query);

/* How far a request must reach back to hold a settled window, or to show how late the source is. */
int64_t settling_reach_ms(int64_t interval_ms, int64_t period_ms);

#endif
