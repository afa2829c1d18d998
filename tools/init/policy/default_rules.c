#include "tools/init/policy/default_rules.h"

#include "adapters/base/json_build.h"
#include "engine/duration.h"
#include "tools/init/series/series_words.h"
#include "tools/whatif/whatif.h"

enum { RUNS = 4000 };

bool default_rules_apply(const struct app *app)
{
    const struct judging *j = &app->judging;

    return j->metrics == METRICS_BUILT_IN ||
           (series_words(app) && !j->requests.is_native && !j->requests.duration_is_native);
}

static cJSON *analysis_of_trial(const struct default_rules_trial *t)
{
    cJSON *weights = build_list(NULL);
    cJSON *metric = build_object("name", build_str("request-success-rate"), "interval",
                                 build_str(duration_text(t->interval_ms).text), "thresholdRange",
                                 build_object("min", build_int(t->success_min), NULL), NULL);

    for (size_t n = 0; n < t->checks; n++)
        if (n == 0 || t->shares[n] > t->shares[n - 1])
            build_append(weights, build_int(t->shares[n]));
    return build_object("interval", build_str(duration_text(t->interval_ms).text), "threshold",
                        build_int(t->threshold), "stepWeights", weights, "metrics",
                        build_list(metric, NULL), NULL);
}

/* Build a Canary that has only the trial's steps and success rate. Its provider does not matter. */
static cJSON *canary_of_trial(const struct default_rules_trial *t)
{
    const ms_t length_ms = (ms_t)t->checks * t->interval_ms;
    cJSON *annotations = build_object("coalmine.dev/judge.request-success-rate",
                                      build_strf("threshold disaster=%d", t->disaster), NULL);
    cJSON *target = build_object("apiVersion", build_str("apps/v1"), "kind",
                                 build_str("Deployment"), "name", build_str("app"), NULL);

    if (t->shares[0] == t->shares[t->checks - 1])
        build_set(annotations, "coalmine.dev/step-lengths",
                  build_strf("%d=%s", (int)t->shares[0], duration_text(length_ms).text));
    return build_object(
        "apiVersion", build_str("flagger.app/v1beta1"), "kind", build_str("Canary"), "metadata",
        build_object("name", build_str("app"), "annotations", annotations, NULL), "spec",
        build_object("provider", build_str("istio"), "targetRef", target, "service",
                     build_object("port", build_int(80), NULL), "analysis", analysis_of_trial(t),
                     NULL),
        NULL);
}

double default_rules_stopped(const struct default_rules_trial *t)
{
    const struct canary_options options = {.deviations = PROFILE_DEFAULT};
    const struct whatif_grid grid = {
        .rps = &t->rps, .rps_count = 1, .errors = &t->errors, .error_count = 1};
    const struct whatif_metrics metrics = {0};
    struct whatif_source source = {0};
    const struct whatif_plan plan = {.source = &source,
                                     .grid = &grid,
                                     .metrics = &metrics,
                                     .model = whatif_model_default(),
                                     .seed = 1,
                                     .runs = RUNS,
                                     .threads = 1,
                                     .runs_alone = true};
    struct arena *arena = or_abort(arena_new(0));
    cJSON *canary = canary_of_trial(t);
    const struct document *doc = document_of_json(arena, "", canary);
    struct whatif_result r = {0};
    struct diags diags;

    diags_init(&diags, arena);
    if (doc && whatif_source_make(&source, arena, &diags, doc, &options) == 0)
        (void)whatif_run_cell(&plan, 0, &r);
    whatif_source_release(&source);
    diags_release(&diags);
    json_free(canary);
    arena_free(arena);
    return (double)r.rolled_back / (double)RUNS; /* a trial that has failed promises nothing */
}
