/* What a sweep makes of groups and windows, held to the full simulator. */
#include <check.h>
#include <math.h>
#include <stdio.h>
#include <string.h>

#include "adapters/base/strbuf.h"
#include "tools/scenario/scenario.h"
#include "engine/calendar.h"
#include "sim/models/group.h"
#include "sim/models/run.h"
#include "sim/models/window.h"
#include "tests/support/suite.h"

#define MEMBERS 3
#define SLOT_MS 30000 /* all intervals are multiples of it */
#define SLOTS 120

struct canary_text {
    const char *annotations, *analysis;
};

/* A scenario, and what the simulator has made of its first member. */
static struct {
    struct arena *arena;
    struct scenario *scenario;
    const struct spec *specs[MEMBERS];
    bool fails[MEMBERS][SLOTS];
    struct canary_result results[MEMBERS];
    struct strbuf weights;
    int weight;
    ms_t first_step_ms;
} s;

static void add_weight(struct strbuf *out, int *last, ms_t at_ms, int weight)
{
    if (weight != *last)
        strbuf_addf(out, " %llds:%d", (long long)at_ms / 1000, weight);
    *last = weight;
}

static void take_row(void *self, const struct row *row)
{
    ms_t at_ms = row->at_ms - s.scenario->runs->plan.info.epoch_ms;

    (void)self;
    if (row->kind != ROW_ROUTES || row->canary != 0)
        return;
    if (s.weights.len == 0)
        s.first_step_ms = at_ms;
    add_weight(&s.weights, &s.weight, at_ms, row->u.routes.canary);
}

static void add_member(struct strbuf *text, int i, const struct canary_text *m)
{
    strbuf_addf(text,
                "  - name: m%d\n    annotations: {coalmine.dev/group: all, %s}\n"
                "    analysis: {%s, metrics: [{name: request-success-rate, interval: 1m, "
                "thresholdRange: {min: 99}}]}\n",
                i, m->annotations, m->analysis);
}

static void simulate(const struct canary_text *members, int count, ms_t clock_ms)
{
    struct strbuf text = STRBUF_INIT;
    struct sim *sim = sim_new();
    struct diags diags;

    /* The values are scripted, and without counts the table alone remembers bad checks. */
    strbuf_adds(&text, "comply: [counted-requests]\nlimit: 400h\ncanary:\n");
    for (int i = 0; i < count; i++)
        add_member(&text, i, &members[i]);
    strbuf_adds(&text, "canaries:\n");
    for (int i = 0; i < count; i++) {
        strbuf_addf(&text, "  m%d: {metrics: {request-success-rate: {interval: 30s, series: ", i);
        for (int slot = 0; slot < SLOTS; slot++)
            strbuf_adds(&text, s.fails[i][slot] ? "90 " : "100 ");
        strbuf_adds(&text, "100x999}}}\n");
    }
    s.arena = arena_new(0);
    diags_init(&diags, s.arena);
    ck_assert_msg(scenario_load(s.arena, &diags, "group.yaml",
                                arena_strdup(s.arena, strbuf_str(&text)), text.len,
                                &(struct scenario_options){0}, &s.scenario) == 0,
                  "%s", diags.count ? diags.items[0].what : "");
    s.scenario->runs->plan.info.epoch_ms = clock_ms;
    for (int i = 0; i < count; i++)
        s.specs[i] = s.scenario->runs->plan.canaries[i].specs[0];
    ck_assert_int_eq(sim_run(sim, &s.scenario->runs->plan, &s.scenario->runs->options,
                             &(struct sink){.put = take_row}, s.results, NULL),
                     0);
    sim_free(sim);
    diags_release(&diags);
    strbuf_release(&text);
}

static void forget(void)
{
    scenario_free(s.scenario);
    arena_free(s.arena);
    strbuf_release(&s.weights);
    memset(&s, 0, sizeof s);
}

static void make_tables(struct policy *policies)
{
    const struct policy_options options = {.kinds = {POLICY_SUCCESS_RATE}, .in_group = true};

    for (int i = 0; i < MEMBERS; i++)
        ck_assert_int_eq(policy_make(&policies[i], s.specs[i], &options), 0);
}

static void release_tables(struct policy *policies)
{
    for (int i = 0; i < MEMBERS; i++)
        policy_release(&policies[i]);
}

/* ---- groups ---- */

