/* Give a source of values to each metric for which the scenario names none. */
#include "tools/scenario/reading.h"

#include <stdio.h>
#include <string.h>

#include "adapters/base/chars.h"
#include "adapters/base/words.h"
#include "adapters/metrics/query_in_place.h"
#include "tools/scenario/draft.h"
#include "tools/scenario/query_source.h"

#define HEALTHY_RPS 100
#define HEALTHY_AGE_MS 86400000

/* One metric, while it is read. */
struct reader {
    struct loader *l;
    struct canary_draft *c;
    const struct metric_spec *m;
    struct metric_meaning meaning;
    struct selections selections;
    struct metric_reading *reading;
    bool guesses_version;
};

static bool may_assume(const struct loader *l)
{
    return l->scenario->manifest_only || l->options->assume;
}

static const struct node *metrics_node(const struct loader *l)
{
    return node_get(l->root, "metrics") ? node_get(l->root, "metrics") : l->root;
}

static void read_builtin(struct reader *r)
{
    const bool is_rate = metric_is_success_rate(r->m);
    struct traffic_metric *model;

    r->reading->how = READ_BUILTIN;
    if (!r->c->model || (model = arena_alloc(r->l->arena, sizeof *model)) == NULL)
        return;
    r->reading->sees_errors = is_rate;
    r->reading->sees_latency = !is_rate;
    if (!is_rate)
        r->meaning = metric_meaning_of(r->l->arena, r->c->spec, r->m, NULL);
    traffic_metric_init(model, r->c->model,
                        is_rate                                  ? MODEL_SUCCESS_RATE
                        : r->meaning.measures.kind == QUERY_MEAN ? MODEL_MEAN_LATENCY
                                                                 : MODEL_LATENCY);
    bind_source(r->l, r->c, r->m->name, &model->source);
}

/* ---- a query of one's own ---- */

/* Does the value grow with the number of requests? A quotient of two counts does not. */
static int degree_of(const struct promql_tree *t)
{
    if (t->kind == PROMQL_SERIES)
        return t->range_ms > 0;
    if (t->kind == PROMQL_NUMBER || strcmp(t->name, "histogram_quantile") == 0 ||
        strcmp(t->name, "histogram_avg") == 0)
        return 0;
    if (strcmp(t->name, "/") == 0)
        return degree_of(t->first) - degree_of(t->first->next);
    if (strcmp(t->name, "*") == 0)
        return degree_of(t->first) + degree_of(t->first->next);
    for (const struct promql_tree *part = t->first; part; part = part->next) {
        const int degree = degree_of(part);

        if (degree != 0)
            return degree;
    }
    return 0;
}

static bool measures_traffic(const struct reader *r)
{
    bool counts_good = false;

    for (const struct selection *one = r->selections.first; one; one = one->next)
        counts_good = counts_good || (one->outcomes & QUERY_SUCCEEDED);
    return counts_good && degree_of(r->meaning.tree) != 0;
}

static bool name_fits(const char *name, const char *pattern)
{
    return promql_lets_through(&(struct promql_matcher){"", "=~", pattern, NULL}, name);
}

/* A query with the wrong status looks like one for 404s, so only its names tell what it is for. */
static bool is_named_for_errors(const struct metric_spec *m)
{
    static const char errors[] = ".*(success|error|fail|5xx|availab).*";
    static const char of_clients[] = ".*(4[0-9x]{2}|client|not.?found|throttl).*";
    char name[2 * 128];

    snprintf(name, sizeof name, "%.127s %.127s", m->name, m->template_name ? m->template_name : "");
    for (char *c = name; *c; c++)
        *c = lower(*c);
    return name_fits(name, errors) && !name_fits(name, of_clients);
}

static bool is_meant_for_errors(const struct reader *r)
{
    for (const struct selection *one = r->selections.first; one; one = one->next)
        if (one->outcomes == QUERY_SUCCEEDED || one->outcomes == QUERY_FAILED)
            return !r->selections.reads_time;
    if (r->meaning.measures.kind == QUERY_SUCCESS_RATE ||
        r->meaning.measures.kind == QUERY_ERROR_RATE)
        return true;
    return !r->selections.reads_time && is_named_for_errors(r->m);
}

static bool has_same_query(const struct metric_spec *a, const struct metric_spec *b)
{
    bool same = is_same_text(a->query, b->query) &&
                is_same_text(a->template_name, b->template_name) &&
                is_same_text(a->template_namespace, b->template_namespace) &&
                a->variable_count == b->variable_count;

    for (uint32_t i = 0; same && i < a->variable_count; i++)
        same = is_same_text(a->variables[i].name, b->variables[i].name) &&
               is_same_text(a->variables[i].value, b->variables[i].value);
    return same;
}

