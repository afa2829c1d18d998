/*
 * The real operator against the claims of the prover.
 *
 *   attack [--overclaim] LIVES FIRST LAST [SCENARIO]...
 *
 * takes the Canaries that the seeds from FIRST to LAST draw, and those of the scenarios. It proves
 * each, and plays LIVES lives with it. The first life that breaks each claim is printed, and
 * `coalmine simulate` plays it again; ATTACK_ALL=1 in the environment prints every life. With
 * --overclaim, the claims promise more than was proved, so that the rules have something to find.
 */
#include "tests/claims/attack.h"

#include <stdlib.h>
#include <string.h>

#include "adapters/base/json_build.h"
#include "engine/hash.h"
#include "testbed/swarm/swarm.h"
#include "tests/support/policies.h"

static struct swarm *cluster;
static bool overclaims;
static unsigned long lives_each, canaries, refused, lives, wrong;
static unsigned long tested[ATTACK_COUNT], broken[ATTACK_COUNT];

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
    ret_story->rules = 0; /* the swarm's own rules assume metrics, and webhooks that are quick */
    return code == 0;
}

static void tell(const char *name, const struct proof *proof, const struct outcome_of_life *o,
                 const char *life)
{
    static bool told_rule;
    bool is_first = false;

    for (enum attacked claim = 0; claim < ATTACK_COUNT; claim++) {
        tested[claim] += o->tested[claim];
        if (!*o->broken[claim])
            continue;
        is_first |= broken[claim]++ == 0;
        wrong++;
        printf("FAILED %s: %s: %s\n  ✓ %s\n", name, attacked_ids[claim], o->broken[claim],
               proof_claim(proof, attacked_ids[claim])->text);
    }
    if (o->result.wrong_count > 0) {
        printf("FAILED %s: %s\n", name, o->result.wrongs[0].text);
        is_first |= !told_rule;
        told_rule = true;
        wrong++;
    }
    if ((is_first && !overclaims) || getenv("ATTACK_ALL"))
        printf("%s", life);
}

static void live(const char *name, const struct target *t, const struct proof *proof,
                 struct rng *rng)
{
    struct arena *arena = arena_new(0);
    struct strbuf text = STRBUF_INIT;
    struct outcome_of_life outcome;
    struct story story;
    struct plot plot;

    plot_draw(t, proof, rng, &plot, &text);
    if (!read_life(arena, &text, &story) ||
        judge_life(cluster, &story, &t->canary.spec, proof, &plot, &outcome) != 0) {
        printf("FAILED %s: this life cannot be played\n%s", name, strbuf_str(&text));
        exit(3);
    }
    lives++;
    tell(name, proof, &outcome, strbuf_str(&text));
    strbuf_release(&text);
    arena_free(arena);
}

/* The rules of the engine stand in one line of `prove`. The swarm attacks those. */
static bool has_rule(const struct claim *c)
{
    for (enum attacked claim = 0; claim < ATTACK_COUNT; claim++)
        if (strcmp(attacked_ids[claim], c->id) == 0)
            return true;
    return c->is_rule && c->unit == UNIT_NONE;
}

static void attack(const char *name, const struct target *t, uint64_t seed)
{
    const struct prove_options options = PROVE_DEFAULTS;
    struct proof proof;

    prove(&t->canary.spec, &options, &proof);
    canaries++;
    for (uint32_t i = 0; i < proof.claim_count; i++)
        if (proof.claims[i].verdict == CLAIM_HOLDS && !has_rule(&proof.claims[i])) {
            printf("FAILED %s: no rule attacks the claim %s\n", name, proof.claims[i].id);
            wrong++;
        }
    if (overclaims)
        overclaim(&t->canary.spec, &proof);
    for (unsigned long life = 0; life < lives_each; life++) {
        struct rng rng = rng_init(seed, (uint32_t)life, 2);

        live(arena_printf(t->arena, "%s, life %lu", name, life), t, &proof, &rng);
    }
    proof_release(&proof);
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
}

/* Many scenarios share a Canary. */
static void attack_scenario(const char *file, cJSON *seen)
{
    struct arena *arena = arena_new(0);
    struct test_policy p;
    const char *text;
    size_t len;

    if (file_read(arena, file, 1 << 20, &text, &len) != 0)
        exit(3);
    policy_open(&p, file, text);
    for (uint32_t i = 0; i < p.scenario->canary_count; i++) {
        cJSON *object = node_to_json(p.scenario->canaries[i].object);
        struct target t;
        bool runs = target_open(&t, object, NULL);
        char *key = json_print_sorted(t.object);

        if (runs && !json_get(seen, key))
            attack(file, &t, fnv1a_64_text(FNV1A_64_INIT, key));
        refused += !runs && !json_get(seen, key);
        build_set(seen, key, build_bool(true));
        free(key);
        target_close(&t);
        json_free(object);
    }
    policy_close(&p);
    arena_free(arena);
}

int main(int argc, char **argv)
{
    cJSON *seen;

    overclaims = argc > 1 && strcmp(argv[1], "--overclaim") == 0;
    argc -= overclaims;
    argv += overclaims;
    if (argc < 4)
        return 2;
    cluster = swarm_new();
    if (!cluster)
        return 4;
    seen = build_object(NULL);
    lives_each = strtoul(argv[1], NULL, 10);
    for (unsigned long seed = strtoul(argv[2], NULL, 10); seed <= strtoul(argv[3], NULL, 10);
         seed++)
        attack_seed(seed);
    for (int i = 4; i < argc; i++)
        attack_scenario(argv[i], seen);
    for (enum attacked claim = 0; claim < ATTACK_COUNT; claim++)
        printf("%-16s tested in %lu lives, broken in %lu\n", attacked_ids[claim], tested[claim],
               broken[claim]);
    printf("%lu Canaries (%lu more that check refuses), %lu lives, %lu failed\n", canaries, refused,
           lives, wrong);
    json_free(seen);
    swarm_free(cluster);
    return wrong > 0;
}
