/*
 * The rules of the engine, proved for many Canaries.
 *
 *   proofs MISHAPS FIRST LAST [SCENARIO]...
 *
 * takes those that the seeds from FIRST to LAST draw, and those of the scenarios. Each has to be
 * explored completely and to keep every rule, and the simulator has to play every story to its end.
 * The first story against each rule is printed.
 */
#include <stdlib.h>
#include <string.h>

#include "adapters/base/json_build.h"
#include "tests/support/policies.h"

static struct prove_options options;
static cJSON *told; /* ids of the rules whose story has been printed */
static unsigned long canaries, states, stories, wrong;

static void tell_broken(const char *name, const struct proved_canary *canary, const struct claim *c)
{
    struct strbuf text = STRBUF_INIT;

    wrong++;
    if (c->story.scene_count > 0 && !json_get(told, c->id)) {
        story_as_scenario(&text, canary, c->text, &c->story);
        build_set(told, c->id, build_bool(true));
    }
    printf("FAILED %s: %s is %s\n%s", name, c->id, claim_verdict_name(c->verdict),
           strbuf_str(&text));
    strbuf_release(&text);
}

static void prove_rules(const char *name, const struct proved_canary *canary)
{
    const struct claim *healthy;
    struct proof proof;

    prove(canary->spec, &options, &proof);
    healthy = proof_claim(&proof, "done-within");
    canaries++;
    states += proof.states;
    if (proof.incomplete) {
        printf("FAILED %s: %s\n", name, proof.incomplete);
        wrong++;
    }
    for (uint32_t i = 0; i < proof.claim_count && !proof.incomplete; i++) {
        const struct claim *c = &proof.claims[i];
        /* Where a healthy release ends, no mishap may bring one to a standstill. */
        bool has_story = c->story.scene_count > 0; /* the claims about two releases have none */
        bool must_hold = c->is_rule || !has_story ||
                         (strcmp(c->id, "ends") == 0 && healthy && healthy->verdict == CLAIM_HOLDS);

        if ((c->verdict == CLAIM_UNDECIDED && !c->beyond_model) ||
            (c->verdict == CLAIM_BROKEN && must_hold))
            tell_broken(name, canary, c);
        stories += has_story;
        if (has_story && !story_plays(canary, &c->story)) {
            printf("FAILED %s: the story of %s ends differently\n", name, c->id);
            wrong++;
        }
    }
    proof_release(&proof);
    fflush(stdout);
}

/* In the default profile, whichever the scenario plays. Many scenarios share a Canary. */
static void prove_scenario(const char *file, cJSON *seen)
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
        struct spec spec = *p.scenario->runs[p.scenario->run_count - 1].plan.canaries[i].specs[0];
        char *key = json_print_sorted(object);

        spec.deviations = PROFILE_DEFAULT;
        if (!json_get(seen, key))
            prove_rules(file, &(struct proved_canary){object, &spec, NULL});
        build_set(seen, key, build_bool(true));
        free(key);
        json_free(object);
    }
    policy_close(&p);
    arena_free(arena);
}

int main(int argc, char **argv)
{
    cJSON *seen;

    if (argc < 4)
        return 2;
    seen = build_object(NULL);
    told = build_object(NULL);
    options = PROVE_DEFAULTS;
    options.mishaps = (uint32_t)strtoul(argv[1], NULL, 10);
    for (unsigned long seed = strtoul(argv[2], NULL, 10); seed <= strtoul(argv[3], NULL, 10);
         seed++) {
        struct test_policy p;

        policy_open_drawn(&p, seed, "default");
        prove_rules(arena_printf(p.arena, "seed %lu", seed), &p.canary);
        policy_close(&p);
    }
    for (int i = 4; i < argc; i++)
        prove_scenario(argv[i], seen);
    printf("%lu Canaries, %lu states, %lu stories played, %lu failed\n", canaries, states, stories,
           wrong);
    json_free(seen);
    json_free(told);
    return wrong > 0;
}