static bool is_edited(const struct reader *r)
{
    const struct spec *const *specs = r->c->specs.items;

    for (size_t i = 0; i < r->c->specs.count; i++)
        for (uint32_t k = 0; k < specs[i]->analysis.metric_count; k++) {
            const struct metric_spec *later = &specs[i]->analysis.metrics[k];

            if (strcmp(later->name, r->m->name) == 0 && !has_same_query(later, r->m))
                return true;
        }
    return false;
}

/* A plain Canary has no model. Its query gets the value of two healthy versions. */
static struct answer healthy_answer(struct reader *r)
{
    const struct known_series *known = draft_series(r->l, r->c);
    const struct rate_step rate = {0, HEALTHY_RPS};
    struct version_model version = {.latency = {.count = 2, .q = {0, 1}, .ms = {0, 100}}};
    const struct traffic_model traffic = {.rates = &rate,
                                          .rate_count = 1,
                                          .versions = &version,
                                          .version_count = 1,
                                          .scrape_ms = 1000};
    const struct exposure exposure = {.steps = {{.primary_weight = 50,
                                                 .canary_weight = 50,
                                                 .primary_up = true,
                                                 .canary_up = true}},
                                      .count = 1};
    const struct metric_query query = {.now_ms = HEALTHY_AGE_MS,
                                       .window_ms = METRIC_WINDOW_DEFAULT_MS,
                                       .spec = r->c->spec,
                                       .kind = METRIC_TEMPLATE,
                                       .exposure = &exposure};
    const struct metric_source *source;
    struct answer a = {0};

    if (known && known->latency.count > 0)
        version.latency = known->latency;
    source = query_source_new(r->l->arena, r->meaning.tree, &r->selections, &traffic);
    if (source)
        source->evaluate(source, &query, &a);
    return a;
}

/* Returns NULL, or why the query cannot be evaluated. */
static const char *understand(struct reader *r, const struct document *template)
{
    const struct node *service = node_at(r->c->object, "spec", "service", NULL);
    const struct known_series *known = draft_series(r->l, r->c);
    const struct selection_context x = {r->l->arena, r->c->spec, known,
                                        node_is(node_get(service, "appProtocol"), "grpc") ||
                                            node_is(node_get(service, "portName"), "grpc")};
    const char *why;

    r->meaning = metric_meaning_of(r->l->arena, r->c->spec, r->m, template);
    why = r->meaning.why_not ? r->meaning.why_not : selections_of(&x, &r->meaning, &r->selections);
    if (why)
        return why;
    if (is_edited(r))
        return "an edit in the timeline changes its query";
    if (may_assume(r->l) && measures_traffic(r))
        return "its value depends on the amount of traffic, which no scenario states";
    if (!r->c->model && r->selections.reads_time && may_assume(r->l) &&
        !(known && known->latency.count > 0) && healthy_answer(r).outcome == OUTCOME_OK)
        return "no scenario states the latency";
    return r->c->model || may_assume(r->l) ? NULL : "the scenario has no model of its traffic";
}

static const struct metric_source *healthy_source(struct reader *r)
{
    struct metric_constant *constant = arena_alloc(r->l->arena, sizeof *constant);
    const struct answer a = healthy_answer(r);

    if (!constant)
        return NULL;
    if (a.outcome == OUTCOME_OK)
        metric_constant_init(constant, a.value);
    else
        metric_failing_init(constant, (enum outcome)a.outcome, CAUSE_QUERY, a.text);
    return &constant->source;
}

/* The operator does not ask such a query. */
static const struct metric_source *refusal_in_place(struct reader *r)
{
    struct metric_constant *refusal = arena_alloc(r->l->arena, sizeof *refusal);

    if (!refusal)
        return NULL;
    metric_failing_init(refusal, OUTCOME_FAILED, CAUSE_QUERY,
                        arena_printf(r->l->arena, "the query of metric %s %s", r->m->name,
                                     query_in_place_fault(r->meaning.versions)));
    return &refusal->source;
}

static const struct metric_source *source_of_query(struct reader *r)
{
    if (r->c->spec->in_place && !r->m->observe_only &&
        query_in_place_is_refused(r->meaning.versions))
        return refusal_in_place(r);
    if (!r->c->model)
        return healthy_source(r);
    return query_source_new(r->l->arena, r->meaning.tree, &r->selections, r->c->model);
}

static void ask_for_source(const struct reader *r, const struct document *template, const char *why)
{
    const char *name = r->m->name, *first = "";

    if (r->m->template_name && !template)
        first = "name the template's file under `manifests:`, or ";
    else if (r->selections.first && !r->c->model)
        first = "add `model: {requests: 100}` to have its query evaluated, or ";
    field_error(
        &r->l->r, metrics_node(r->l),
        arena_printf(r->l->arena,
                     "%sadd `%s: {versions: {v2: bad, default: good}}` under metrics to let "
                     "v2 fail it, or `%s: good` to let all pass",
                     first, name, name),
        "metric %s of Canary %s has no source of values: %s", name, r->c->name, why);
}

