/*
 * tools/init/series/counters.h — find the series in which an application counts its own requests.
 */
#ifndef COALMINE_INIT_COUNTERS_H
#define COALMINE_INIT_COUNTERS_H

#include "tools/init/app.h"

/* The usual labels that name a pod, for `by (…)`. */
#define POD_LABELS "pod, " LIBRARY_POD ", k8s_pod_name, exported_pod, pod_name"

/* Questions to Prometheus about one application. After a failure, nothing more is asked. */
struct init_search {
    const struct app *app;
    struct prometheus *server;
    const char *ns;        /* of the application; NULL until the files or the series tell */
    const char *error;     /* of the server, or NULL */
    int status;            /* with which the last query that failed was answered; 0 = it was not */
    bool saw_pods;         /* Prometheus has some series that its pods export */
    bool saw_target_info;  /* OpenTelemetry's series with the attributes of its pods */
    bool keeps_probes;     /* the matchers of the counters that are found leave no path out */
    unsigned busy_probes;  /* a bit for each probed path that users call too */
    struct search_gaps gaps;
    const char *no_unit;   /* a duration whose name does not tell its unit; or NULL */
    const char *histogram; /* the stem of a series with buckets; or NULL */
    const char *up;        /* the selector of its pods' series `up`; or NULL */
    bool saw_namesakes; /* such pods run in several namespaces, and nobody has said which counts */
};

/*
 * Run a query template with `window` as its interval, and return its series. Returns NULL after a
 * failure, or if the server refuses this query. The search survives refusals, and keeps the reason
 * for the first in s->gaps.
 */
const cJSON *search_ask(struct init_search *s, const char *query, const char *window);
/*
 * Run a query template with `window` as its interval, and read its first series' value. Returns
 * false if there is none.
 */
bool search_value(struct init_search *s, const char *query, const char *window, double *ret_value);
/*
 * Run a range query, with its step as the interval. The large answer is allocated in `arena`.
 * Returns NULL if the query fails or is refused.
 */
const cJSON *search_ask_range(struct init_search *s, struct arena *arena, const char *query,
                              const struct metric_range *range);
/*
 * Run a range query over up to a week. After a refusal or a timeout, retry with a later start, down
 * to the last hour. Later queries keep to the length that has worked, which s->gaps records.
 */
const cJSON *search_try_range(struct init_search *s, struct arena *arena, const char *query,
                              const struct metric_range *range);
/*
 * Query `week`, or as much of its end as the server allows, and store the first series' value at
 * each step, or -1 where there is none. Returns whether the server has answered.
 */
bool search_week(struct init_search *s, const char *query, const struct metric_range *week,
                 double *ret_values);
/* Return a copy of `r` with the matchers of the pods that serve today. */
struct requests search_trial_of(const struct requests *r);
/*
 * Record for the summary which five-minute slots were ignored as rare incidents when a bound was
 * chosen. `is_rare` covers the week's last `count` slots.
 */
void search_note_rare(struct init_search *s, const bool *is_rare, size_t count);

enum { COUNTERS_MAX = 12 };

struct counters {
    struct requests items[COUNTERS_MAX]; /* the most promising first */
    size_t count;
    size_t own_count; /* the items after these come from sidecars and recording rules */
    struct requests without_status; /* the first that has no label for the status, if any */
};
void counters_find(struct init_search *s, struct counters *ret_counters);
/*
 * Return the selector of a request counter whose series name the application's Service and no pod;
 * or NULL.
 */
const char *counters_without_pod(struct init_search *s);
/* Return the name of a Prometheus job whose scrapes of the application all fail, or NULL. */
const char *counters_failing_job(struct init_search *s);

#endif
