/* What the prover abstracts away changes nothing: it is held against the simulator, and itself. */
#include <string.h>

#include "engine/counted.h"
#include "engine/facts.h"
#include "sim/prove/fork.h"
#include "sim/prove/graph.h"
#include "sim/prove/rules.h"
#include "sim/world.h"
#include "tests/support/policies.h"
#include "tests/support/suite.h"

#define LIVES 150
#define WALK_MOVES 60
#define PICK(rng, array) (array)[rng_below(rng, COUNT(array))]

static const char *profile_for(int seed)
{
    return seed % 4 == 3 ? "flagger-1.44" : "default";
}

/* ---- lives of the simulator ---- */

static void draw_mishap(struct rng *rng, struct strbuf *out)
{
    static const char *const actions[] = {
        "deploy: v3",     "config: c2",     "restart: true",  "command: promote",
        "command: abort", "command: retry", "command: pause", "routes: {primary: 0, canary: 100}"};
    static const char *const writes[] = {"save",    "save",     "routes-set", "routes-set",
                                         "promote", "scale-up", "scale-zero"};
    static const char *const reads[] = {"load",       "services",      "target",
                                        "routes-get", "primary-ready", "canary-ready"};
    static const char *const ways[] = {"outcome: retry", "outcome: unread",
                                       "outcome: crash", "outcome: failed",
                                       "lands: true",    "outcome: crash, lands: true"};
    unsigned kind = (unsigned)rng_below(rng, 4), when = (unsigned)rng_below(rng, 600);

    if (kind < 2) {
        strbuf_addf(out, "  - {at: %us, %s}\n", when + 1, PICK(rng, actions));
        return;
    }
    strbuf_addf(out, "  - {at: 0s, fail: %s, calls: %u",
                kind == 2 ? PICK(rng, writes) : PICK(rng, reads), 1 + when * when / 50000);
    strbuf_addf(out, ", %s}\n", ways[rng_below(rng, kind == 2 ? COUNT(ways) : 3)]);
}

/* Pods take their time and fall, and values come in spells. */
static void draw_life(struct rng *rng, const struct spec *spec, struct strbuf *out)
{
    static const char *const values[] = {"good", "good", "good", "good",
                                         "bad",  "none", "few",  "{error: down}"};
    static const char *const pods[] = {"up",   "up",    "up",    "down",
                                       "lost", "short", "stuck", "growing"};
    const char *value = "good";

    strbuf_addf(out,
                "until: 40m\nworld: {configs: c1, replicas: 3, surge: 1, startup: %us}\nmetrics: {",
                (unsigned)rng_below(rng, 50));
    for (uint32_t i = 0; i < spec->analysis.metric_count; i++) {
        strbuf_addf(out, "%s: [", policy_metrics[i]);
        for (int check = 0; check < 30; check++) {
            value = rng_below(rng, 4) == 0 ? PICK(rng, values) : value;
            strbuf_addf(out, "%s, ", value);
        }
        strbuf_adds(out, "], ");
    }
    strbuf_adds(out, "}\nhooks: {");
    for (uint32_t i = 0; i < spec->analysis.hook_count; i++)
        strbuf_addf(out, "%s: {then: 200, unlucky: 403, chance: %s}, ",
                    spec->analysis.hooks[i].name,
                    spec->analysis.hooks[i].type == HOOK_ROLLBACK ? "95%" : "20%");
    strbuf_adds(out, "}\ntimeline:\n  - {at: 0s, deploy: v2}\n");
    for (uint64_t n = rng_below(rng, 6); n > 0; n--) {
        unsigned when = (unsigned)rng_below(rng, 900);

        strbuf_addf(out, "  - {at: %us, pods: {%s: %s}}\n", when, n % 2 ? "canary" : "primary",
                    PICK(rng, pods));
    }
}

struct following {
    const struct graph *graph;
    const char *life;
    bool has_mishap, tried_again; /* both together are two mishaps */
    struct prove_world last;      /* after the tick before */
    struct word_set nodes;        /* that were met */
};

