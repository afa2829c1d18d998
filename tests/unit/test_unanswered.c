/* When requests without an answer count as errors, and which queries that takes. */
#include <check.h>

#include "engine/unanswered.h"
#include "tests/support/suite.h"

struct side {
    uint64_t unanswered, requests;
};

static const struct row {
    const char *name;
    struct side canary, primary;
    double want;
    int queries;
    struct side longer; /* the canary's counts in a longer window; 0 = twice as many */
    bool has_load_test, primary_fails, needs_no_primary, has_errors;
} rows[] = {
    {"none", {0, 100}, {0, 900}, .want = 100, .queries = 1},
    {"four of five", {4, 5}, {0, 900}, .want = 100, .queries = 1},
    {"within the bound", {9, 1000}, {0, 9000}, .want = 100, .queries = 2},
    {"fails anyway", {30, 100}, {0, 900}, .want = 90, .queries = 0, .has_errors = true},
    {"hangs", {30, 100}, {27, 900}, .want = 70, .queries = 4},
    {"few hangs", {30, 1000}, {0, 9000}, .want = 97, .queries = 4},
    {"equal shares", {30, 1000}, {270, 9000}, .want = 100, .queries = 4},
    {"chance", {9, 100}, {27, 900}, .want = 100, .queries = 4},
    {"a bit more", {4000, 100000}, {27000, 900000}, .want = 100, .queries = 4},
    {"a webhook's load", {40, 1000}, {0, 9000}, .want = 100, .queries = 4, .has_load_test = true},
    {"other load", {40, 1000}, {0, 900}, .want = 100, .queries = 4},
    {"the end of a load", {40, 50}, {0, 900}, 100, 6, .longer = {40, 900}, .has_load_test = true},
    {"hangs under load", {300, 1000}, {0, 900}, .want = 70, .queries = 6, .has_load_test = true},
    {"idle primary", {30, 100}, {0, 0}, .want = 100, .queries = 4},
    {"unread primary", {30, 100}, {0, 900}, .want = 100, .queries = 3, .primary_fails = true},
    {"named series", {30, 100}, {0, 0}, .want = 70, .queries = 6, .needs_no_primary = true},
};

struct store {
    const struct row *row;
    int queries;
    bool is_down;
};

static bool ask(struct store *s, enum metric_side side, ms_t window_ms, struct side *ret_side)
{
    const struct row *r = s->row;

    s->queries++;
    *ret_side = side == OF_CANARY ? r->canary : r->primary;
    if (window_ms > MINUTE_MS)
        *ret_side = r->longer.requests > 0
                        ? r->longer
                        : (struct side){2 * ret_side->unanswered, 2 * ret_side->requests};
    return !s->is_down && !(side == OF_PRIMARY && r->primary_fails);
}

static bool count(void *self, enum metric_side side, ms_t window_ms, bool with_errors,
                  struct request_count *ret_count)
{
    struct side found;
    const bool is_read = ask(self, side, window_ms, &found);

    ck_assert(!with_errors);
    ret_count->requests = found.requests;
    return is_read;
}

static bool count_unanswered(void *self, enum metric_side side, ms_t window_ms, uint64_t *ret_count)
{
    struct side found;
    const bool is_read = ask(self, side, window_ms, &found);

    *ret_count = found.unanswered;
    return is_read;
}

/* Measure a success rate with a minimum of 99, at weight 10. */
static struct answer measure(struct store *s)
{
    static const struct metric_reader reader = {.count = count,
                                                .count_unanswered = count_unanswered};
    const struct hook_spec load_test = {.type = HOOK_ROLLOUT};
    const struct metric_spec metric = {
        .name = "request-success-rate",
        .threshold = 99,
        .unanswered = {.are_seen = true, .need_no_primary = s->row->needs_no_primary}};
    const struct spec spec = {
        .analysis = {.step_weight = 10, .hooks = &load_test, .hook_count = s->row->has_load_test}};
    const struct metric_check check = {
        .spec = &spec, .metric = &metric, .query = METRIC_RATE, .audience = {10, false, MINUTE_MS}};
    struct answer a = {.outcome = OUTCOME_OK, .value = s->row->has_errors ? 90 : 100};

    metric_measure(&check, &reader, s, &a);
    return a;
}

START_TEST(only_a_clear_excess_lowers_the_success_rate)
{
    struct store s = {.row = &rows[_i]};
    const struct answer a = measure(&s);

    ck_assert_int_eq(a.outcome, OUTCOME_OK);
    ck_assert_msg(a.value > s.row->want - 1e-9 && a.value < s.row->want + 1e-9, "%s: got %g",
                  s.row->name, a.value);
    ck_assert_msg(s.queries == s.row->queries, "%s: %d queries", s.row->name, s.queries);
}
END_TEST

START_TEST(a_check_without_the_canarys_count_is_unread)
{
    ck_assert_int_eq(measure(&(struct store){.row = rows, .is_down = true}).outcome,
                     OUTCOME_FAILED);
}
END_TEST

static const struct test tests[] = {
    TEST_EACH(only_a_clear_excess_lowers_the_success_rate, rows),
    TEST(a_check_without_the_canarys_count_is_unread),
};

int main(void)
{
    return suite_run("unanswered", tests, COUNT(tests));
}
