/*
 * sim/prove/rules.h — invariants that every move of the engine must keep, under any policy.
 *
 * A rule compares the state before and after a move. To add one, write a function and add a row in
 * sim/prove/rules.c.
 */
#ifndef COALMINE_SIM_PROVE_RULES_H
#define COALMINE_SIM_PROVE_RULES_H

#include "sim/prove/move.h"

struct prove_rule {
    const char *id;
    uint64_t need, never; /* facts that a move must have, and must lack, for the rule to apply */
    bool (*is_broken)(const struct move *m);
    const char *holds, *broken;
};

extern const struct prove_rule prove_rules[];
extern const uint32_t prove_rule_count;

/* A bit for each rule that a finished move breaks. */
uint64_t prove_rules_broken(const struct move *m);
bool prove_rule_applies(const struct prove_rule *r, const struct spec *spec);
/* The facts of the moves that the rule does not cover. */
uint64_t prove_rule_leaves_out(const struct prove_rule *r);
/* Would the rule hold only because the strategy never calls one of the gates? */
bool prove_rule_misleads(const struct prove_rule *r, const struct spec *spec);
/* The sentence r->holds, adapted to this Canary's mode. */
const char *prove_rule_holds(const struct prove_rule *r, const struct spec *spec);

#endif
