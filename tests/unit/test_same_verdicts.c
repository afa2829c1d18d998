/*
 * The real operator judges the other drivers. Each seed draws a Canary and its traffic, with lulls
 * and quiet hours, and plays them as a life, as a scenario, and in the table of
 * `sweep` and `audit`.
 *
 * The table draws its requests, so it is played many times. Where all of its runs end alike, every
 * driver must end so, at the same tick. Where luck decides, the life must end as some run does.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/base/time.h"
#include "engine/least.h"
#include "sim/models/history.h"
#include "sim/models/run.h"
#include "sim/prove/prove.h"
#include "sim/world.h"
#include "testbed/story/story.h"
#include "tests/support/policies.h"
#include "tests/support/suite.h"

constexpr int SEEDS = 140;
constexpr int RUNS = 100;
constexpr int MINUTES = 70;
constexpr int START_S = 600;
constexpr int REPLICAS = 10;
/* Ticks come a moment after the full minute, so a lull reaches a little beyond its minutes. */
enum { EDGE_S = 8 };
/* Together, the outages of the metric server are longer than the progress deadline. */
enum { OUTAGES = 3, OUTAGE_MINUTES = 4 };

/* ---- drawing ---- */

enum shape { BY_ROUTES, BY_PODS, IN_PLACE, BLUE_GREEN, SHAPES };
static const char *const words[] = {"",
                                    "min-samples=100",
                                    "gather=200 max-wait=18m",
                                    "disaster=50",
                                    "if-primary-fails=pass",
                                    "gather=200 max-wait=18m disaster=50",
                                    "gather=200 max-wait=18m if-primary-fails=pass"};

struct play {
    uint64_t seed;
    enum shape shape;
    struct strbuf spec, annotations;
    int per_minute[MINUTES], usual; /* requests of all users, from the first tick on */
    int outages[OUTAGES], outage_count; /* the minutes in which they begin */
    int direct;                     /* of a load test */
    int errors, old_errors;         /* percent */
    bool is_sparse;                 /* at some time, the requests are few or none */
    bool is_named;                  /* the metric has a query of its own */
};

static int between(struct rng *r, int low, int high)
{
    return low + (int)rng_below(r, (uint64_t)(high - low) + 1);
}

static const char *provider_of(struct rng *r, enum shape shape)
{
    static const char *const routers[] = {"istio", "contour", "traefik"};

    if (shape == BY_PODS || shape == IN_PLACE)
        return "kubernetes";
    return routers[between(r, 0, COUNT(routers) - 1)];
}

/* With `kind`, the word needs a metric that is not built in. */
static void add_metric(struct play *p, const char *word)
{
    static const char series[] = "http_requests_total{pod=~\"{{ pods }}\"";
    const char *name = p->is_named ? "success" : "request-success-rate";

    strbuf_addf(&p->spec, "metrics: [{name: %s, interval: 1m, thresholdRange: {min: 99}", name);
    strbuf_addf(&p->annotations, "coalmine.dev/judge.%s: threshold %s", name, word);
    if (p->is_named) {
        strbuf_addf(&p->spec,
                    ", query: '100 * (sum(rate(%s, status!~\"5..\"}[{{ interval }}])) or "
                    "vector(0)) / sum(rate(%s}[{{ interval }}]))'",
                    series, series);
        strbuf_addf(&p->annotations,
                    " kind=success-rate, coalmine.dev/judge-requests.success: "
                    "'sum(increase(%s}[{{ interval }}]))'",
                    series);
    }
    strbuf_adds(&p->spec, "}]}");
}

static void draw_canary(struct rng *r, struct play *p)
{
    static const char *const steps[] = {"20, 50", "10, 30, 50", "50"};
    const char *word = words[between(r, 0, COUNT(words) - 1)];
    const char *provider = provider_of(r, p->shape);

    strbuf_addf(&p->spec, "provider: %s, analysis: {interval: 1m, threshold: %d, ", provider,
                between(r, 2, 3));
    if (p->shape == BLUE_GREEN)
        strbuf_adds(&p->spec, "iterations: 3, ");
    else
        strbuf_addf(&p->spec, "stepWeights: [%s], ", steps[between(r, 0, COUNT(steps) - 1)]);
    p->is_named = strstr(word, "disaster") && between(r, 0, 1);
    add_metric(p, word);
    if (p->shape == BY_PODS)
        strbuf_addf(&p->annotations, ", coalmine.dev/weight-by: pods, coalmine.dev/replicas: '%d'",
                    REPLICAS);
    if (p->shape == IN_PLACE)
        strbuf_adds(&p->annotations, ", coalmine.dev/in-place: 'true'");
    else if (between(r, 0, 1))
        strbuf_adds(&p->annotations, ", coalmine.dev/watch: 8m");
    if (strstr(word, "if-primary-fails") || strstr(word, "disaster"))
        p->old_errors = between(r, 0, 1) ? (int)least(p->errors, between(r, 0, 1) ? 30 : 100) : 0;
}

