/* The models of a service in sim/service/, against closed forms and sums. */
#include <check.h>
#include <math.h>

#include "sim/service/latency.h"
#include "sim/service/pods.h"
#include "sim/service/traffic.h"
#include "sim/service/version.h"
#include "tests/support/suite.h"

#define Z90 1.2815515655446004
#define Z99 2.3263478740408408

/* Stated percentiles, each with the last knot that the reader of a MetricSeries adds. */
static const struct latency stated[] = {
    {.count = 4, .q = {0, 0.5, 0.99, 1}, .ms = {0, 80, 240, 240}},
    {.count = 6, .q = {0, 0.5, 0.9, 0.95, 0.99, 1}, .ms = {0, 20, 20, 300, 900, 900}},
    {.count = 5, .q = {0, 0.1, 0.6, 0.999, 1}, .ms = {0, 5, 50, 700, 700}},
    {.count = 4, .q = {0, 0.5, 0.9, 1}, .ms = {0, 80, 200, 200}},
    {.count = 3, .q = {0, 0.99, 1}, .ms = {0, 240, 240}},
    {.count = 5, .q = {0, 0.5, 0.99, 1, 1}, .ms = {0, 80, 240, 300, 300}},
    {.count = 5, .q = {0, 0.5, 0.99, 1, 1}, .ms = {0, 80, 240, 3000, 3000}},
};
enum { TWO_PERCENTILES, UP_TO_P90 = 3, ONLY_P99, WITH_P100, WITH_OUTLIER };

static struct latency curve_of(int n)
{
    struct latency l = stated[n];

    latency_make_curve(&l);
    return l;
}

START_TEST(a_median_and_a_p99_give_a_log_normal_distribution)
{
    const struct latency l = curve_of(TWO_PERCENTILES);
    const double sigma = log(3) / Z99;

    ck_assert_double_eq_tol(latency_quantile(&l, 0.9), 80 * exp(sigma * Z90), 1e-9);
    ck_assert_double_eq_tol(latency_quantile(&l, 0.1), 80 * exp(-sigma * Z90), 1e-9);
    ck_assert_double_eq_tol(latency_share(&l, 400), erfc(-log(5) / sigma / sqrt(2)) / 2, 1e-12);
    ck_assert_double_eq_tol(latency_mean(&l), 80 * exp(sigma * sigma / 2), 1e-9);
}
END_TEST

START_TEST(a_curve_keeps_its_percentiles_and_has_the_mean_of_its_shares)
{
    const struct latency l = curve_of(_i);
    double area = 0, before = 0;

    for (uint32_t i = 1; l.q[i] < 1; i++)
        ck_assert_double_eq(latency_quantile(&l, l.q[i]), l.ms[i]);
    for (int step = 0; step < 200000; step++) {
        const double share = latency_share(&l, (step + 0.5) / 4);

        ck_assert(share >= before - 1e-12);
        area += (1 - share) / 4;
        before = share;
        if (step == 599) /* up to 150 ms */
            ck_assert_double_eq_tol(latency_mean_up_to(&l, 150),
                                    area - 150 * (1 - latency_share(&l, 150)), 0.01);
    }
    for (int ms = 50000; ms < 5000000; ms += 100) /* the tail */
        area += 100 * (1 - latency_share(&l, ms + 50));
    ck_assert_double_eq_tol(latency_mean(&l), area, 0.01);
}
END_TEST

START_TEST(nothing_is_extrapolated_up_to_p99)
{
    const struct latency l = curve_of(UP_TO_P90), lone = curve_of(ONLY_P99);

    ck_assert_double_eq(latency_quantile(&l, 0.95), 200);
    ck_assert_double_eq(latency_quantile(&l, 0.99), 200);
    ck_assert_double_gt(latency_quantile(&l, 0.999), 200);
    ck_assert_double_eq_tol(latency_quantile(&lone, 0.495), 120, 1e-9);
}
END_TEST

START_TEST(a_stated_p100_ends_the_distribution)
{
    const struct latency l = curve_of(WITH_P100);

    ck_assert_double_eq(latency_share(&l, 300), 1);
    ck_assert_double_eq_tol(latency_quantile(&l, 0.995), 270, 1e-9);
}
END_TEST

START_TEST(a_p100_far_above_p99_is_left_out)
{
    const struct latency with = curve_of(WITH_OUTLIER), without = curve_of(TWO_PERCENTILES);

    ck_assert_double_eq(latency_share(&with, 500), latency_share(&without, 500));
}
END_TEST

