/*
 * sim/prove/against.h — does a new policy ever expose more traffic than the old one?
 *
 * Both release the same version side by side, and get the same values and answers at the same time.
 * If the new policy is never ahead, its worst figures are compared with those of the old one, too.
 */
#ifndef COALMINE_SIM_PROVE_AGAINST_H
#define COALMINE_SIM_PROVE_AGAINST_H

#include "sim/prove/prove.h"

struct policy_verdict {
    struct claim claim;           /* includes the counterexample under the new policy */
    struct prove_story old_story; /* the same events under the old one; may be empty */
    uint32_t states;
    const char *incomplete; /* as in struct proof */
};

void prove_against(const struct spec *new_spec, const struct spec *old_spec,
                   const struct prove_options *options, struct policy_verdict *ret_verdict);
/*
 * Compare like prove_against(), but remember the ticks of only about `known_states_max` states.
 * With 0, the engine runs for every tick. That changes the work, and no decided answer.
 */
void prove_against_remembering(const struct spec *new_spec, const struct spec *old_spec,
                               const struct prove_options *options, uint32_t known_states_max,
                               struct policy_verdict *ret_verdict);
/* Mark the verdict as undecided, for this reason. */
void policy_verdict_unknown(struct policy_verdict *v, const char *why);
/* Mark the verdict as undecided, because the prover does not model what has `changed`. */
void policy_verdict_beyond(struct policy_verdict *v, const char *changed);
void policy_verdict_release(struct policy_verdict *v);

#endif
