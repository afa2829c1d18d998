#include "tools/init/policy/trial.h"

#include "adapters/base/json_build.h"
#include "adapters/manifest/judge_spec.h"
#include "engine/duration.h"
#include "sim/stat.h"
#include "tools/whatif/whatif.h"

constexpr uint32_t RUNS_FOR_SHARE = 4000;
constexpr uint32_t RUNS_FOR_SIDE = 250; /* at first; a close result gets four times as many */
constexpr uint32_t RUNS_FOR_MEDIAN = 400;
constexpr double WRONG_SIDE_CHANCE = 1e-4;

static cJSON *metric_of_trial(const struct trial *t, const char *name, const char *side, int bound)
{
    return build_object("name", build_str(name), "interval",
                        build_str(duration_text(t->interval_ms).text), "thresholdRange",
                        build_object(side, build_int(bound), NULL), NULL);
}

static cJSON *analysis_of_trial(const struct trial *t)
{
    cJSON *weights = build_list(NULL);
    cJSON *metrics = build_list(
        metric_of_trial(t, "request-success-rate", "min", t->analysis->success_min), NULL);

    if (t->has_latency)
        build_append(metrics, metric_of_trial(t, "request-duration", "max", (int)MINUTE_MS));
    for (size_t n = 0; n < t->checks; n++)
        if (n == 0 || t->shares[n] > t->shares[n - 1])
            build_append(weights, build_int(t->shares[n]));
    return build_object("interval", build_str(duration_text(t->interval_ms).text), "threshold",
                        build_int(t->threshold), "stepWeights", weights, "metrics", metrics, NULL);
}

static cJSON *annotations_of_trial(const struct trial *t)
{
    const struct analysis *a = t->analysis;
    const int32_t last = t->shares[t->checks - 1];
    ms_t length_ms = 0;
    cJSON *annotations = build_object(NULL);
    struct strbuf judge = STRBUF_INIT;

    strbuf_adds(&judge, "threshold");
    analysis_add_gather(a, &judge);
    if (t->has_latency)
        build_set(annotations, JUDGE_ANNOTATIONS ".request-duration", build_str(strbuf_str(&judge)));
    if (a->disaster > 0)
        strbuf_addf(&judge, " disaster=%d", a->disaster);
    build_set(annotations, JUDGE_ANNOTATIONS ".request-success-rate", build_str(strbuf_str(&judge)));
    strbuf_release(&judge);
    for (size_t n = 0; n < t->checks; n++)
        length_ms += t->shares[n] == last ? t->interval_ms : 0;
    if (length_ms > t->interval_ms)
        build_set(annotations, "coalmine.dev/step-lengths",
                  build_strf("%d=%s", (int)last, duration_text(length_ms).text));
    return annotations;
}

/* Build a Canary that has only the trial's steps and metrics. Its provider does not matter. */
static cJSON *canary_of_trial(const struct trial *t)
{
    cJSON *target = build_object("apiVersion", build_str("apps/v1"), "kind",
                                 build_str("Deployment"), "name", build_str("app"), NULL);

    return build_object(
        "apiVersion", build_str("flagger.app/v1beta1"), "kind", build_str("Canary"), "metadata",
        build_object("name", build_str("app"), "annotations", annotations_of_trial(t), NULL), "spec",
        build_object("provider", build_str("istio"), "targetRef", target, "service",
                     build_object("port", build_int(80), NULL), "analysis", analysis_of_trial(t),
                     NULL),
        NULL);
}

/* A trial that cannot run has neither promotions nor rollbacks, so it promises nothing. */
static struct whatif_result run_trial(const struct trial *t, double errors, uint32_t runs)
{
    const struct canary_options options = {.deviations = PROFILE_DEFAULT};
    const struct whatif_grid grid = {
        .rps = &t->rps, .rps_count = 1, .errors = &errors, .error_count = 1};
    const struct whatif_metrics metrics = {0};
    struct whatif_source source = {0};
    struct whatif_plan plan = {.source = &source,
                               .grid = &grid,
                               .metrics = &metrics,
                               .model = whatif_model_default(),
                               .seed = 1,
                               .runs = runs,
                               .threads = 1,
                               .runs_alone = true};
    struct arena *arena = or_abort(arena_new(0));
    cJSON *canary = canary_of_trial(t);
    const struct document *doc = document_of_json(arena, "", canary);
    struct whatif_result r = {0};
    struct diags diags;

    plan.model.arrivals.load_rps = t->own_rps;
    diags_init(&diags, arena);
    if (doc && whatif_source_make(&source, arena, &diags, doc, &options) == 0)
        (void)whatif_run_cell(&plan, 0, &r);
    whatif_source_release(&source);
    diags_release(&diags);
    json_free(canary);
    arena_free(arena);
    return r;
}

/* Check whether a share of `border` would hardly give so few or so many hits. */
static bool is_clear_of(double border, uint64_t hits, uint64_t runs)
{
    return stat_binomial_cdf(hits, runs, border) < WRONG_SIDE_CHANCE ||
           stat_binomial_cdf(runs - hits, runs, 1 - border) < WRONG_SIDE_CHANCE;
}

double trial_stopped(const struct trial *t, double errors, double border)
{
    for (uint32_t runs = border > 0 ? RUNS_FOR_SIDE : RUNS_FOR_SHARE;; runs *= 4) {
        const uint64_t stopped = run_trial(t, errors, runs).rolled_back;

        if (runs >= RUNS_FOR_SHARE || is_clear_of(border, stopped, runs))
            return (double)stopped / runs;
    }
}

ms_t trial_waits_ms(const struct trial *t)
{
    const struct whatif_result r = run_trial(t, 0, RUNS_FOR_MEDIAN);

    if (2 * r.promoted <= RUNS_FOR_MEDIAN)
        return MS_NEVER;
    return (ms_t)((r.promotion.median_s - r.best_s) * 1000 + 0.5);
}
