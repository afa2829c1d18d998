/*
 * sim/prove/annotations.h — claims that a Canary's annotations do what they promise. Each claim is
 * skipped for a Canary without its annotation.
 */
#ifndef COALMINE_SIM_PROVE_ANNOTATIONS_H
#define COALMINE_SIM_PROVE_ANNOTATIONS_H

#include "sim/prove/move.h"

/* The facts of a finished move that only these claims ask for. */
uint64_t annotation_facts(const struct move *m);
/* Is the release at a manual step, without an approval that is stored or on its way? */
bool prove_lacks_approval(const struct prove_state *s, const struct spec *spec);

struct claiming;
void claim_at_once(struct claiming *c);
void claim_step_lengths(struct claiming *c);
void claim_manual_steps(struct claiming *c);
void claim_observe_only(struct claiming *c);
void claim_watch(struct claiming *c);
void claim_quick_revert(struct claiming *c);
void claim_window(struct claiming *c);
void claim_git_revert(struct claiming *c);

#endif
