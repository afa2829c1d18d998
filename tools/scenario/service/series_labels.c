/*
 * The labels of simulated series (selection.h): those of the MetricSeries, or else those that the
 * query names. The matchers have been applied, so it only matters which series share a value.
 */
#include "adapters/metrics/promql/exporters.h"
#include "adapters/metrics/queries/query_labels.h"
#include "adapters/metrics/queries/statuses.h"
#include "tools/scenario/service/selection.h"

/* How many values of the label pass the selector: 0 = not known, 1, or 2 for several. */
static int count_values(const struct selection *one, const char *label)
{
    const char *const *listed = one->family ? known_values_of(one->family, label) : NULL;
    int count = 0;

    if (promql_fixed_value(one->selector, label))
        return 1;
    for (; listed && *listed && count < 2; listed++) {
        bool passes = true;

        for (const struct promql_matcher *m = one->selector->matchers; m && passes; m = m->next)
            passes = strcmp(m->label, label) != 0 || promql_lets_through(m, *listed);
        count += passes;
    }
    return count;
}

static unsigned splits_of(const struct selections *all, const struct selection *one,
                          const char *label)
{
    const enum label_subject subject = exporter_label_subject(label);
    const int count = count_values(one, label);

    if (promql_lists(all->status_labels, label) || (status_may_be_in(label) && count != 1))
        return SPLIT_STATUS;
    if (subject == LABEL_POD || subject == LABEL_INSTANCE)
        return promql_fixed_value(one->selector, label) ? 0 : SPLIT_VERSION | SPLIT_POD;
    if (subject == LABEL_WORKLOAD || subject == LABEL_APP ||
        promql_lists(all->version_labels, label))
        return SPLIT_VERSION;
    if (subject == LABEL_SERVICE || subject == LABEL_JOB)
        return 0;
    return count > 1 || (count == 0 && subject == LABEL_ROUTE) ? SPLIT_ROUTE : 0;
}

static void add_label(struct arena *arena, const struct promql_tree *query, struct selections *all,
                      struct selection *one, const char *name)
{
    const char *fixed = promql_fixed_value(one->selector, name);
    const enum label_subject subject = exporter_label_subject(name);
    struct series_label *label;

    if (strcmp(name, "le") == 0 || (fixed && !*fixed) ||
        (one->aggregation && !promql_grouping_keeps(one->aggregation, name)) ||
        (label = arena_alloc(arena, sizeof *label)) == NULL)
        return;
    *label = (struct series_label){name, splits_of(all, one, name), one->labels};
    one->labels = label;
    one->splits |= label->splits;
    if (label->splits == 0 && (subject == LABEL_OTHER || subject == LABEL_CALLER) &&
        count_values(one, name) == 0 && query_label_presence(query, name) == PRESENCE_ALWAYS)
        all->doubt = arena_printf(arena,
                                  "it gives a series for each value of the label %s, and "
                                  "no MetricSeries lists those values",
                                  name);
}

void selections_label(struct arena *arena, const struct promql_tree *query, struct selections *all)
{
    const struct promql_label *named = query_named_labels(arena, query);

    for (struct selection *one = all->first; one; one = one->next) {
        one->splits = all->status_labels ? SPLIT_STATUS : 0;
        for (size_t i = 0; one->family && one->family->labels[i]; i++)
            add_label(arena, query, all, one, one->family->labels[i]);
        for (const struct promql_label *l = named; l && !one->family; l = l->next)
            add_label(arena, query, all, one, l->name);
        if (query_name_outcomes(one->selector->name) != QUERY_ALL_REQUESTS)
            one->splits &= ~(unsigned)SPLIT_STATUS;
    }
}
