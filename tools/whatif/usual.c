#include "tools/whatif/usual.h"

#include "adapters/base/json_build.h"
#include "adapters/metrics/queries/statuses.h"
#include "sim/verdict.h"

unsigned usual_assumptions(const struct whatif_setup *s)
{
    const struct healthy_service *h = &s->healthy;

    if (s->plan.model.history) /* only a generated one has an assumed latency */
        return s->history.latency_is_assumed ? ASSUMES_RATE | ASSUMES_ERRORS | ASSUMES_LATENCY : 0;
    return (h->rps_from ? 0U : ASSUMES_RATE) | (h->errors_from ? 0U : ASSUMES_ERRORS) |
           (h->latency_from || !h->has_bound ? 0U : ASSUMES_LATENCY);
}

void usual_say_assumptions(struct strbuf *out, unsigned assumptions)
{
    static const char *const subjects[] = {
        [ASSUMES_RATE] = "request rate is",
        [ASSUMES_ERRORS] = "error rate is",
        [ASSUMES_LATENCY] = "latency is",
        [ASSUMES_RATE | ASSUMES_ERRORS] = "request rate and error rate are",
        [ASSUMES_RATE | ASSUMES_LATENCY] = "request rate and latency are",
        [ASSUMES_ERRORS | ASSUMES_LATENCY] = "error rate and latency are",
        [ASSUMES_RATE | ASSUMES_ERRORS | ASSUMES_LATENCY] =
            "request rate, error rate and latency are",
    };

    if (assumptions != 0)
        strbuf_addf(out, " (the %s assumed)", subjects[assumptions]);
}

/* Add to the line about the healthy service that `errors` is assumed, unless `option` is given. */
static void note_errors(struct whatif_setup *s, const struct args *args, const char *option,
                        double errors)
{
    struct whatif_note *note = s->plan.notes;
    const struct healthy_service *h = &s->healthy;
    const char *advice = "";

    if (!note || !note->is_service || args_has(args, option))
        return;
    if (h->errors_from)
        advice = or_abort(arena_printf(s->arena, "; for those of %s, add --%s %g%%", h->errors_from,
                                       option, 100 * h->errors));
    note->what = or_abort(
        arena_printf(s->arena, "%s; %g%% errors (assumed%s)", note->what, 100 * errors, advice));
}

void usual_note_assumed_errors(struct whatif_setup *s, const struct args *args)
{
    note_errors(s, args, "errors", s->grid.errors[0]);
}

void usual_note_ignored_errors(struct whatif_setup *s, const struct args *args)
{
    if (s->healthy.errors_from && s->healthy.errors > 0)
        note_errors(s, args, "base-error-rate", 0);
}

/*
 * Check whether the service's latency is known at `quantile`, which may also stand for the mean. A
 * measured latency must include this percentile or a higher one, other than p100, which only marks
 * the maximum. Any other latency counts as known if an option or a file gives it.
 */
static bool knows_quantile(const struct healthy_service *h, double quantile)
{
    const struct latency *l = &h->latency;

    if (!h->is_measured)
        return h->latency_from != NULL;
    if (policy_is_mean(quantile))
        return latency_states(l, true);
    for (uint32_t i = 0; i < l->count; i++)
        if (l->q[i] < 1 && l->q[i] > quantile - 1e-9)
            return true;
    return false;
}

/* ---- queries that measure something else than the MetricSeries ---- */

typedef bool matcher_test(const struct promql_matcher *m);

static bool selects_route(const struct promql_matcher *m)
{
    return *m->op == '=' && (m->value[strspn(m->value, "^(")] == '/' || strstr(m->label, "method"));
}

static bool counts_4xx_as_error(const struct promql_matcher *m)
{
    return status_excludes_trouble(m) ||
           (status_needs_trouble(m) &&
            ((promql_lets_through(m, "404") && !promql_lets_through(m, "200")) ||
             (promql_lets_through(m, "4xx") && !promql_lets_through(m, "2xx"))));
}

static bool selects_only_4xx(const struct promql_matcher *m)
{
    return status_needs_trouble(m) &&
           (promql_lets_through(m, "404") || promql_lets_through(m, "4xx")) &&
           !promql_lets_through(m, "500") && !promql_lets_through(m, "5xx") &&
           !promql_lets_through(m, "200") && !promql_lets_through(m, "2xx");
}

static bool selector_has(const struct promql_tree *selector, matcher_test *test)
{
    for (const struct promql_matcher *m = selector ? selector->matchers : NULL; m; m = m->next)
        if (test(m))
            return true;
    return false;
}

/* Check whether the user's own query of a metric has a matcher that passes `test`. */
static bool query_has(const struct whatif_setup *s, uint32_t metric, matcher_test *test)
{
    const struct spec *spec = &s->source.canary.spec;
    const struct metric_spec *m = &spec->analysis.metrics[metric];
    const struct whatif_metric *model = whatif_find_metric(&s->metrics, spec, m->name);
    struct query_meaning q;

    if (m->series || !model || !model->query)
        return false;
    q = query_meaning(promql_tree(s->arena, model->query, strlen(model->query)));
    return selector_has(q.succeeded, test) || selector_has(q.failed, test) ||
           selector_has(q.all, test);
}

