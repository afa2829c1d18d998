#include "tools/compare/diff_metrics.h"

#include "adapters/base/words.h"
#include "tools/whatif/usual.h"

static const struct analysis_spec *analysis_of(const struct whatif_setup *s)
{
    return &s->source.canary.spec.analysis;
}

const struct metric_spec *metrics_counterpart(const struct whatif_setup *own, uint32_t index,
                                              const struct whatif_setup *other)
{
    const struct analysis_spec *a = analysis_of(other);
    const char *name = analysis_of(own)->metrics[index].name;
    const struct metric_spec *same = NULL;

    for (uint32_t i = 0; i < a->metric_count; i++)
        if (strcmp(a->metrics[i].name, name) == 0 && (!same || i == index))
            same = &a->metrics[i];
    return same && !same->observe_only ? same : NULL;
}

bool metrics_allows_more(const struct metric_spec *was, const struct metric_spec *is)
{
    struct threshold_range x, y = {0};

    metric_bounds(was, &x);
    if (is)
        metric_bounds(is, &y);
    return (x.has_max && (!y.has_max || y.max > x.max)) ||
           (x.has_min && (!y.has_min || y.min < x.min));
}

const struct metric_spec *metrics_find_unpaired(const struct whatif_setup *own,
                                                const struct whatif_setup *other)
{
    const struct analysis_spec *a = analysis_of(own);

    for (uint32_t i = 0; i < a->metric_count; i++)
        if (!a->metrics[i].observe_only && !metrics_counterpart(own, i, other))
            return &a->metrics[i];
    return NULL;
}

static bool has_same_test(const struct judge_spec *a, const struct judge_spec *b)
{
    return a->kind == b->kind && a->k == b->k && a->n == b->n && a->min_samples == b->min_samples &&
           a->disaster == b->disaster && a->excused_by_primary == b->excused_by_primary;
}

const struct metric_spec *metrics_find_unmeasured(const struct whatif_setup *before,
                                                  const struct whatif_setup *after)
{
    const struct analysis_spec *a = analysis_of(after);

    for (uint32_t i = 0; i < a->metric_count; i++) {
        const struct metric_spec *m = &a->metrics[i];
        const struct metric_spec *old = before ? metrics_counterpart(after, i, before) : NULL;

        if (m->observe_only || usual_is_known(after, i) ||
            (!before && usual_counts_only_4xx(after, m->name)))
            continue;
        if (!old || metrics_allows_more(m, old) || !has_same_test(&old->judge, &m->judge))
            return m;
    }
    return NULL;
}

/* Return the query of a metric, or NULL if it is built in or cannot be evaluated. */
static const char *query_of(const struct whatif_setup *s, const char *name)
{
    const struct whatif_metric *m = whatif_find_metric(&s->metrics, &s->source.canary.spec, name);

    return m && !m->why_not ? m->query : NULL;
}

const struct metric_spec *metrics_find_changed_query(const struct whatif_setup *before,
                                                     const struct whatif_setup *after)
{
    const struct analysis_spec *a = analysis_of(after);

    for (uint32_t i = 0; i < a->metric_count; i++) {
        const char *name = a->metrics[i].name, *query = query_of(after, name);

        if (query && metrics_counterpart(after, i, before) &&
            !is_same_text(query, query_of(before, name)))
            return &a->metrics[i];
    }
    return NULL;
}
