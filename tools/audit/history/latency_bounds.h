/*
 * tools/audit/history/latency_bounds.h — a Canary's latency bounds, beside what its service does
 * now.
 */
#ifndef COALMINE_AUDIT_LATENCY_BOUNDS_H
#define COALMINE_AUDIT_LATENCY_BOUNDS_H

#include "tools/audit/base/backtest.h"

#define LOOSE_SLOWDOWN 10 /* as the fault slow-10x, which `mutate` requires */

struct latency_bounds {
    struct latency_bound {
        uint32_t metric; /* its index in the analysis */
        const char *name;
        bool is_mean;
        double unit_ms, max_ms;
        double usual_ms; /* what the metric measures over the last day with data */
    } items[POLICY_METRICS_MAX];
    size_t count;
    bool has_other_test; /* a latency metric can fail without exceeding a fixed bound */
};

/*
 * List the latency bounds of `spec`, each with the usual latency in `h`. `spec` is the setup's
 * Canary, perhaps with changes. The list is empty if `h` is generated or its latency is assumed.
 */
struct latency_bounds latency_bounds_of(const struct whatif_setup *s, const struct spec *spec,
                                        const struct history *h);
/*
 * Check whether a version with ten times the usual latency would pass every bound. Returns false if
 * there is no bound, or if a latency metric can fail without exceeding a fixed bound.
 */
bool latency_bounds_are_loose(const struct latency_bounds *all);
/*
 * Add a flaw to `s` for each percentile whose bound no bucket of the loaded history exceeds. Call
 * it only if the history has the buckets of a classic histogram.
 */
void latency_bounds_blame_unreachable(struct whatif_setup *s);
/* Does the usual latency exceed any bound? */
bool latency_bounds_are_broken(const struct latency_bounds *all);
/* Append each usual latency with its bound: "request-duration was 410 ms (max 250 ms), and …". */
void latency_bounds_add_text(struct strbuf *out, const struct latency_bounds *all);
/*
 * Return a sentence that blames latency if good releases fail because the service is now too slow.
 * Otherwise return NULL.
 */
const char *latency_bounds_cause(const struct whatif_setup *s, const struct backtest *b);

#endif