static void tell_mistake(const struct reader *r, const struct document *template)
{
    struct field_reader place = {
        .arena = r->l->arena, .diags = r->l->diags, .file = template ? template->file : r->c->file};

    field_warning(&place, template ? node_at(template->root, "spec", "query", NULL) : r->c->object,
                  r->selections.hint, "metric %s asks for %s", r->m->name, r->selections.mistake);
}

static void read_query(struct reader *r)
{
    const struct metric_spec *m = r->m;
    const struct document *template =
        m->template_name
            ? draft_object(r->l, r->c, "MetricTemplate", m->template_namespace, m->template_name)
            : NULL;
    const char *why = understand(r, template);

    if (why) {
        r->reading->how = READ_ASSUMED;
        r->reading->why = why;
        r->reading->lacks_template = m->template_name && !template;
        if (!may_assume(r->l))
            ask_for_source(r, template, why);
        return;
    }
    r->reading->how = READ_EVALUATED;
    r->reading->sees_errors = r->c->model && is_meant_for_errors(r);
    r->reading->sees_latency = r->c->model && r->selections.reads_time;
    r->reading->sees_other_status =
        !r->reading->sees_errors && !r->selections.reads_time && r->selections.status_labels;
    r->guesses_version = r->selections.guesses_version;
    if (r->selections.mistake)
        tell_mistake(r, template);
    bind_source(r->l, r->c, m->name, source_of_query(r));
}

/* ---- all metrics ---- */

/* A judge that its source cannot feed would wait, or pass, for ever. */
static void check_judge(struct loader *l, const struct canary_draft *c, const struct metric_spec *m)
{
    const struct metric_source *source = bound_source(c, m->name);
    const struct node *at = node_get(node_get(l->root, "metrics"), m->name);
    unsigned inputs = judge_inputs(&m->judge);

    at = at ? at : metrics_node(l);
    if ((inputs & (INPUT_REQUESTS | INPUT_COUNTS)) != 0 && !(source && source->counts))
        field_error(&l->r, at,
                    "give the metric values from a `model:`, such as {model: success-rate}",
                    "the judge of metric %s needs counts of requests and errors, which this source "
                    "of values does not give",
                    m->name);
    else if ((inputs & INPUT_SAMPLES) != 0 && !(source && source->sides))
        field_error(&l->r, at, "{canary: SOURCE, primary: SOURCE}, or a source of `model:`",
                    "the judge of metric %s compares the canary with the primary, whose values "
                    "this source does not give",
                    m->name);
}

static const char *assumption_of(struct loader *l, struct canary_draft *c, bool guesses_version)
{
    const char *version = "a label that names a version selects the new one";

    if (draft_series(l, c))
        return guesses_version ? arena_printf(l->arena, "assumed that %s", version) : NULL;
    return arena_printf(l->arena,
                        "assumed that the queries' series and labels exist%s%s; 'coalmine init "
                        "--save-series' records the real names",
                        guesses_version ? ", and that " : "", guesses_version ? version : "");
}

void bind_metrics(struct loader *l, struct canary_draft *c)
{
    const struct analysis_spec *an = &c->spec->analysis;
    struct metric_reading *items = arena_alloc(l->arena, (an->metric_count + 1) * sizeof *items);
    const struct known_series *known = draft_series(l, c);
    bool evaluates = false, guesses_version = false;

    if (!items)
        return;
    for (uint32_t i = 0; i < an->metric_count; i++) {
        const struct metric_spec *m = &an->metrics[i];
        const bool is_builtin = metric_is_success_rate(m) || metric_is_duration(m);
        struct reader r = {.l = l, .c = c, .m = m, .reading = &items[i]};

        items[i] =
            (struct metric_reading){.name = m->name,
                                    .how = READ_BUILTIN,
                                    .has_query = !is_builtin && (m->query || m->template_name)};
        if (bound_source(c, m->name))
            items[i].how = READ_NAMED_SOURCE;
        else if (is_builtin)
            read_builtin(&r);
        else if (items[i].has_query)
            read_query(&r);
        evaluates = evaluates || items[i].how == READ_EVALUATED;
        guesses_version = guesses_version || r.guesses_version;
        if (!l->scenario->manifest_only && items[i].how != READ_ASSUMED)
            check_judge(l, c, m);
    }
    c->readings = (struct metric_readings){items, an->metric_count,
                                           evaluates ? assumption_of(l, c, guesses_version) : NULL,
                                           known && known->latency.count > 0};
}
