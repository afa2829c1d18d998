/*
 * Queries of a release in place that select both versions (CM760), or a primary (CM770). Inline
 * queries also wait for the last file, because the Deployment's selector says which labels the
 * versions share.
 */
#include <string.h>

#include "adapters/yaml/node.h"
#include "tools/check/cross/cross.h"
#include "adapters/manifest/annotations.h"
#include "adapters/metrics/queries/query_in_place.h"
#include "tools/check/state.h"

struct deciding_query {
    struct deciding_query *next;
    size_t canary;                       /* index */
    uint32_t template_ns, template_name; /* of its metric; name 0 = it has no MetricTemplate */
    const char *text;                    /* NULL = that of the MetricTemplate */
    struct metric_model model;
    const char *metric, *path;
    uint32_t line, col;
};

/* ---- reading ---- */

static struct metric_model kept_model(struct check *c, const struct canary_view *v,
                                      const struct metric_spec *m)
{
    const struct spec *s = &v->said.spec;
    struct metric_variable *variables =
        arena_alloc(c->keep, (m->variable_count + 1) * sizeof *variables);

    for (uint32_t i = 0; variables && i < m->variable_count; i++)
        variables[i] = (struct metric_variable){check_text(c, "%s", m->variables[i].name),
                                                check_text(c, "%s", m->variables[i].value)};
    return (struct metric_model){.name = check_text(c, "%s", v->name),
                                 .name_space = check_text(c, "%s", v->ns),
                                 .target = check_text(c, "%s", v->target_name),
                                 .service = check_text(c, "%s", s->service_name),
                                 .ingress = check_text(c, "%s", s->ingress_name),
                                 .route = check_text(c, "%s", s->route_name),
                                 .variables = variables,
                                 .variable_count = variables ? m->variable_count : 0};
}

static void add(struct check *c, struct deciding_query q, const char *text, const struct node *at,
                const char *path)
{
    struct deciding_query *kept = at ? arena_alloc(c->keep, sizeof *kept) : NULL;

    if (kept == NULL)
        return;
    q.next = c->cross->deciding;
    q.text = text ? check_text(c, "%s", text) : NULL;
    q.path = path;
    q.line = at->line + c->line_base;
    q.col = at->col;
    *kept = q;
    c->cross->deciding = kept;
}

static void read_metric(struct cross *x, struct check *c, const struct canary_view *v, size_t index)
{
    const struct metric_spec *m = &v->said.spec.analysis.metrics[index];
    const struct node *metric = v->metrics->u.list.items[index];
    const struct node *ref = node_get(metric, "templateRef");
    const struct deciding_query q = {
        .canary = x->canaries.count,
        .template_ns = cross_name(x, node_text(node_get(ref, "namespace"))),
        .template_name = cross_name(x, node_text(node_get(ref, "name"))),
        .model = kept_model(c, v, m),
        .metric = check_text(c, "%.80s", m->name)};
    struct judge_query judged[JUDGE_QUERIES_MAX];

    if (q.template_name)
        add(c, q, NULL, node_get(ref, "name"),
            check_text(c, ".spec.analysis.metrics[%zu].templateRef.name", index));
    if (m->query && *m->query)
        add(c, q, m->query, node_get(metric, "query"),
            check_text(c, ".spec.analysis.metrics[%zu].query", index));
    for (size_t i = 0, count = metric_judge_queries(m, judged); i < count; i++) {
        const char *key = check_text(c, ANNOTATION_PREFIX "%s.%s", judged[i].annotation, m->name);
        const struct node *at = node_at(v->metadata, "annotations", key, NULL);

        if (at || m->series) /* a count that follows from the query has the same selector */
            add(c, q, judged[i].text, at ? at : metric,
                check_text(c, ".metadata.annotations.%s", key));
    }
}

void cross_read_deciding(struct cross *x, struct check *c, const struct canary_view *v)
{
    const struct analysis_spec *a = &v->said.spec.analysis;

    for (size_t i = 0; v->metrics && !v->skip_analysis && i < a->metric_count; i++)
        if (!a->metrics[i].observe_only)
            read_metric(x, c, v, i);
}

/* ---- the rule ---- */

static void check_query(struct pass *p, const struct deciding_query *d)
{
    const struct canary_record *cd = (const struct canary_record *)p->x->canaries.items + d->canary;
    const struct summary *target = cross_meant(p->x, cd, KIND_DEPLOYMENT, cd->ns, cd->target);
    const struct summary *template =
        d->template_name ? cross_meant(p->x, cd, KIND_METRIC_TEMPLATE,
                                       d->template_ns ? d->template_ns : cd->ns, d->template_name)
                         : NULL;
    struct in_place_query q = {.text = d->text,
                               .is_promql = template == NULL || template->source.is_promql,
                               .model = d->model,
                               .selector = target ? cross_selector(target) : NULL};
    enum query_versions versions;

    if (q.text == NULL && template == NULL) {
        check_find_at(p->c, SEVERITY_INFO, CM760, cd->seat.file, d->line, d->col, d->path,
                      "give the file of its MetricTemplate too",
                      check_text(p->c,
                                 "the query of metric %s is not known; the operator refuses one "
                                 "that selects both versions",
                                 d->metric));
        return;
    }
    q.text = q.text ? q.text : template->source.query;
    if (query_in_place_needs_primary(check_scratch(p->c), &q))
        check_find_at(
            p->c, check_rules[CM770].severity, CM770, cd->seat.file, d->line, d->col, d->path,
            q.is_promql
                ? "select the old pods by a label of the Deployment and pod!~\"{{ pods }}\", or use copy mode"
                : "select the old pods as those without {{ hash }}, or use copy mode",
            check_text(
                p->c,
                "the query of metric %s selects %.60s-primary, which does not exist in in-place mode, so that part is always empty",
                d->metric, d->model.target));
    versions = query_in_place(check_scratch(p->c), &q);
    if (versions != QUERY_OF_CANARY)
        check_find_at(p->c,
                      query_in_place_is_refused(versions) ? check_rules[CM760].severity
                                                          : SEVERITY_WARNING,
                      CM760, cd->seat.file, d->line, d->col, d->path, query_in_place_hint(&q),
                      check_text(p->c, "the query of metric %s %s", d->metric,
                                 query_in_place_fault(versions)));
}

void cross_check_deciding(struct pass *p)
{
    for (const struct deciding_query *d = p->x->deciding; d && !p->x->failed; d = d->next) {
        check_query(p, d);
        arena_clear(check_scratch(p->c));
    }
}
