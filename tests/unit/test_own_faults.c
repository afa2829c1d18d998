/* Which faults of a history belong to one of its versions, and which stay as outages. */
#include "tests/support/suite.h"
#include "tools/whatif/own_faults.h"

constexpr ms_t START_MS = 1767225600000;
enum { MINUTES = 2000, FROM = 1000, UNTIL = 1240 }; /* the version serves four hours */
constexpr double USUAL = 0.0005;

enum kind { ERRORS, SLOW, MEAN };

struct fault {
    uint32_t from, until;
    double share; /* of failed or slow requests; for the mean, the share by which it grows */
};

/* clang-format off */
static const struct own_fault_case {
    const char *name;
    enum kind kind;
    uint32_t requests; /* a minute */
    struct fault faults[2]; /* the second replaces the first where they overlap */
    bool is_own;
    struct fault stays; /* these minutes keep their recorded values, even so */
} cases[] = {
    {"errors", ERRORS, 1200, {{FROM, UNTIL, 0.08}}, true, {}},
    {"errors of a quiet service", ERRORS, 12, {{FROM, UNTIL, 0.05}}, true, {}},
    {"five times the errors of a quiet service", ERRORS, 12,
     {{0, MINUTES, 0.01}, {FROM, UNTIL, 0.05}}, true, {}},
    {"errors that a rate shows a minute late", ERRORS, 1200, {{FROM + 1, UNTIL + 1, 0.08}}, true, {}},
    {"a slow tail that hardly moves the mean", SLOW, 1200, {{FROM, UNTIL, 0.03}}, true, {}},
    {"a mean that doubles within its bucket", MEAN, 1200, {{FROM, UNTIL, 1}}, true, {}},
    {"an outage an hour earlier is not usual", ERRORS, 1200,
     {{FROM, UNTIL, 0.08}, {FROM - 300, FROM - 60, 0.4}}, true, {}},
    {"an outage under a slightly worse version", ERRORS, 1200,
     {{FROM, UNTIL, 0.006}, {FROM + 100, FROM + 120, 0.4}}, true, {FROM + 100, FROM + 120, 0}},
    {"no fault", ERRORS, 1200, {}, false, {}},
    {"errors all the time", ERRORS, 1200, {{0, MINUTES, 0.015}}, false, {}},
    {"an outage that began earlier", ERRORS, 1200, {{FROM - 3, UNTIL, 0.08}}, false, {}},
    {"an outage that outlasts the version", ERRORS, 1200, {{FROM, UNTIL + 60, 0.08}}, false, {}},
    {"an outage that ends before it", ERRORS, 1200, {{FROM, UNTIL - 10, 0.08}}, false, {}},
    {"a short outage of a quiet service", ERRORS, 9, {{FROM + 100, FROM + 112, 0.2}}, false, {}},
    {"a late leak", ERRORS, 1200, {{FROM + 30, UNTIL, 0.08}}, false, {}},
    {"an outage at each end", ERRORS, 1200,
     {{FROM, FROM + 20, 0.4}, {UNTIL - 20, UNTIL, 0.4}}, false, {}},
    {"a slowdown that outlasts the version", SLOW, 1200, {{FROM, UNTIL + 60, 0.5}}, false, {}},
    {"too few requests to tell", ERRORS, 1, {{FROM, UNTIL, 0.01}}, false, {}},
};
/* clang-format on */

static struct history history_of(const struct own_fault_case *c)
{
    struct history h = {.start_ms = START_MS,
                        .step_ms = MINUTE_MS,
                        .count = MINUTES,
                        .bound_count = 2,
                        .bounds_ms = {400, 500},
                        .has_means = true};
    double due = 0;