static void name_revisions(struct prove_state *s)
{
    static const char *const names[] = {"v1", "v2", "v3", "c1", "c2"};

    for (unsigned i = 0; i < COUNT(names); i++) {
        revision_t from = revision_of(names[i]), to = PROVE_REVISION(i);

        for (char *at = (char *)s; at < (char *)(s + 1); at += sizeof from)
            if (memcmp(at, &from, sizeof from) == 0)
                memcpy(at, &to, sizeof to);
    }
}

static bool has_copied_configs(const struct prove_world *last, const struct prove_world *now)
{
    if (!prove_is_taken_over(now) || now->stored.phase == PHASE_SUCCEEDED || last->primary == 0)
        return false;
    return last->primary_configs != now->primary_configs ||
           (last->primary == now->primary && last->copied_configs);
}

static void find_state(void *ctx, const struct rollout *r, const struct world *w)
{
    struct following *f = ctx;
    struct prove_state s;
    uint64_t node;

    if (f->has_mishap && f->tried_again)
        return;
    f->tried_again = r->release.memory.unmeasured && !phase_is_at_rest(w->stored.phase);
    memset(&s, 0, sizeof s);
    memcpy(&s.rollout, r, sizeof *r);
    s.world.stored = w->stored;
    s.world.memory = w->memory;
    s.world.target = w->target;
    s.world.configs = w->configs;
    s.world.primary = w->primary.revision;
    s.world.primary_configs = w->primary_configs;
    s.world.canary_weight = (int16_t)(w->spec->provider_is_kubernetes ? 0 : w->canary_weight);
    s.world.primary_weight = (int16_t)(WEIGHT_TOTAL - s.world.canary_weight);
    s.world.mirrored = w->mirrored;
    s.world.scaled_up = w->canary.desired > 0;
    name_revisions(&s);
    s.world.copied = (phase_facts[w->stored.phase] & F_ANALYSING) &&
                     prove_is_taken_over(&s.world) &&
                     (f->last.copied || f->last.primary != s.world.primary ||
                      f->last.primary_configs != s.world.primary_configs);
    s.world.copied_configs = has_copied_configs(&f->last, &s.world);
    f->last = s.world;
    node = graph_find(f->graph, &s);
    if (node == SET_NONE)
        ck_abort_msg("after %d s this life is in a state that was not explored:\n%s",
                     (int)((w->now_ms - w->epoch_ms) / 1000), f->life);
    word_set_add(&f->nodes, &node, 1);
}

START_TEST(no_life_of_the_simulator_leaves_the_explored_states)
{
    const struct prove_options options = PROVE_DEFAULTS;
    struct rng rng = rng_init((uint64_t)_i, 1, 0);
    struct strbuf text = STRBUF_INIT;
    struct test_policy p, life;
    struct sim *sim = sim_new();
    struct graph g;
    struct following f = {.graph = &g};

    policy_open_drawn(&p, (uint64_t)_i, profile_for(_i));
    graph_explore(&g, p.canary.spec, &options);
    ck_assert_pstr_eq(g.incomplete, NULL);
    for (unsigned seed = 0; seed < LIVES; seed++) {
        const struct sim_options followed = {.seed = seed, .after_tick = find_state, .ctx = &f};

        strbuf_clear(&text);
        strbuf_addf(&text, "seed: %u\nprofile: %s\n", seed, profile_for(_i));
        policy_draw((uint64_t)_i, &text);
        draw_life(&rng, p.canary.spec, &text);
        f.has_mishap = seed % 4 > 0;
        f.tried_again = false;
        f.last = (struct prove_world){0};
        if (f.has_mishap)
            draw_mishap(&rng, &text);
        f.life = strbuf_str(&text);
        policy_open(&life, "life.yaml", f.life);
        ck_assert_int_eq(sim_run(sim, &life.scenario->runs->plan, &followed, NULL, NULL, NULL), 0);
        policy_close(&life);
    }
    ck_assert_uint_gt(f.nodes.count, 5);
    word_set_release(&f.nodes);
    graph_release(&g);
    policy_close(&p);
    sim_free(sim);
    strbuf_release(&text);
}
END_TEST

/* ---- quiet lives, in which the verdict's memory decides ---- */

