/* tools/whatif/usual.h — what is known of a service's usual values, and what is only assumed. */
#ifndef COALMINE_WHATIF_USUAL_H
#define COALMINE_WHATIF_USUAL_H

#include "tools/whatif/args.h"

enum assumption { ASSUMES_RATE = 1, ASSUMES_ERRORS = 2, ASSUMES_LATENCY = 4 };

/*
 * Return which of a healthy service's request rate, error rate and latency are only assumed, as
 * ASSUMES_* bits. Without a history, an assumed latency counts only if a metric has a bound on it.
 */
unsigned usual_assumptions(const struct whatif_setup *s);
/* Append a remark such as " (the error rate is assumed)". An empty set appends nothing. */
void usual_say_assumptions(struct strbuf *out, unsigned assumptions);
/* Add the assumed error rate to the note about the healthy service, unless --errors is given. */
void usual_note_assumed_errors(struct whatif_setup *s, const struct args *args);
/* The same for `mutate`, whose healthy release has no errors, if an error rate is saved. */
void usual_note_ignored_errors(struct whatif_setup *s, const struct args *args);
/* Check whether a history, a MetricSeries or an option gives the values of this metric. */
bool usual_is_known(const struct whatif_setup *s, uint32_t metric);
/* Check whether the metric `name` is a share of 4xx, which no MetricSeries can hold. */
bool usual_counts_only_4xx(const struct whatif_setup *s, const char *name);
/* Check whether this metric gets made-up values that can fail a healthy release. */
bool usual_may_fail_wrongly(const struct whatif_setup *s, uint32_t metric);
/*
 * Name a metric whose values are not known, as in "; the values of metric M are assumed", or return
 * "". Skip observe-only metrics, and the 4xx rate, which no MetricSeries has. Also skip latency
 * metrics if the whole latency is assumed, because usual_assumptions() reports that.
 */
const char *usual_assumed_metric(const struct whatif_setup *s);
/*
 * Explain why healthy releases fail, as in ", because metric M is usually 19, and its max is 15".
 * Returns "" unless a metric has a mistake, or a usual value beyond its bound.
 */
const char *usual_why_failing(const struct whatif_setup *s);

#endif
