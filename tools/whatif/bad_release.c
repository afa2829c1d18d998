#include "tools/whatif/bad_release.h"

#include <stdlib.h>
#include <string.h>

#include "adapters/store/sweep.h"
#include "engine/judge.h"
#include "engine/least.h"
#include "engine/relative.h"
#include "tools/whatif/set_path.h"

static uint32_t metric_count(const struct spec *spec)
{
    return (uint32_t)least(spec->analysis.metric_count, POLICY_METRICS_MAX);
}

/* Get a metric's upper bound on latency. Returns false if it has none, or ignores it. */
static bool latency_bound(const struct metric_spec *m, enum policy_metric_kind kind, double *ret_ms)
{
    struct threshold_range b;

    metric_bounds(m, &b);
    if (!policy_sees_latency(kind) || !judge_uses_bounds(&m->judge) || !b.has_max)
        return false;
    *ret_ms = b.max * (kind == POLICY_LATENCY_S ? 1000 : 1);
    return true;
}

/* Does a statistical test compare the versions' latency, or else their errors? */
static bool compares(const struct spec *spec, const struct policy_options *o, bool latency)
{
    for (uint32_t i = 0; i < metric_count(spec); i++)
        if (judge_compares(&spec->analysis.metrics[i].judge) &&
            policy_sees_latency(o->kinds[i]) == latency)
            return true;
    return false;
}

static const struct metric_spec *relative_metric(const struct spec *spec)
{
    for (uint32_t i = 0; i < metric_count(spec); i++)
        if (spec->analysis.metrics[i].judge.is_relative)
            return &spec->analysis.metrics[i];
    return NULL;
}

static bool is_slow(const struct spec *spec, const struct policy_options *o,
                    const struct whatif_model *model)
{
    double bound_ms;

    if (model->history) /* its own latency counts as healthy */
        return model->slowdown > 1;
    if (!model->latency)
        return false;
    if (relative_metric(spec)) {
        const double mean_ms = model_latency_mean(model, LATENCY_NO_BOUND);

        if (mean_ms > relative_limit_beside(mean_ms / model->slowdown))
            return true;
    }
    for (uint32_t i = 0; i < metric_count(spec); i++)
        if (latency_bound(&spec->analysis.metrics[i], o->kinds[i], &bound_ms) &&
            (policy_is_mean(o->quantiles[i])
                 ? model_latency_mean(model, LATENCY_NO_BOUND) > bound_ms
                 : model_latency_cdf(model, bound_ms) < o->quantiles[i]))
            return true;
    return model->slowdown > 1 && compares(spec, o, true);
}

bool release_is_bad(const struct spec *spec, const struct whatif_metrics *metrics,
                    const struct whatif_model *model)
{
    struct policy_options o;

    whatif_choose_metrics(spec, metrics, &o);
    return model->version.onset_errors > whatif_allowed_errors(spec, &o) ||
           is_slow(spec, &o, model) ||
           (model->version.onset_errors > model->old_errors && compares(spec, &o, false));
}

bool release_latency_bound_is_swept(const struct whatif_plan *plan)
{
    const struct spec *spec = &plan->source->canary.spec;
    struct policy_options o;

    whatif_choose_metrics(spec, plan->metrics, &o);
    for (size_t i = 0; i < plan->grid->axis_count; i++) {
        const struct whatif_axis *axis = &plan->grid->axes[i];
        const int index = set_path_metric(plan->source->object, axis->path);
        const size_t metric = index >= 0 ? (size_t)index : SIZE_MAX;

        if (axis->count > 1 && sweep_path_has_bound(axis->path) && metric < metric_count(spec) &&
            policy_sees_latency(o.kinds[metric]))
            return true;
    }
    return false;
}

void release_note_what_is_bad(struct whatif_plan *plan, struct arena *arena)
{
    const struct spec *spec = &plan->source->canary.spec;
    struct strbuf text = STRBUF_INIT;
    struct policy_options o;
    double bound_ms;

    whatif_choose_metrics(spec, plan->metrics, &o);
    strbuf_adds(&text, "by the Canary's current bounds, a bad release has more than ");
    whatif_add_number(&text, 100 * whatif_allowed_errors(spec, &o));
    strbuf_adds(&text, "% errors");
    for (uint32_t i = 0; i < metric_count(spec) && !plan->model.history; i++)
        if (latency_bound(&spec->analysis.metrics[i], o.kinds[i], &bound_ms))
            strbuf_addf(&text, ", or %s above %g ms", spec->analysis.metrics[i].name, bound_ms);
    if (relative_metric(spec) && !plan->model.history)
        strbuf_addf(&text, ", or %s above " RELATIVE_TEXT, relative_metric(spec)->name);
    if (compares(spec, &o, false))
        strbuf_adds(&text, ", or more errors than the old version");
    if (plan->model.history || compares(spec, &o, true))
        strbuf_adds(&text, ", or a higher latency than the old version");
    if (plan->source->other_count > 0)
        strbuf_adds(&text, ", or a bad release in its group");
    whatif_note(&plan->notes, arena, arena_strdup(arena, strbuf_str(&text)), NULL);
    if (release_latency_bound_is_swept(plan))
        whatif_note(&plan->notes, arena, SWEEP_LATENCY_NOTE, NULL);
    strbuf_release(&text);
}
