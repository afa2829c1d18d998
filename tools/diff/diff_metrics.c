#include "tools/diff/diff_metrics.h"

#include <float.h>

#include "adapters/base/json_build.h"
#include "adapters/base/words.h"
#include "adapters/manifest/annotations.h"
#include "adapters/metrics/queries/builtin.h"
#include "engine/counted.h"
#include "engine/judge.h"
#include "engine/relative.h"
#include "tools/prove/policy.h"
#include "tools/whatif/usual.h"

#define ROUNDING 1e-9

static const struct analysis_spec *analysis_of(const struct whatif_setup *s)
{
    return &s->source.canary.spec.analysis;
}

const struct metric_spec *metrics_counterpart(const struct whatif_setup *own, uint32_t index,
                                              const struct whatif_setup *other)
{
    const struct analysis_spec *a = analysis_of(other);
    const char *name = analysis_of(own)->metrics[index].name;
    const struct metric_spec *same = NULL;

    for (uint32_t i = 0; i < a->metric_count; i++)
        if (strcmp(a->metrics[i].name, name) == 0 && (!same || i == index))
            same = &a->metrics[i];
    return same && !same->observe_only ? same : NULL;
}

bool metrics_is_undefined(const struct metric_spec *m)
{
    return !(m->query && *m->query) && !m->template_name && !m->series &&
           !metric_is_success_rate(m) && !metric_is_duration(m);
}

/*
 * Copy a Canary's object so that the metrics which its spec only observes decide nothing. They stay
 * in the list, because other annotations may name them. Flagger's profile ignores all of those
 * annotations, so there the metrics are removed.
 */
static cJSON *copy_with_observed(const struct whatif_source *source)
{
    const struct spec *spec = &source->canary.spec;
    const bool is_flagger = deviations_decide_alike(spec->deviations, PROFILE_FLAGGER_1_44);
    cJSON *object = build_copy(source->object);
    cJSON *list = json_get(json_get(json_get(object, "spec"), "analysis"), "metrics");
    struct strbuf names = STRBUF_INIT;

    for (uint32_t i = spec->analysis.metric_count; i-- > 0;) {
        if (!spec->analysis.metrics[i].observe_only)
            continue;
        strbuf_addf(&names, "%s%s", names.len > 0 ? ", " : "", spec->analysis.metrics[i].name);
        if (is_flagger)
            cJSON_DeleteItemFromArray(list, (int)i);
    }
    build_set(or_abort(json_child_object(json_child_object(object, "metadata"), "annotations")),
              ANNOTATION_PREFIX "observe-only", build_str(strbuf_str(&names)));
    strbuf_release(&names);
    return object;
}

bool metrics_leave_out_repaired(struct whatif_setup *before,
                                const struct side_findings *old_findings,
                                const struct whatif_setup *after,
                                const struct side_findings *new_findings,
                                struct whatif_source *ret_baseline)
{
    struct analysis_spec *old = &before->source.canary.spec.analysis;
    struct metric_spec *metrics =
        or_abort(arena_alloc(before->arena, (old->metric_count + 1) * sizeof *metrics));
    bool has_repair = false;

    for (uint32_t i = 0; i < old->metric_count; i++) {
        const struct metric_spec *is = metrics_counterpart(before, i, after);

        metrics[i] = old->metrics[i];
        if (!is || metrics[i].observe_only ||
            !side_findings_fail_metric(old_findings, before->source.doc, i) ||
            side_findings_fail_metric(new_findings, after->source.doc,
                                      (uint32_t)(is - analysis_of(after)->metrics)))
            continue;
        metrics[i].observe_only = has_repair = true;
    }
    if (!has_repair)
        return false;
    old->metrics = metrics;
    *ret_baseline = before->source;
    ret_baseline->object = copy_with_observed(&before->source);
    before->plan.source = ret_baseline; /* the model reads the object, and not the spec */
    return true;
}

static struct threshold_range bounds_of(const struct metric_spec *m)
{
    struct threshold_range bounds;

    metric_bounds(m, &bounds);
    return bounds;
}

static const struct whatif_metric *find_known(const struct whatif_setup *s,
                                              const struct metric_spec *m)
{
    return whatif_find_metric(&s->metrics, &s->source.canary.spec, m->name);
}

