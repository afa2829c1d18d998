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

#include "tests/proofs/sound.h"

static struct prove_options options;
static unsigned long canaries, states, stories, wrong;

static void prove_rules(const char *name, const struct proved_canary *canary)
{
    const struct proof *proof = proof_of(canary, &options);

    canaries++;
    states += proof->states;
    for (uint32_t i = 0; i < proof->claim_count && !proof->incomplete; i++)
        stories += proof->claims[i].story.scene_count > 0;
    wrong += proof_count_faults(name, canary, proof);
}

int main(int argc, char **argv)
{
    if (argc < 4)
        return 2;
    options = PROVE_DEFAULTS;
    options.mishaps = (uint32_t)strtoul(argv[1], NULL, 10);
    for (unsigned long seed = strtoul(argv[2], NULL, 10); seed <= strtoul(argv[3], NULL, 10);
         seed++) {
        struct test_policy p;

        policy_open_drawn(&p, seed, "default");
        prove_rules(arena_printf(p.arena, "seed %lu", seed), &p.canary);
        policy_close(&p);
        proofs_forget();
    }
    each_scenario_canary(argv + 4, argc - 4, prove_rules);
    printf("%lu Canaries, %lu states, %lu stories played, %lu failed\n", canaries, states, stories,
           wrong);
    proofs_forget();
    return wrong > 0;
}
