/* tests/proofs/sound.h — what must be true of every proof, and the Canaries of scenarios to prove.
 */
#ifndef COALMINE_TEST_PROOFS_SOUND_H
#define COALMINE_TEST_PROOFS_SOUND_H

#include "tests/support/policies.h"

/*
 * The proof must be complete and keep every rule, and the simulator must play each story to its
 * end. Prints what is wrong, with the first story against each rule, and returns how many things
 * are.
 */
unsigned proof_count_faults(const char *name, const struct proved_canary *canary,
                            const struct proof *proof);

/*
 * Prove a policy once, however many Canaries have it under other names, addresses and meshes. The
 * proof lasts until proofs_forget(), and so must the options stay the same.
 */
const struct proof *proof_of(const struct proved_canary *canary,
                             const struct prove_options *options);
void proofs_forget(void);

/* Visit each Canary of these scenarios once, in the default profile, whichever they play. */
void each_scenario_canary(char *const *files, int count,
                          void (*visit)(const char *file, const struct proved_canary *canary));

#endif
