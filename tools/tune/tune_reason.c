/* Why no setting can meet an objective, where the Canary's own metrics are to blame. */
#include "tools/tune/tune.h"

/* ---- errors ---- */

static bool sees(const struct policy_options *o, const struct spec *spec, bool latency)
{
    for (uint32_t i = 0; i < spec->analysis.metric_count && i < POLICY_METRICS_MAX; i++) {
        enum policy_metric_kind kind = o->kinds[i];

        if (kind != POLICY_PASSES &&
            latency == (kind == POLICY_LATENCY || kind == POLICY_LATENCY_S))
            return true;
    }
    return false;
}

/* Does a metric hold the errors to a fixed bound? A test that compares the versions has none. */
static bool has_error_bound(const struct spec *spec, const struct policy_options *o)
{
    for (uint32_t i = 0; i < spec->analysis.metric_count && i < POLICY_METRICS_MAX; i++)
        if (o->kinds[i] != POLICY_PASSES && o->kinds[i] < POLICY_LATENCY &&
            (judge_inputs(&spec->analysis.metrics[i].judge) & (INPUT_COUNTS | INPUT_SAMPLES)) == 0)
            return true;
    return false;
}

/*
 * Return the error rate halfway between the healthy and the bad release, rounded to one digit if it
 * then still lies between them: 0.005 for 0.1 % and 0.8 %.
 */
static double bound_between(double healthy, double bad)
{
    double half = (healthy + bad) / 2, digit = 1;

    while (digit > half)
        digit /= 10;
    half = (double)(int64_t)(half / digit + 0.5) * digit;
    return half > healthy && half < bad ? half : (healthy + bad) / 2;
}

static void add_percent(struct strbuf *out, double share)
{
    whatif_add_number(out, share * 100);
    strbuf_adds(out, "%");
}

static bool say_allowed(struct strbuf *out, const struct tuning *t, double allowed)
{
    if (t->errors[1] > allowed)
        return false;
    strbuf_adds(out, "this Canary allows errors of ");
    add_percent(out, allowed);
    strbuf_adds(out, ", so a release with ");
    add_percent(out, t->errors[1]);
    strbuf_adds(out, " is healthy: ask for at least ");
    add_percent(out, 1 - bound_between(t->errors[0], t->errors[1]));
    strbuf_adds(out, " that succeed");
    return true;
}

/* ---- latency ---- */

/* If the slow release meets every bound on latency, append that reason and return true. */
static bool say_fast_enough(struct strbuf *out, const struct tuning *t)
{
    if (t->present[1].bad)
        return false;
    strbuf_adds(out, "the slow release is still within this Canary's bounds: lower the maximum");
    return true;
}

bool tune_say_reason(struct strbuf *out, const struct tuning *t)
{
    const struct spec *spec = &t->setup->source.canary.spec;
    bool slow = tune_is_for_latency(&t->objective);
    struct policy_options o;

    if (t->count == 0) {
        strbuf_adds(out, "none can promote a release within --max-duration");
        return true;
    }
    if (t->present->wait.never) {
        strbuf_adds(out, "no release fits into the windows");
        return true;
    }
    whatif_choose_metrics(spec, &t->setup->metrics, &o);
    if (!sees(&o, spec, slow)) {
        strbuf_addf(out, "no metric of this Canary sees %s", slow ? "latency" : "errors");
        return true;
    }
    if (whatif_say_misread(out, spec, &t->setup->metrics, &t->setup->plan.model))
        return true;
    if (slow)
        return say_fast_enough(out, t);
    return has_error_bound(spec, &o) && say_allowed(out, t, whatif_allowed_errors(spec, &o));
}
