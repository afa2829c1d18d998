/*
 * engine/real.h — elementary functions of real numbers that give the same bits on every machine.
 *
 * exp, log and lgamma differ between C libraries in the last bit, and one bit can change a random
 * draw. These functions only add, multiply and divide IEEE doubles, in a fixed order. The tests
 * hold them to libm within a few units in the last place.
 */
#ifndef COALMINE_ENGINE_REAL_H
#define COALMINE_ENGINE_REAL_H

/* e^x; 0 below -745, +Inf above 709.78. */
double real_exp(double x);
/* Natural logarithm; -Inf at 0, NaN below. */
double real_log(double x);
/* log(1 + x) for x > -1, exact in relative terms near 0. */
double real_log1p(double x);
/* log of the gamma function for x > 0. Shift to x >= 16, then Stirling's series. */
double real_lgamma(double x);
/* P(N(0,1) <= x): Taylor series about 0, continued fraction of the tail beyond 3. */
double real_normal_cdf(double x);
/* x such that real_normal_cdf(x) = p, 0 < p < 1: bisection. */
double real_normal_quantile(double p);

#endif