static const char *const spellings[] = {
    "", "coalmine.dev/judge.request-success-rate: threshold min-samples=50",
    "coalmine.dev/judge.request-success-rate: threshold gather=40 max-wait=20m",
    "coalmine.dev/judge.request-success-rate: consecutive k=2"};

static void add_quiet_policy(const char *annotation, struct strbuf *out)
{
    strbuf_addf(out,
                "canary:\n  provider: istio\n  annotations: {%s}\n  analysis:\n    interval: 30s\n"
                "    threshold: 3\n    stepWeights: [20, 50]\n    metrics:\n"
                "      - {name: request-success-rate, thresholdRange: {min: 99}}\n"
                "      - {name: request-duration, thresholdRange: {max: 500}}\n"
                "    webhooks: [{name: gate, type: confirm-promotion, url: \"http://h.test/\"}]\n",
                annotation);
}

/* Every third life has deploys that replace a revision while it waits. */
static void draw_quiet_life(struct rng *rng, unsigned seed, struct strbuf *out)
{
    static const char *const rates[] = {"0", "0.005", "0.05", "0.2", "5"};
    static const char *const errors[] = {"0%", "0%", "10%"};
    const char *first = PICK(rng, rates), *later = PICK(rng, rates), *wrong = PICK(rng, errors);

    strbuf_addf(out,
                "seed: %u\nuntil: 3h\nworld: {configs: c1}\n"
                "hooks: {gate: {then: 200, unlucky: 403, chance: 80%%}}\n"
                "model:\n  requests: {0s: %s, 10m: %s}\n  outages: [{from: 6m, to: 8m}]\n"
                "  versions: {default: {errors: 0%%}, v2: {errors: %s}}\n"
                "timeline:\n  - {at: 0s, deploy: v2}\n%s",
                seed, first, later, wrong, seed % 3 == 0 ? "  - {at: 12m, deploy: v3}\n" : "");
}

/* What the lives have had in the verdict's memory. */
struct quiet_following {
    struct following following;
    unsigned seen, waits; /* a bit for each enum counted_seen, and for each enum counted_wait */
    bool had_errors, was_replaced, lacked_requests;
};

static void find_quiet_state(void *ctx, const struct rollout *r, const struct world *w)
{
    struct quiet_following *q = ctx;

    for (uint32_t i = 0; i < w->spec->analysis.metric_count; i++)
        q->seen |= 1u << counted_seen(&w->spec->analysis.metrics[i].judge, &r->release.judges[i]);
    q->waits |= 1u << r->release.gathering.wait;
    q->had_errors |= r->release.gathering.long_wait_s > 0;
    q->was_replaced |= r->release.memory.replaced > 0;
    q->lacked_requests |= w->stored.stage == RELEASE_LACKS_REQUESTS;
    find_state(&q->following, r, w);
}

START_TEST(no_quiet_life_leaves_the_explored_states)
{
    const struct prove_options options = PROVE_DEFAULTS;
    const unsigned seen = 1u << SEEN_GOOD | 1u << SEEN_PASS |
                          (strstr(spellings[_i], "threshold") ? 1u << SEEN_FEW : 0);
    const unsigned waits = 1u << COUNTED_REQUESTS | 1u << COUNTED_FIRST_VALUE;
    struct rng rng = rng_init((uint64_t)_i, 2, 0);
    struct strbuf text = STRBUF_INIT;
    struct test_policy p, life;
    struct sim *sim = sim_new();
    struct graph g;
    struct quiet_following q = {.following.graph = &g};

    add_quiet_policy(spellings[_i], &text);
    strbuf_adds(&text, "model: {requests: 1}\n");
    policy_open(&p, "quiet.yaml", strbuf_str(&text));
    graph_explore(&g, p.canary.spec, &options);
    ck_assert_pstr_eq(g.incomplete, NULL);
    for (unsigned seed = 0; seed < LIVES; seed++) {
        const struct sim_options followed = {
            .seed = seed, .after_tick = find_quiet_state, .ctx = &q};

        strbuf_clear(&text);
        add_quiet_policy(spellings[_i], &text);
        draw_quiet_life(&rng, seed, &text);
        q.following = (struct following){
            .graph = &g, .life = strbuf_str(&text), .has_mishap = seed % 3 == 0};
        policy_open(&life, "life.yaml", q.following.life);
        ck_assert_int_eq(sim_run(sim, &life.scenario->runs->plan, &followed, NULL, NULL, NULL), 0);
        policy_close(&life);
        word_set_release(&q.following.nodes);
    }
    ck_assert_uint_eq(q.seen & seen, seen);
    ck_assert_uint_eq(q.waits & waits, waits);
    ck_assert(q.had_errors && q.was_replaced && q.lacked_requests);
    graph_release(&g);
    policy_close(&p);
    sim_free(sim);
    strbuf_release(&text);
}
END_TEST

