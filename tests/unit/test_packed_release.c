/* A release is the same after it was packed, and goes on as before. */
#include <check.h>
#include <string.h>

#include "adapters/flight/packed_release.h"
#include "tests/support/suite.h"

static const struct spec spec = {};

static void add_check(struct release *r, int number)
{
    const struct ask ask = {.kind = ASK_METRIC};
    const struct answer answer = {.value = 99.5 + number,
                                  .canary_requests = (uint64_t)number << 32,
                                  .text = "slow",
                                  .text_len = 4};

    release_add_tick(r, &spec, TICK_ANALYSIS, 60000 * (ms_t)number, COMMAND_NONE);
    release_hear(r, &ask, &answer, number % 2 == 1);
}

static const int lengths[] = {0, 1, 40};

START_TEST(a_release_that_is_packed_after_each_tick_keeps_its_answers)
{
    struct release *r = release_new(0);
    struct rollout start;

    rollout_init(&start);
    start.stored.failed_checks = 3;
    release_begin(r, &start);
    for (int i = 0; i <= lengths[_i]; i++) {
        r = release_unpack(release_pack(r));
        if (i < lengths[_i])
            add_check(r, i);
    }
    ck_assert(!r->failed);
    ck_assert_int_eq(r->start.stored.failed_checks, 3);
    ck_assert_uint_eq(r->tick_count, (unsigned)lengths[_i]);
    ck_assert_uint_eq(r->heard_count, (unsigned)lengths[_i]);
    for (int i = 0; i < lengths[_i]; i++) {
        const struct heard *h = &r->heard[r->ticks[i].heard_at];

        ck_assert_int_eq(r->ticks[i].at_ms, 60000 * (ms_t)i);
        ck_assert_double_eq(h->answer.value, 99.5 + i);
        ck_assert_uint_eq(h->answer.canary_requests, (uint64_t)i << 32);
        ck_assert_uint_eq(h->answer.primary_requests, 0);
        ck_assert_str_eq(h->answer.text, "slow");
        ck_assert(h->is_extra == (i % 2 == 1));
    }
    packed_release_free(release_pack(r));
}
END_TEST

static const struct test tests[] = {
    TEST_EACH(a_release_that_is_packed_after_each_tick_keeps_its_answers, lengths),
};

int main(void)
{
    return suite_run("packed release", tests, COUNT(tests));
}