static bool tree_has(const struct promql_tree *tree, matcher_test *test)
{
    for (const struct promql_tree *t = tree; t; t = t->next)
        if (selector_has(t, test) || tree_has(t->first, test))
            return true;
    return false;
}

bool usual_counts_only_4xx(const struct whatif_setup *s, const char *name)
{
    const struct spec *spec = &s->source.canary.spec;
    const struct whatif_metric *model = whatif_find_metric(&s->metrics, spec, name);
    const struct promql_tree *tree;

    for (uint32_t i = 0; i < spec->analysis.metric_count; i++)
        if (spec->analysis.metrics[i].is_refusal_rate &&
            strcmp(spec->analysis.metrics[i].name, name) == 0)
            return true;
    if (!model || !model->query)
        return false;
    tree = promql_tree(s->arena, model->query, strlen(model->query));
    return tree_has(tree, selects_only_4xx) && !tree_has(tree, status_tells_http_failures);
}

/* ---- the values of a metric ---- */

/*
 * Check whether a history, a MetricSeries or an option gives the usual values of this metric,
 * supposing that the service never answers with a 4xx.
 */
static bool is_known_without_4xx(const struct whatif_setup *s, uint32_t metric)
{
    const struct spec *spec = &s->source.canary.spec;
    struct policy_options o;

    whatif_choose_metrics(spec, &s->metrics, &o);
    if (metric >= POLICY_METRICS_MAX || o.kinds[metric] == POLICY_PASSES)
        return false;
    if (s->plan.model.history)
        return usual_assumptions(s) == 0;
    if (healthy_find_doubted(&s->healthy, spec, spec->analysis.metrics[metric].name) ||
        query_has(s, metric, selects_route))
        return false;
    if (policy_sees_latency(o.kinds[metric]))
        return knows_quantile(&s->healthy, o.quantiles[metric]);
    return s->healthy.errors_from != NULL;
}

static enum policy_metric_kind kind_of(const struct whatif_setup *s, uint32_t metric)
{
    struct policy_options o;

    whatif_choose_metrics(&s->source.canary.spec, &s->metrics, &o);
    return metric < POLICY_METRICS_MAX ? o.kinds[metric] : POLICY_PASSES;
}

bool usual_is_known(const struct whatif_setup *s, uint32_t metric)
{
    return is_known_without_4xx(s, metric) &&
           (s->plan.model.history || !policy_sees_errors(kind_of(s, metric)) ||
            !query_has(s, metric, counts_4xx_as_error));
}

bool usual_may_fail_wrongly(const struct whatif_setup *s, uint32_t metric)
{
    const enum policy_metric_kind kind = kind_of(s, metric);

    return (policy_sees_errors(kind) || (policy_sees_latency(kind) && s->healthy.latency_from)) &&
           !is_known_without_4xx(s, metric);
}

const char *usual_assumed_metric(const struct whatif_setup *s)
{
    const struct analysis_spec *a = &s->source.canary.spec.analysis;

    for (uint32_t i = 0; i < a->metric_count; i++) {
        const struct metric_spec *m = &a->metrics[i];

        if (!m->observe_only && !usual_counts_only_4xx(s, m->name) && !usual_is_known(s, i) &&
            (s->healthy.latency_from || !policy_sees_latency(kind_of(s, i))))
            return or_abort(
                arena_printf(s->arena, "; the values of metric %s are assumed", m->name));
    }
    return "";
}

/*
 * Compute a healthy service's value of a metric, in the metric's unit. Returns false if the value
 * is not known, if it is a latency that was not measured, or if the simulation uses a history.
 */
static bool usual_value(const struct whatif_setup *s, uint32_t metric, double *ret_value)
{
    const struct healthy_service *h = &s->healthy;
    struct policy_options o;
    double ms;

    if (s->plan.model.history || !is_known_without_4xx(s, metric))
        return false;
    whatif_choose_metrics(&s->source.canary.spec, &s->metrics, &o);
    if (policy_sees_errors(o.kinds[metric])) {
        *ret_value = metric_of_errors(o.kinds[metric], 1, h->errors);
        return true;
    }
    if (!h->is_measured)
        return false;
    ms = policy_is_mean(o.quantiles[metric]) ? h->latency.mean_ms
                                             : healthy_latency_ms(h, o.quantiles[metric]);
    *ret_value = o.kinds[metric] == POLICY_LATENCY_S ? ms / 1000 : ms;
    return ms > 0;
}

const char *usual_why_failing(const struct whatif_setup *s)
{
    const struct analysis_spec *a = &s->source.canary.spec.analysis;
    const struct whatif_flaw *flaw = whatif_metric_flaw(&s->metrics, true);

    if (flaw)
        return or_abort(arena_printf(s->arena, ", because %s", flaw->brief));
    for (uint32_t i = 0; i < a->metric_count; i++) {
        const struct metric_spec *m = &a->metrics[i];
        struct threshold_range b;
        double value;
        bool is_high;

        if ((metric_is_compared(m) && !m->judge.keeps_bounds) || !usual_value(s, i, &value))
            continue;
        metric_bounds(m, &b);
        is_high = b.has_max && value > b.max;
        if (is_high || (b.has_min && value < b.min))
            return or_abort(
                arena_printf(s->arena, ", because metric %s is usually %g, and its %s is %g",
                             m->name, value, is_high ? "max" : "min", is_high ? b.max : b.min));
    }
    return "";
}
