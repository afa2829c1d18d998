#include "tests/support/policies.h"

#include <stdlib.h>
#include <string.h>

const char *const policy_metrics[3] = {"request-success-rate", "request-duration", "errors"};

void policy_open(struct test_policy *p, const char *file, const char *text)
{
    const struct scenario_options options = {0};
    struct diags diags;

    p->arena = arena_new(0);
    text = arena_printf(p->arena, "%s", text);
    diags_init(&diags, p->arena);
    if (scenario_load(p->arena, &diags, file, text, strlen(text), &options, &p->scenario) != 0) {
        for (size_t i = 0; i < diags.count; i++)
            diag_print(stderr, &diags.items[i], text, strlen(text), false);
        exit(3);
    }
    diags_release(&diags);
    p->object = node_to_json(p->scenario->canaries[0].object);
    p->canary =
        (struct proved_canary){p->object, p->scenario->runs[0].plan.canaries[0].specs[0], NULL};
}

void policy_close(struct test_policy *p)
{
    json_free(p->object);
    scenario_free(p->scenario);
    arena_free(p->arena);
}

bool story_plays(const struct proved_canary *canary, const struct prove_story *story)
{
    struct strbuf text = STRBUF_INIT;
    struct sim *sim = sim_new();
    struct canary_result result;
    struct mismatches wrong;
    struct test_policy p;
    struct record record;
    struct sink sink = record_sink(&record, false);

    story_as_scenario(&text, canary, "a story", story);
    policy_open(&p, "story.yaml", strbuf_str(&text));
    wrong = (struct mismatches){.arena = p.arena};
    record_init(&record);
    record.info = p.scenario->runs->plan.info;
    sim_run(sim, &p.scenario->runs->plan, &p.scenario->runs->options, &sink, &result, NULL);
    scenario_judge(p.scenario->runs, &record, &result, &wrong);
    if (wrong.count > 0)
        fprintf(stderr, "%s# %s\n", strbuf_str(&text), wrong.items[0].what);
    record_release(&record);
    sim_free(sim);
    policy_close(&p);
    strbuf_release(&text);
    return wrong.count == 0;
}

/* ---- drawn from a seed ---- */

static unsigned from_to(struct rng *rng, unsigned least, unsigned most)
{
    return least + (unsigned)rng_below(rng, most - least + 1);
}

static bool one_in(struct rng *rng, unsigned n)
{
    return rng_below(rng, n) == 0;
}

/* Returns the first weight, or 0 for iterations. */
static unsigned draw_steps(struct rng *rng, struct strbuf *out, bool routed)
{
    unsigned kind = routed ? from_to(rng, 0, 5) : 0, first = from_to(rng, 1, 30);

    if (kind <= 1) {
        strbuf_addf(out, "    iterations: %u\n", from_to(rng, 1, 4));
        strbuf_adds(out, kind == 1 ? "    match: [{headers: {x-canary: {exact: insider}}}]\n" : "");
    } else if (kind == 2) {
        strbuf_addf(out, "    stepWeights: [%u, %u, %u]\n", first, 2 * first,
                    from_to(rng, 61, 100));
    } else {
        first *= kind - 2;
        strbuf_addf(out, "    stepWeight: %u\n    maxWeight: %u\n", first,
                    from_to(rng, first, first < 25 ? 4 * first : 100));
    }
    if (routed && kind != 1 && one_in(rng, 6))
        strbuf_adds(out, "    mirror: true\n");
    if (routed && one_in(rng, 5))
        strbuf_addf(out, "    stepWeightPromotion: %u\n", from_to(rng, 20, 100));
    if (kind > 1 && one_in(rng, 8))
        strbuf_adds(out, "    sessionAffinity: {cookieName: version}\n");
    return kind > 1 ? first : 0;
}

static void draw_checks(struct rng *rng, struct strbuf *out, unsigned metrics)
{
    static const char *const rest[] = {
        "thresholdRange: {min: 99}", "thresholdRange: {max: 500}",
        "thresholdRange: {min: 0, max: 5}, templateRef: {name: errors}"};

    strbuf_adds(out, "    metrics: [");
    for (unsigned i = 0; i < metrics && i < 3; i++)
        strbuf_addf(out, "{name: %s, interval: 30s, %s}, ", policy_metrics[i], rest[i]);
    strbuf_adds(out, "]\n    webhooks: [");
    for (enum hook_type type = 0; type < HOOK_EVENT; type++)
        if (one_in(rng, 4))
            strbuf_addf(out, "{name: %s, type: %s, url: \"http://hooks.test/\"}, ",
                        hook_type_name(type), hook_type_name(type));
    strbuf_adds(out, "]\n");
}

