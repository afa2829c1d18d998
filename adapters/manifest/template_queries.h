/*
 * adapters/manifest/template_queries.h — the queries of the MetricTemplates that a Canary names.
 *
 * A template's query decides whether its metric has a count, and so how the engine judges it.
 * Whoever reads a Canary to run, simulate or prove it passes these queries in canary_options.
 */
#ifndef COALMINE_MANIFEST_TEMPLATE_QUERIES_H
#define COALMINE_MANIFEST_TEMPLATE_QUERIES_H

#include "adapters/base/json.h"
#include "adapters/metrics/queries/query_count.h"
#include "adapters/yaml/node.h"

/* A list with the templates that were found. NULL is the empty list. */
struct template_query {
    const char *ns, *name; /* as templateRef has them; "" = the Canary's namespace */
    const char *promql;    /* as written; NULL = its provider has another language */
    const struct template_query *next;
};

struct template_finder {
    /* Return the root of that MetricTemplate, or NULL. `ns` is "" for the Canary's namespace. */
    const struct node *(*find)(void *ctx, const char *ns, const char *name);
    void *ctx;
};
/* Find the templates of the Canary with the root `canary`, and copy their queries into `arena`. */
const struct template_query *template_queries_find(struct arena *arena, const struct node *canary,
                                                   struct template_finder finder);

/* A flight record keeps the list in this member of its Canary. */
#define RECORDED_TEMPLATES "templates"
/* Returns NULL if the list is empty. The caller frees the result. */
cJSON *template_queries_to_json(const struct template_query *all);
const struct template_query *template_queries_from_json(struct arena *arena, const cJSON *list);

/*
 * Derive the count of a metric from its own query, which is inline or in one of `templates`. Both
 * `query` and `why_not` are NULL if the metric is built in, or its template was not found.
 */
struct query_count metric_count_of(struct arena *arena, const struct spec *spec,
                                   const struct metric_spec *m,
                                   const struct template_query *templates);

#endif
