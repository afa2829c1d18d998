/*
 * engine/release_flags.h — which flags of a stored release exclude or imply each other.
 *
 * The prover and the swarm check this for the default profile. They exclude runs with lost answers,
 * after which a process may store its older flags again. The operator must not assert it, because
 * tenants can edit what is stored.
 */
#ifndef COALMINE_ENGINE_RELEASE_FLAGS_H
#define COALMINE_ENGINE_RELEASE_FLAGS_H

#include "engine/rollout.h"

/* The first rule that the flags break, as a sentence. NULL if they agree. */
const char *release_flags_conflict(const struct status *status, const struct release_memory *m);

#endif
