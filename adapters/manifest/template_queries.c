#include "adapters/manifest/template_queries.h"

#include "adapters/base/json_build.h"
#include "adapters/base/words.h"
#include "adapters/manifest/defaults.h"
#include "adapters/metrics/providers/types.h"
#include "engine/release.h"

/* Put a copy of `t` before t.next. Without memory, the list stays as it was. */
static const struct template_query *prepend(struct arena *arena, struct template_query t)
{
    struct template_query *copy = arena_alloc(arena, sizeof *copy);

    if (copy == nullptr)
        return t.next;
    *copy = (struct template_query){arena_strdup(arena, t.ns), arena_strdup(arena, t.name),
                                    t.promql ? arena_strdup(arena, t.promql) : nullptr, t.next};
    return copy->ns && copy->name ? copy : t.next;
}

static const char *promql_of(const struct node *template)
{
    const struct node *spec = node_get(template, "spec");

    return metric_type_is_promql(node_text(node_at(spec, "provider", "type", nullptr)))
               ? node_text(node_get(spec, "query"))
               : nullptr;
}

const struct template_query *template_queries_find(struct arena *arena, const struct node *canary,
                                                   struct template_finder finder)
{
    const struct node *metrics =
        node_get(canary_analysis(node_get(canary, "spec"), nullptr), "metrics");
    const size_t count = metrics && metrics->kind == NODE_LIST ? metrics->u.list.count : 0;
    const struct template_query *all = nullptr;

    for (size_t i = 0; i < count && i < JUDGED_METRICS_MAX; i++) {
        const struct node *ref = node_get(metrics->u.list.items[i], "templateRef");
        const char *ns = node_text(node_get(ref, "namespace"));
        const char *name = node_text(node_get(ref, "name"));
        const struct node *template = *name ? finder.find(finder.ctx, ns, name) : nullptr;

        if (template)
            all = prepend(arena, (struct template_query){ns, name, promql_of(template), all});
    }
    return all;
}

cJSON *template_queries_to_json(const struct template_query *all)
{
    cJSON *list = all ? build_list(nullptr) : nullptr;

    for (const struct template_query *t = all; t; t = t->next)
        build_append(list, build_object("namespace", build_str(t->ns), "name", build_str(t->name),
                                      "promql", build_str(t->promql), nullptr));
    return list;
}

const struct template_query *template_queries_from_json(struct arena *arena, const cJSON *list)
{
    const struct template_query *all = nullptr;

    for (const cJSON *t = cJSON_IsArray(list) ? list->child : nullptr; t; t = t->next)
        all = prepend(arena,
                      (struct template_query){json_text(t, "namespace"), json_text(t, "name"),
                                              json_str(t, "promql"), all});
    return all;
}

struct query_count metric_count_of(struct arena *arena, const struct spec *spec,
                                   const struct metric_spec *m,
                                   const struct template_query *templates)
{
    const bool is_inline = m->query && *m->query && !m->series;
    const struct template_query *t = templates;

    if (!is_inline && !m->template_name)
        return (struct query_count){};
    if (metric_is_success_rate(m) || metric_is_duration(m) || (is_inline && m->template_name))
        return (struct query_count){.why_not = "its metric runs a second query"};
    if (is_inline)
        return query_count_of(arena, m->query, m);
    while (t && (strcmp(t->name, m->template_name) != 0 ||
                 strcmp(or_default(t->ns, spec->ns), m->template_namespace) != 0))
        t = t->next;
    if (t == nullptr)
        return (struct query_count){};
    return t->promql ? query_count_of(arena, t->promql, m)
                     : (struct query_count){.why_not = "it is not PromQL"};
}