static void draw_traffic(struct rng *r, struct play *p)
{
    static const int usual[] = {1400, 1400, 700}, quiet[] = {0, 0, 0, 6, 60};
    static const int lengths[] = {1, 1, 2, 3, 5, 20};
    int at = 0;

    p->usual = usual[between(r, 0, COUNT(usual) - 1)];
    p->direct = p->shape == BLUE_GREEN && between(r, 0, 3) > 0 ? 300 : 0;
    for (int i = 0; i < MINUTES; i++)
        p->per_minute[i] = p->usual;
    for (int lulls = between(r, 0, 3); lulls > 0; lulls--) {
        const int rate = quiet[between(r, 0, COUNT(quiet) - 1)];

        at += between(r, 1, 7);
        for (int left = lengths[between(r, 0, COUNT(lengths) - 1)]; left > 0 && at < 40; left--)
            p->per_minute[at++] = rate;
        p->is_sparse = true;
    }
}

/* They begin while a check waits in the longest lull, if there is one. */
static void draw_outages(struct rng *r, struct play *p)
{
    int at = 2;

    for (int i = 0; i + 15 < MINUTES && at == 2; i++)
        if (p->per_minute[i] < 10 && p->per_minute[i + 15] < 10)
            at = i + 1;
    p->outage_count = between(r, 0, 2) == 0 ? (between(r, 0, 1) ? OUTAGES : 1) : 0;
    for (int i = 0; i < p->outage_count; i++)
        p->outages[i] = at + i * (OUTAGE_MINUTES + 1);
}

/* When outage `i` begins, or ends. */
static int outage_s(const struct play *p, int i, bool end)
{
    return START_S + 60 * (p->outages[i] + (end ? OUTAGE_MINUTES : 0)) - 30;
}

static void draw(uint64_t seed, struct play *p)
{
    static const int errors[] = {0, 0, 0, 30, 100};
    struct rng r = rng_init(seed, 0, 1);

    *p = (struct play){.seed = seed, .shape = (enum shape)(seed % SHAPES)};
    p->errors = errors[between(&r, 0, COUNT(errors) - 1)];
    draw_canary(&r, p);
    draw_traffic(&r, p);
    draw_outages(&r, p);
    if (between(&r, 0, 3) == 0)
        strbuf_addf(&p->annotations, ", coalmine.dev/warm-up: '1m, %s'",
                    p->is_named ? "success" : "request-success-rate");
}

/* ---- the same play as two files ---- */

/* When the traffic of minute `i` begins; 0 = it is as before. */
static int change_s(const struct play *p, int i)
{
    const int before = i > 0 ? p->per_minute[i - 1] : p->usual;

    if (p->per_minute[i] == before)
        return 0;
    return START_S + 60 * i + (p->per_minute[i] < before ? -EDGE_S : EDGE_S);
}

/* In place, the ticks count from the push. */
static int deploy_s(const struct play *p)
{
    return p->shape == IN_PLACE ? START_S : START_S - 30;
}

static void write_scenario(const struct play *p, struct strbuf *out)
{
    strbuf_addf(out,
                "canary: {%s, annotations: {%s}}\nworld: {replicas: %d, startup: 1s}\n"
                "timeline: [{at: %ds, deploy: v2}]\nuntil: %ds\n"
                "model: {load: %d, versions: {default: {errors: %d%%}, v2: {errors: %d%%}}, "
                "requests: {0s: %f",
                strbuf_str(&p->spec), strbuf_str(&p->annotations), REPLICAS, deploy_s(p),
                START_S + 60 * MINUTES, p->direct / 60, p->old_errors, p->errors, p->usual / 60.0);
    for (int i = 0; i < MINUTES; i++)
        if (change_s(p, i) > 0)
            strbuf_addf(out, ", %ds: %f", change_s(p, i), p->per_minute[i] / 60.0);
    strbuf_adds(out, "}, outages: [");
    for (int i = 0; i < p->outage_count; i++)
        strbuf_addf(out, "{from: %ds, to: %ds}, ", outage_s(p, i, false), outage_s(p, i, true));
    strbuf_adds(out, "]}\n");
}

