#include "adapters/manifest/labels.h"

#include "adapters/base/words.h"

static const char *const version_labels[] = {"app", "name", "app.kubernetes.io/name", NULL};

struct label_selector label_selector_of(const struct node *selector)
{
    return (struct label_selector){node_get(selector, "matchLabels"),
                                   node_get(selector, "matchExpressions")};
}

size_t label_term_count(struct label_selector s)
{
    return node_member_count(s.labels) + node_length(s.expressions);
}

static struct label_term term_of_expression(const struct node *expression)
{
    const struct node *operation = node_get(expression, "operator");
    const struct node *values = node_get(expression, "values");

    return (struct label_term){node_text(node_get(expression, "key")),
                               node_length(values) > 0 ? values : NULL,
                               node_is(operation, "NotIn") || node_is(operation, "DoesNotExist")};
}

struct label_term label_term_at(struct label_selector s, size_t index)
{
    const size_t label_count = node_member_count(s.labels);

    if (index >= label_count)
        return term_of_expression(node_item(s.expressions, index - label_count));
    return (struct label_term){s.labels->u.map.members[index].key,
                               s.labels->u.map.members[index].value, false};
}

const char *label_term_value(struct label_term t, size_t index)
{
    const bool is_single = index == 0 && node_length(t.values) == 0;
    const struct node *value = is_single ? t.values : node_item(t.values, index);

    return value ? or_default(node_scalar(value), "") : NULL;
}

bool label_term_holds(struct label_term t, const char *value)
{
    bool has = value && !t.values;
    const char *wanted;

    for (size_t i = 0; value && !has && (wanted = label_term_value(t, i)); i++)
        has = strcmp(value, wanted) == 0;
    return has != t.is_negated;
}

bool label_selector_matches(struct label_selector s, const struct node *labels)
{
    for (size_t i = 0; i < label_term_count(s); i++) {
        const struct label_term t = label_term_at(s, i);

        if (!label_term_holds(t, node_scalar(node_get(labels, t.key))))
            return false;
    }
    return true;
}

bool labels_include(const struct node *labels, const struct node *wanted)
{
    return label_selector_matches((struct label_selector){.labels = wanted}, labels);
}

bool service_selects(const struct node *selector, const struct node *labels)
{
    return node_member_count(selector) > 0 && labels_include(labels, selector);
}

bool is_version_label(const char *key)
{
    return is_one_of(key, version_labels);
}

const char *version_label_of(const struct node *labels)
{
    const char *const *key = version_labels;

    while (*key && !node_scalar(node_get(labels, *key)))
        key++;
    return *key;
}
