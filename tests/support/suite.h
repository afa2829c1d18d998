/*
 * tests/support/suite.h — the frame of a suite: a table of its tests, and what runs them.
 *
 *     static const struct test tests[] = {
 *         TEST(a_long_format_is_not_cut),
 *         TEST_EACH(the_nearest_name_is_found, typos),
 *         GROUP("server", .setup = start, .teardown = stop),
 *         TEST(a_port_belongs_to_one_server),
 *     };
 *
 *     int main(void)
 *     {
 *         return suite_run("http", tests, COUNT(tests));
 *     }
 *
 * Each test runs in a process of its own. The environment can say otherwise, as Check's manual has
 * it: CK_RUN_CASE=server runs the tests of that group, CK_FORK=no runs all in one process, for a
 * debugger.
 */
#ifndef COALMINE_TEST_SUITE_H
#define COALMINE_TEST_SUITE_H

#include <check.h>
#include <stddef.h>

#define COUNT(array) ((int)(sizeof(array) / sizeof((array)[0])))

/* A test, or the head of a group: what it says is true of all tests below it, up to the next. */
struct test {
    const TTest *const *test; /* NULL in the head of a group */
    int first, end;           /* run it with _i = first, ... end - 1 */

    const char *group;
    void (*setup)(void), (*teardown)(void);         /* before and after each test; or NULL */
    void (*setup_all)(void), (*teardown_all)(void); /* before the first and after the last one */
    int timeout_s;                /* for a test that runs longer than two minutes; else 0 */
    const char *(*missing)(void); /* says what this machine lacks for the group; NULL = nothing */
};

#define TEST(name) TEST_RANGE(name, 0, 1)
/* Once for each element of an array, whose index is _i. */
#define TEST_EACH(name, array) TEST_RANGE(name, 0, COUNT(array))
#define TEST_TIMES(name, times) TEST_RANGE(name, 0, times)
#define TEST_RANGE(name, first_i, end_i)                                                           \
    {                                                                                              \
        .test = &(name), .first = (first_i), .end = (end_i)                                        \
    }
#define GROUP(...)                                                                                 \
    {                                                                                              \
        .group = __VA_ARGS__                                                                       \
    }

/*
 * The step of a loop that tries every call, or every seed: 1, or what SAMPLE_STEP says. `make
 * check` sets it, and `make check-all` does not.
 */
unsigned suite_step(void);
/* Return how many cases such a loop skips at its start: SAMPLE_OFFSET, modulo the step. */
unsigned suite_offset(void);

/* Run them and print what failed. Returns what main() returns: 0, 1, or 77 when this machine lacks
 * something for every test. */
int suite_run(const char *name, const struct test *tests, int count);

#endif
