/*
 * engine/relative.h — request-mean-duration without a bound, which is relative to the primary.
 *
 * Such a metric has judge.is_relative, and metric_bounds() gives it no bounds. Each answer has a
 * limit of its own instead. It has none whenever the primary is no measure, so that a fix or a
 * revert gets through.
 */
#ifndef COALMINE_ENGINE_RELATIVE_H
#define COALMINE_ENGINE_RELATIVE_H

#include "engine/metric_check.h"

/* The canary's mean may be so many times the primary's, or so much above it. */
constexpr double RELATIVE_FACTOR = 2;
constexpr double RELATIVE_MARGIN_MS = 10;
/* Fewer requests say nothing, because one of them may be a hundred times as slow as the others. */
constexpr uint64_t RELATIVE_REQUESTS = 50;
#define RELATIVE_TEXT "twice the primary's mean"

/* Is the metric relative, and this value high enough to fail beside some primary? */
static inline bool relative_may_fail(const struct metric_spec *m, double value)
{
    return m->judge.is_relative && value > RELATIVE_MARGIN_MS;
}
/* The highest mean that passes beside a primary with this mean, to two decimals. */
double relative_limit_beside(double primary_ms);
/* Get the limit of a relative metric's answer. Returns false if it has none, and so passes. */
bool relative_limit(const struct answer *a, double *ret_limit_ms);
/* The bounds in force for an answer of any metric: its own, or the limit of a relative one. */
struct threshold_range relative_bounds_of(const struct metric_spec *m, const struct answer *a);
/* Do both versions serve the same kind of requests in this check, and should they be alike? */
bool relative_compares(const struct metric_check *c);
/* Does the primary's value of `m` tell whether the primary fails or refuses its requests? */
bool relative_consults(const struct metric_spec *m);

/*
 * Add the canary's requests and the primary's mean to the answer of a relative metric, as far as
 * they can change its verdict. `a` has the value of the last `window_ms`. Returns false if one of
 * them cannot be read.
 */
[[nodiscard]] bool relative_measure(const struct metric_check *c, ms_t window_ms,
                                    const struct metric_reader *reader, void *self,
                                    struct answer *a);

#endif
