/*
 * A scenario plays the engine in sim/, and a life plays the whole operator in the simulated
 * cluster. Both must tell the same story. Each seed draws one timeline, and plays it both ways.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/base/json_build.h"
#include "sim/rng.h"
#include "sim/world.h"
#include "testbed/story/story.h"
#include "tests/support/suite.h"
#include "tools/scenario/scenario.h"

enum { SEEDS = 280, IN_PLACE_SEEDS = 84, INTERVAL_S = 60, RELEASE_S = 630, POD_RPS = 10 };
#define END_SLACK_MS 5000 /* in a life, watches and controllers take time too */

/* ---- drawing ---- */

/* The parts that both kinds of file share. */
struct timeline {
    struct strbuf spec, annotations, entries;
    int replicas, startup_s;
    int load; /* with an autoscaler, how many pods all users keep busy; else 0 */
    bool is_bad, in_place;
    bool moves_ticks; /* something happens that the two worlds time differently */
};

static int between(struct rng *r, int low, int high)
{
    return low + (int)rng_below(r, (uint64_t)(high - low) + 1);
}

static void draw_canary(struct rng *r, struct timeline *t)
{
    static const char *const strategies[] = {"stepWeights: [10, 30, 50]", "stepWeights: [20, 80]",
                                             "stepWeights: [50]", "iterations: 2"};
    const bool by_pods = between(r, 0, 2) == 0, watches = between(r, 0, 2) == 0;
    const int strategy = between(r, 0, COUNT(strategies) - 1);

    strbuf_addf(&t->spec,
                "provider: %s, analysis: {interval: %ds, threshold: 2, %s, metrics: [{name: "
                "request-success-rate, interval: 1m, thresholdRange: {min: 99}}]}",
                by_pods ? "kubernetes" : "istio", INTERVAL_S, strategies[strategy]);
    strbuf_addf(&t->annotations, "coalmine.dev/weight-by: %s", by_pods ? "pods" : "requests");
    if (watches)
        strbuf_adds(&t->annotations, ", coalmine.dev/watch: 2m");
    if (t->load > 0)
        strbuf_adds(&t->spec, ", autoscalerRef: {apiVersion: autoscaling/v2, kind: "
                              "HorizontalPodAutoscaler, name: podinfo}");
}

static void draw_in_place(struct rng *r, struct timeline *t)
{
    static const char *const steps[] = {"10, 30, 50", "20, 80", "50"};

    strbuf_addf(&t->spec,
                "provider: kubernetes, analysis: {interval: %ds, threshold: 2, stepWeights: [%s], "
                "metrics: [{name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}]}",
                INTERVAL_S, steps[between(r, 0, COUNT(steps) - 1)]);
    strbuf_adds(&t->annotations, "coalmine.dev/in-place: \"true\"");
    t->load = 0;
    t->in_place = true;
}

static void draw_entries(struct rng *r, struct timeline *t)
{
    static const char *const actions[] = {"note: nothing",  "deploy: v3",       "deploy: v1",
                                          "command: abort", "command: promote", "restart: true"};
    /* The action comes between two ticks. In place, these count from the push. */
    const int after_s = t->in_place ? RELEASE_S - INTERVAL_S / 2 : RELEASE_S;
    const int at_s = after_s + between(r, 1, 4) * INTERVAL_S + between(r, 0, 5);
    const int action = between(r, 0, COUNT(actions) - 1);

    strbuf_addf(&t->entries, "[{at: %ds, deploy: v2}, {at: %ds, %s}]", RELEASE_S, at_s,
                actions[action]);
    /* A promote may leave pods less time to start. */
    t->moves_ticks = strstr(actions[action], "promote");
}

static struct timeline draw(uint64_t seed)
{
    struct rng r = rng_init(seed, 0, 1);
    struct timeline t = {0};

    t.replicas = between(&r, 1, 10);
    t.startup_s = between(&r, 1, 4);
    t.load = between(&r, 0, 1) ? between(&r, 3, 14) : 0;
    t.is_bad = between(&r, 0, 3) == 0;
    if (seed > SEEDS)
        draw_in_place(&r, &t);
    else
        draw_canary(&r, &t);
    draw_entries(&r, &t);
    return t;
}

static void write_common(const struct timeline *t, struct strbuf *out)
{
    strbuf_addf(out,
                "timeline: %s\nuntil: 50m\n"
                "metrics: {request-success-rate: {versions: {v2: %d, default: 100}}}\n",
                strbuf_str(&t->entries), t->is_bad ? 50 : 100);
}

static void write_scenario(const struct timeline *t, struct strbuf *out)
{
    write_common(t, out);
    strbuf_addf(out, "canary: {%s, annotations: {%s}}\nworld: {replicas: %d, startup: %ds",
                strbuf_str(&t->spec), strbuf_str(&t->annotations), t->replicas, t->startup_s);
    if (t->load > 0)
        strbuf_addf(out,
                    ", autoscaler: {min: 2, max: 30, podRps: %d, scaleDownAfter: 0s}}\n"
                    "model: {requests: %d",
                    POD_RPS, t->load * POD_RPS);
    strbuf_adds(out, "}\n");
}

