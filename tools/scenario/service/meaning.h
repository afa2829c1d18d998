/*
 * tools/scenario/service/meaning.h — what a metric of a Canary means: its query, what that measures, and of
 * which version. Scenarios, sweeps and the page all ask here.
 */
#ifndef COALMINE_SCENARIO_MEANING_H
#define COALMINE_SCENARIO_MEANING_H

#include "adapters/metrics/queries/query_meaning.h"
#include "adapters/yaml/node.h"
#include "engine/spec.h"

/* The range in a tree where the text has {{ interval }}. */
#define MEANING_INTERVAL_MS INT64_C(28508400000)

struct metric_meaning {
    bool is_builtin;
    bool is_cut;         /* it is sent with a comment that hides the rest */
    const char *why_not; /* there is no PromQL to read, and nothing below is set; or NULL */
    const char *query;   /* filled in */
    const char *primary_query; /* the same question about the primary; NULL if it is built in */
    const struct promql_tree *primary_tree; /* NULL if it does not differ from `tree` */
    const struct promql_tree *tree; /* with MEANING_INTERVAL_MS */
    struct query_meaning measures;
    enum query_versions versions;
    ms_t own_window_ms; /* of a range that is written out; 0 = the metric's interval */
};

/*
 * Render and parse a metric's query, and find what it measures and of which version. `template` is
 * the metric's MetricTemplate; NULL if it has none, or if the files lack it.
 */
struct metric_meaning metric_meaning_of(struct arena *arena, const struct spec *spec,
                                        const struct metric_spec *m,
                                        const struct document *template);
/*
 * Check whether `m` is a built-in metric that reads the new pods' counters, with a series for each
 * status that has occurred. For other queries, ask query_has_new_series().
 */
bool metric_reads_new_series(const struct spec *spec, const struct metric_spec *m);

#endif
