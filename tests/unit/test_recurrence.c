/* Which bad periods of a service recur, and how the others are named. */
#include <check.h>

#include "tests/support/suite.h"
#include "tools/init/measure/recurrence.h"

enum { HOUR = SLOTS_AN_HOUR, DAY = SLOTS_A_DAY, SLOTS_MAX = 30 * DAY };

/* Each slot has 1,000 requests, and 1% may fail. All times are in slots. */
static const struct past {
    const char *name;
    int slots, bursts, length, every;
    int failed; /* in each slot of a burst */
    int rare;   /* the slots that must be left out */
} pasts[] = {
    {"one incident", 3 * DAY, 1, 4 * HOUR, DAY, 100, 4 * HOUR},
    {"one incident in the only day", DAY, 1, HOUR, DAY, 100, HOUR},
    {"two days of three", 3 * DAY, 2, 1, DAY, 100, 0},
    {"ten days of thirty", 30 * DAY, 10, HOUR, 2 * DAY, 100, 0},
    {"nine days of thirty", 30 * DAY, 9, HOUR, 2 * DAY, 100, 9 * HOUR},
    {"a relapse after an hour", 3 * DAY, 2, 1, HOUR + 1, 100, HOUR + 2},
    {"a later relapse on the same day", 3 * DAY, 2, 1, HOUR + 2, 100, 2},
    {"two days of seven", 7 * DAY, 2, 2 * HOUR, DAY, 100, 4 * HOUR},
    {"five days of seven", 7 * DAY, 5, 8 * HOUR, DAY, 100, 0},
    {"two bad days in a week", 7 * DAY, 1, 2 * DAY, 7 * DAY, 100, 2 * DAY},
    {"two bad days in a month", 30 * DAY, 1, 2 * DAY, 7 * DAY, 100, 2 * DAY},
    {"a job every half hour", 3 * DAY, 144, 1, HOUR / 2, 100, 0},
    {"most of a short past", HOUR, 1, 8, DAY, 100, 0},
    {"chance", 3 * DAY, 1, HOUR, DAY, 18, 0},
};

START_TEST(only_what_does_not_recur_is_left_out)
{
    static double failed[SLOTS_MAX], requests[SLOTS_MAX];
    const struct past *p = &pasts[_i];
    bool is_rare[SLOTS_MAX] = {false};
    int rare = 0;

    for (int i = 0; i < SLOTS_MAX; i++) { /* the rest of the month has no data */
        requests[i] = i < p->slots ? 1000 : 0;
        failed[i] = i / p->every < p->bursts && i % p->every < p->length ? p->failed : 1;
    }
    recurrence_mark_rare(&(struct slot_series){SLOTS_MAX, failed, requests}, 0.01, is_rare);
    for (int i = 0; i < SLOTS_MAX; i++)
        rare += is_rare[i];
    ck_assert_msg(rare == p->rare, "%s: %d slots, expected %d", p->name, rare, p->rare);
}
END_TEST

static const struct change {
    const char *name;
    int begun, ended; /* so many slots ago */
    bool is_rare;
} changes[] = {
    {"since ten hours", 10 * HOUR, 0, true},
    {"since over a day", DAY + 1, 0, false},
    {"since six days", 6 * DAY, 0, false},
    {"with a good last hour", 6 * DAY, HOUR, false},
    {"over for two hours", 6 * DAY, 2 * HOUR, true},
};

START_TEST(a_change_that_lasts_is_no_incident)
{
    static double values[SLOTS_MAX];
    const struct change *c = &changes[_i];
    bool is_rare[SLOTS_MAX] = {false};

    for (int i = 0; i < SLOTS_MAX; i++)
        values[i] = i >= SLOTS_MAX - c->begun && i < SLOTS_MAX - c->ended ? 400 : 100;
    recurrence_mark_rare(&(struct slot_series){SLOTS_MAX, values, NULL}, 250, is_rare);
    ck_assert_msg(is_rare[SLOTS_MAX - c->begun] == c->is_rare, "%s", c->name);
}
END_TEST

START_TEST(the_three_longest_periods_are_named)
{
    const bool is_rare[HOUR] = {1, 1, 0, 1, 0, 1, 0, 0, 0, 1, 1, 1};
    struct strbuf text = STRBUF_INIT;

    rare_periods_add_text(&text, &(struct rare_periods){3600000, HOUR, is_rare}, ", ");
    ck_assert_str_eq(strbuf_str(&text), "1970-01-01 00:00 UTC for 10m, 1970-01-01 00:25 UTC for "
                                        "5m, 1970-01-01 00:45 UTC for 15m, and 1 more");
    strbuf_release(&text);
}
END_TEST

static const struct test tests[] = {
    TEST_EACH(only_what_does_not_recur_is_left_out, pasts),
    TEST_EACH(a_change_that_lasts_is_no_incident, changes),
    TEST(the_three_longest_periods_are_named),
};

int main(void)
{
    return suite_run("recurrence", tests, COUNT(tests));
}