/* ---- walks through the prover's world, with any number of mishaps ---- */

/* The replies that a scenario cannot give at any check, because it has a clock. */
static uint32_t clocked_replies(const struct move *m)
{
    if (m->ask.kind != ASK_METRIC)
        return 0;
    return REPLY(QUIET) | REPLY(WAITS) |
           (judge_counts(&m->spec->analysis.metrics[m->ask.index].judge) ? REPLY(TOO_FEW) : 0);
}

static enum reply_kind draw_reply(struct rng *rng, const struct move *m, bool is_played)
{
    uint32_t kinds =
        move_replies(m, rng_below(rng, 30) == 0) & ~(is_played ? clocked_replies(m) : 0);
    bool calls_back =
        m->ask.kind == ASK_HOOK && m->spec->analysis.hooks[m->ask.index].type == HOOK_ROLLBACK;
    uint64_t kind = (kinds & REPLIES_MISHAP) || rng_below(rng, 4) == 0 ? REPLY_UNASKED
                    : calls_back                                       ? REPLY_NO
                                                                       : REPLY_YES;

    if (kinds == 0)
        ck_abort_msg("the prover does not know the ask %s",
                     ask_kind_name((enum ask_kind)m->ask.kind));
    while (!(kinds >> kind & 1))
        kind = rng_below(rng, REPLY_KIND_COUNT);
    return (enum reply_kind)kind;
}

/*
 * Does the primary run earlier images, with other configs? The simulator then trusts no version in
 * between. The prover does not tell images from configs, so it allows more quick reverts.
 */
static bool has_older_images(const struct rollout *r)
{
    for (int i = 1; i < VERSIONS_MAX; i++)
        if (r->release.versions[i].target == r->release.versions[0].target)
            return true;
    return false;
}

/* One move from `state`, which becomes what follows. False = that cause is not possible now. */
static bool draw_move(struct rng *rng, const struct spec *spec, struct prove_state *state,
                      struct prove_story *story, bool is_played)
{
    enum move_cause cause =
        rng_below(rng, 4) > 0 ? BY_TICK : (enum move_cause)rng_below(rng, MOVE_CAUSE_COUNT);
    struct prove_reply replies[MOVE_ASKS_MAX];
    struct move m;

    /* For the prover a recent version stays recent. For the simulator it must outlast the walk. */
    if (cause == BY_QUICK_REVERT && spec->quick_revert_ms < WALK_MOVES * spec->analysis.interval_ms)
        return false;
    if (cause == BY_QUICK_REVERT && is_played && has_older_images(&state->rollout))
        return false;
    /* Before the first tick a scenario has no time in which the operator could react. */
    if (story->ticks == 0 && cause >= BY_LOST_PODS && rollout_reacts(&state->world.stored, spec))
        return false;
    if (!move_begin(&m, spec, state, cause, PROVE_REVISION(3 + story->scene_count)))
        return false;
    while (!move_is_over(&m)) {
        replies[m.asks] = move_reply_of(&m, draw_reply(rng, &m, is_played));
        move_reply(&m, &replies[m.asks]);
    }
    memcpy(state, &m.now, sizeof *state);
    return prove_story_add(story, &m, replies);
}

/* The first byte in which their keys differ, or -1. */
static int first_difference(const struct spec *spec, const struct prove_state states[2])
{
    struct prove_state s[2];
    const unsigned char *bytes = memcpy(s, states, sizeof s);

    for (int i = 0; i < 2; i++) {
        key_forget(&s[i], spec);
        key_forget_checks(&s[i], spec);
    }
    for (size_t i = 0; i < sizeof *s; i++)
        if (bytes[i] != bytes[sizeof *s + i])
            return (int)i;
    return -1;
}

