/* The value of `audit --incident`, as people type it. */
#include <check.h>
#include <string.h>

#include "adapters/base/time.h"
#include "adapters/manifest/zone.h"
#include "tests/support/suite.h"
#include "tools/audit/incident/incident_time.h"

#define NOW "2026-03-05T10:00:00Z" /* a Thursday */
#define TUESDAY "2026-03-03T14:30:00Z"
#define RECOVERY "2026-03-03T14:50:00Z"

static struct arena *arena;

static void make_arena(void)
{
    arena = arena_new(0);
}

static void free_arena(void)
{
    arena_free(arena);
}

static ms_t ms_of(const char *text)
{
    ms_t ms = 0;

    ck_assert(!text || kube_time_parse(text, &ms));
    return ms;
}

struct period {
    const char *text, *from, *to;
};

static void expect(const struct period *p)
{
    struct incident_time t;
    const char *wrong = incident_time_read(arena, p->text, ms_of(NOW), &t);
    char got[KUBE_TIME_MAX];

    ck_assert_msg(!wrong, "%s: %s", p->text, wrong);
    ck_assert_msg(t.from_ms == ms_of(p->from), "%s: from %s", p->text,
                  kube_time_format(got, t.from_ms));
    ck_assert_msg(t.to_ms == ms_of(p->to), "%s: to %s", p->text, kube_time_format(got, t.to_ms));
}

/* clang-format off */
static const struct period periods[] = {
    {TUESDAY, TUESDAY, NULL},
    {"2026-03-03 14:30", TUESDAY, NULL},
    {" 2026-03-03T14:30 ", TUESDAY, NULL},
    {"2026-03-03 14:30..", TUESDAY, NULL},
    {"2026-03-03 14:30 UTC", TUESDAY, NULL},
    {"2026-03-03T09:30-05:00", TUESDAY, NULL},
    {"2026-03-03 09:30 -05:00", TUESDAY, NULL},
    {"2026-03-03 15:30:00 +0100", TUESDAY, NULL},
    {"2026-03-03 15:30 CET", TUESDAY, NULL},
    {"Mar 3, 2026 6:30 AM PST", TUESDAY, NULL},
    {"Tue Mar 3 14:30", TUESDAY, NULL},
    {"Feb 29 14:30", "2024-02-29T14:30:00Z", NULL},
    {"Tue Mar  3 14:30:00 2026", TUESDAY, NULL},
    {"Tue Mar 3 09:30:00 2026 -0500", TUESDAY, NULL},
    {"Thu Feb 29 14:30:00 2024 +0000", "2024-02-29T14:30:00Z", NULL},
    {"Tue, 3 Mar 2026 15:30:00 +0100", TUESDAY, NULL},
    {"2026-03-03 20:00:00.678901 +0530 IST", "2026-03-03T14:30:00.678Z", NULL},
    {"2026-03-03 15:30 UTC+1", TUESDAY, NULL},
    {"2026-03-03 20:00 GMT+5:30", TUESDAY, NULL},
    {"2026-03-03 04:30:00-10:00", TUESDAY, NULL},
    {"2026-03-03 09:30-05:00", TUESDAY, NULL},
    {"3 hours ago..20 min", "2026-03-05T07:00:00Z", "2026-03-05T07:20:00Z"},
    {"2026-03-03 14:30 to 14:50 UTC", TUESDAY, RECOVERY},
    {"2026-03-03 2:30 PM..2:50 PM", TUESDAY, RECOVERY},
    {"2026-03-03 11:50..2:50 PM", "2026-03-03T11:50:00Z", RECOVERY},
    {"Dec 24 18:00", "2025-12-24T18:00:00Z", NULL},
    {"3.3.2026 14:30", TUESDAY, NULL},
    {"02/13/2026 14:30", "2026-02-13T14:30:00Z", NULL},
    {"13/02/2026 14:30", "2026-02-13T14:30:00Z", NULL},
    {"1772548200", TUESDAY, NULL},
    {"1772548200000..1772549400000", TUESDAY, RECOVERY},
    {"Tuesday 14:30", TUESDAY, NULL},
    {"last Tuesday 14:30", TUESDAY, NULL},
    {"last Thursday 9:00", "2026-02-26T09:00:00Z", NULL},
    {"Tue Mar  3 14:30:00 UTC 2026", TUESDAY, NULL},
    {"Tue Mar  3 03:30:00 PM CET 2026", TUESDAY, NULL},
    {"Tue Mar  3 18:30:00 +04 2026", TUESDAY, NULL},
    {"2026-03-03 22:00..06:00", "2026-03-03T22:00:00Z", "2026-03-04T06:00:00Z"},
    {"2026-03-03 14:30..2026-03-04 14:02", TUESDAY, "2026-03-04T14:02:00Z"},
    {"tue 2:30pm", TUESDAY, NULL},
    {"Thursday 9:00", "2026-03-05T09:00:00Z", NULL},
    {"Thursday 11:00", "2026-02-26T11:00:00Z", NULL},
    {"yesterday 14:30", "2026-03-04T14:30:00Z", NULL},
    {"yesterday 14:30 -11:00", "2026-03-04T01:30:00Z", NULL},
    {"today 08:00", "2026-03-05T08:00:00Z", NULL},
    {"08:00", "2026-03-05T08:00:00Z", NULL},
    {"14:30", "2026-03-04T14:30:00Z", NULL},
    {"3h ago..now", "2026-03-05T07:00:00Z", NOW},
    {"now-1d2h..now-1d", "2026-03-04T08:00:00Z", "2026-03-04T10:00:00Z"},
    {TUESDAY ".." RECOVERY, TUESDAY, RECOVERY},
    {"2026-03-03 14:30 .. 14:50", TUESDAY, RECOVERY},
    {"2026-03-03 14:30..20m", TUESDAY, RECOVERY},
    {"2026-03-03 14:30..+20m", TUESDAY, RECOVERY},
    {"2026-03-03 15:30+01:00..15:50", TUESDAY, RECOVERY},
    {"2026-03-03 15:30..15:50 CET", TUESDAY, RECOVERY},
    {"2026-03-03 23:50..00:10", "2026-03-03T23:50:00Z", "2026-03-04T00:10:00Z"},
};

