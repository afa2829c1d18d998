/*
 * sim/prove/claims.h — what claims are made with. A new claim is a function and a row of
 * prove_claims: it asks the graph (sim/prove/paths.h) and says the answer in a sentence.
 */
#ifndef COALMINE_SIM_PROVE_CLAIMS_H
#define COALMINE_SIM_PROVE_CLAIMS_H

#include "engine/text.h"
#include "sim/prove/paths.h"

struct claiming {
    struct graph *graph;
    const struct spec *spec;
    struct claim *claim; /* it holds until it is refuted */
    struct text text;    /* a claim that says nothing does not apply */
    int64_t most;        /* what the budget allows; PROVE_ENDLESS = anything */
    int64_t ticks_max;   /* what the engine allows itself; 0 = anything */
};

struct claim_maker {
    const char *id;
    void (*make)(struct claiming *c);
    enum claim_unit unit;
    enum prove_figure figure; /* FIGURE_COUNT = no budget limits it */
};
extern const struct claim_maker prove_claims[]; /* ends with a NULL id */

/*
 * Add to a sentence. %s takes a text; the others take an int64_t: %n a number, %t a time in ms, %w
 * a weight ("30% of the traffic").
 */
void claim_say(struct claiming *c, const char *format, ...);
/* The claim is false, and paths_story() tells how. Without a story it stays undecided. */
void claim_refute(struct claiming *c, const struct question *q, int64_t run);
/* The Canary declares something that the prover lacks, so a claim that holds is not decided. */
void claim_doubt(struct claiming *c);

#endif
