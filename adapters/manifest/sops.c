#include "adapters/manifest/sops.h"

#include "adapters/base/words.h"
#include "adapters/manifest/annotations.h"

/*
 * Check whether an encrypted value is below `n` on this line, or on any if `line` is 0. `skipped`
 * lists keys that are not searched.
 */
static bool has_value(const struct node *n, uint32_t line, const char *skipped)
{
    for (size_t i = 0; i < node_length(n); i++)
        if (has_value(node_item(n, i), line, skipped))
            return true;
    for (size_t i = 0; i < node_member_count(n); i++) {
        const struct member *m = &n->u.map.members[i];

        if (!part_is_listed(m->key, m->key_len, skipped) && has_value(m->value, line, skipped))
            return true;
    }
    return n && starts_with(node_text(n), SOPS_VALUE) && (line == 0 || n->line == line);
}

bool sops_hides_line(const struct node *root, uint32_t line)
{
    const struct member *own = node_member(root, SOPS_KEY);

    return own && (own->line == line || has_value(root, line, ""));
}

bool sops_hides_object(const struct node *root)
{
    const struct node *notes;

    if (!sops_has_encrypted(root) || !(node_is(node_get(root, "kind"), "Canary") ||
                                       node_is(node_get(root, "kind"), "MetricSeries")))
        return false;
    notes = node_at(root, "metadata", "annotations", NULL);
    for (size_t i = 0; i < node_member_count(notes); i++)
        if (is_policy_annotation(notes->u.map.members[i].key) &&
            has_value(notes->u.map.members[i].value, 0, ""))
            return true;
    return has_value(node_get(root, "metadata"), 0, "annotations labels") ||
           has_value(node_get(root, "spec"), 0,
                     "url metricsServer hosts headers metadata templateVariables");
}

bool sops_hides_name(const struct node *root)
{
    return sops_has_encrypted(root) &&
           (has_value(node_get(root, "kind"), 0, "") ||
            has_value(node_get(root, "metadata"), 0, "annotations labels"));
}

bool sops_hides_kind_of_canary(const struct node *root)
{
    return sops_has_encrypted(root) && has_value(node_get(root, "kind"), 0, "") &&
           node_at(root, "spec", "targetRef", NULL) && node_at(root, "spec", "analysis", NULL);
}
