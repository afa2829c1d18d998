/*
 * What `coalmine check` finds wrong with a Canary's metrics and load tests. Without this, the model
 * would play the query that was meant, and not the one that is written.
 */
#include <string.h>

#include "adapters/manifest/gateway_series.h"
#include "adapters/metrics/promql/promql_tree.h"
#include "engine/num.h"
#include "tools/files/policy_findings.h"
#include "tools/whatif/files.h"

static const struct effect {
    enum rule_id rule;
    unsigned quirks;
    bool stops_good;
    const char *brief;
} effects[] = {
    {CM303, 0, false, "has no bound"},
    {CM304, 0, false, "cannot fail"},
    {CM305, 0, true, "cannot pass"},
    {CM308, 0, false, "has a bound in the wrong unit"},
    {CM313, QUIRK_SEES_NO_FAILURES, false, "sees no failed gRPC call"},
    {CM404, QUIRK_PASSES_EMPTY, false, "passes without data"},
    {CM409, QUIRK_NEEDS_FAILURE, true, "has no value until a request fails"},
    {CM410, QUIRK_SEES_NO_FAILURES, false, "divides each series by itself"},
    {CM412, QUIRK_FINDS_NOTHING, true, "asks for pods that never exist"},
    {CM414, 0, false, "reads a counter without a rate"},
    {CM415, 0, false, "compares with a pattern as text"},
    {CM420, 0, false, "passes with few requests"},
    {CM421, 0, false, "asks about another workload"},
    {CM423, QUIRK_FINDS_NOTHING, true, "cannot tell the versions' pods apart"},
    {CM430, 0, true, "has its bound the wrong way round"},
    {CM431, 0, false, "has a bound that is far too wide"},
    {CM760, QUIRK_FINDS_NOTHING, true, "is refused in place"},
};

/*
 * Does the query answer with a passing value when it has no data? A stand-in value that breaks the
 * bound does no harm: the check fails, as it would without it.
 */
static bool passes_without_data(struct arena *arena, const struct metric_spec *m,
                                const struct whatif_metric *known)
{
    const struct promql_tree *tree =
        known && !known->why_not ? promql_tree(arena, known->query, strlen(known->query)) : NULL;
    struct threshold_range b;
    double value;

    metric_bounds(m, &b);
    return tree && query_answers_without_data(tree, &value) && !num_is_nan(value) &&
           !(b.has_min && value < b.min) && !(b.has_max && value > b.max);
}

static const char *sentence_of(struct arena *arena, const char *subject,
                               const struct finding *found)
{
    return arena_printf(arena, "%s: %s%s%s [%s]", subject, found->what, found->hint ? "; " : "",
                        found->hint ? found->hint : "", check_rules[found->rule].id);
}

static void blame_metrics(const struct whatif_files *f, const struct spec *spec,
                          const struct finding *found, const struct effect *e)
{
    for (uint32_t i = 0; i < spec->analysis.metric_count; i++) {
        const struct metric_spec *m = &spec->analysis.metrics[i];
        const struct whatif_metric *known = whatif_find_metric(f->metrics, spec, m->name);
        /* --metric says what a query is meant to measure. It does not mend the query. */
        const bool is_users_word =
            known && !known->canary && (e->quirks == 0 || known->kind == POLICY_PASSES);
        struct whatif_flaw flaw = {spec->name, spec->ns, m->name, .quirks = e->quirks,
                                   .stops_good = e->stops_good};

        if (m->observe_only || is_users_word || !finding_is_about_metric(f->arena, found, spec, i))
            continue;
        if (e->rule == CM760 && found->severity != SEVERITY_ERROR)
            continue;
        if (e->rule == CM404 && !(known && known->query && passes_without_data(f->arena, m, known)))
            continue;
        flaw.brief =
            arena_printf(f->arena, "metric %s %s (%s)", m->name, e->brief, check_rules[e->rule].id);
        whatif_add_flaw(f->metrics, f->notes, f->arena, &flaw,
                        sentence_of(f->arena, arena_printf(f->arena, "metric %s", m->name), found));
    }
}

static void blame_load_tests(const struct whatif_files *f, const struct whatif_source *s,
                             const struct finding *found)
{
    const struct spec *spec = &s->canary.spec;

    for (uint32_t i = 0; i < spec->analysis.hook_count; i++) {
        const struct hook_spec *hook = &spec->analysis.hooks[i];
        struct whatif_flaw flaw = {spec->name, spec->ns, .hook = hook->name};

        if (!finding_is_about_item(f->arena, found, "webhooks", i) ||
            load_test_of(whatif_callee(s), hook).kind == LOAD_NONE)
            continue;
        flaw.brief = arena_printf(f->arena, "load test %s misses the canary (%s)", hook->name,
                                  check_rules[found->rule].id);
        whatif_add_flaw(
            f->metrics, f->notes, f->arena, &flaw,
            sentence_of(f->arena,
                        arena_printf(f->arena, "the load of webhook %s does not count", hook->name),
                        found));
    }
}

static bool target_is_gateway(const struct manifests *files, const struct spec *spec)
{
    const struct document *target =
        manifests_find(files, spec->target_kind_name, spec->ns, spec->target_name);

    return target && gateway_runs_in(node_at(target->root, "spec", "template", NULL));
}

void whatif_files_flaws(const struct whatif_files *f, const struct whatif_source *s)
{
    const struct analysis_spec *a = &s->canary.spec.analysis;
    struct check *c = policy_check_new(s->object, s->options.mesh_provider, NULL);
    struct manifests files = *f->manifests;
    const struct findings *all;

    if (!c)
        return;
    files.from = s->doc;
    for (uint32_t i = 0; i < a->metric_count; i++)
        if (a->metrics[i].template_name)
            policy_check_add(c, f->arena, a, i,
                             manifests_find(&files, "MetricTemplate",
                                            a->metrics[i].template_namespace,
                                            a->metrics[i].template_name));
    check_finish(c);
    all = check_findings(c);
    for (size_t i = 0; i < all->count; i++) {
        const struct finding *found = &all->items[i];

        /* This check has not seen the target, which may be the gateway that CM412 speaks of. */
        if (found->rule == CM412 && found->subject && target_is_gateway(&files, &s->canary.spec))
            continue;
        if (found->rule == CM518 || found->rule == CM519 || found->rule == CM521)
            blame_load_tests(f, s, found);
        for (size_t k = 0; k < sizeof effects / sizeof *effects; k++)
            if (effects[k].rule == found->rule)
                blame_metrics(f, &s->canary.spec, found, &effects[k]);
    }
    check_free(c);
}