/* Return what a metric's values mean, or POLICY_PASSES if that is not known. */
static enum policy_metric_kind kind_of(const struct whatif_setup *s, const struct metric_spec *m)
{
    const struct whatif_metric *known = find_known(s, m);

    if (known)
        return known->why_not ? POLICY_PASSES : known->kind;
    return metric_is_success_rate(m)   ? POLICY_SUCCESS_RATE
           : metric_is_any_duration(m) ? POLICY_LATENCY
                                       : POLICY_PASSES;
}

/* Return the worst value that a metric allows, in percent of errors or in milliseconds. */
static double worst_allowed(const struct whatif_setup *s, const struct metric_spec *m)
{
    const enum policy_metric_kind kind = kind_of(s, m);
    const struct threshold_range b = bounds_of(m);
    const bool is_share = kind == POLICY_SUCCESS_SHARE || kind == POLICY_ERROR_SHARE;
    const double factor = is_share ? 100 : kind == POLICY_LATENCY_S ? 1000 : 1;

    if (kind == POLICY_SUCCESS_RATE || kind == POLICY_SUCCESS_SHARE)
        return b.has_min ? 100 - factor * b.min : DBL_MAX;
    return b.has_max ? factor * b.max : DBL_MAX;
}

bool metrics_change_units(const struct whatif_setup *before, const struct metric_spec *was,
                          const struct whatif_setup *after, const struct metric_spec *is)
{
    const enum policy_metric_kind x = kind_of(before, was), y = kind_of(after, is);

    return x != y && x != POLICY_PASSES && y != POLICY_PASSES;
}

static bool allows_more(const struct whatif_setup *before, const struct metric_spec *was,
                        const struct whatif_setup *after, const struct metric_spec *is)
{
    const enum policy_metric_kind kind = kind_of(before, was);
    struct threshold_range old = bounds_of(was);

    if (metrics_change_units(before, was, after, is))
        return worst_allowed(after, is) > worst_allowed(before, was) + ROUNDING;
    /* An assumed latency is fitted to the new bound, and so says nothing about it. */
    if (was->judge.is_relative && !is->judge.is_relative && before->healthy.latency_from &&
        kind_of(after, is) != POLICY_PASSES)
        return worst_allowed(after, is) >
               relative_limit_beside(latency_mean(&before->healthy.latency));
    /* A bound that no value can break has checked nothing. */
    old.has_min = old.has_min && (kind == POLICY_PASSES || old.min > 0);
    old.has_max = old.has_max && (kind != POLICY_SUCCESS_RATE || old.max < 100);
    return change_loosens(old, bounds_of(is));
}

/* Return the quantile of a latency, POLICY_MEAN for a mean, or 0 for any other metric. */
static double quantile_of(const struct whatif_setup *s, const struct metric_spec *m)
{
    const size_t index = (size_t)(m - analysis_of(s)->metrics);
    struct policy_options o;

    if (!policy_sees_latency(kind_of(s, m)) || index >= POLICY_METRICS_MAX)
        return 0;
    whatif_choose_metrics(&s->source.canary.spec, &s->metrics, &o);
    return o.quantiles[index];
}

/* Check whether two metrics both count errors, or have the same quantile or filled-in query. */
static bool measures_same(const struct whatif_setup *before, const struct metric_spec *was,
                          const struct whatif_setup *after, const struct metric_spec *is)
{
    const struct whatif_metric *x = find_known(before, was), *y = find_known(after, is);
    const double quantile = quantile_of(before, was);

    return (policy_sees_errors(kind_of(before, was)) && policy_sees_errors(kind_of(after, is))) ||
           (quantile != 0 && quantile == quantile_of(after, is)) ||
           (x && y && x->query && is_same_text(x->query, y->query));
}

/* Check whether a metric of `after` has the name of `was`, or measures the same in its place. */
static bool is_successor(const struct whatif_setup *before, const struct metric_spec *was,
                         const struct whatif_setup *after, uint32_t index)
{
    const struct metric_spec *is = &analysis_of(after)->metrics[index];

    if (is->observe_only || is_same_text(was->name, is->name))
        return !is->observe_only;
    if (metrics_counterpart(after, index, before))
        return false;
    if (!metrics_counterpart(before, (uint32_t)(was - analysis_of(before)->metrics), after) &&
        measures_same(before, was, after, is))
        return true;
    for (uint32_t i = 0; i < was->variable_count && i < is->variable_count; i++)
        if (!is_same_text(was->variables[i].value, is->variables[i].value))
            return false;
    return (was->template_name || was->query) && is_same_text(was->query, is->query) &&
           is_same_text(was->template_name, is->template_name);
}

