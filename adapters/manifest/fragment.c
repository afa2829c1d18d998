#include "adapters/manifest/fragment.h"

#include "adapters/base/words.h"

#define WHOLE "a whole Canary, such as the one that `coalmine init` writes"

static bool is_spec(const struct node *n)
{
    return node_member_count(node_get(n, "analysis")) > 0 || node_get(n, "canaryAnalysis") ||
           node_get(n, "targetRef") ||
           (node_member_count(n) == 1 && node_at(n, "service", "port", NULL));
}

/* Does `n` have nothing but lists of an analysis? In a scenario, `metrics` is a map. */
static bool is_analysis(const struct node *n)
{
    static const char *const lists[] = {"metrics", "webhooks", "alerts", "match", NULL};

    for (size_t i = 0; i < node_member_count(n); i++)
        if (n->u.map.members[i].value->kind != NODE_LIST ||
            !is_one_of(n->u.map.members[i].key, lists))
            return false;
    return node_member_count(n) > 0;
}

const char *fragment_hint(const struct node *root)
{
    if (node_get(root, "kind"))
        return NULL;
    if (is_spec(node_get(root, "spec")))
        return "merge it into " WHOLE;
    if (is_spec(root))
        return "put it under `spec` of " WHOLE;
    return is_analysis(root) ? "put it under `spec.analysis` of " WHOLE : NULL;
}
