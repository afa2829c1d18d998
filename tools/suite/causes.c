/* What to change after a test has failed: the place of a metric's query, and what is wrong there.
 */
#include "adapters/base/quote.h"
#include "adapters/base/words.h"
#include "tools/files/policy_findings.h"
#include "tools/suite/test_suite.h"

struct causes {
    struct arena *arena;
    struct strbuf *out;
    const struct scenario_canary *canary;
    const struct spec *spec;
    size_t start; /* of these lines in `out` */
    bool is_converted; /* from a Rollout, so only its queries have lines */
    bool has_remedy;   /* the report has a better pointer than the place of the bounds */
};

const struct node *suite_metric_node(const struct node *canary, uint32_t index)
{
    const struct node *list = node_at(canary, "spec", "analysis", "metrics", NULL);

    return list && list->kind == NODE_LIST && index < list->u.list.count ? list->u.list.items[index]
                                                                         : canary;
}

static void add_line(const struct causes *x, uint32_t index, bool is_about_query, const char *what)
{
    const struct metric_reading *m = &x->canary->readings.items[index];
    const struct node *query = m->template && (is_about_query || x->is_converted)
                                   ? node_at(m->template->root, "spec", "query", NULL)
                                   : NULL;
    const char *line = arena_printf(
        x->arena, "  %s:%u: metric %s: %s", query ? m->template->file : x->canary->file,
        (query ? query : suite_metric_node(x->canary->object, index))->line, m->name,
        or_no_memory(what));

    if (line && strstr(strbuf_str(x->out) + x->start, line))
        return;
    quote_line(x->out, or_no_memory(line));
    strbuf_addc(x->out, '\n');
}

static void add_metric(const struct causes *x, const struct findings *all, uint32_t index,
                       bool is_suspect)
{
    const struct metric_reading *m = &x->canary->readings.items[index];
    const size_t before = x->out->len;

    if (m->fault)
        add_line(x, index, true, m->fault);
    for (size_t i = 0; i < all->count; i++) {
        const struct finding *f = &all->items[i];

        if (f->severity == SEVERITY_INFO || !finding_is_about_metric(x->arena, f, x->spec, index) ||
            (f->rule == CM417 && deviates(x->spec, REFUSE_BAD_QUERY)))
            continue;
        add_line(x, index, !finding_is_about_item(x->arena, f, "metrics", index),
                 arena_printf(x->arena, "%s%s%s [%s]", f->what, f->hint ? "; " : "",
                              or_default(f->hint, ""), check_rules[f->rule].id));
    }
    if (x->out->len > before || !is_suspect)
        return;
    if (m->template)
        add_line(x, index, true, "its query is here");
    if (!x->is_converted && !x->has_remedy)
        add_line(x, index, false, "its bounds and its window are here");
}

static bool has_evaluated_template(const struct metric_readings *all)
{
    for (size_t i = 0; i < all->count; i++)
        if (all->items[i].how == READ_EVALUATED && all->items[i].template)
            return true;
    return false;
}

void suite_tell_causes(struct player *p, struct test_case *c, const struct scenario_canary *canary,
                       const struct spec *spec, const struct metric_reading *culprit)
{
    const struct metric_readings *all = &canary->readings;
    const struct causes x = {.arena = arena_new_small(0),
                             .out = &c->report,
                             .canary = canary,
                             .spec = spec,
                             .start = c->report.len,
                             .is_converted = c->rollout != NULL,
                             .has_remedy = c->has_remedy};
    const uint32_t count = all->count == spec->analysis.metric_count ? (uint32_t)all->count : 0;
    /* The report names all judged metrics, or those without a template would seem innocent. */
    const bool suspects_all = culprit == NULL && has_evaluated_template(all);
    cJSON *object = node_to_json(canary->object);
    struct check *check =
        x.arena ? policy_check_new(object, p->suite->options.provider, p->checker.schemas) : NULL;

    if (check) {
        for (uint32_t i = 0; i < count; i++)
            policy_check_add(check, x.arena, &spec->analysis, i, all->items[i].template);
        check_finish(check);
        for (uint32_t i = 0; i < count; i++) {
            const struct metric_reading *m = &all->items[i];
            const bool is_suspect = m == culprit || (suspects_all && m->how != READ_ASSUMED);

            if (is_suspect || (culprit == NULL && m->how == READ_EVALUATED))
                add_metric(&x, check_findings(check), i, is_suspect);
        }
    }
    check_free(check);
    json_free(object);
    arena_free(x.arena);
}
