/*
 * tools/scenario/healthy.h — the healthy service that every verb and the page play a Canary with,
 * unless a scenario describes one. Options come first, then a MetricSeries. Otherwise the rate is
 * the verb's default, and the latency is assumed to lie within the Canary's bounds.
 */
#ifndef COALMINE_SCENARIO_HEALTHY_H
#define COALMINE_SCENARIO_HEALTHY_H

#include "adapters/base/strbuf.h"
#include "tools/scenario/known_series.h"
#include "tools/scenario/meaning.h"

/* The latency that is assumed where the bounds have room for it. */
#define HEALTHY_MEDIAN_MS 50.0
#define HEALTHY_P99_MS 200.0

/* A verb begins with its default rate, and with what its options state. */
struct healthy_service {
    double rps;
    struct latency latency;              /* count 0 = not known yet */
    const char *rps_from, *latency_from; /* an option or a file; NULL = default, and assumed */
    bool is_measured;                    /* the latency is that of a MetricSeries */
    bool has_bound;                      /* a metric has a bound on the assumed latency */
};

/* A log-normal latency. `from` is NULL if it is assumed. */
void healthy_set_latency(struct healthy_service *h, double median_ms, double p99_ms,
                         const char *from);
/* Fill in what the options leave open. `known` may be NULL. */
void healthy_complete(struct healthy_service *h, const struct known_series *known);
/* Then call this for each metric. It makes an assumed latency fast enough for the bound. */
void healthy_fit(struct healthy_service *h, struct arena *arena, const struct spec *spec,
                 const struct metric_spec *m, const struct document *template);
/* The same for a metric that is known to measure this quantile; 0 = the mean. */
void healthy_fit_bound(struct healthy_service *h, const struct metric_spec *m, double quantile,
                       double unit_ms);

double healthy_latency_ms(const struct healthy_service *h, double quantile);
/* Was the assumed latency made faster to fit a bound? */
bool healthy_is_fitted(const struct healthy_service *h);
/* The one line, without its end. `rates` stands for h->rps where there are several; or NULL. */
void healthy_say(struct strbuf *out, const struct healthy_service *h, const char *rates);

#endif
