/* What to change after a test has failed: the place of a metric's query, and what is wrong there.
 */
#include "adapters/base/json_build.h"
#include "adapters/base/quote.h"
#include "adapters/base/words.h"
#include "tools/files/policy_findings.h"
#include "tools/suite/test_suite.h"

const struct node *suite_metric_node(const struct node *canary, uint32_t index)
{
    const struct node *list = node_at(canary, "spec", "analysis", "metrics", NULL);

    return list && list->kind == NODE_LIST && index < list->u.list.count ? list->u.list.items[index]
                                                                         : canary;
}

void suite_add_cause(struct test_case *c, const char *file, const struct node *place,
                     const char *what)
{
    struct strbuf line = STRBUF_INIT;

    strbuf_adds(&line, "  ");
    quote_line(&line, file);
    strbuf_addf(&line, ":%u: ", place->line);
    quote_line(&line, what);
    strbuf_addc(&line, '\n');
    if (!strstr(strbuf_str(&c->causes), strbuf_str(&line)))
        strbuf_adds(&c->causes, strbuf_str(&line));
    strbuf_release(&line);
}

/*
 * Add `what` to the causes of the test's failure, with the file and line of metric `index`. If the
 * metric has a MetricTemplate, point to its query instead when `is_about_query` is set. Do so for a
 * converted Rollout too, where only the queries have line numbers.
 */
static void add_line(struct test_case *c, const struct scenario_canary *canary, uint32_t index,
                     bool is_about_query, const char *what)
{
    const struct metric_reading *m = &canary->readings.items[index];
    const struct node *query = m->template && (is_about_query || c->rollout)
                                   ? node_at(m->template->root, "spec", "query", NULL)
                                   : NULL;
    struct strbuf text = STRBUF_INIT;

    strbuf_addf(&text, "metric %s: %s", m->name, or_no_memory(what));
    suite_add_cause(c, query ? m->template->file : canary->file,
                    query ? query : suite_metric_node(canary->object, index), strbuf_str(&text));
    strbuf_release(&text);
}

void suite_point_to_metric(struct test_case *c, const struct scenario_canary *canary,
                           uint32_t index)
{
    if (canary->readings.items[index].template)
        add_line(c, canary, index, true, "its query is here");
    if (!c->rollout)
        add_line(c, canary, index, false, "its bounds and its window are here");
}

bool suite_blame_skipping(struct test_case *c, const struct scenario_canary *canary,
                          const struct spec *spec)
{
    const struct node *skip = node_at(canary->object, "spec", "skipAnalysis", NULL);

    if (!skip || !spec->skip_analysis)
        return false;
    suite_add_cause(c, canary->file, skip, "skipAnalysis promotes every version without a check");
    return true;
}

bool suite_blame_metric(struct player *p, struct test_case *c, const struct scenario_canary *canary,
                        const struct spec *spec, uint32_t index)
{
    const struct metric_reading *m = &canary->readings.items[index];
    const struct node *series =
        node_at(canary->object, "metadata", "annotations", "coalmine.dev/series", NULL);
    struct arena *arena = or_abort(arena_new_small(0));
    cJSON *object = node_to_json(canary->object);
    struct check *check =
        or_abort(policy_check_new(object, p->suite->options.provider, p->checker.schemas));
    bool is_found = m->fault != NULL;

    c->has_faulty_query |= is_found;
    if (m->fault && series && !m->has_query && !c->rollout) /* several metrics share it */
        suite_add_cause(c, canary->file, series,
                        or_no_memory(arena_printf(arena, "coalmine.dev/series: %s", m->fault)));
    else if (m->fault)
        add_line(c, canary, index, true, m->fault);
    for (uint32_t i = 0; i < canary->readings.count; i++)
        policy_check_add(check, arena, &spec->analysis, i, canary->readings.items[i].template);
    check_finish(check);
    for (size_t i = 0; i < check_findings(check)->count; i++) {
        const struct finding *f = &check_findings(check)->items[i];

        if (f->severity == SEVERITY_INFO || !finding_is_about_metric(arena, f, spec, index) ||
            (f->rule == CM417 && deviates(spec, REFUSE_BAD_QUERY)))
            continue;
        add_line(c, canary, index, !finding_is_about_item(arena, f, "metrics", index),
                 arena_printf(arena, "%s%s%s [%s]", f->what, f->hint ? "; " : "",
                              or_default(f->hint, ""), check_rules[f->rule].id));
        is_found = true;
    }
    check_free(check);
    json_free(object);
    arena_free(arena);
    return is_found;
}
