/*
 * sim/prove/fleet.h — claims about releases that depend on each other.
 *
 * Two Canaries with the same policy tick in any order, and the real engine/fleet.h answers them.
 * docs/design/prover.md says what happens to them.
 */
#ifndef COALMINE_SIM_PROVE_FLEET_H
#define COALMINE_SIM_PROVE_FLEET_H

#include "sim/prove/claims.h"

void claim_group(struct claiming *c);
void claim_turns(struct claiming *c);

#endif
