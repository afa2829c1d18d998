/*
 * engine/judge.h — verdicts beyond one bound: consecutive and k-of-n rules, minimum samples, tests
 * on counts.
 */
#ifndef COALMINE_ENGINE_JUDGE_H
#define COALMINE_ENGINE_JUDGE_H

#include "engine/engine.h"

enum verdict { VERDICT_PASS, VERDICT_FAIL, VERDICT_WAIT };

/*
 * Judge one value of one metric. `outside` says whether it broke its bounds. `state` keeps the sums
 * between looks; if it is NULL, each look is the first. Without a judge annotation the bounds alone
 * decide.
 */
enum verdict judge_look(struct judge_state *state, const struct judge_spec *judge, bool outside,
                        const struct answer *answer);
/*
 * How many errors break the bound even if all other requests up to min-samples succeed. 0 = no such
 * number.
 */
uint64_t judge_errors_certain(const struct judge_spec *judge);
/* Does the judge compare the canary with the primary? Those that do share alpha. */
static inline bool judge_compares(const struct judge_spec *judge)
{
    return judge->kind == JUDGE_ANYTIME || judge->kind == JUDGE_MANN_WHITNEY;
}
/* Is a value out of bounds a reason for this judge to fail? */
static inline bool judge_uses_bounds(const struct judge_spec *judge)
{
    return !judge_compares(judge) || judge->keeps_bounds;
}
/* Mann-Whitney spreads its alpha evenly over this many looks. Later looks get less and less. */
#define JUDGE_EVEN_LOOKS 10
/* At most this many samples of each side are used. */
#define JUDGE_SAMPLES_MAX 512
/*
 * Does x lie above y by more than `shift`? Mann-Whitney with tie correction and continuity
 * correction, normal approximation: z > critical.
 */
bool judge_is_greater(const double *x, uint32_t m, const double *y, uint32_t n, double shift,
                      double critical);
/* The Hodges-Lehmann estimate of how far x lies above y: the exact median of all differences. */
double judge_shift(const double *x, uint32_t m, const double *y, uint32_t n);

#endif