static void draw_annotations(struct rng *rng, struct strbuf *out, unsigned metrics,
                             unsigned first_weight)
{
    static const char *const judges[] = {"consecutive k=2", "k-of-n k=2 n=3",
                                         "threshold min-samples=50", "anytime"};

    strbuf_adds(out, "  annotations:\n    team: shop\n");
    if (metrics > 0 && one_in(rng, 8))
        strbuf_addf(out, "    coalmine.dev/judge.request-success-rate: %s\n",
                    judges[from_to(rng, 0, 3)]);
    if (metrics > 1 && one_in(rng, 6))
        strbuf_adds(out, one_in(rng, 2)
                             ? "    coalmine.dev/observe-only: request-duration\n"
                             : "    coalmine.dev/judge.request-duration: mann-whitney\n");
    if (one_in(rng, 8))
        strbuf_adds(out, "    coalmine.dev/rollback: at-once\n");
    if (first_weight > 0 && one_in(rng, 10))
        strbuf_addf(out, "    coalmine.dev/step-lengths: %u=2m\n", first_weight);
    if (first_weight > 0 && one_in(rng, 10))
        strbuf_adds(out, "    coalmine.dev/watch: 2m\n");
    if (one_in(rng, 16))
        strbuf_adds(out, "    coalmine.dev/quick-revert: 24h\n");
    if (one_in(rng, 16))
        strbuf_adds(out, "    coalmine.dev/window: Mon-Fri 00:03-17:00 UTC\n");
}

/* Two checks at most are excused, so it needs a deadline that is longer. */
static void draw_warm_up(struct rng *rng, struct strbuf *out, unsigned metrics, unsigned deadline_s,
                         unsigned interval_s)
{
    if (metrics > 0 && deadline_s > 2 * interval_s && one_in(rng, 6))
        strbuf_adds(out, "    coalmine.dev/warm-up: 30s, request-success-rate\n");
}

/* It leaves out the watch, which a release in place cannot have. */
static void draw_in_place(struct rng *rng, struct strbuf *out, unsigned metrics, bool skips)
{
    const unsigned first = from_to(rng, 1, 40), deadline_s = 60 * from_to(rng, 1, 10);

    strbuf_adds(out, "canary:\n  provider: kubernetes\n");
    strbuf_adds(out, skips ? "  skipAnalysis: true\n" : "");
    strbuf_addf(out, "  progressDeadlineSeconds: %u\n", deadline_s);
    strbuf_addf(out, "  analysis:\n    interval: 1m\n    threshold: %u\n", from_to(rng, 1, 4));
    strbuf_addf(out, "    stepWeights: [%u, %u]\n", first, from_to(rng, 50, 90));
    draw_checks(rng, out, metrics);
    draw_annotations(rng, out, metrics, 0);
    strbuf_adds(out, "    coalmine.dev/in-place: \"true\"\n");
    if (!skips && one_in(rng, 6))
        strbuf_addf(out, "    coalmine.dev/step-lengths: %u=2m\n", first);
    if (!skips && one_in(rng, 6))
        strbuf_addf(out, "    coalmine.dev/manual-steps: \"%u\"\n", first);
    draw_warm_up(rng, out, metrics, deadline_s, 60);
}

void policy_draw(uint64_t seed, struct strbuf *out)
{
    static const unsigned metric_counts[] = {0, 1, 1, 1, 1, 2, 2, 3};
    struct rng rng = rng_init(seed, 0, 0);
    unsigned metrics = metric_counts[from_to(&rng, 0, 7)], target = from_to(&rng, 0, 9),
             first_weight, deadline_s, interval_s;
    bool routed = !one_in(&rng, 10), skips = one_in(&rng, 20);

    if (seed >= POLICY_IN_PLACE_SEED && seed < 2 * POLICY_IN_PLACE_SEED) {
        draw_in_place(&rng, out, metrics, skips);
        return;
    }
    strbuf_addf(out, "canary:\n  provider: %s\n", routed ? "istio" : "kubernetes");
    if (target < 2)
        strbuf_addf(out, "  targetRef: {apiVersion: %s, name: app}\n",
                    target == 0 ? "v1, kind: Service" : "apps/v1, kind: DaemonSet");
    else if (target < 5)
        strbuf_adds(out, "  autoscalerRef: {apiVersion: autoscaling/v2, kind: "
                         "HorizontalPodAutoscaler, name: podinfo}\n");
    strbuf_adds(out, skips ? "  skipAnalysis: true\n" : "");
    deadline_s = 60 * from_to(&rng, 1, 10);
    interval_s = 30 * from_to(&rng, 1, 4);
    strbuf_addf(out, "  progressDeadlineSeconds: %u\n", deadline_s);
    strbuf_addf(out, "  analysis:\n    interval: %us\n", interval_s);
    strbuf_addf(out, "    threshold: %u\n", from_to(&rng, 1, 6));
    first_weight = draw_steps(&rng, out, routed);
    draw_checks(&rng, out, metrics);
    draw_annotations(&rng, out, metrics, skips ? 0 : first_weight);
    draw_warm_up(&rng, out, metrics, deadline_s, interval_s);
}

void policy_open_drawn(struct test_policy *p, uint64_t seed, const char *profile)
{
    struct strbuf text = STRBUF_INIT;

    policy_draw(seed, &text);
    strbuf_addf(&text, "profile: %s\nmetrics: {", profile);
    for (size_t i = 0; i < 3; i++)
        if (strstr(strbuf_str(&text), policy_metrics[i]))
            strbuf_addf(&text, "%s: good, ", policy_metrics[i]);
    strbuf_adds(&text, "}\n");
    policy_open(p, "drawn.yaml", strbuf_str(&text));
    strbuf_release(&text);
}