static void write_life(const struct play *p, struct strbuf *out)
{
    strbuf_addf(out, "life: v1\nseed: %d\ncanary: {%s}\nworld: {replicas: %d, traffic: %d",
                (int)p->seed, strbuf_str(&p->spec), REPLICAS, p->usual);
    if (p->direct > 0)
        strbuf_addf(out, ", direct: %d", p->direct);
    strbuf_addf(out,
                "}\nmetrics: {request-success-rate: {versions: {v2: %d, default: %d}}}\n"
                "until: %ds\ntimeline: [{at: %ds, deploy: v2}",
                100 - p->errors, 100 - p->old_errors, START_S + 60 * MINUTES, deploy_s(p));
    for (int i = 0; i < MINUTES; i++)
        if (change_s(p, i) > 0)
            strbuf_addf(out, ", {at: %ds, traffic: %d}", change_s(p, i), p->per_minute[i]);
    for (int i = 0; i < p->outage_count; i++)
        strbuf_addf(out,
                    ", {at: %ds, metrics: {request-success-rate: {error: away}}}, {at: %ds, "
                    "metrics: {request-success-rate: {versions: {v2: %d, default: %d}}}}",
                    outage_s(p, i, false), outage_s(p, i, true), 100 - p->errors,
                    100 - p->old_errors);
    strbuf_addf(out,
                "]\n--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, "
                "annotations: {%s}}}\n",
                strbuf_str(&p->annotations));
}

/* ---- what happened ---- */

struct state {
    const char *phase; /* NULL = the status was not written in this tick */
    int weight, failed_checks;
};

/* The status after each tick, from the one that finds the release. */
struct course {
    struct state states[MINUTES + 1];
};

static void note(struct course *c, ms_t at_ms, const char *phase, int64_t weight, int64_t failed)
{
    static const char *const phases[] = {"Progressing", "Succeeded", "Failed"};
    const int64_t tick = at_ms / 60000 - START_S / 60;

    for (size_t i = 0; i < COUNT(phases) && tick >= 0 && tick <= MINUTES; i++)
        if (strcmp(phase, phases[i]) == 0)
            c->states[tick] = (struct state){phases[i], (int)weight, (int)failed};
}

/* The first try of a release, and how the last one ended. Ticks are 0 for never. */
struct summary {
    struct strbuf text; /* each change, with its tick */
    int end_tick, failed_tick;
    int failed_weight; /* the highest at a failed check */
    bool is_promoted;
};

static struct summary summarise(const struct course *c)
{
    struct summary s = {.text = STRBUF_INIT};
    struct state was = {"", -1, 0};
    const char *last = "";

    for (int tick = 0; tick <= MINUTES; tick++) {
        const struct state *is = &c->states[tick];

        last = is->phase ? is->phase : last;
        if (!is->phase || s.end_tick > 0)
            continue;
        if (strcmp(is->phase, "Progressing") != 0) {
            strbuf_addf(&s.text, " %s@%d", is->phase, tick);
            s.end_tick = tick;
            s.is_promoted = strcmp(is->phase, "Succeeded") == 0;
        } else if (is->weight != was.weight || is->failed_checks != was.failed_checks) {
            strbuf_addf(&s.text, " %d%%/%d@%d", is->weight, is->failed_checks, tick);
        }
        if (is->failed_checks > was.failed_checks) {
            s.failed_tick = s.failed_tick > 0 ? s.failed_tick : tick;
            s.failed_weight = (int)most(s.failed_weight, is->weight);
        }
        was = *is;
    }
    strbuf_addf(&s.text, ", and in the end %s", last);
    return s;
}

/* A moment may come later than the write of the status that it shows. */
static void on_moment(void *ctx, const struct story_moment *m)
{
    const cJSON *status = json_get(m->object, "status");

    note(ctx,
         json_time(status, "lastTransitionTime") -
             json_time(json_get(m->object, "metadata"), "creationTimestamp"),
         json_text(status, "phase"), json_int(status, "canaryWeight", 0),
         json_int(status, "failedChecks", 0));
}

static void play_life(struct swarm *from, const char *text, struct course *course)
{
    struct arena *arena = arena_new(0);
    struct story_result result;
    struct story story;
    struct diags diags;

    diags_init(&diags, arena);
    ck_assert_msg(story_read(arena, &diags, "-", text, strlen(text), &story) == 0, "%s\n%s",
                  diags.count ? diags.items[0].what : "no memory", text);
    ck_assert_int_eq(story_follow(from, &story, on_moment, course, &result), 0);
    diags_release(&diags);
    arena_free(arena);
}

static void after_tick(void *ctx, const struct rollout *r, const struct world *w)
{
    (void)r;
    note(ctx, w->now_ms - w->epoch_ms, phase_name((enum phase)w->stored.phase),
         w->stored.canary_weight, w->stored.failed_checks);
}