static const struct {
    const char *text, *cause;
} mistakes[] = {
    {"", "is no time"},
    {"last week", "is no time"},
    {"20m", "is no time"},
    {"2026-02-30 14:30", "is no time"},
    {"2026-03-03 14:30..soon", "'soon' is no time"},
    {"2026-03-03", "lacks the time of day"},
    {"03/02/2026 14:30", "two days"},
    {"2026-03-03 14:15..14:02", "swapped"},
    {"Tue Mar  3 14:30:00 IST 2026", "time zone"},
    {"2026-03-03 14:30 IST", "time zone"},
    {"2026-03-03 09:30-10:00", "two dots"},
    {"2026-03-03 09:30-10:00 CET", "two dots"},
    {"2026-03-03 23:50-00:10", "two dots"},
    {"2026-03-03 23:50-01:00", "two dots"},
    {"2026-03-03 14:02:00-14:15", "two dots"},
    {"2026-03-03 14:02 - 14:15", "two dots"},
    {"2026-03-03 2:02..2:15 PM", "AM or PM"},
    {"2026-03-03 2:02 PM..2:15", "AM or PM"},
    {"Tuesday 11:50..12:10am", "AM or PM"},
    {"2026-03-03 14:30 2025", "is no time"},
    {"Sun Feb 29 14:30:00 2026", "is no time"},
    {"2000-03-03 14:30", "too long ago"},
    {"today 10:30", "in the future; a time without a zone"},
    {"2026-03-03 14:30..2026-03-03 14:00", "must come after"},
    {"2026-03-03 14:30..14:30", "must come after"},
    {"2026-02-03 14:30..8d", "7 days"},
    {"9999d ago", "too long ago"},
};
/* clang-format on */

START_TEST(times_are_read_as_people_type_them)
{
    expect(&periods[_i]);
}
END_TEST

START_TEST(a_mistake_names_its_cause)
{
    struct incident_time t;
    const char *wrong = incident_time_read(arena, mistakes[_i].text, ms_of(NOW), &t);

    ck_assert_msg(wrong && strstr(wrong, mistakes[_i].cause), "%s: %s", mistakes[_i].text,
                  wrong ? wrong : "accepted");
}
END_TEST

START_TEST(the_answer_keeps_the_zone_of_the_question)
{
    struct strbuf text = STRBUF_INIT;
    struct incident_time t;

    ck_assert_ptr_null(incident_time_read(arena, "2026-03-03 23:50 -03:30..20m", ms_of(NOW), &t));
    incident_time_add_period(&text, &t, t.from_ms, t.to_ms);
    ck_assert_str_eq(strbuf_str(&text), "2026-03-03 23:50 to 2026-03-04 00:10 -03:30");
    strbuf_release(&text);
}
END_TEST

static const char *zones_missing(void)
{
    struct arena *scratch = arena_new(0);
    struct zone zone;
    const int rc = zone_load(scratch, "Europe/Berlin", &zone);

    arena_free(scratch);
    return rc == 0 ? NULL : "no database of time zones";
}

START_TEST(a_named_zone_knows_its_summer)
{
    expect(&(struct period){"2026-03-03 15:30 Europe/Berlin", TUESDAY, NULL});
    expect(&(struct period){"2025-07-01 12:00 Europe/Berlin", "2025-07-01T10:00:00Z", NULL});
}
END_TEST

static const struct test tests[] = {
    GROUP("times", .setup = make_arena, .teardown = free_arena),
    TEST_EACH(times_are_read_as_people_type_them, periods),
    TEST_EACH(a_mistake_names_its_cause, mistakes),
    TEST(the_answer_keeps_the_zone_of_the_question),
    GROUP("zones", .setup = make_arena, .teardown = free_arena, .missing = zones_missing),
    TEST(a_named_zone_knows_its_summer),
};

int main(void)
{
    return suite_run("incident_time", tests, COUNT(tests));
}