    ck_assert_int_eq(history_allocate(&h), 0);
    for (uint32_t i = 0; i < MINUTES; i++) {
        double share = USUAL;
        uint32_t hits;

        for (size_t k = 0; k < COUNT(c->faults); k++)
            share = i >= c->faults[k].from && i < c->faults[k].until ? c->faults[k].share : share;
        due += share * c->requests;
        hits = (uint32_t)due;
        due -= hits;
        history_column(&h, HISTORY_REQUESTS)[i] = c->requests;
        history_column(&h, HISTORY_TIMED)[i] = c->requests;
        history_column(&h, HISTORY_FAILED)[i] = c->kind == ERRORS ? hits : 0;
        history_column(&h, HISTORY_SLOWER)[i] = c->kind == SLOW ? hits : 0;
        history_column(&h, HISTORY_SLOWER + 1)[i] = c->kind == SLOW ? hits : 0;
        history_set_mean(&h, i, c->kind == MEAN ? 100 * (1 + share) : 100);
    }
    return h;
}

static size_t remove_version(const struct history *recorded, uint32_t from, uint32_t until,
                             struct history *rest)
{
    struct deploy_time version = {START_MS + from * MINUTE_MS, START_MS + until * MINUTE_MS};

    return own_faults_remove(recorded, &(struct deploy_times){.count = 1, .items = &version}, rest);
}

START_TEST(only_a_fault_that_came_and_went_with_its_version_is_removed)
{
    const struct own_fault_case *c = &cases[_i];
    struct history recorded = history_of(c), rest = history_of(c);
    double hits = 0, requests = 0;

    ck_assert_msg(remove_version(&recorded, FROM, UNTIL, &rest) == c->is_own, "%s", c->name);
    for (uint32_t i = 0; i < MINUTES; i++) {
        const bool is_replaced =
            c->is_own && i >= FROM && i < UNTIL + 2 && (i < c->stays.from || i >= c->stays.until);

        for (uint32_t column = 0; !is_replaced && column < history_column_count(&rest); column++)
            if (history_column(&rest, column)[i] != history_column(&recorded, column)[i])
                ck_abort_msg("%s: minute %u has changed", c->name, i);
        if (!is_replaced)
            continue;
        ck_assert_double_eq_tol(history_mean_ms(&rest, i, i + 1), 100, 0.1);
        hits += history_column(&rest, c->kind == ERRORS ? HISTORY_FAILED : HISTORY_SLOWER + 1)[i];
        requests += history_column(&rest, HISTORY_REQUESTS)[i];
    }
    if (c->is_own && c->kind != MEAN)
        ck_assert_double_eq_tol(hits, (c->faults[0].from == 0 ? c->faults[0].share : USUAL) * requests,
                                3);
    history_release(&recorded);
    history_release(&rest);
}
END_TEST

START_TEST(a_version_at_either_end_of_the_history_keeps_its_fault)
{
    const struct own_fault_case c = {.requests = 1200,
                                     .faults = {{0, 200, 0.08}, {1800, MINUTES, 0.08}}};
    struct history recorded = history_of(&c), rest = history_of(&c);

    ck_assert_uint_eq(remove_version(&recorded, 0, 200, &rest), 0);
    ck_assert_uint_eq(remove_version(&recorded, 1800, MINUTES, &rest), 0);
    ck_assert_uint_eq(remove_version(&recorded, MINUTES + 10, MINUTES + 90, &rest), 0);
    history_release(&recorded);
    history_release(&rest);
}
END_TEST

START_TEST(a_gap_after_the_version_does_not_end_its_fault)
{
    struct history recorded = history_of(&cases[0]), rest = history_of(&cases[0]);

    for (uint32_t i = UNTIL; i < MINUTES; i++)
        history_column(&recorded, HISTORY_REQUESTS)[i] = HISTORY_GAP;
    ck_assert_uint_eq(remove_version(&recorded, FROM, UNTIL, &rest), 0);
    history_release(&recorded);
    history_release(&rest);
}
END_TEST

static const struct test tests[] = {
    TEST_EACH(only_a_fault_that_came_and_went_with_its_version_is_removed, cases),
    TEST(a_version_at_either_end_of_the_history_keeps_its_fault),
    TEST(a_gap_after_the_version_does_not_end_its_fault),
};

int main(void)
{
    return suite_run("own faults", tests, COUNT(tests));
}
