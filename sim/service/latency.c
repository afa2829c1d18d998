#include "sim/service/latency.h"

#include <stdbool.h>
#include <string.h>

#include "engine/real.h"

#define Z99 2.3263478740408408
#define Z_FAR 8.3      /* the normal distribution has less than a rounding error beyond it */
#define SIGMA_MOST 8.0 /* the mean of a steeper piece would lose its precision */
#define OUTLIER_FACTOR 1.5 /* leaves room for rounded percentiles */

/* ---- making one ---- */

struct latency latency_log_normal(double median_ms, double p99_ms)
{
    struct latency l = {.count = 4,
                        .q = {0, 0.5, 0.99, 1},
                        .ms = {median_ms < p99_ms ? 0 : median_ms, median_ms, p99_ms, p99_ms}};

    latency_make_curve(&l);
    return l;
}

/* The usual percentiles are constants, because real_normal_quantile() searches. */
static double normal_quantile(double q)
{
    if (q == 0.5)
        return 0;
    return q == 0.99 ? Z99 : real_normal_quantile(q);
}

/*
 * Is p100 the slowest request that somebody has measured, rather than the edge of a bucket? Within
 * a bucket, the line up to p99 would go on to that edge.
 */
static bool ends_with_outlier(const struct latency *l)
{
    const uint32_t p99 = l->count - 3;
    double per_percent_ms;

    if (l->count < 4 || l->q[p99] != 0.99 || l->q[p99 + 1] < 1)
        return false;
    per_percent_ms = (l->ms[p99] - l->ms[p99 - 1]) / (l->q[p99] - l->q[p99 - 1]) / 100;
    return l->ms[p99 + 1] > OUTLIER_FACTOR * (l->ms[p99] + per_percent_ms);
}

void latency_make_curve(struct latency *l)
{
    uint32_t last;
    double median_ms;

    if (ends_with_outlier(l)) {
        l->count--;
        l->ms[l->count - 1] = l->ms[l->count - 2];
    }
    last = l->count - 1;
    if (l->count < 3 || l->q[last - 1] >= 1 || l->ms[1] <= 0)
        return;
    median_ms = latency_quantile(l, 0.5);
    if (median_ms >= l->ms[last])
        return;
    for (uint32_t i = 1; i < last; i++)
        l->z[i] = normal_quantile(l->q[i]);
    /* The highest percentile also stands for those up to p99, about which nothing is known. */
    l->z[last] = l->z[last - 1] > Z99 ? l->z[last - 1] : Z99;
    l->sigma = real_log(l->ms[last] / median_ms) / l->z[last];
    l->sigma = l->sigma < SIGMA_MOST ? l->sigma : SIGMA_MOST;
}

/* Find the inner bound around which the share of slower requests changes least. */
static uint32_t least_needed_bound(const double *shares, uint32_t count)
{
    uint32_t chosen = 1;
    double least_change = 1;

    for (uint32_t i = 1; i + 1 < count; i++) {
        const double slower = 1 - shares[i - 1];
        const double change = slower > 0 ? (shares[i + 1] - shares[i - 1]) / slower : 0;

        if (change < least_change) {
            least_change = change;
            chosen = i;
        }
    }
    return chosen;
}

struct latency latency_of_histogram(double *bounds_ms, double *shares, uint32_t count)
{
    struct latency l = {0};

    for (; count > LATENCY_KNOTS_MAX - 2; count--) {
        const uint32_t i = least_needed_bound(shares, count);

        memmove(&bounds_ms[i], &bounds_ms[i + 1], (count - i - 1) * sizeof *bounds_ms);
        memmove(&shares[i], &shares[i + 1], (count - i - 1) * sizeof *shares);
    }
    l.count = count + 1;
    memcpy(&l.ms[1], bounds_ms, count * sizeof *bounds_ms);
    memcpy(&l.q[1], shares, count * sizeof *shares);
    return l;
}

struct latency latency_slowed(struct latency l, double factor)
{
    for (uint32_t i = 0; i < l.count; i++)
        l.ms[i] *= factor;
    l.mean_ms *= factor;
    return l;
}

/* ---- the pieces of a curve: piece i ends at knot i, and piece `count` is the tail ---- */

/* A part of a log-normal distribution, which takes `ms` at the normal quantile `z`. */
struct piece {
    double ms, z, sigma;
    double from_z, to_z;
};

/* Without a percentile up to the median, nothing tells how a curve begins. */
static bool is_straight(const struct latency *l, uint32_t i)
{
    return l->sigma <= 0 || (i == 1 && l->q[1] > 0.5);
}