static void play_scenario(const struct scenario *scenario, struct course *course)
{
    struct sim_options options = scenario->runs[0].options;
    struct sim *sim = sim_new();

    options.after_tick = after_tick;
    options.ctx = course;
    ck_assert_int_eq(sim_run(sim, &scenario->runs[0].plan, &options, NULL, NULL, NULL), 0);
    sim_free(sim);
}

/* ---- the table ---- */

/* The first and the last tick at which some run was rolled back [0] or promoted [1]; 0 = none. */
struct ends {
    int first[2], last[2];
};

static struct ends play_table(const struct spec *spec, const struct whatif_model *model)
{
    const struct policy_options options = {.kinds = {POLICY_SUCCESS_RATE},
                                           .outages = model->outage_to_ms > 0};
    struct whatif_tally tally;
    struct whatif_case *c;
    struct ends ends = {0};
    struct policy policy;

    ck_assert_int_eq(policy_make(&policy, spec, &options), 0);
    ck_assert_int_eq(whatif_case_new(&c, &policy, model), 0);
    ck_assert_int_eq(whatif_tally_init(&tally, whatif_ticks_max(c), false), 0);
    for (uint64_t i = 0; i < RUNS; i++) /* with these seeds, a history begins at its first minute */
        whatif_play(c, i << 32, 0, 1, &tally);
    ck_assert_uint_eq(tally.unfinished, 0);
    for (int promoted = 0; promoted < 2; promoted++) {
        const uint64_t *ticks = promoted ? tally.promotion : tally.back;

        ends.first[promoted] = (int)whatif_quantile(ticks, tally.ticks_max, 0.5 / RUNS);
        ends.last[promoted] = (int)whatif_quantile(ticks, tally.ticks_max, 1);
    }
    whatif_tally_release(&tally);
    whatif_case_free(c);
    policy_release(&policy);
    return ends;
}

static struct whatif_model model_of(const struct play *p)
{
    struct whatif_model model = whatif_model_default();

    model.arrivals.load_rps = p->direct / 60.0;
    if (p->outage_count > 0) {
        model.outage_from_ms = INT64_C(1000) * (outage_s(p, 0, false) - START_S);
        model.outage_to_ms = INT64_C(1000) * (outage_s(p, 0, true) - START_S);
    }
    return model;
}

static struct ends play_sweep(const struct play *p, const struct spec *spec)
{
    struct whatif_model model = model_of(p);
    double trace[MINUTES];

    for (int i = 0; i < MINUTES; i++)
        trace[i] = p->per_minute[i] / 60.0;
    model.arrivals.rps = 0;
    model.arrivals.trace = trace;
    model.arrivals.trace_count = MINUTES;
    model.arrivals.trace_slot_ms = 60000;
    model.version.onset_errors = p->errors / 100.0;
    model.old_errors = p->old_errors / 100.0;
    return play_table(spec, &model);
}

/* The past has the primary's errors, and those of the new version come on top of them. */
static struct ends play_audit(const struct play *p, const struct spec *spec)
{
    struct history history = {.step_ms = 60000, .count = MINUTES};
    struct whatif_model model = model_of(p);
    struct ends ends;

    ck_assert_int_eq(history_allocate(&history), 0);
    for (int i = 0; i < MINUTES; i++) {
        history_column(&history, HISTORY_REQUESTS)[i] = (uint32_t)p->per_minute[i];
        history_column(&history, HISTORY_FAILED)[i] =
            (uint32_t)((p->per_minute[i] * p->old_errors + 50) / 100);
    }
    model.history = &history;
    if (p->errors > p->old_errors)
        model.version.onset_errors = (p->errors - p->old_errors) / (100.0 - p->old_errors);
    else
        model.version.onset_errors = 0;
    ends = play_table(spec, &model);
    history_release(&history);
    return ends;
}

static bool is_certain(const struct ends *e)
{
    return (e->first[0] == 0 || e->first[1] == 0) && e->first[0] == e->last[0] &&
           e->first[1] == e->last[1];
}

/* ---- the verdicts on the drivers ---- */

static bool table_agrees(const char *verb, const struct ends *e, const struct summary *lived)
{
    if (lived->end_tick > 0 && lived->end_tick >= e->first[lived->is_promoted] &&
        lived->end_tick <= e->last[lived->is_promoted])
        return true;
    fprintf(stderr, "%s rolls back at ticks %d to %d, and promotes at %d to %d\n", verb,
            e->first[0], e->last[0], e->first[1], e->last[1]);
    return false;
}

