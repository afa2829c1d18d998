/* What the name of a series says about its contents (selection.h). */
#include "adapters/base/chars.h"
#include "adapters/base/words.h"
#include "adapters/metrics/promql/exporters.h"
#include "adapters/metrics/queries/statuses.h"
#include "engine/num.h"
#include "tools/scenario/service/selection.h"

static bool has_any(const char *name, const char *const *words)
{
    while (*words && !query_name_has(name, *words))
        words++;
    return *words != NULL;
}

bool selector_has_status(const struct promql_tree *selector, bool of_http_only)
{
    for (const struct promql_matcher *m = selector->matchers; m; m = m->next)
        if (!(of_http_only && query_name_has(m->label, "grpc")) &&
            status_of_selector(selector, m->label, NULL).is_known)
            return true;
    return false;
}

void selection_read_form(struct selection *one, bool in_histogram)
{
    const char *name = one->selector->name;

    one->form = ends_with(name, "_bucket") ? SERIES_BUCKETS
                : ends_with(name, "_sum")  ? SERIES_SUM
                : in_histogram && !ends_with(name, "_count") && !ends_with(name, "_total")
                    ? SERIES_NATIVE
                    : SERIES_COUNT;
    for (const struct promql_matcher *m = one->selector->matchers; m; m = m->next)
        if (is_same_text(m->label, "quantile") && one->selector->range_ms == 0 &&
            num_parse(m->value, strlen(m->value), &one->quantile))
            one->form = SERIES_SUMMARY;
}

static bool counts_same_as_status(const struct promql_tree *t, const char *name)
{
    bool found =
        t->kind == PROMQL_SERIES && is_same_text(t->name, name) && selector_has_status(t, false);

    for (const struct promql_tree *part = t->first; part && !found; part = part->next)
        found = counts_same_as_status(part, name);
    return found;
}

static bool resembles_known_name(const struct known_series *known, const char *name)
{
    return known && (strstr(name, "request") || strstr(name, "response")) &&
           nearest_name(name, strlen(name), known->names);
}

/* Guess whether a series counts or times requests. Only its name can tell, so in doubt say no. */
bool selection_is_about_requests(const struct selection *one, const struct metric_meaning *meaning,
                                 const struct known_series *known)
{
    /* clang-format off */
    static const char *const others[] = {
        "byte", "size", "cpu", "memory", "gc", "db", "sql", "queue", "cache", "client", "outgoing",
        "outbound", "retry", "retries", "connection", "kube", "network", "fs", "oom", NULL};
    static const char *const ends[] = {
        "requests_total", "request_total", "responses_total", "response_total", "requests",
        "request_count", "requests_count", "_rq", "_rq_total", "handled_total", NULL};
    static const char *const of_requests[] = {"request", "response", "http", "rpc", "rq", NULL};
    /* clang-format on */
    const char *name = one->selector->name;

    if (exporter_of_series(name))
        return true;
    if (has_any(name, others) || ends_with(name, "seconds_total") ||
        (one->form != SERIES_COUNT && !query_name_is_about_time(name) &&
         !(one->form == SERIES_NATIVE && has_any(name, of_requests))))
        return false;
    for (size_t i = 0; ends[i]; i++)
        if (ends_with(name, ends[i]))
            return true;
    return meaning->measures.kind != QUERY_OTHER || resembles_known_name(known, name) ||
           counts_same_as_status(meaning->tree, name) ||
           (query_name_is_about_time(name) && has_any(name, of_requests));
}
