/* What follows if a MetricTemplate has no count of requests: CM204, CM312 and CM319. */
#include "adapters/manifest/judge_spec.h"
#include "adapters/manifest/template_queries.h"
#include "engine/counted.h"
#include "engine/judge.h"
#include "tools/check/cross/cross.h"
#include "tools/check/state.h"

#define COUNT_HINT                                                                                 \
    "write a share, a percentile or a mean of requests over [{{ interval }}], or count them in "   \
    "the annotation " JUDGE_ANNOTATIONS "-requests.%s"

void cross_read_count(const struct canary_view *v, const struct metric_spec *m, struct ref *r)
{
    const bool runs_only_template =
        metric_checks(m) == (METRIC_CHECKS_KNOWN | 1u << METRIC_TEMPLATE);

    r->needs_count =
        runs_only_template && !m->judge_requests && (judge_inputs(&m->judge) & INPUT_REQUESTS) != 0;
    r->has_count_query = m->judge_requests != nullptr;
    r->awaits_count = check_awaits_count(v, m);
    r->burst = check_burst_of(v, m);
}

static struct query_count count_of(struct pass *p, const struct ref *r, const struct summary *o)
{
    const struct node *variables = node_get(r->metric, "templateVariables");
    const size_t count = node_member_count(variables);
    struct pair *pairs = arena_alloc(check_scratch(p->c), (count + 1) * sizeof *pairs);
    const struct template_query template = {"", "", o->source.is_promql ? o->source.query : nullptr,
                                            nullptr};

    for (size_t i = 0; pairs && i < count; i++)
        pairs[i] = (struct pair){variables->u.map.members[i].key,
                                 node_text(variables->u.map.members[i].value)};
    return metric_count_of(check_scratch(p->c), &(struct spec){.ns = ""},
                           &(struct metric_spec){.name = "",
                                                 .template_name = "",
                                                 .template_namespace = "",
                                                 .variables = pairs,
                                                 .variable_count = pairs ? (uint32_t)count : 0},
                           &template);
}

static void report(struct pass *p, const struct canary_record *cd, const struct ref *r,
                   enum rule_id rule, const char *hint, const char *what)
{
    check_find_at(p->c, check_rules[rule].severity, rule, cd->seat.file, r->line, r->col,
                  check_text(p->c, ".spec.analysis.metrics[%u].templateRef", r->index), hint, what);
}

void cross_check_count(struct pass *p, const struct canary_record *cd, const struct ref *r,
                       const struct summary *template, bool *has_told_burst)
{
    const char *name = cross_text(p->x, r->name), *metric = node_text(node_get(r->metric, "name"));
    struct check *c = p->c;
    struct query_count count;

    if (!r->needs_count && !r->awaits_count)
        return;
    count = count_of(p, r, template);
    if (count.query || (r->has_count_query && count.may_widen))
        return;
    if (r->needs_count && !check_has_variable(template->source.query)) {
        report(p, cd, r, CM312, check_text(c, COUNT_HINT, metric),
               check_text(c,
                          "the judge of metric %s needs to know how many requests there were, and "
                          "MetricTemplate %s has no count: %s",
                          metric, name, count.why_not));
        return;
    }
    if (r->awaits_count && count.is_about_requests && !r->has_count_query)
        report(p, cd, r, CM319, check_text(c, COUNT_HINT NOT_IN_FLAGGER("the count"), metric),
               check_text(c,
                          "MetricTemplate %s has no count, because %s: one bad request can fail a "
                          "check, and a few good ones can pass it",
                          name, count.why_not));
    if (r->awaits_count && check_burst_rolls_back(&r->burst) && !*has_told_burst) {
        report(p, cd, r, CM204, check_burst_hint(c, &r->burst), check_burst_text(c, &r->burst));
        *has_told_burst = true;
    }
}
