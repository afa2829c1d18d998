/* Labels that leave a query without a value (CM418), or with several (CM419). */
#include "adapters/metrics/queries/query_labels.h"
#include "tools/check/internal.h"

/*
 * Check whether `t` is a binary operator whose sides differ in having `label`. An operator pairs
 * only the series that have the same labels.
 */
static bool cannot_pair(const struct promql_tree *t, const char *label)
{
    enum label_presence left, right;

    if (t->kind != PROMQL_BINARY || !t->first || !t->first->next || promql_is(t, "or") ||
        promql_is(t, "unless") || t->first->type != PROMQL_VECTOR ||
        t->first->next->type != PROMQL_VECTOR || (t->paired && !promql_grouping_keeps(t, label)))
        return false;
    left = query_label_presence(t->first, label);
    right = query_label_presence(t->first->next, label);
    return left != PRESENCE_UNKNOWN && left != right &&
           (right == PRESENCE_ALWAYS || right == PRESENCE_NEVER);
}

static const struct promql_tree *first_unpaired(const struct promql_tree *t, const char *label)
{
    const struct promql_tree *found = NULL;

    for (const struct promql_tree *part = t->first; part && !found; part = part->next)
        found = first_unpaired(part, label);
    return !found && cannot_pair(t, label) ? t : found;
}

bool rules_pairing(struct check *c, const struct node *query, const char *path,
                   const struct promql_tree *t)
{
    for (const struct promql_label *l = query_named_labels(check_scratch(c), t); l; l = l->next) {
        const struct promql_tree *part = first_unpaired(t, l->name);
        struct node place;

        if (!part)
            continue;
        place = check_in_query(c, query, part->offset);
        check_find(c, CM418, &place, path, "write sum(…) without by(…) on both sides",
                   query_label_presence(part->first, l->name) == PRESENCE_MIXED
                       ? "only one side of 'or' has the label '%.40s', so '%s' cannot pair it"
                       : "only one side has the label '%.40s', so '%s' never has a value",
                   l->name, part->name);
        return true;
    }
    return false;
}

void rules_one_series(struct check *c, const struct node *query, const char *path,
                      const struct promql_tree *t)
{
    const char *label = query_splitting_label(check_scratch(c), t);

    if (!label && query_keeps_pods_of_app(t))
        label = QUERY_POD_LABEL;
    if (label)
        check_find(c, CM419, query, path, QUERY_SPLIT_HINT, QUERY_SPLIT_TEXT, label);
}
