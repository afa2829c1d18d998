/* sim/prove/fork.h — every move that can follow a state: each ask forks it once for each reply. */
#ifndef COALMINE_SIM_PROVE_FORK_H
#define COALMINE_SIM_PROVE_FORK_H

#include "sim/prove/move.h"
#include "sim/prove/set.h"

/* Starts zeroed, apart from what the caller sets. */
struct forking {
    uint32_t mishaps;    /* that a move may have */
    bool keeps_evidence; /* the sums of judges stay as they are, as a story needs them */
    /* Gets each finished move, and may change it. Only key_size() bytes of its state are set.
     * False = enough. */
    bool (*visit)(void *ctx, struct move *m);
    void *ctx;

    bool unknown_ask;                          /* a move could not be finished */
    struct prove_reply replies[MOVE_ASKS_MAX]; /* those of the move that is visited */
    size_t move_size;
    struct word_set forks; /* the moves that have been forked from this state */
};

/* Moves that become equal on their way are visited once. A deploy makes `fresh` the revision. */
void fork_each_move(struct forking *f, const struct spec *spec, const struct prove_state *from,
                    revision_t fresh);
void fork_release(struct forking *f);

#endif
