/*
 * The real operator against the claims of the prover.
 *
 *   attack [--overclaim] LIVES FIRST LAST [SCENARIO]...
 *
 * takes the Canaries that the seeds from FIRST to LAST draw, and those of the scenarios. It proves
 * each, and plays LIVES lives with it. The proofs of the scenarios must also be sound, as `proofs`
 * demands. The first life that breaks each claim is printed, and `coalmine simulate` plays it
 * again; ATTACK_ALL=1 in the environment prints every life.
 *
 * --overclaim tests the rules themselves. Each life is also held to claims that promise more than
 * was proved, and some are played again in profile flagger-1.44. The summary says what was noticed.
 */
#include "tests/claims/attack.h"

#include <stdlib.h>
#include <string.h>

#include "adapters/base/json_build.h"
#include "engine/counted.h"
#include "engine/hash.h"
#include "engine/least.h"
#include "tests/proofs/sound.h"

#define LIVES_PER_FLAGGER 4

static struct swarm *cluster;
static struct prove_options options;
static bool overclaims;
static cJSON *attacked_canaries, *lives_by_provider, *closest_by_spelling;
static unsigned long lives_each, canaries, refused, lives, compared, wrong;
static struct {
    unsigned long tested, broken, noticed;
    uint32_t excused_by;
} counts[ATTACK_COUNT];

/* Without exceptions, and with numbers that are a little better. */
static void overclaim(const struct spec *spec, struct proof *proof)
{
    for (struct claim *c = proof->claims; c < proof->claims + proof->claim_count; c++) {
        bool is_minimum = c->unit == UNIT_CHECKS || strcmp(c->id, "watch") == 0;
        int64_t step =
            c->unit == UNIT_MS || c->unit == UNIT_NONE ? 2 * spec->analysis.interval_ms : 1;

        c->exceptions = 0;
        c->value += c->value == PROVE_ENDLESS ? 0 : is_minimum ? step : -step;
    }
}

static bool read_life(struct arena *arena, const struct strbuf *text, struct story *ret_story)
{
    struct diags diags;
    int code;

    diags_init(&diags, arena);
    code = story_read(arena, &diags, "life.yaml", text->data, text->len, ret_story);
    for (size_t i = 0; i < diags.count; i++)
        diag_print(stdout, &diags.items[i], text->data, text->len, false);
    diags_release(&diags);
    return code == 0;
}

static void tell(const char *name, const struct trial *trial, const struct story_result *result,
                 const char *life)
{
    static bool told_rule;
    bool is_first = false;

    compared += trial->has_compared;
    for (enum attacked claim = 0; claim < ATTACK_COUNT; claim++) {
        counts[claim].tested += trial->tested[claim];
        counts[claim].excused_by |= trial->excused_by[claim];
        if (!*trial->broken[claim])
            continue;
        is_first |= counts[claim].broken++ == 0;
        wrong++;
        printf("FAILED %s: %s: %s\n  ✓ %s\n", name, attacked_ids[claim], trial->broken[claim],
               proof_claim(trial->proof, attacked_ids[claim])->text);
    }
    if (result->wrong_count > 0) {
        printf("FAILED %s: %s\n", name, result->wrongs[0].text);
        is_first |= !told_rule;
        told_rule = true;
        wrong++;
    }
    if (is_first || getenv("ATTACK_ALL"))
        printf("%s", life);
}

static void count_noticed(const struct trial *trial)
{
    for (enum attacked claim = 0; claim < ATTACK_COUNT; claim++)
        counts[claim].noticed += *trial->broken[claim] != '\0';
}

static const char *spelling_of(const struct spec *s)
{
    for (uint32_t i = 0; i < s->analysis.metric_count; i++) {
        const struct metric_spec *m = &s->analysis.metrics[i];

        if (judge_counts(&m->judge) && m->judge.min_samples > 0)
            return m->judge.max_wait_ms > 0 ? "gather" : "min-samples";
        if (m->template_name)
            return judge_counts(&m->judge) ? "counted-template" : "plain-template";
    }
    return "built-in";
}

/* Note how close a life has come to the time of `ends`, if most of that time is for waits. */
static void note_closest(const struct spec *s, const struct trial *trial)
{
    const struct claim *ends = proof_claim(trial->proof, "ends");
    const char *name = spelling_of(s);

    if (trial->lasted_ms > 0 && 2 * ends->clocked_ms > ends->value)
        build_set(closest_by_spelling, name,
                  build_int(most(100 * trial->lasted_ms / ends->value,
                                 json_int(closest_by_spelling, name, 0))));
}

static void live(const char *name, const struct target *t, const struct proof *proof,
                 struct rng *rng)
{
    const struct spec *spec = &t->canary.spec;
    struct proof too_good = *proof;
    struct trial trials[TRIALS_MAX] = {{.proof = proof}, {.proof = &too_good}};
    struct strbuf text = STRBUF_INIT;
    struct story_result result;
    struct story story;
    struct plot plot;

    overclaim(spec, &too_good);
    plot_draw(t, proof, rng, &plot, &text);
    if (!read_life(t->arena, &text, &story) ||
        judge_life(cluster, &story, spec, &plot, trials, overclaims ? 2 : 1, &result) != 0) {
        printf("FAILED %s: this life cannot be played\n%s", name, strbuf_str(&text));
        exit(3);
    }
    tell(name, &trials[0], &result, strbuf_str(&text));
    note_closest(spec, &trials[0]);
    count_noticed(&trials[1]);
    if (++lives % LIVES_PER_FLAGGER == 0 && overclaims) {
        struct trial of_flagger = {.proof = proof};

        story.options.flagger = 1;
        if (judge_life(cluster, &story, spec, &plot, &of_flagger, 1, &result) != 0)
            exit(4);
        count_noticed(&of_flagger);
    }
    strbuf_release(&text);
}