/* If this fails, the engine has begun to decide by something that key_forget() clears. */
START_TEST(what_the_key_leaves_out_decides_nothing)
{
    for (int seed = 0; seed < 600; seed++) {
        struct prove_story stories[2] = {{0}};
        struct prove_state states[2];
        struct test_policy p;

        policy_open_drawn(&p, (uint64_t)seed, profile_for(seed));
        prove_state_init(&states[0], p.canary.spec);
        for (uint32_t n = 0; n < 3 * WALK_MOVES; n++) {
            states[0].rollout.release.judges[0].log_e = 0; /* the replies are its verdicts */
            states[0].rollout.release.judges[0].canary_errors = 0;
            memcpy(&states[1], &states[0], sizeof *states);
            key_forget(&states[1], p.canary.spec);
            key_forget_checks(&states[1], p.canary.spec);
            for (int i = 0; i < 2; i++) {
                struct rng rng = rng_init((uint64_t)seed, n, 2);

                draw_move(&rng, p.canary.spec, &states[i], &stories[i], false);
            }
            if (first_difference(p.canary.spec, states) >= 0)
                ck_abort_msg("seed %d: after move %u, byte %d of the state differs", seed, n,
                             first_difference(p.canary.spec, states));
        }
        prove_story_release(&stories[0]);
        prove_story_release(&stories[1]);
        policy_close(&p);
    }
}
END_TEST

START_TEST(the_simulator_plays_any_story_to_the_same_end)
{
    for (int seed = 0; seed < 600; seed++) {
        struct rng rng = rng_init((uint64_t)seed, 0, 3);
        struct prove_story story = {0};
        struct prove_state state;
        struct test_policy p;
        struct spec undated;

        policy_open_drawn(&p, (uint64_t)seed, profile_for(seed));
        undated = *p.canary.spec;
        undated.calendar = NULL;
        prove_state_init(&state, &undated);
        while (story.ticks <= (uint32_t)seed % WALK_MOVES)
            draw_move(&rng, &undated, &state, &story, true);
        ck_assert_msg(story_plays(&p.canary, &story), "seed %d", seed);
        prove_story_release(&story);
        policy_close(&p);
    }
}
END_TEST

/* ---- moves that are left out because others stand for them ---- */

struct outcome_of_move {
    uint64_t facts, approved, broken, state;
};

struct outcomes {
    struct word_set states, visited;
};

static struct outcome_of_move outcome_of(struct outcomes *o, struct move *m)
{
    struct outcome_of_move outcome = {m->facts, m->approved, prove_rules_broken(m), 0};
    uint64_t key[KEY_WORDS(sizeof m->now)];

    key_forget(&m->now, m->spec);
    outcome.state = word_set_add(&o->states, key, key_pack(&m->now, key_size(m->spec), key));
    return outcome;
}

static bool note_visit(void *ctx, struct move *m)
{
    struct outcomes *o = ctx;
    struct outcome_of_move visited = outcome_of(o, m);
    uint64_t row[sizeof visited / 8];

    word_set_add(&o->visited, memcpy(row, &visited, sizeof row), sizeof row / 8);
    return true;
}

/* Can a claim tell the move with the facts `plain` from one with `visited` that ends alike? */
static bool facts_stand_for(uint64_t visited, uint64_t plain)
{
    uint64_t spare = MOVE_EXCUSES | MOVE_WAITS_BY_CLOCK | MOVE_NEEDS_CLOCK;

    if (visited & (MOVE_UNREAD | MOVE_FAILED))
        spare |= MOVE_TOO_FEW;
    if ((plain & MOVE_FAILED) && (plain & MOVE_NEEDS_CLOCK)) /* the quiet metric may have passed */
        plain |= visited & MOVE_GOOD;
    return (visited | (plain & spare)) == plain;
}