START_TEST(equal_times_give_every_request_that_time)
{
    const struct latency l = latency_log_normal(900, 900);

    ck_assert_double_eq(latency_share(&l, 899.9), 0);
    ck_assert_double_eq(latency_share(&l, 900), 1);
    ck_assert_double_eq_tol(latency_mean(&l), 900, 1e-9);
    ck_assert_double_eq(latency_mean_up_to(&l, 899.9), 0);
}
END_TEST

START_TEST(a_histogram_with_many_buckets_keeps_its_quantiles)
{
    enum { COUNT = 512 };
    static const double quantiles[] = {0.5, 0.9, 0.99, 0.999};
    double bounds_ms[COUNT], shares[COUNT];
    struct latency l;

    for (int i = 0; i < COUNT; i++) { /* exponential, with a mean of 100 ms */
        bounds_ms[i] = 2 * (i + 1);
        shares[i] = 1 - exp(-bounds_ms[i] / 100);
    }
    l = latency_of_histogram(bounds_ms, shares, COUNT);
    ck_assert_uint_lt(l.count, LATENCY_KNOTS_MAX);
    for (size_t i = 0; i < sizeof quantiles / sizeof *quantiles; i++)
        ck_assert_double_eq_tol(latency_quantile(&l, quantiles[i]), -100 * log(1 - quantiles[i]),
                                1);
}
END_TEST

START_TEST(a_fault_needs_all_conditions_of_its_onset)
{
    const struct version_model v = {.errors = 0.01,
                                    .has_onset = true,
                                    .onset_ms = 5000,
                                    .onset_after_ms = 1000,
                                    .onset_weight = 20,
                                    .onset_errors = 0.5,
                                    .onset_slowdown = 3};

    ck_assert_double_eq(version_errors(&v, (struct version_moment){5000, 1000, 20}), 0.5);
    ck_assert_double_eq(version_slowdown(&v, (struct version_moment){5000, 1000, 20}), 3);
    ck_assert_double_eq(version_errors(&v, (struct version_moment){4999, 1000, 20}), 0.01);
    ck_assert_double_eq(version_errors(&v, (struct version_moment){5000, 999, 20}), 0.01);
    ck_assert_double_eq(version_slowdown(&v, (struct version_moment){5000, 1000, 19}), 1);
}
END_TEST

START_TEST(steps_of_traffic_tell_when_the_next_one_comes)
{
    static const struct rate_step steps[] = {{1000, 5}, {3000, 50}};
    const struct arrivals a = {.steps = steps, .step_count = 2};
    ms_t next = MS_NEVER;

    ck_assert_double_eq(arrivals_rate(&a, 3000, &next), 50);
    ck_assert_int_eq(next, MS_NEVER);
    ck_assert_double_eq(arrivals_rate(&a, 1000, &next), 5);
    ck_assert_int_eq(next, 3000);
    ck_assert_double_eq(arrivals_rate(&a, 0, &next), 0);
    ck_assert_int_eq(next, 1000);
}
END_TEST

START_TEST(a_wave_has_the_pods_that_the_strategy_allows)
{
    const struct pod_total usual = {0}, recreate = {.recreates = true};

    ck_assert_int_eq(pods_per_update(&usual, 20), 10);
    ck_assert_int_eq(pods_per_step(&usual, 20), 5);
    ck_assert_int_eq(pods_per_update(&usual, 1), 1);
    ck_assert_int_eq(pods_per_update(&recreate, 20), 20);
}
END_TEST

static const struct test tests[] = {
    TEST(a_median_and_a_p99_give_a_log_normal_distribution),
    TEST_EACH(a_curve_keeps_its_percentiles_and_has_the_mean_of_its_shares, stated),
    TEST(nothing_is_extrapolated_up_to_p99),
    TEST(a_stated_p100_ends_the_distribution),
    TEST(a_p100_far_above_p99_is_left_out),
    TEST(equal_times_give_every_request_that_time),
    TEST(a_histogram_with_many_buckets_keeps_its_quantiles),
    TEST(a_fault_needs_all_conditions_of_its_onset),
    TEST(steps_of_traffic_tell_when_the_next_one_comes),
    TEST(a_wave_has_the_pods_that_the_strategy_allows),
};

int main(void)
{
    return suite_run("service", tests, COUNT(tests));
}
