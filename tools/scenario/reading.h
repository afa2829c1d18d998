/* tools/scenario/reading.h — where each metric of a scenario's Canary gets its values. */
#ifndef COALMINE_SCENARIO_READING_H
#define COALMINE_SCENARIO_READING_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

struct document;

enum latency_response {
    LATENCY_MOVES,
    LATENCY_STAYS,    /* the value is the same for a slower version */
    LATENCY_INVERTED, /* only slower versions pass */
};

struct latency;

struct metric_reading {
    const char *name;
    enum {
        READ_BUILTIN,      /* from the model; healthy if there is none */
        READ_EVALUATED,    /* its query is evaluated on the model's series */
        READ_NAMED_SOURCE, /* from the source that the scenario names */
        READ_ASSUMED,      /* it cannot be judged, and passes */
    } how;
    const char *why; /* READ_ASSUMED: the reason */
    bool has_query;  /* of the user's own */
    bool lacks_template;
    bool assumes_requests; /* its judge counts requests, and the scenario has no model of them */
    const struct document *template; /* or NULL */
    const char *idle_words;          /* see struct selections */
    /* READ_ASSUMED: what it is meant for, and what it may notice in a cluster. */
    bool is_for_errors, may_see_errors, may_see_latency;
    /* READ_EVALUATED; each text may be NULL. */
    const char *doubt;             /* why a cluster may answer differently */
    const char *fault;             /* what may explain a wrong verdict */
    enum latency_response latency; /* only with scenario_options.assume */
    bool mixes_versions;           /* no selector has the new version alone */
    int64_t own_window_ms;         /* 0 = the metric's interval */
    /* What it is meant to see, whether its query does or not. False unless the model feeds it. */
    bool sees_errors, sees_latency;
    bool sees_mean;         /* of the latency, and no percentile */
    bool sees_other_status; /* it picks requests by their status, and treats 500 as it does 200 */
};

/*
 * Check whether the metric is certainly at fault when a healthy release has `value` beyond its
 * bounds. Otherwise the cause may be the assumed latency, or a kind of request that the assumed
 * traffic lacks. `stated` is NULL if the latency is assumed.
 */
bool reading_is_to_blame(const struct metric_reading *m, const struct latency *stated, double value,
                         bool is_too_high);

struct metric_readings {
    struct metric_reading *items; /* in the order of the Canary's metrics */
    size_t count;
    const char *assumption; /* what the evaluated queries took for granted, in one line; or NULL */
    const char *series_file; /* of the Canary's MetricSeries; or NULL */
};

#endif
