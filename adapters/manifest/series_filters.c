#include "adapters/manifest/series_filters.h"

#include <string.h>

#include "adapters/base/words.h"
#include "adapters/metrics/queries/statuses.h"

static bool is_only(const struct promql_matcher *m)
{
    return strcmp(m->op, "=~") == 0;
}

static bool repeats_only(const struct promql_matcher *m)
{
    for (const struct promql_matcher *other = m->next; other; other = other->next)
        if (is_only(m) && is_only(other) && strcmp(m->label, other->label) == 0)
            return true;
    return false;
}

/*
 * If the filter `m` excludes status codes that a metric needs, describe those requests, as in "the
 * requests that fail". Otherwise return NULL.
 */
static const char *hidden_status(const struct series_filters *all, struct promql_matcher m,
                                 const struct spec *s)
{
    static const char *const refusals[] = {"400", "401", "403", "404", NULL};
    const struct promql_tree selector = {.kind = PROMQL_SERIES, .name = "", .matchers = &m};
    struct status_reading kept;

    m.next = NULL;
    if (is_same_text(m.label, all->status))
        m.label = all->usual_status;
    kept = status_of_selector(&selector, m.label, NULL);
    for (uint32_t i = 0; kept.is_known && i < s->analysis.metric_count; i++) {
        const struct metric_spec *metric = &s->analysis.metrics[i];

        if (metric_is_success_rate(metric) && !(kept.outcomes & QUERY_FAILED))
            return "the requests that fail";
        if (metric_is_success_rate(metric) && !(kept.outcomes & QUERY_SUCCEEDED))
            return "the requests that succeed";
        if (metric->is_refusal_rate && promql_lets_through(&m, "200") &&
            promql_passing(&m, refusals) == 0)
            return "the requests that get a 4xx";
    }
    return NULL;
}

static bool keeps_name(struct arena *arena, const struct promql_matcher *m, const struct spec *s,
                       const char *suffix)
{
    return promql_lets_through(m,
                               or_default(arena_printf(arena, "%s%s", s->target_name, suffix), ""));
}

static bool hides_new_version(struct arena *arena, const struct series_filters *all,
                              const struct promql_matcher *m, const struct spec *s)
{
    if (is_same_text(m->label, all->pod))
        return !keeps_name(arena, m, s, s->runs_per_node ? "-x7k2p" : "-6d4b7c9f8-x7k2p");
    /* A value such as *-primary may mean a cluster or a caller. */
    return is_only(m) && starts_with(m->value, s->target_name) &&
           keeps_name(arena, m, s, "-primary") && !keeps_name(arena, m, s, "") &&
           !keeps_name(arena, m, s, "-canary");
}

static const char *hidden_by(struct arena *arena, const struct series_filters *all,
                             const struct promql_matcher *m, const struct spec *s)
{
    if (!is_only(m) && !promql_lets_through(m, "")) /* no value is empty, so it has a lone star */
        return "every request";
    if (!is_only(m) && !promql_lets_through(m, "/") && !promql_lets_through(m, "/any/path"))
        return "every path, because * stands for any text";
    if (hides_new_version(arena, all, m, s))
        return "the new version";
    return hidden_status(all, *m, s);
}

void series_filters_check(const struct annotation *a, const struct series_filters *all,
                          const struct spec *s)
{
    for (const struct promql_matcher *m = all->first; m; m = m->next) {
        const char *word = is_only(m) ? "only" : "ignore";
        const char *hidden = hidden_by(a->reader->arena, all, m, s);

        if (repeats_only(m))
            annotation_wrong(a, "separate its values by commas", "only.%.100s= is given twice",
                             m->label);
        else if (is_same_text(m->label, all->ns))
            annotation_wrong(a, "leave it out, or add namespace=none",
                             "%s.%.100s= filters a label that must hold the Canary's namespace",
                             word, m->label);
        else if (hidden)
            annotation_wrong(a, "remove that word, or change its values",
                             "%s.%.100s= leaves out %s", word, m->label, hidden);
    }
}
