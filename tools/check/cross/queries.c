/* The queries of a Canary as the operator fills them in, each alone and all together: CM313, CM401. */
#include "adapters/manifest/protocol.h"
#include "adapters/metrics/template.h"
#include "tools/check/cross/cross.h"
#include "tools/check/grpc.h"

/* A tick begins no query once it holds 4 MiB. It fills in that of a judge several times. */
enum { TICK_BYTES = (4 << 20) + TEMPLATE_OUTPUT_MAX, SAFE_BYTES = 1 << 20 };

void cross_read_queries(struct check *c, const struct canary_view *v, struct canary_record *cd)
{
    const struct analysis_spec *analysis = &v->said.spec.analysis;
    const char *unused;

    cd->serves_grpc = canary_serves_grpc(v->root);
    cd->has_many_metrics = analysis->metric_count > SAFE_BYTES / TEMPLATE_OUTPUT_MAX;
    for (uint32_t i = 0; cd->has_many_metrics && i < analysis->metric_count; i++) {
        const struct node *metric = node_item(v->metrics, i);
        const char *query = node_text(node_get(metric, "query"));

        if (*query && !node_get(metric, "templateRef") && cd->inline_bytes <= TICK_BYTES)
            cd->inline_bytes += (uint32_t)check_filled_length(
                c, query, node_get(metric, "templateVariables"), &unused);
    }
}

static size_t check_template(struct pass *p, const struct canary_record *cd, const struct ref *r)
{
    const struct node *given = node_get(r->metric, "templateVariables");
    const struct summary *o = given || cd->has_many_metrics
                                  ? cross_meant(p->x, cd, KIND_METRIC_TEMPLATE, r->ns, r->name)
                                  : NULL;
    const char *why = NULL;
    const size_t len = o ? check_filled_length(p->c, o->source.query, given, &why) : 0;

    if (why)
        check_find_at(p->c, check_rules[CM401].severity, CM401, cd->seat.file, r->line, r->col,
                      check_text(p->c, ".spec.analysis.metrics[%u].templateVariables", r->index),
                      NULL,
                      check_text(p->c, "MetricTemplate %s fails with these variables: %s",
                                 cross_text(p->x, r->name), why));
    return len;
}

static void check_grpc(struct pass *p, const struct canary_record *cd, const struct ref *r)
{
    const struct summary *o = cross_meant(p->x, cd, KIND_METRIC_TEMPLATE, r->ns, r->name);

    if (o && o->source.has_only_http_status)
        check_find_at(
            p->c, check_rules[CM313].severity, CM313, cd->seat.file, r->line, r->col,
            check_text(p->c, ".spec.analysis.metrics[%u].templateRef", r->index), HTTP_STATUS_HINT,
            check_text(p->c, "MetricTemplate %s " HTTP_STATUS_TEXT, cross_text(p->x, r->name)));
}

void cross_check_queries(struct pass *p, const struct canary_record *cd)
{
    const struct ref *refs = p->x->refs.items;
    size_t bytes = cd->inline_bytes;

    for (uint32_t i = cd->refs; i < cd->refs + cd->ref_count && bytes <= TICK_BYTES; i++)
        if (refs[i].kind == REF_TEMPLATE && p->have[KIND_METRIC_TEMPLATE]) {
            bytes += check_template(p, cd, &refs[i]);
            if (cd->serves_grpc)
                check_grpc(p, cd, &refs[i]);
        }
    if (bytes > SAFE_BYTES)
        check_find_at(p->c, bytes > TICK_BYTES ? SEVERITY_ERROR : SEVERITY_WARNING, CM401,
                      cd->seat.file, cd->line, cd->col, ".spec.analysis.metrics",
                      "keep them below 1 MiB",
                      bytes > TICK_BYTES
                          ? "the queries take over 4 MiB together, so every check fails"
                          : "the queries take over 1 MiB together, so checks may fail");
}