static void write_life(const struct timeline *t, struct strbuf *out)
{
    strbuf_adds(out, "life: v1\n");
    write_common(t, out);
    strbuf_addf(out, "canary: {%s}\nworld: {replicas: %d, startup: %ds", strbuf_str(&t->spec),
                t->replicas, t->startup_s);
    if (t->load > 0)
        strbuf_addf(out, ", load: %d", t->load);
    strbuf_addf(out,
                "}\n--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, "
                "annotations: {%s}}}\n",
                strbuf_str(&t->annotations));
    if (t->load > 0)
        strbuf_adds(out, "--- {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, "
                         "metadata: {name: podinfo}, spec: {scaleTargetRef: {apiVersion: apps/v1, "
                         "kind: Deployment, name: podinfo}, minReplicas: 2, maxReplicas: 30, "
                         "behavior: {scaleDown: {stabilizationWindowSeconds: 0}}, "
                         "metrics: [{type: Resource, resource: {name: cpu, target: {type: "
                         "Utilization, averageUtilization: 70}}}]}}\n");
}

/* ---- what happened ---- */

/* Each change of the phase with its tick, and each new step. */
struct course {
    struct strbuf text;
    char phase[24];
    int64_t weight;
    bool without_ticks;
    ms_t last_ms; /* of the last change of the phase */
};

static void note(struct course *c, ms_t at_ms, const char *phase, int64_t weight)
{
    if (at_ms < RELEASE_S * 1000 || strcmp(phase, "Initialized") == 0)
        return;
    if (strcmp(phase, c->phase) != 0) {
        strbuf_addf(&c->text, " %s@%d", phase,
                    c->without_ticks ? 0 : (int)(at_ms / 1000 / INTERVAL_S));
        c->last_ms = at_ms;
    }
    if (weight != c->weight && strcmp(phase, "Progressing") == 0)
        strbuf_addf(&c->text, " %d%%", (int)weight);
    snprintf(c->phase, sizeof c->phase, "%s", phase);
    c->weight = weight;
}

static void after_tick(void *ctx, const struct rollout *r, const struct world *w)
{
    (void)r;
    note(ctx, w->now_ms - w->epoch_ms, phase_name((enum phase)w->stored.phase),
         w->stored.canary_weight);
}

static void on_moment(void *ctx, const struct story_moment *m)
{
    const cJSON *status = json_get(m->object, "status");

    note(ctx, m->at_ms, json_text(status, "phase"), json_int(status, "canaryWeight", 0));
}

static void play_scenario(const struct strbuf *text, struct course *course)
{
    struct arena *arena = arena_new(0);
    struct sim *sim = sim_new();
    struct scenario *scenario;
    struct sim_options options;
    struct diags diags;

    diags_init(&diags, arena);
    ck_assert_msg(scenario_load(arena, &diags, "-", strbuf_str(text), text->len,
                                &(struct scenario_options){0}, &scenario) == 0,
                  "%s\n%s", diags.count ? diags.items[0].what : "no memory", strbuf_str(text));
    options = scenario->runs[0].options;
    options.after_tick = after_tick;
    options.ctx = course;
    ck_assert_int_eq(sim_run(sim, &scenario->runs[0].plan, &options, NULL, NULL, NULL), 0);
    scenario_free(scenario);
    sim_free(sim);
    diags_release(&diags);
    arena_free(arena);
}

static void play_life(struct swarm *from, const struct strbuf *text, struct course *course)
{
    struct arena *arena = arena_new(0);
    struct story_result result;
    struct story story;
    struct diags diags;

    diags_init(&diags, arena);
    ck_assert_msg(story_read(arena, &diags, "-", strbuf_str(text), text->len, &story) == 0,
                  "%s\n%s", diags.count ? diags.items[0].what : "no memory", strbuf_str(text));
    ck_assert_int_eq(story_follow(from, &story, on_moment, course, &result), 0);
    diags_release(&diags);
    arena_free(arena);
}

static void compare(struct swarm *from, uint64_t seed)
{
    struct strbuf scenario = STRBUF_INIT, life = STRBUF_INIT;
    struct timeline t = draw(seed);
    struct course simulated = {.without_ticks = t.moves_ticks}, lived = simulated;

    write_scenario(&t, &scenario);
    write_life(&t, &life);
    play_scenario(&scenario, &simulated);
    play_life(from, &life, &lived);
    ck_assert_ptr_nonnull(strstr(strbuf_str(&lived.text), "Progressing"));
    ck_assert_msg(strcmp(strbuf_str(&simulated.text), strbuf_str(&lived.text)) == 0,
                  "seed %d\nscenario:%s\nlife:    %s\n%s", (int)seed, strbuf_str(&simulated.text),
                  strbuf_str(&lived.text), strbuf_str(&life));
    if (t.in_place && !t.moves_ticks) /* there the pods decide when a release ends */
        ck_assert_msg(llabs(simulated.last_ms - lived.last_ms) <= END_SLACK_MS,
                      "seed %d: the scenario ends at %d ms, and the life at %d ms\n%s", (int)seed,
                      (int)simulated.last_ms, (int)lived.last_ms, strbuf_str(&life));
    strbuf_release(&simulated.text);
    strbuf_release(&lived.text);
    strbuf_release(&scenario);
    strbuf_release(&life);
    strbuf_release(&t.spec);
    strbuf_release(&t.annotations);
    strbuf_release(&t.entries);
}

START_TEST(a_scenario_and_a_life_take_the_same_steps_at_the_same_ticks)
{
    struct swarm *from = swarm_new();

    ck_assert_ptr_nonnull(from);
    for (uint64_t seed = 1 + suite_offset(); seed <= SEEDS + IN_PLACE_SEEDS; seed += suite_step())
        compare(from, seed);
    swarm_free(from);
}
END_TEST

static const struct test tests[] = {
    TEST(a_scenario_and_a_life_take_the_same_steps_at_the_same_ticks),
};

int main(void)
{
    return suite_run("same timelines", tests, COUNT(tests));
}
