/* sim/prove/fork.h — enumerates all moves from a state, by trying every reply to every ask. */
#ifndef COALMINE_SIM_PROVE_FORK_H
#define COALMINE_SIM_PROVE_FORK_H

#include "sim/prove/key.h"
#include "sim/prove/set.h"

/* Starts zeroed, apart from what the caller sets. */
struct forking {
    uint32_t mishaps;    /* the most mishaps that one move may have */
    bool keeps_evidence; /* keep the sums of statistical tests, which a counterexample needs */
    const struct count_range *ranges; /* if the state's counts are folded, their ranges; or NULL */
    /*
     * Called for each finished move, which it may change. Only key_size() bytes of the move's state
     * are set. Return false to stop.
     */
    bool (*visit)(void *ctx, struct move *m);
    void *ctx;

    bool unknown_ask;                          /* a move could not be finished */
    struct prove_reply replies[MOVE_ASKS_MAX]; /* the replies of the move being visited */
    size_t move_size;
    struct word_set forks; /* the moves that have been forked from this state */
};

/* Visit all moves from `from`, merging those that converge. A deploy uses the revision `fresh`. */
void fork_each_move(struct forking *f, const struct spec *spec, const struct prove_state *from,
                    revision_t fresh);
void fork_release(struct forking *f);

#endif
