#include "sim/prove/exceptions.h"

const struct exception_text exception_texts[EXCEPTION_COUNT] = {
#define EXCEPTION_TEXT(name, id, facts, words) {id, words},
    CLAIM_EXCEPTIONS(EXCEPTION_TEXT)
#undef EXCEPTION_TEXT
};

bool hook_is_gate(const struct hook_spec *hook)
{
    return hook->type == HOOK_CONFIRM_ROLLOUT || hook->type == HOOK_CONFIRM_TRAFFIC_INCREASE ||
           hook->type == HOOK_CONFIRM_PROMOTION;
}

static uint32_t impossible_for(const struct spec *spec)
{
    uint32_t set = EXCEPT(GATE) | EXCEPT(FEW_REQUESTS);

    if (spec_has_manual_steps(spec))
        set &= ~EXCEPT(GATE);
    for (uint32_t i = 0; i < spec->analysis.hook_count; i++)
        if (hook_is_gate(&spec->analysis.hooks[i]))
            set &= ~EXCEPT(GATE);
    /* An empty answer waits for requests, whatever the judge is. */
    for (uint32_t i = 0; i < spec->analysis.metric_count; i++)
        if (judge_inputs(&spec->analysis.metrics[i].judge) != 0 || deviates(spec, UNKNOWN_CHECKS))
            set &= ~EXCEPT(FEW_REQUESTS);
    return set | (spec->quick_revert_ms > 0 ? 0 : EXCEPT(QUICK_REVERT)) |
           (!spec_has_routes(spec) || spec->in_place ? EXCEPT(ROUTES) : 0) |
           (spec->analysis.metric_count > 0 ? 0 : EXCEPT(METRICS));
}

uint32_t exceptions_of(const struct spec *spec, uint64_t left_out)
{
    static const uint64_t facts_of[EXCEPTION_COUNT] = {
#define EXCEPTION_FACTS(name, id, facts, words) facts,
        CLAIM_EXCEPTIONS(EXCEPTION_FACTS)
#undef EXCEPTION_FACTS
    };
    uint32_t set = EXCEPT(EDIT); /* the prover's world has no edits */

    if (spec->in_place)
        set |= EXCEPT(CONFIG) | EXCEPT(REPLICAS) | EXCEPT(GUARD);
    for (unsigned i = 0; i < EXCEPTION_COUNT; i++)
        if (left_out & facts_of[i])
            set |= 1u << i;
    return set & ~impossible_for(spec);
}