#define STEPS "stepWeight: 10, maxWeight: 40"
#define GATE "webhooks: [{name: ok, type: confirm-promotion, url: 'http://gate/'}]"
static const struct canary_text policies[] = {
    {"", "interval: 1m, threshold: 3, " STEPS},
    {"", "interval: 30s, threshold: 4, " STEPS},
    {"", "interval: 90s, threshold: 2, stepWeights: [5, 50], " GATE},
    {"", "interval: 1m, threshold: 3, mirror: true, " STEPS},
    {"", "interval: 1m, threshold: 3, iterations: 3"},
    {"", "interval: 1m, threshold: 3, iterations: 4, match: [{headers: {x: {exact: y}}}]"},
    {"coalmine.dev/rollback: next-tick", "interval: 1m, threshold: 2, " STEPS},
    {"coalmine.dev/watch: 2m", "interval: 1m, threshold: 3, " STEPS},
    {"coalmine.dev/step-lengths: 20=3m", "interval: 1m, threshold: 3, " STEPS},
    {"coalmine.dev/judge.request-success-rate: consecutive k=2",
     "interval: 30s, threshold: 1, " STEPS},
};

static uint32_t scripted(void *ctx, uint32_t member, uint32_t state, ms_t at_ms)
{
    const struct group_walk *g = ctx;
    ms_t slot = at_ms / SLOT_MS;
    const uint8_t digit = slot < SLOTS && s.fails[member][slot] ? DIGIT_OUT : DIGIT_IN;

    (void)state;
    return policy_symbol(g->members[member].policy, &digit, false);
}

/* Returns how the first member ends. Its weights and its end are those of the simulator. */
static enum policy_end walk_as_simulated(const char *what)
{
    struct group_walk g = {.count = MEMBERS, .symbol = scripted, .ctx = &g};
    struct strbuf weights = STRBUF_INIT;
    struct policy tables[MEMBERS];
    enum policy_end end = END_NONE;
    ms_t at_ms = -SLOT_MS;
    int weight = 0;

    make_tables(tables);
    for (int i = 0; i < MEMBERS; i++)
        g.members[i].policy = &tables[i];
    group_walk_begin(&g);
    while (end == END_NONE && at_ms < DAY_MS) {
        at_ms += SLOT_MS;
        end = group_walk_to(&g, at_ms);
        add_weight(&weights, &weight, at_ms, end ? 0 : tables->states[g.members->state].weight);
    }
    ck_assert_msg(strcmp(strbuf_str(&weights), strbuf_str(&s.weights)) == 0,
                  "%s: the sweep has%s, the simulator%s", what, strbuf_str(&weights),
                  strbuf_str(&s.weights));
    ck_assert_int_eq(at_ms, s.results->settled_ms);
    ck_assert_int_eq(end == END_PROMOTED ? PHASE_SUCCEEDED : PHASE_FAILED, s.results->status.phase);
    release_tables(tables);
    strbuf_release(&weights);
    return end;
}

START_TEST(a_group_walks_its_tables_as_the_simulator_plays_it)
{
    int ends[END_ROLLED_BACK + 1] = {0};

    for (uint32_t run = 0; run < 400; run++) {
        struct rng rng = rng_init(35, run, 0);
        uint64_t kinds[MEMBERS];
        struct canary_text members[MEMBERS];
        char what[64];

        for (int i = 0; i < MEMBERS; i++) {
            kinds[i] = i > 0 && run % 2 ? kinds[0] : rng_below(&rng, COUNT(policies));
            members[i] = policies[kinds[i]];
            for (int slot = 0; slot < SLOTS; slot++)
                s.fails[i][slot] = rng_chance(&rng, 150000);
        }
        snprintf(what, sizeof what, "run %u, policies %d %d %d", run, (int)kinds[0], (int)kinds[1],
                 (int)kinds[2]);
        simulate(members, MEMBERS, SIM_EPOCH_MS);
        ends[walk_as_simulated(what)]++;
        forget();
    }
    ck_assert_int_gt(ends[END_PROMOTED], 100);
    ck_assert_int_gt(ends[END_ROLLED_BACK], 100);
}
END_TEST

