/* A race finds the best candidates in order, and spares the others most of their runs. */
#include <errno.h>

#include "tests/support/suite.h"
#include "tools/whatif/race.h"

enum { RUNS = 6400, RACERS = 5 };

static const double scores[RACERS] = {30, 10.5, 10, 90, 10};

static int play(const struct race *race, const size_t *indexes, size_t count, uint32_t runs)
{
    ck_assert_uint_le(count, race->batch);
    for (size_t i = 0; i < count; i++) {
        const double score = scores[indexes[i]];

        race->racers[indexes[i]].score = runs < race->runs ? race_least_mean(score, runs) : score;
    }
    return race->ctx ? -ENOMEM : 0;
}

static size_t next(struct race *race, double limit)
{
    size_t index = 0;

    ck_assert_int_eq(race_next(race, limit, &index), 0);
    return index;
}

START_TEST(winners_come_in_order_with_all_runs) /* _i is the size of a batch */
{
    struct racer racers[RACERS] = {0};
    struct race race = {racers, RACERS, RUNS, (size_t)_i, play, NULL};
    const size_t order[] = {2, 4, 1, 0, 3};

    for (size_t i = 0; i < RACERS; i++) {
        ck_assert_uint_eq(next(&race, 100), order[i]);
        ck_assert_uint_eq(racers[order[i]].runs, RUNS);
    }
    ck_assert_uint_eq(next(&race, 100), RACE_NOBODY);
}
END_TEST

START_TEST(clear_losers_get_few_runs)
{
    struct racer racers[RACERS] = {[4].is_out = true};
    struct race race = {racers, RACERS, RUNS, 1, play, NULL};

    ck_assert_uint_eq(next(&race, 20), 2);
    ck_assert_uint_eq(next(&race, 20), 1);
    ck_assert_uint_eq(next(&race, 20), RACE_NOBODY);
    ck_assert_uint_eq(racers[0].runs, 100);
    ck_assert_uint_eq(racers[3].runs, 100);
    ck_assert_uint_eq(racers[4].runs, 0);
}
END_TEST

START_TEST(an_error_ends_the_race)
{
    struct racer racers[RACERS] = {0};
    struct race race = {racers, RACERS, RUNS, 1, play, racers};
    size_t index;

    ck_assert_int_eq(race_next(&race, 100, &index), -ENOMEM);
}
END_TEST

/* Without a hit in n runs, Wilson's upper bound is z² / (n + z²). */
START_TEST(few_runs_leave_wide_bounds)
{
    ck_assert_double_eq(race_least_share(0, 91), 0);
    ck_assert_double_eq_tol(race_most_share(0, 91), 0.09, 1e-9);
    ck_assert_double_eq(race_most_share(91, 91), 1);
}
END_TEST
static const struct test tests[] = {
    TEST_RANGE(winners_come_in_order_with_all_runs, 1, 5),
    TEST(clear_losers_get_few_runs),
    TEST(an_error_ends_the_race),
    TEST(few_runs_leave_wide_bounds),
};

int main(void)
{
    return suite_run("race", tests, COUNT(tests));
}