static void demand_rules(const char *name, const struct proof *proof)
{
    for (const struct claim *c = proof->claims; c < proof->claims + proof->claim_count; c++) {
        enum attacked claim = 0;

        while (claim < ATTACK_COUNT && strcmp(attacked_ids[claim], c->id) != 0)
            claim++;
        if (c->verdict == CLAIM_HOLDS && claim == ATTACK_COUNT) {
            printf("FAILED %s: no rule attacks the claim %s\n", name, c->id);
            wrong++;
        }
    }
}

static void count_provider(const struct spec *s)
{
    const char *name = s->weight_by_pods ? "weight-by-pods" : s->provider;

    if (s->in_place)
        name = "in-place";
    build_set(lives_by_provider, name, build_int(json_int(lives_by_provider, name, 0) + 1));
}

/* The first life has the Canary as it is. The others move it to another provider, if that can run
 * it. */
static void attack(const char *name, const struct target *own, uint64_t seed)
{
    canaries++;
    for (unsigned long life = 0; life < lives_each; life++) {
        struct rng rng = rng_init(seed, (uint32_t)life, 2),
                   place = rng_init(seed, (uint32_t)life, 3);
        struct target moved;
        const struct target *t = target_move(&moved, own, &place) && life > 0 ? &moved : own;
        const struct proof *proof =
            proof_of(&(struct proved_canary){t->object, &t->canary.spec, NULL}, &options);

        if (life == 0)
            demand_rules(name, proof);
        count_provider(&t->canary.spec);
        live(arena_printf(t->arena, "%s, life %lu", name, life), t, proof, &rng);
        target_close(&moved);
    }
    fflush(stdout);
}

static void attack_seed(unsigned long seed)
{
    struct rng vary = rng_init(seed, 0, 1);
    struct test_policy p;
    struct target t;

    policy_open_drawn(&p, seed, "default");
    if (target_open(&t, p.object, &vary))
        attack(arena_printf(p.arena, "seed %lu", seed), &t, seed);
    else
        refused++;
    target_close(&t);
    policy_close(&p);
    proofs_forget();
}

/* Canaries that differ may be the same in a life. */
static void attack_scenario_canary(const char *file, const struct proved_canary *canary)
{
    struct target t;
    bool runs = target_open(&t, canary->object, NULL);
    char *key = json_print_sorted(t.object);

    wrong += proof_count_faults(file, canary, proof_of(canary, &options));
    if (runs && !json_get(attacked_canaries, key))
        attack(file, &t, fnv1a_64_text(FNV1A_64_INIT, key));
    refused += !runs && !json_get(attacked_canaries, key);
    build_set(attacked_canaries, key, build_bool(true));
    free(key);
    target_close(&t);
}

static void print_summary(void)
{
    for (enum attacked claim = 0; claim < ATTACK_COUNT; claim++) {
        const char *before = "; excused by ";

        printf("%-17s tested in %lu lives, broken in %lu", attacked_ids[claim],
               counts[claim].tested, counts[claim].broken);
        if (overclaims)
            printf(", noticed in %lu", counts[claim].noticed);
        for (unsigned i = 0; i < EXCEPTION_COUNT; i++)
            if (counts[claim].excused_by >> i & 1) {
                printf("%s%s", before, exception_texts[i].id);
                before = ", ";
            }
        printf("\n");
    }
    printf("%-17s tested in %lu lives\n", "a failed comparison", compared);
    for (const cJSON *p = build_members(lives_by_provider); p; p = p->next)
        printf("%-17s tested in %lld lives\n", p->string,
               (long long)json_int(lives_by_provider, p->string, 0));
    for (const cJSON *p = build_members(closest_by_spelling); p; p = p->next)
        printf("%-17s took up to %lld%% of the time of ends\n", p->string,
               (long long)json_int(closest_by_spelling, p->string, 0));
    printf("%lu Canaries (%lu more that check refuses), %lu lives, %lu failed\n", canaries, refused,
           lives, wrong);
}

int main(int argc, char **argv)
{
    overclaims = argc > 1 && strcmp(argv[1], "--overclaim") == 0;
    argc -= overclaims;
    argv += overclaims;
    if (argc < 4)
        return 2;
    cluster = swarm_new();
    if (!cluster)
        return 4;
    options = PROVE_DEFAULTS;
    options.turns = true;
    options.late.has_no_store = true; /* the store of a life is never behind */
    attacked_canaries = build_object(NULL);
    lives_by_provider = build_object(NULL);
    closest_by_spelling = build_object(NULL);
    lives_each = strtoul(argv[1], NULL, 10);
    for (unsigned long seed = strtoul(argv[2], NULL, 10); seed <= strtoul(argv[3], NULL, 10);
         seed++)
        attack_seed(seed);
    each_scenario_canary(argv + 4, argc - 4, attack_scenario_canary);
    print_summary();
    proofs_forget();
    json_free(attacked_canaries);
    json_free(lives_by_provider);
    json_free(closest_by_spelling);
    swarm_free(cluster);
    return wrong > 0;
}
