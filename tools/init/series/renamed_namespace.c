#include "tools/init/series/renamed_namespace.h"

#include "adapters/base/words.h"
#include "adapters/metrics/promql/promql_tree.h"

const char *renamed_namespace_selector(struct arena *arena, const char *selector)
{
    const struct promql_tree *t = starts_with(selector, "nginx_ingress_")
                                      ? promql_tree(arena, selector, strlen(selector))
                                      : NULL;
    const char *ns = t ? promql_fixed_value(t, "namespace") : NULL;

    if (ns == NULL || strpbrk(ns, "\"\\\n"))
        return NULL;
    return arena_printf(arena, "%s{exported_namespace=\"%s\",namespace!=\"%s\"}", t->name, ns, ns);
}
