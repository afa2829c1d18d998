/* testbed/swarm/draw.h — stories drawn from seeds, and made small when they go wrong. */
#ifndef COALMINE_SWARM_DRAW_H
#define COALMINE_SWARM_DRAW_H

#include <stdint.h>

#include "adapters/base/strbuf.h"

/* How a document begins that adds to the life's own Canary. */
#define DRAWN_CANARY "--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo"

struct swarm;

/* The file of a life in which up to three of these troubles happen (a set: troubles.h). */
void story_draw(uint64_t seed, uint64_t troubles, struct strbuf *out);
/* The same for the Canary that `init` writes. Of `troubles`, only TROUBLES_IN_PLACE counts. */
void story_draw_first_canary(uint64_t seed, uint64_t troubles, struct strbuf *out);
/*
 * Leave out line after line of a file while it still goes wrong in the same way, in at most
 * `lives_max` lives. Returns the lives lived.
 */
unsigned story_shrink(struct swarm *from, struct strbuf *text, unsigned lives_max);

#endif