static bool was_visited(const struct outcomes *o, const struct outcome_of_move *plain)
{
    for (uint32_t i = 0; i < o->visited.count; i++) {
        struct outcome_of_move v;

        memcpy(&v, word_set_row(&o->visited, i), sizeof v);
        if (v.state == plain->state && v.approved == plain->approved &&
            facts_stand_for(v.facts, plain->facts) && (plain->broken & ~v.broken) == 0)
            return true;
    }
    return false;
}

/* Try each reply to each ask, with no shortcut. */
static void find_plain_moves(struct outcomes *o, struct move *m)
{
    if (move_is_over(m)) {
        struct outcome_of_move plain = outcome_of(o, m);

        if (!was_visited(o, &plain))
            ck_abort_msg("no move stands for one with the facts %llx",
                         (unsigned long long)plain.facts);
        return;
    }
    for (uint32_t kinds = move_replies(m, m->mishaps == 0); kinds != 0; kinds &= kinds - 1) {
        struct prove_reply reply = move_reply_of(m, first_reply_kind(kinds));
        struct move copy;

        move_reply(memcpy(&copy, m, sizeof copy), &reply);
        find_plain_moves(o, &copy);
    }
}

/* If this fails, the engine has begun to decide by something that sim/prove/fork.c clears. */
START_TEST(the_shortcuts_within_a_tick_lose_no_move)
{
    struct outcomes o = {0};
    struct forking f = {.mishaps = 1, .visit = note_visit, .ctx = &o};

    for (int seed = 0; seed < 60; seed++) {
        struct rng rng = rng_init((uint64_t)seed, 0, 4);
        struct prove_story story = {0};
        struct prove_state state;
        struct test_policy p;
        struct move m;

        policy_open_drawn(&p, (uint64_t)seed, profile_for(seed));
        prove_state_init(&state, p.canary.spec);
        for (uint32_t n = 0; n < WALK_MOVES / 3; n++) {
            draw_move(&rng, p.canary.spec, &state, &story, false);
            key_forget(&state, p.canary.spec);
            word_set_clear(&o.visited);
            fork_each_move(&f, p.canary.spec, &state, PROVE_REVISION(1000));
            for (enum move_cause cause = BY_TICK; cause < MOVE_CAUSE_COUNT; cause++)
                if (move_begin(&m, p.canary.spec, &state, cause, PROVE_REVISION(1000)))
                    find_plain_moves(&o, &m);
        }
        prove_story_release(&story);
        policy_close(&p);
    }
    fork_release(&f);
    word_set_release(&o.states);
    word_set_release(&o.visited);
}
END_TEST

/* ---- counts ---- */

START_TEST(exact_counts_lead_to_the_same_claims)
{
    struct prove_options options = PROVE_DEFAULTS;
    struct proof folded, exact;
    struct test_policy p;

    policy_open_drawn(&p, (uint64_t)_i, profile_for(_i));
    options.mishaps = 0;
    prove(p.canary.spec, &options, &folded);
    options.exact = true;
    prove(p.canary.spec, &options, &exact);
    ck_assert_pstr_eq(exact.incomplete, NULL);
    ck_assert_uint_eq(folded.claim_count, exact.claim_count);
    for (uint32_t i = 0; i < exact.claim_count; i++) {
        ck_assert_str_eq(folded.claims[i].text, exact.claims[i].text);
        ck_assert_uint_eq(folded.claims[i].story.scene_count, exact.claims[i].story.scene_count);
    }
    proof_release(&folded);
    proof_release(&exact);
    policy_close(&p);
}
END_TEST

static const struct test tests[] = {
    GROUP("lives"),
    TEST_TIMES(no_life_of_the_simulator_leaves_the_explored_states, 12),
    TEST_EACH(no_quiet_life_leaves_the_explored_states, spellings),
    GROUP("walks"),
    TEST(what_the_key_leaves_out_decides_nothing),
    TEST(the_simulator_plays_any_story_to_the_same_end),
    TEST(the_shortcuts_within_a_tick_lose_no_move),
    GROUP("counts"),
    TEST_TIMES(exact_counts_lead_to_the_same_claims, 12),
};

int main(void)
{
    return suite_run("prove_model", tests, COUNT(tests));
}
