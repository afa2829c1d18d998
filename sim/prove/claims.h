/*
 * sim/prove/claims.h — helpers for writing claims. To add a claim, write a function and add a row
 * to prove_claims. The function queries the graph (sim/prove/paths.h), and states the result in a
 * sentence.
 */
#ifndef COALMINE_SIM_PROVE_CLAIMS_H
#define COALMINE_SIM_PROVE_CLAIMS_H

#include "engine/text.h"
#include "sim/prove/clocked.h"
#include "sim/prove/paths.h"

struct claiming {
    struct graph *graph;
    const struct spec *spec;
    const struct proof *proof;  /* has the claims that were made before this one */
    struct claim *claim;        /* starts as CLAIM_HOLDS */
    struct prove_lateness late; /* a claim about time adds these waits, if the budget has room */
    struct clocked_wait clocked; /* it adds these too, but they use up no budget */
    ms_t load_wait_ms;          /* a claim about time adds this wait for a load test */
    struct text text;           /* the claim's sentence; empty = the claim does not apply */
    int64_t most;               /* what the budget allows; PROVE_ENDLESS = anything */
    int64_t ticks_max;          /* the engine's own limit, in ticks; 0 = none */
};

/* A claim's why_no_story if prove_story_needs_clock(). */
#define CLAIM_NEEDS_CLOCK "it needs a lack of requests, and a replay would wait for them first"

struct claim_maker {
    const char *id;
    void (*make)(struct claiming *c);
    enum claim_unit unit;
    enum prove_figure figure; /* FIGURE_COUNT = no budget limits it */
};
extern const struct claim_maker prove_claims[]; /* ends with a NULL id */

/*
 * Append to the claim's sentence. %s takes a text; the others take an int64_t: %n a number, %t a
 * time in ms, %w a weight ("30% of the traffic").
 */
void claim_say(struct claiming *c, const char *format, ...);
/* Mark the claim as broken if paths_story() finds a counterexample, and otherwise as undecided. */
void claim_refute(struct claiming *c, const struct question *q, int64_t run);
/* Change CLAIM_HOLDS to undecided, because the Canary uses a feature that is not modelled. */
void claim_doubt(struct claiming *c);

#endif
