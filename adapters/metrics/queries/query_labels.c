#include "adapters/metrics/queries/query_labels.h"

#include "adapters/base/chars.h"
#include "adapters/base/words.h"
#include "adapters/metrics/promql/exporters.h"
#include "adapters/metrics/queries/statuses.h"

static enum label_presence in_selector(const struct promql_tree *t, const char *label)
{
    for (const struct promql_matcher *m = t->matchers; m; m = m->next)
        if (strcmp(m->label, label) == 0 && !promql_lets_through(m, ""))
            return PRESENCE_ALWAYS;
    /* A recording rule has a colon in its name, and may have summed the pods. */
    return strcmp(label, QUERY_POD_LABEL) == 0 && !strchr(t->name, ':') ? PRESENCE_ALWAYS
                                                                        : PRESENCE_UNKNOWN;
}

static enum label_presence in_call(const struct promql_tree *t, const char *label)
{
    static const char *const unclear[] = {"topk",
                                          "bottomk",
                                          "limitk",
                                          "limit_ratio",
                                          "count_values",
                                          "label_replace",
                                          "label_join",
                                          "absent",
                                          "absent_over_time",
                                          "info",
                                          NULL};
    const struct promql_tree *operand = t->first;
    enum label_presence inner;

    while (operand && operand->type == PROMQL_SCALAR)
        operand = operand->next;
    if (is_one_of(t->name, unclear))
        return PRESENCE_UNKNOWN;
    if (!operand || (t->aggregates && !promql_grouping_keeps(t, label)) ||
        (starts_with(t->name, "histogram_") &&
         (strcmp(label, "le") == 0 || strcmp(label, "vmrange") == 0)))
        return PRESENCE_NEVER;
    inner = query_label_presence(operand, label);
    return t->grouping == PROMQL_BY && inner == PRESENCE_UNKNOWN ? PRESENCE_ALWAYS : inner;
}

static enum label_presence in_operation(const struct promql_tree *t, const char *label)
{
    const struct promql_tree *left = t->first, *right = left->next;
    const enum label_presence own =
        query_label_presence(left->type == PROMQL_SCALAR ? right : left, label);

    if (t->is_partial)
        return PRESENCE_UNKNOWN;
    if (promql_is(t, "or")) {
        const enum label_presence other = query_label_presence(right, label);

        if (own == PRESENCE_UNKNOWN || other == PRESENCE_UNKNOWN)
            return PRESENCE_UNKNOWN;
        return own == other ? own : PRESENCE_MIXED;
    }
    if (promql_is(t, "and") || promql_is(t, "unless"))
        return own;
    return t->paired && !promql_grouping_keeps(t, label) ? PRESENCE_NEVER : own;
}

enum label_presence query_label_presence(const struct promql_tree *t, const char *label)
{
    if (t->type == PROMQL_SCALAR || t->kind == PROMQL_NUMBER)
        return PRESENCE_NEVER;
    if (t->kind == PROMQL_SERIES)
        return in_selector(t, label);
    return t->kind == PROMQL_CALL ? in_call(t, label) : in_operation(t, label);
}

void query_labels_add(struct arena *arena, struct promql_label **list, const char *name)
{
    while (*list && strcmp((*list)->name, name) != 0)
        list = &(*list)->next;
    if (!*list && (*list = arena_alloc(arena, sizeof **list)) != NULL)
        (*list)->name = name;
}

static void add_named(struct arena *arena, const struct promql_tree *t, struct promql_label **list)
{
    for (const struct promql_label *l = t->labels; l && t->grouping == PROMQL_BY; l = l->next)
        query_labels_add(arena, list, l->name);
    for (const struct promql_matcher *m = t->matchers; m; m = m->next)
        query_labels_add(arena, list, m->label);
    for (const struct promql_tree *part = t->first; part; part = part->next)
        add_named(arena, part, list);
}

struct promql_label *query_named_labels(struct arena *arena, const struct promql_tree *t)
{
    struct promql_label *list = NULL;

    add_named(arena, t, &list);
    for (const struct promql_label *l = list; l; l = l->next)
        if (exporter_label_subject(l->name) == LABEL_POD)
            return list;
    query_labels_add(arena, &list, QUERY_POD_LABEL);
    return list;
}

/*
 * May `label` have several values among the series of `t`? `is_grouped` says that `t` is inside a
 * by(…) or on(…) grouping. Outside one, a gauge may well come from a single exporter, so the label
 * of a gauge varies only if a regular expression selects it.
 */
static bool may_vary(const struct promql_tree *t, const char *label, bool is_grouped)
{
    bool varies = t->kind == PROMQL_SERIES && !promql_fixed_value(t, label) &&
                  (is_grouped || (t->range_ms > 0 && strstr(t->name, "request")));

    for (const struct promql_matcher *m = t->matchers; m; m = m->next)
        varies =
            varies || (is_same_text(m->label, label) && *m->op == '=' && !promql_is_literal(m));
    for (const struct promql_tree *part = t->first; part && !varies; part = part->next)
        varies = may_vary(part, label, is_grouped || t->grouping == PROMQL_BY);
    return varies;
}

const char *query_splitting_label(struct arena *arena, const struct promql_tree *t)
{
    for (const struct promql_label *l = query_named_labels(arena, t); l; l = l->next) {
        const enum label_subject subject = exporter_label_subject(l->name);
        const enum label_presence presence = query_label_presence(t, l->name);
        const bool has_many_values = subject == LABEL_POD || subject == LABEL_INSTANCE ||
                                     subject == LABEL_ROUTE || status_may_be_in(l->name);

        if (presence == PRESENCE_ALWAYS && has_many_values && may_vary(t, l->name, false))
            return l->name;
        if (presence == PRESENCE_MIXED && promql_is(t, "or") && !t->paired)
            return l->name;
    }
    return NULL;
}

/*
 * Check whether the selector `t` has a series for each pod of an app. That is so for a range over a
 * counter, and for the series of a language's runtime. Other gauges may come from one exporter.
 */
static bool is_of_each_pod(const struct promql_tree *t)
{
    static const char runtimes[] = "process go jvm nodejs python dotnet";

    for (const struct promql_matcher *m = t->matchers; m; m = m->next) {
        const enum label_subject subject = exporter_label_subject(m->label);

        if ((subject == LABEL_POD || subject == LABEL_INSTANCE) && promql_fixed_value(t, m->label))
            return false;
    }
    if (!promql_fixed_value(t, "app") && !promql_fixed_value(t, "app_kubernetes_io_name"))
        return false;
    return (t->range_ms > 0 && ends_with(t->name, "_total")) ||
           part_is_listed(t->name, strcspn(t->name, "_"), runtimes);
}

bool query_keeps_pods_of_app(const struct promql_tree *t)
{
    if (t->aggregates || query_label_presence(t, QUERY_POD_LABEL) != PRESENCE_ALWAYS)
        return false;
    if (t->kind == PROMQL_SERIES)
        return is_of_each_pod(t);
    for (const struct promql_tree *part = t->first; part; part = part->next)
        if (query_keeps_pods_of_app(part))
            return true;
    return false;
}