/* With threshold 1 nobody waits, so a group lives only if each of its members would have alone. */
START_TEST(false_alarms_of_the_members_are_independent)
{
    const struct canary_text strict = {"", "interval: 1m, threshold: 1, " STEPS};
    struct whatif_model model = whatif_model_default();
    struct policy alone, tables[MEMBERS];
    struct whatif_exact exact;
    struct whatif_tally tally;
    struct whatif_case *c;

    simulate((struct canary_text[]){strict, strict, strict}, MEMBERS, SIM_EPOCH_MS);
    model.arrivals.rps = 60; /* enough for an exact sum */
    model.version.onset_errors = model.version.errors = 0.006;
    ck_assert_int_eq(
        policy_make(&alone, s.specs[0], &(struct policy_options){.kinds = {POLICY_SUCCESS_RATE}}),
        0);
    ck_assert_int_eq(whatif_case_new(&c, &alone, &model), 0);
    ck_assert_int_eq(whatif_sum(c, &exact), 0);
    whatif_case_free(c);
    make_tables(tables);
    ck_assert_int_eq(
        whatif_group_new(&c, tables, MEMBERS, &model, (struct whatif_model[]){model, model}), 0);
    ck_assert_int_eq(whatif_tally_init(&tally, whatif_ticks_max(c), false), 0);
    whatif_play(c, 1, 0, 40000, &tally);
    ck_assert(exact.promote > 0.6 && exact.promote < 0.9);
    ck_assert_double_eq_tol((double)tally.promoted / 40000, pow(exact.promote, MEMBERS), 0.01);
    whatif_tally_release(&tally);
    whatif_case_free(c);
    release_tables(tables);
    policy_release(&alone);
    forget();
}
END_TEST

/* ---- windows ---- */

#define INTERVAL_MS 600000
#define WINDOW(text)                                                                               \
    {                                                                                              \
        "coalmine.dev/window: '" text "'", "interval: 10m, threshold: 3, " STEPS                   \
    }
static const struct {
    struct canary_text members[2];
    int count;
} windows[] = {
    {{WINDOW("Mon-Thu 9-12, 13-16 Europe/Berlin")}, 1},
    {{WINDOW("Tue,Thu 22-4 America/New_York")}, 1},
    {{WINDOW("Mon-Fri"), WINDOW("9-12 Asia/Tokyo")}, 2},
    {{{"", "interval: 10m, threshold: 3, " STEPS}, WINDOW("Sat,Sun")}, 2},
};

/* Releases come all through a week. The first step is one interval after the start. */
START_TEST(releases_wait_for_their_window_as_long_as_in_the_simulator)
{
    constexpr int RELEASES = 144;
    constexpr int APART_MS = WEEK_MS / RELEASES;
    int count = windows[_i].count, waiting = 0, above_median = 0, above_p90 = 0;
    struct window_wait wait = {0};
    ms_t longest_ms = 0;

    for (ms_t at_ms = SIM_EPOCH_MS; at_ms < SIM_EPOCH_MS + WEEK_MS; at_ms += APART_MS) {
        ms_t wait_ms, early_ms;

        simulate(windows[_i].members, count, at_ms);
        wait_ms = s.first_step_ms - INTERVAL_MS;
        early_ms = window_common_start(s.specs, (uint32_t)count, at_ms) - at_ms - wait_ms;
        /* Members may all have got their pods in earlier windows, and save that interval. */
        ck_assert(early_ms == 0 || (count > 1 && early_ms == INTERVAL_MS));
        wait = window_wait_of(s.specs, (uint32_t)count);
        waiting += wait_ms > 0;
        above_median += wait_ms > wait.median_ms;
        above_p90 += wait_ms > wait.p90_ms;
        longest_ms = wait_ms > longest_ms ? wait_ms : longest_ms;
        forget();
    }
    ck_assert_double_eq_tol((double)waiting / RELEASES, wait.share, 0.03);
    ck_assert_double_eq_tol((double)above_median / RELEASES, 0.5, 0.03);
    ck_assert_double_eq_tol((double)above_p90 / RELEASES, 0.1, 0.03);
    ck_assert(longest_ms <= wait.longest_ms && longest_ms >= wait.longest_ms - APART_MS);
}
END_TEST

START_TEST(a_group_whose_windows_do_not_overlap_never_starts)
{
    simulate((struct canary_text[]){WINDOW("Mon"), WINDOW("Wed")}, 2, SIM_EPOCH_MS);
    ck_assert_uint_eq(s.weights.len, 0);
    ck_assert(window_wait_of(s.specs, 2).never);
    ck_assert(!window_wait_of(s.specs, 1).never);
    forget();
}
END_TEST

static const struct test tests[] = {
    TEST(a_group_walks_its_tables_as_the_simulator_plays_it),
    TEST(false_alarms_of_the_members_are_independent),
    TEST_EACH(releases_wait_for_their_window_as_long_as_in_the_simulator, windows),
    TEST(a_group_whose_windows_do_not_overlap_never_starts),
};

int main(void)
{
    return suite_run("models of groups and windows", tests, COUNT(tests));
}