static struct piece piece_of(const struct latency *l, uint32_t i)
{
    if (i == 1)
        return (struct piece){l->ms[1], l->z[1], l->sigma, -2 * Z_FAR, l->z[1]};
    if (i == l->count)
        return (struct piece){l->ms[i - 1], l->z[i - 1], l->sigma, l->z[i - 1], 2 * Z_FAR};
    return (struct piece){
        l->ms[i], l->z[i],
        l->z[i] > l->z[i - 1] ? real_log(l->ms[i] / l->ms[i - 1]) / (l->z[i] - l->z[i - 1]) : 0,
        l->z[i - 1], l->z[i]};
}

static double piece_z(const struct piece *p, double ms)
{
    return p->z + real_log(ms / p->ms) / p->sigma;
}

static double piece_ms(const struct piece *p, double z)
{
    return p->ms * real_exp(p->sigma * (z - p->z));
}

static double normal_share(double z)
{
    if (z > Z_FAR)
        return 1;
    return z < -2 * Z_FAR ? 0 : real_normal_cdf(z);
}

/* ---- shares and quantiles ---- */

double latency_share(const struct latency *l, double ms)
{
    struct piece p;
    uint32_t i = 1;

    if (l->count == 0)
        return 1;
    while (i < l->count && ms >= l->ms[i])
        i++;
    if (i == 1 && ms <= l->ms[0])
        return 0;
    if (is_straight(l, i) && i == l->count)
        return l->q[i - 1];
    if (is_straight(l, i))
        return l->q[i - 1] +
               (l->q[i] - l->q[i - 1]) * (ms - l->ms[i - 1]) / (l->ms[i] - l->ms[i - 1]);
    p = piece_of(l, i);
    return normal_share(piece_z(&p, ms));
}

double latency_quantile(const struct latency *l, double q)
{
    struct piece p;
    uint32_t i = 1;
    double z;

    while (i + 1 < l->count && l->q[i] < q)
        i++;
    if (l->q[i] <= q)
        return l->ms[i];
    if (is_straight(l, i) || q <= 0)
        return l->ms[i] - (l->ms[i] - l->ms[i - 1]) * (l->q[i] - q) / (l->q[i] - l->q[i - 1]);
    z = normal_quantile(q);
    p = piece_of(l, z > l->z[l->count - 1] ? l->count : i);
    return piece_ms(&p, z);
}

double latency_longest_ms(const struct latency *l)
{
    struct piece tail;

    if (l->sigma <= 0)
        return l->ms[l->count - 1];
    tail = piece_of(l, l->count);
    return piece_ms(&tail, Z_FAR);
}

/* ---- means ---- */

/* Return what the requests of piece `i` that take at most `ms` add to the mean. */
static double mean_of_piece(const struct latency *l, uint32_t i, double ms)
{
    const bool is_whole = i < l->count ? ms >= l->ms[i] : ms >= LATENCY_NO_BOUND;
    const struct piece p = is_straight(l, i) ? (struct piece){0} : piece_of(l, i);
    double to_z;

    if (is_straight(l, i) && i == l->count)
        return is_whole ? (1 - l->q[i - 1]) * l->ms[i - 1] : 0;
    if (is_straight(l, i) || p.sigma > SIGMA_MOST)
        return ((is_whole ? l->q[i] : latency_share(l, ms)) - l->q[i - 1]) *
               (l->ms[i - 1] + (is_whole ? l->ms[i] : ms)) / 2;
    to_z = is_whole ? p.to_z : piece_z(&p, ms);
    if (to_z <= p.from_z)
        return 0;
    return piece_ms(&p, p.sigma / 2) *
           (normal_share(to_z - p.sigma) - normal_share(p.from_z - p.sigma));
}

static double mean_of_pieces(const struct latency *l, double ms)
{
    double mean = 0;

    for (uint32_t i = 1; i <= l->count && ms > 0 && l->ms[i - 1] <= ms; i++)
        mean += mean_of_piece(l, i, ms);
    return mean;
}

double latency_mean(const struct latency *l)
{
    return l->mean_ms > 0 ? l->mean_ms : mean_of_pieces(l, LATENCY_NO_BOUND);
}

double latency_mean_up_to(const struct latency *l, double ms)
{
    double whole;

    if (ms >= LATENCY_NO_BOUND)
        return latency_mean(l);
    if (l->mean_ms <= 0)
        return mean_of_pieces(l, ms);
    whole = mean_of_pieces(l, LATENCY_NO_BOUND);
    return whole > 0 ? l->mean_ms * mean_of_pieces(l, ms) / whole : l->mean_ms;
}