const struct metric_spec *metrics_find_loosened(const struct whatif_setup *before,
                                                const struct whatif_setup *after)
{
    for (uint32_t i = 0; i < analysis_of(before)->metric_count; i++) {
        const struct metric_spec *was = &analysis_of(before)->metrics[i];
        uint32_t successors = 0, looser = 0;

        for (uint32_t k = 0; k < analysis_of(after)->metric_count; k++)
            if (is_successor(before, was, after, k)) {
                successors++;
                looser += allows_more(before, was, after, &analysis_of(after)->metrics[k]);
            }
        if (looser > 0 && looser == successors && !was->observe_only &&
            !metrics_is_undefined(was) && judge_uses_bounds(&was->judge))
            return was;
    }
    return NULL;
}

const struct metric_spec *metrics_find_removed(const struct whatif_setup *before,
                                               const struct whatif_setup *after)
{
    const struct analysis_spec *was = analysis_of(before), *is = analysis_of(after);

    for (uint32_t k = 0; k < is->metric_count; k++) {
        bool is_new = !is->metrics[k].observe_only && !metrics_counterpart(after, k, before);

        for (uint32_t i = 0; is_new && i < was->metric_count; i++)
            is_new =
                was->metrics[i].observe_only || !is_successor(before, &was->metrics[i], after, k);
        if (is_new)
            return NULL;
    }
    for (uint32_t i = 0; i < was->metric_count; i++) {
        bool is_gone = !was->metrics[i].observe_only && !metrics_is_undefined(&was->metrics[i]);

        for (uint32_t k = 0; is_gone && k < is->metric_count; k++)
            is_gone = !is_successor(before, &was->metrics[i], after, k);
        if (is_gone)
            return &was->metrics[i];
    }
    return NULL;
}

bool metrics_drop_gather(const struct metric_spec *was, const struct metric_spec *is)
{
    return judge_gathers(&was->judge) && is && judge_counts(&is->judge) &&
           !judge_gathers(&is->judge);
}

bool metrics_replace_gather(const struct whatif_setup *before, const struct whatif_setup *after)
{
    const struct analysis_spec *was = analysis_of(before);

    for (uint32_t i = 0; i < was->metric_count; i++)
        if (metrics_drop_gather(&was->metrics[i], metrics_counterpart(before, i, after)))
            return true;
    return false;
}

static bool has_same_test(const struct judge_spec *a, const struct judge_spec *b)
{
    return a->kind == b->kind && a->k == b->k && a->n == b->n && a->min_samples == b->min_samples &&
           a->disaster == b->disaster && a->excused_by_primary == b->excused_by_primary &&
           a->is_relative == b->is_relative;
}

const struct metric_spec *metrics_find_unmeasured(const struct whatif_setup *before,
                                                  const struct whatif_setup *after)
{
    const struct analysis_spec *a = analysis_of(after);

    for (uint32_t i = 0; i < a->metric_count; i++) {
        const struct metric_spec *m = &a->metrics[i];
        const struct metric_spec *old = before ? metrics_counterpart(after, i, before) : NULL;

        if (m->observe_only || usual_is_known(after, i) ||
            (!before && usual_counts_only_4xx(after, m->name)))
            continue;
        if (!old || change_loosens(bounds_of(m), bounds_of(old)) ||
            !has_same_test(&old->judge, &m->judge))
            return m;
    }
    return NULL;
}

/* Return the query of a metric, or NULL if it is built in or cannot be evaluated. */
static const char *query_of(const struct whatif_setup *s, const char *name)
{
    const struct whatif_metric *m = whatif_find_metric(&s->metrics, &s->source.canary.spec, name);

    return m && !m->why_not ? m->query : NULL;
}

const struct metric_spec *metrics_find_changed_query(const struct whatif_setup *before,
                                                     const struct whatif_setup *after)
{
    const struct analysis_spec *a = analysis_of(after);

    for (uint32_t i = 0; i < a->metric_count; i++) {
        const char *name = a->metrics[i].name, *query = query_of(after, name);

        if (query && metrics_counterpart(after, i, before) &&
            !is_same_text(query, query_of(before, name)))
            return &a->metrics[i];
    }
    return NULL;
}
