#include "tools/init/series/store_warnings.h"

#include "adapters/metrics/queries/builtin.h"
#include "adapters/metrics/template/model.h"
#include "adapters/metrics/queries/query_side.h"
#include "adapters/metrics/providers/types.h"
#include "tools/init/series/clusters.h"
#include "tools/init/series/double_scrapes.h"
#include "tools/init/series/renamed_namespace.h"

struct server {
    struct prometheus prometheus;
    struct arena *arena;
};

static const cJSON *ask(void *self, const char *query)
{
    struct server *s = self;
    const char *unused;

    return query ? prometheus_ask(&s->prometheus, s->arena, query, NULL, &unused) : NULL;
}

static const struct promql_tree *first_series(const struct promql_tree *t)
{
    const struct promql_tree *found = NULL;

    if (t && t->kind == PROMQL_SERIES)
        return t->matchers ? t : NULL;
    for (t = t ? t->first : NULL; t && !found; t = t->next)
        found = first_series(t);
    return found;
}

/* Return the text of the query's first selector that has matchers, or NULL. */
static const char *first_selector(struct arena *arena, const char *query)
{
    const struct promql_tree *series = first_series(promql_tree(arena, query, strlen(query)));
    const char *from = series ? query + series->offset : "";
    const char *end = query_find_unquoted(from, "}");

    return *end ? arena_strndup(arena, from, (size_t)(end + 1 - from)) : NULL;
}

/*
 * Return a built-in metric's selector for the primary, or NULL. Between releases, only the primary
 * has series in the Canary's own cluster.
 */
static const char *selector_of_primary(const struct asking *a, const struct metric_spec *m)
{
    const struct metric_model model = metric_model_of(a->arena, a->spec, m);
    const char *query, *unused;

    if (a->spec->in_place || !(metric_is_success_rate(m) || metric_is_duration(m)) ||
        builtin_render_part(builtin_of(a->spec), metric_is_duration(m) ? BUILTIN_DURATION : BUILTIN_RATE,
                            true, &model, a->arena, &query, &unused) != 0)
        return NULL;
    return first_selector(a->arena, query);
}

/* Does the server have the `series` only with their namespace in exported_namespace? */
static bool is_renamed(struct server *s, const char *selector, const char *series)
{
    const char *renamed = renamed_namespace_selector(s->arena, selector);

    return renamed && cJSON_GetArraySize(ask(s, arena_printf(s->arena, "count(%s) unless count(%s)",
                                                             renamed, series))) > 0;
}

size_t store_warnings(struct asking *a, const struct asked *q,
                      const char *ret_texts[STORE_WARNINGS_MAX])
{
    const bool is_answered = q->query && q->verdict <= ASKED_NO_VALUE;
    const char *own = is_answered && metric_type_is_promql(q->source)
                          ? first_selector(a->arena, q->query)
                          : NULL;
    const char *primary = own ? selector_of_primary(a, q->metric) : NULL, *unused;
    struct server server = {{.provider = own ? metric_source_of(a, q->metric, &unused) : NULL,
                             .http = a->http,
                             .clock = a->clock,
                             .at_ms = q->at_ms},
                            a->arena};
    const struct series_source from = {a->arena, ask, &server};
    const char *series = primary ? arena_printf(a->arena, "%s or %s", own, primary) : own;
    struct mixed_clusters mixed;
    struct double_scrapes scrapes;
    size_t count = 0;

    if (!server.prometheus.provider || !series)
        return 0;
    if (q->verdict == ASKED_NO_VALUE && is_renamed(&server, own, series)) {
        ret_texts[0] = RENAMED_NAMESPACE_TEXT;
        return 1;
    }
    mixed = clusters_find_mixed(&from, own, series);
    if (mixed.label)
        ret_texts[count++] = clusters_describe(a->arena, mixed, a->spec, q->metric);
    scrapes = double_scrapes_find(&from, series);
    if (scrapes.labels)
        ret_texts[count++] =
            arena_printf(a->arena,
                         "its pods are scraped twice (the scrapes differ in %s), so a sum counts "
                         "each request twice; " DOUBLE_SCRAPE_CURE,
                         scrapes.labels);
    return arena_failed(a->arena) ? 0 : count;
}