static bool scenario_agrees(const struct summary *simulated, const struct summary *lived)
{
    if (strcmp(strbuf_str(&simulated->text), strbuf_str(&lived->text)) == 0)
        return true;
    fprintf(stderr, "the scenario:%s\n", strbuf_str(&simulated->text));
    return false;
}

static bool claim_is_kept(const struct proof *proof, const char *id, int64_t seen, bool is_sparse)
{
    const struct claim *c = proof_claim(proof, id);

    if (!c || c->verdict != CLAIM_HOLDS || seen <= c->value ||
        (is_sparse && (c->exceptions & EXCEPT(FEW_REQUESTS))))
        return true;
    fprintf(stderr, "prove says: %s\n", c->text);
    return false;
}

static bool proof_agrees(const struct play *p, const struct spec *spec, const struct summary *lived)
{
    const bool is_sparse = p->is_sparse || p->shape == BLUE_GREEN ||
                           spec->analysis.metrics[0].judge.min_samples > 0;
    const bool keeps_failing = p->errors > p->old_errors && lived->failed_tick > 0;
    const bool is_healthy = p->errors == 0 && lived->failed_tick == 0;
    const ms_t took_ms = INT64_C(60000) * lived->end_tick;
    const ms_t gone_ms = took_ms - INT64_C(60000) * lived->failed_tick;
    struct prove_options options = PROVE_DEFAULTS;
    struct proof proof;
    bool agrees;

    options.mishaps = 0;
    prove(spec, &options, &proof);
    ck_assert_ptr_null(proof.incomplete);
    agrees = claim_is_kept(&proof, "ends", took_ms, is_sparse) &&
             claim_is_kept(&proof, "done-within", is_healthy ? took_ms : 0, is_sparse) &&
             claim_is_kept(&proof, "gone-within", keeps_failing ? gone_ms : 0, is_sparse) &&
             claim_is_kept(&proof, "max-weight", lived->failed_weight, false);
    proof_release(&proof);
    return agrees;
}

struct tally {
    int plays, certain, wrong;
};

static void compare(struct swarm *from, uint64_t seed, struct tally *tally)
{
    struct strbuf scenario = STRBUF_INIT, life = STRBUF_INIT;
    struct course of_life = {0}, of_scenario = {0};
    struct summary lived, simulated;
    struct test_policy policy;
    struct ends swept, audited;
    struct play p;
    int wrongs = 0;

    draw(seed, &p);
    write_scenario(&p, &scenario);
    write_life(&p, &life);
    policy_open(&policy, "-", strbuf_str(&scenario));
    play_life(from, strbuf_str(&life), &of_life);
    play_scenario(policy.scenario, &of_scenario);
    lived = summarise(&of_life);
    simulated = summarise(&of_scenario);
    swept = play_sweep(&p, policy.canary.spec);
    audited = play_audit(&p, policy.canary.spec);
    if (p.outage_count <= 1) { /* the table's model has one outage */
        wrongs += !table_agrees("sweep", &swept, &lived);
        wrongs += !table_agrees("audit", &audited, &lived);
    }
    wrongs += is_certain(&swept) && !scenario_agrees(&simulated, &lived);
    wrongs += p.outage_count == 0 && !proof_agrees(&p, policy.canary.spec, &lived);
    if (wrongs > 0)
        fprintf(stderr, "the operator:%s\n%s\n", strbuf_str(&lived.text), strbuf_str(&life));
    tally->plays++;
    tally->certain += is_certain(&swept);
    tally->wrong += wrongs > 0;
    policy_close(&policy);
    strbuf_release(&lived.text);
    strbuf_release(&simulated.text);
    strbuf_release(&scenario);
    strbuf_release(&life);
    strbuf_release(&p.spec);
    strbuf_release(&p.annotations);
}

START_TEST(every_driver_ends_a_release_as_the_operator_does)
{
    struct swarm *from = swarm_new();
    struct tally tally = {0};

    ck_assert_ptr_nonnull(from);
    for (uint64_t seed = 1 + suite_offset(); seed <= SEEDS; seed += suite_step())
        compare(from, seed, &tally);
    swarm_free(from);
    ck_assert_msg(tally.wrong == 0, "%d of %d plays differ", tally.wrong, tally.plays);
    ck_assert_msg(2 * tally.certain > tally.plays, "luck decides all but %d of %d plays",
                  tally.certain, tally.plays);
}
END_TEST

static const struct test tests[] = {
    TEST(every_driver_ends_a_release_as_the_operator_does),
};

int main(void)
{
    return suite_run("same verdicts", tests, COUNT(tests));
}
