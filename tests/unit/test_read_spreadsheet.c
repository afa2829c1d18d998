/* Tables as spreadsheets, dashboards and people save them: read right, or refused by name. */
#include <check.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/base/decode.h"
#include "adapters/spreadsheet/table.h"
#include "engine/num.h"
#include "tests/support/suite.h"

static const struct table_form times = {
    .times = true,
    .keys = table_time_names,
    .values = (const char *const[]){"value", NULL},
    .expected = "time,value",
};

#define COMMAS_64 ",,,,,,,,,,,,,,,,,,,,,,,,,,,,,,,,,,,,,,,,,,,,,,,,,,,,,,,,,,,,,,,,"

/* All of these say 99.5 at the start, and 98.25 a minute later. */
static const char *const same[] = {
    "0,99.5\n60,98.25\n",
    "time,value\r\n0,99.5\r\n60,98.25\r\n",
    "time,value\r0,99.5\r60,98.25\r",
    "time;value\n0;99,5\n60;98,25\n",
    "time\tvalue\n0\t99,5\n60\t98,25\n",
    "time\tvalue\n0\t99.5\n60\t98.25\n",
    "sep=;\ntime;value\n0;99,5\n1m;98,25",
    "\"time\",\"value\"\n\"0\",\"99.5\"\n\"60\",\"98.25\"\n",
    "time,value\n0,\"99,5\"\n60,\"98,25\"\n",
    "time,value,\n0,99.5,\n60,98.25,\n",
    "  time , value \n\n 0 , 99.5 \n   \n,,\n60,\t98.25\n",
    "Checkout, requests per second\nexported by hand\n\ntime,value\n0,99.5\n60,98.25\n",
    "Report 7,2026\ntime,value\n0,99.5\n60,98.25\n",
    "2026-03-04 09:00:00,N/A\n\ntime,value\n0,99.5\n60,98.25\n",
    "value,time\n99.5,0\n98.25,60\n",
    "Value;Zone;Time\n99,5;eu;0\n98,25;eu;60\n",
    "time,value,errors\n0,99.5,1\n60,98.25,2\n",
    "time,service,value\n0,\"cart, old\",99.5\n60,\"a\nb \"\"c\"\"\",98.25\n",
    "Time,checkout\n0,99.5\n60,98.25\n",
    "time,checkout" COMMAS_64 "count\n0,99.5" COMMAS_64 "7\n60,98.25" COMMAS_64 "7\n",
    "time,checkout,note\n0,99.5,\n60,98.25,slow\n",
    "# value,time\n99.5,0\n98.25,60\n",
    "# saved \"by hand\n0,99.5\n# more\n60,98.25\n",
    "1772618400,99.5\n1772618460,98.25\n",
    "1772618400.25,99.5\n1772618460.25,98.25\n",
    "1772618400000,99.5\n1772618460000,98.25\n",
    "time_ms,value\n0,99.5\n60000,98.25\n",
    "1772618400000000000;99,5\n1772618460000000000;98,25\n",
    "2026-03-04T10:00:00Z,99.5\n2026-03-04T11:01:00+01:00,98.25\n",
    "2026-03-04T10:00:00.250Z,99.5\n2026-03-04T10:01:00.250Z,98.25\n",
    "Time,checkout\n2026-03-04 10:00:00,99.5\n2026-03-04 10:01:00,98.25\n",
    "2026-03-04 10:00:00 +0000 UTC,99.5\n2026-03-04 10:01:00 +0000 UTC,98.25\n",
    "2026-03-04 10:00,99.5\n2026-03-04 10:01,98.25\n",
    "3/4/2026 11:59:00 AM,99.5\n3/4/2026 12:00:00 PM,98.25\n",
    "3/31/2026 23:59:00,99.5\n4/1/2026 00:00:00,98.25\n",
    "31/3/2026 23:59:00,99.5\n1/4/2026 00:00:00,98.25\n",
    "4.3.2026 10:00;99,5\n4.3.2026 10:01;98,25\n",
    "Date,Time,Value\n2026-03-04,10:00:00,99.5\n2026-03-04,10:01:00,98.25\n",
    "4 Mar 2026 10:00:00,99.5\n4 March 2026 10:01:00,98.25\n",
    "04-Mar-2026 10:00;99.5\n04-Mar-2026 10:01;98.25\n",
    "\"Mar 4, 2026, 10:00:00 AM\",99.5\n\"Mar 4, 2026, 10:01:00 AM\",98.25\n",
    "10:00:00,99.5\n10:01:00,98.25\n",
    "```csv\n10:00:00,99.5\n10:01:00,98.25\n```\n",
    "23:59:30,99.5\n00:00:30,98.25\n",
    "12:59:00 PM,99.5\n01:00:00 PM,98.25\n",
    "\xef\xbb\xbftime,value\n0,99.5\n60,98.25\n",
    "time,value\n0,99.5\n60,\u00a098.25\n",
    /* the header says in what the times count */
    "minute,value\n0,99.5\n1,98.25\n",
    "time (min),value\n0,99.5\n1,98.25\n",
    "elapsedMillis,value\n0,99.5\n60000,98.25\n",
    "time,value\nms,%\n0,99.5\n60000,98.25\n",
    "time_us;value\n0;99,5\n60000000;98,25\n",
    "time_ms,value\n1772618400000,99.5\n1772618460000,98.25\n",
    /* no name that is known: times are recognised, by their form or because they alone grow */
    "p99,moment\n99.5,2026-03-04 10:00:00\n98.25,2026-03-04 10:01:00\n",
    "99.5,1772618400\n98.25,1772618460\n",
    "p99 (ms),moment\n99.5,0\n98.25,60\n",
    ",moment,rate\n0,2026-03-04 10:00:00,99.5\n1,2026-03-04 10:01:00,98.25\n",
    ",seconds,rate\n0,0,99.5\n1,60,98.25\n",
    ",0\n2026-03-04 10:00:00,99.5\n2026-03-04 10:01:00,98.25\n",
    "Tag;Uhr;Wert\n04.03.2026;10:00:00;99,5\n04.03.2026;10:01:00;98,25\n",
    "@timestamp,time to first byte\n2026-03-04T10:00:00Z,99.5\n2026-03-04T10:01:00Z,98.25\n",
    "timestamp,time to first byte\n0,99.5\n60,98.25\n",
    ",table,_time,_value\n,0,2026-03-04T10:00Z,99.5\n,0,2026-03-04T10:01Z,98.25\n",
    "Label,Errors\nId,m1\nPeriod,60\n2026/03/04 10:00:00,99.5\n2026/03/04 10:01:00,98.25\n",
    /* spreadsheets show dates in short, and a time without its hours */
    "04.03.26 10:00;99,5\n04.03.26 10:01;98,25\n",
    "3/4/26 10:00 AM,99.5\n3/4/26 10:01 AM,98.25\n",
    "26/03/31 23:59,99.5\n26/04/01 00:00,98.25\n",
    "4-Mar-26 10:00,99.5\n4-Mar-26 10:01,98.25\n",
    "59:30.0,99.5\n00:30.0,98.25\n",
    "20260304T100000Z,99.5\n20260304T100100Z,98.25\n",
    "202603041000,99.5\n202603041001,98.25\n",
    "\"Mar 4, 2026 @ 10:00:00.000\",99.5\n\"Mar 4, 2026 @ 10:01:00.000\",98.25\n",
    "Wed Mar 04 2026 10:00:00 GMT+0100 (A),99.5\nWed Mar 04 2026 10:01:00 GMT+0100 (A),98.25\n",
    "\"Wed, 04 Mar 2026 10:00:00 GMT\",99.5\n\"Wed, 04 Mar 2026 10:01:00 GMT\",98.25\n",
    "2026-03-04T10:00:00+01:00[Europe/Berlin],99.5\n2026-03-04T10:01:00+01:00[Europe/Berlin],98.25",
    "_time,avg(x)\n2026-03-04 10:00:00.000 CET,99.5\n2026-03-04 10:01:00.000 CET,98.25\n",
    "Begin time,End time,Rate\n1772618400000,1772618460000,99.5\n1772618460000,1772618520000,98.25\n",
    /* without the year, as system logs and chart captions have it */
    "Mar 4 10:00:00,99.5\nMar 4 10:01:00,98.25\n",
    "Mar  4 10:00:00,99.5\nMar  4 10:01:00,98.25\n",
    "4 Mar 10:00,99.5\n4 Mar 10:01,98.25\n",
    "\"Wed, Mar 4, 10:00:00 am\",99.5\n\"Wed, Mar 4, 10:01:00 am\",98.25\n",
    /* spreadsheets in Czech, Hungarian, Finnish, Danish, Canadian and Mexican */
    "4. 3. 2026 10:00:00;99,5\n4. 3. 2026 10:01:00;98,25\n",
    "2026. 03. 04. 10:00;99,5\n2026. 03. 04. 10:01;98,25\n",
    "4.3.2026 10.00.00;99,5\n4.3.2026 10.01.00;98,25\n",
    "04-03-2026 10.00;99,5\n04-03-2026 10.01;98,25\n",
    "2026-03-04 11:59:00 a.m.,99.5\n2026-03-04 12:00:00 p.m.,98.25\n",
    "31/03/2026 11:59:00 a.\u00a0m.,99.5\n31/03/2026 12:00:00 p.\u00a0m.,98.25\n",
    "\"Time\",\"rate\"\n2026-03-04 10:00:00,99.5 req/s\n2026-03-04 10:01:00,98.25 req/s\n",
};

START_TEST(the_same_samples_are_read_from_every_form)
{
    struct arena *arena = arena_new(0);
    const char *text = same[_i];
    size_t len = strlen(text);
    struct table_error error = {0};
    struct table t = {0};

    ck_assert(text_decode(arena, &text, &len));
    ck_assert_msg(table_read(&t, arena, &times, text, len, &error) == 0, "%s: %u:%u: %s", same[_i],
                  error.line, error.col, error.what);
    ck_assert_msg(t.count == 2, "%s: %zu rows", same[_i], t.count);
    ck_assert_msg(t.rows[0].key == 0 && t.rows[0].value == 99.5, "%s: %g %g", same[_i],
                  t.rows[0].key, t.rows[0].value);
    ck_assert_msg(t.rows[1].key == 60 && t.rows[1].value == 98.25, "%s: %g %g", same[_i],
                  t.rows[1].key, t.rows[1].value);
    table_release(&t);
    arena_free(arena);
}
END_TEST

static const struct {
    const char *text;
    double value;
} numbers[] = {
    {"0;1.234,5\n", 1234.5},
    {"0;1.234\n60;0,5\n", 1234},
    {"0;1.234\n60;0.5\n", 1.234},
    {"0,1.234\n", 1.234},
    {"0,\"1,234\"\n60,0.5\n", 1234},
    {"0,\"1,234,567\"\n", 1234567},
    {"0;1\xc2\xa0"
     "234,5\n",
     1234.5},
    {"0,1'234.5\n", 1234.5},
    {"0;1 234,5\n", 1234.5},
    {"0;-2,5e3\n", -2500},
    {"0,.5\n", 0.5},
    {"0;0.125\n", 0.125},
    {"0;\xe2\x88\x92"
     "2,5\n",
     -2.5},
};

START_TEST(a_number_is_read_as_the_others_of_its_table)
{
    struct arena *arena = arena_new(0);
    struct table_error error = {0};
    struct table t = {0};

    ck_assert_msg(
        table_read(&t, arena, &times, numbers[_i].text, strlen(numbers[_i].text), &error) == 0,
        "%s: %s", numbers[_i].text, error.what);
    ck_assert_msg(t.rows[0].value == numbers[_i].value, "%s: %g", numbers[_i].text,
                  t.rows[0].value);
    table_release(&t);
    arena_free(arena);
}
END_TEST

static const struct {
    const char *text;
    uint32_t line, col;
    const char *what; /* the beginning */
} refused[] = {
    {"time,value\n0,99,5\n60,98\n", 2, 3, "99,5 can be one number with a decimal comma, or two"},
    {"0,99,5\n", 1, 3, "99,5 can be one number with a decimal comma, or two columns"},
    {"0;1.234\n60;1.567\n", 1, 3, "1.234 can be a number with three decimals, or one in thousands"},
    {"0,\"1,234\"\n", 1, 4, "1,234 can be a number with three decimals, or one in thousands"},
    {"0;99,5\n60;98.5\n", 2, 1, "line 2 has a decimal point, line 1 a decimal comma"},
    {"03/04/2026 10:00:00,1\n04/04/2026 10:00:00,2\n", 1, 1,
     "03/04/2026 10:00:00 can begin with the month or with the day"},
    {"10:00,1\n10:01,2\n", 1, 1, "10:00 can be hours and minutes, or minutes and seconds"},
    {"46085.4166667,1\n46085.4173611,2\n", 1, 1, "46085.4166667 can be a date as spreadsheets"},
    {"2026-03-29 01:59:00 CET,1\n2026-03-29 03:00:00 CEST,2\n", 2, 1, "a time of another kind"},
    {"date;value\n46085,41667;99,5\n46085,41736;98,25\n", 2, 1, "46085,41667 can be a date"},
    {"date,value\n46085,1\n46086,2\n", 2, 1, "46085 can be a date as spreadsheets count them"},
    {"time,value\n0.416666667,1\n0.417361111,2\n", 2, 1, "the times can be parts of a day"},
    {"time,value\n0,\n60,\n", 2, 1, "the column of values is empty"},
    {"time,cart,shop\n0,1,2\n", 2, 1, "the values can be those of column \"cart\" or of \"shop\""},
    {"0,1\n1,two\n", 2, 3, "expected a number"},
    {"0,N/A\n1,undefined\n", 1, 1, "the column of values is empty"},
    {"0,1\nTotal,2\n", 2, 1, "expected a time"},
    {"0,1\n#REF!,2\n60,3\n", 2, 1, "expected a time"}, /* a failed formula, and no comment */
    {"soon,1\n60,2\n", 1, 1, "expected a time"},
    {"2026-02-28,1\n2026-02-29,2\n", 2, 1, "expected a time"}, /* no leap year */
    {"2026-12-31,1\n2026-12-32,2\n", 2, 1, "expected a time"},
    {"PK\x03\x04,,,", 1, 1, "this is a workbook or an archive"},
    {"<!DOCTYPE html>\n", 1, 1, "this is a web page"},
    {"[{\"time\": 0}]\n", 1, 1, "this is JSON"},
    {"0,1\n1772618400,2\n", 2, 1, "a time of another kind"},
    {"2026-03-04T10:00:00Z,1\n2026-03-04T11:00:00,2\n", 2, 1, "a time of another kind"},
    {"0,1\n60\n", 2, 1, "expected time,value"},
    {"# no table\ntitle: a scenario\nuntil: now\n", 2, 1, "expected time,value"},
    {"0\t1\n60;2\n", 2, 1, "expected time,value"},
    {"Wert;Zeitpunkt\n1;0\n2;60\n", 2, 1,
     "the times can be those of column \"Wert\" or of \"Zeitpunkt\": call the right one \"time\""},
    {"1,1772618400\n2,1772618460\n", 1, 1, "the times can be those of column 1 or of 2"},
    {"1,0,99.5\n2,60,98.25\n", 1, 1, "the times can be those of column 1 or of 2"},
    {"0,99.5\n60,99,9\n", 2, 4, "99,9 can be one number with a decimal comma, or two"},
    {"0,99.5%\n", 1, 3, "99.5% can be 99.5 or 0.995: write the number alone"},
    {"0;99,9 %\n", 1, 3, "99,9 % can be 99,9 or 0.999: write the number alone"},
    {"0,980 ms\n60,1.2 s\n", 1, 3, "980 ms can be 980 or 0.98 in seconds: write"},
    {"0,0.98s\n60,0.9s\n", 1, 3, "0.98s can be 0.98 or 980 in milliseconds: write the number"},
    {"0,480ms\n60,490ms\n", 1, 1, "the times can be those of column 1 or of 2"},
    {"0,3 pods\n", 1, 3, "\"3 pods\" has a unit"},
    {"0,980 req/s\n60,1.2K req/s\n", 2, 4, "\"1.2K req/s\" has a unit"},
    {"0,980 b/s\n60,98 kb/s\n", 1, 3, "\"980 b/s\" has a unit"},
    {"1.77262E+12,1\n1.77262E+12,2\n", 2, 1, "1.77262E+12 stands for more than one time"},
    {"date,hour,value\n2026-03-04,10,1\n2026-03-04,11,2\n", 3, 1, "all rows have the same time"},
    {"time,pod,value\n0,a,1\n0,b,2\n60,a,3\n60,b,4\n", 3, 3,
     "more than one series: \"b\" after \"a\""},
    {"time,pod,value\n0,a,1\n60,a,2\n0,b,3\n", 4, 3, "more than one series"},
    {"time,value\n#####,1\n#####,2\n", 2, 1, "expected a time"},
    {"time,value\nsoon,1\nlater,2\n", 2, 1, "expected a time"},
};

START_TEST(what_has_two_readings_or_none_is_refused)
{
    struct arena *arena = arena_new(0);
    struct table_error error = {0};
    struct table t = {0};

    ck_assert_msg(table_read(&t, arena, &times, refused[_i].text, strlen(refused[_i].text),
                             &error) == -EINVAL,
                  "%s: read", refused[_i].text);
    ck_assert_msg(strncmp(error.what, refused[_i].what, strlen(refused[_i].what)) == 0, "%s: %s",
                  refused[_i].text, error.what);
    ck_assert_msg(error.line == refused[_i].line && error.col == refused[_i].col, "%s: %u:%u",
                  refused[_i].text, error.line, error.col);
    arena_free(arena);
}
END_TEST

/* Exports of logs begin with the newest row. Seconds that fall may be no times at all. */
START_TEST(dates_that_only_fall_are_turned_round)
{
    static const struct {
        const char *text;
        double keys[4], values[4];
    } cases[] = {
        {"time,value\n2026-03-04 10:03:00,4\n2026-03-04 10:01:00,3\n2026-03-04 10:01:00,2\n"
         "2026-03-04 10:00:00,1\n",
         {0, 60, 60, 180},
         {1, 2, 3, 4}},
        {"at,text,value\n1772618580,d,4\n1772618520,c,3\n1772618460,b,2\n1772618400,a,1\n",
         {0, 60, 120, 180},
         {1, 2, 3, 4}},
        {"time,value\n2026-03-04 10:03:00,4\n2026-03-04 10:02:00,3\n2026-03-04 10:01:00,2\n"
         "2026-03-04 10:04:00,1\n",
         {0, -60, -120, 60},
         {4, 3, 2, 1}},
        {"10:03:00;4\n10:02:00;3\n10:01:00;2\n10:00:00;1\n", {0, 60, 120, 180}, {1, 2, 3, 4}},
        {"00:01:00;4\n00:00:00;3\n23:59:00;2\n23:58:00;1\n", {0, -60, 86280, 86220}, {4, 3, 2, 1}},
        {"time,value\n180,4\n120,3\n60,2\n0,1\n", {180, 120, 60, 0}, {4, 3, 2, 1}},
    };
    struct arena *arena = arena_new(0);
    struct table_error error = {0};
    struct table t = {0};

    ck_assert_msg(table_read(&t, arena, &times, cases[_i].text, strlen(cases[_i].text), &error) ==
                      0,
                  "%s: %s", cases[_i].text, error.what);
    ck_assert(t.count == 4);
    for (int i = 0; i < 4; i++)
        ck_assert_msg(t.rows[i].key == cases[_i].keys[i] && t.rows[i].value == cases[_i].values[i],
                      "%s: row %d: %g %g", cases[_i].text, i, t.rows[i].key, t.rows[i].value);
    table_release(&t);
    arena_free(arena);
}
END_TEST

/* Only fractions finer than a millisecond tell a spreadsheet's date from seconds. */
START_TEST(late_seconds_are_no_dates)
{
    static const char text[] = "46085.50000,1\n6.0e4,2\n";
    struct arena *arena = arena_new(0);
    struct table_error error = {0};
    struct table t = {0};

    ck_assert_int_eq(table_read(&t, arena, &times, text, sizeof(text) - 1, &error), 0);
    ck_assert(t.count == 2 && t.rows[0].key == 46085.5 && t.rows[1].key == 60000);
    table_release(&t);
    arena_free(arena);
}
END_TEST

START_TEST(a_column_is_found_by_the_name_that_the_user_gives)
{
    static const char text[] = "time,cart,shop\n0,1,2\n60,3,\n";
    struct arena *arena = arena_new(0);
    struct table_form form = times;
    struct table_error error = {0};
    struct table t = {0};

    form.column = "shop";
    ck_assert_int_eq(table_read(&t, arena, &form, text, sizeof(text) - 1, &error), 0);
    ck_assert(t.count == 2 && t.rows[0].value == 2 && num_is_nan(t.rows[1].value));
    table_release(&t);
    form.column = "shpo";
    ck_assert_int_eq(table_read(&t, arena, &form, text, sizeof(text) - 1, &error), -EINVAL);
    ck_assert_str_eq(error.what, "there is no column \"shpo\"; did you mean shop?");
    arena_free(arena);
}
END_TEST

START_TEST(a_refused_table_that_is_not_utf8_says_so_first)
{
    static const char text[] = "time;gepr\xfc"
                               "ft\n0;99,5\n60;98\n";
    struct arena *arena = arena_new(0);
    struct table_form form = times;
    struct table_error error = {0};
    struct table t = {0};

    ck_assert_int_eq(table_read(&t, arena, &form, text, sizeof(text) - 1, &error), 0);
    table_release(&t);
    form.column = "geprüft";
    ck_assert_int_eq(table_read(&t, arena, &form, text, sizeof(text) - 1, &error), -EINVAL);
    ck_assert_msg(strstr(error.what, "the file is not UTF-8") == error.what, "%s", error.what);
    arena_free(arena);
}
END_TEST

/* With a mark and without, either order of bytes; the last text holds a character of two units. */
START_TEST(a_table_that_is_too_long_is_refused_at_its_first_row_too_many)
{
    static const char *const ends[] = {"\n", "\r\n", "\r"};
    struct arena *arena = arena_new(0);
    struct table_form form = times;
    struct table_error error;
    struct table t;
    char text[128];
    int len = snprintf(text, sizeof text, "time,value%s# a note%s0,1%s%s60,2%s120,3%s", ends[_i],
                       ends[_i], ends[_i], ends[_i], ends[_i], ends[_i]);

    form.rows_max = 3;
    ck_assert_int_eq(table_read(&t, arena, &form, text, (size_t)len, &error), 0);
    ck_assert_uint_eq(t.count, 3);
    table_release(&t);
    form.rows_max = 2;
    ck_assert_int_eq(table_read(&t, arena, &form, text, (size_t)len, &error), -EINVAL);
    ck_assert_str_eq(error.what, "more than 2 rows");
    ck_assert_uint_eq(error.line, 6);
    arena_free(arena);
}
END_TEST

START_TEST(utf16_becomes_utf8)
{
    static const struct {
        const char *bytes;
        size_t len;
        const char *want;
    } cases[] = {
        {"\xff\xfe"
         "0\0,\0"
         "1\0",
         8, "0,1"},
        {"\xfe\xff\0"
         "0\0,\0"
         "1",
         8, "0,1"},
        {"0\0,\0"
         "1\0",
         6, "0,1"},
        {"\0"
         "0\0,\0"
         "1",
         6, "0,1"},
        {"\xef\xbb\xbf"
         "0,1",
         6, "0,1"},
        {"0,1", 3, "0,1"},
        {"", 0, ""},
        {"\xff\xfe\x3d\xd8\x00\xde", 6, "\xf0\x9f\x98\x80"},
        {"\xff\xfe\x3d\xd8", 4, "\xef\xbf\xbd"},
    };
    struct arena *arena = arena_new(0);

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        const char *text = cases[i].bytes;
        size_t len = cases[i].len;

        ck_assert(text_decode(arena, &text, &len));
        ck_assert_msg(len == strlen(cases[i].want) && memcmp(text, cases[i].want, len) == 0,
                      "case %zu: %.*s", i, (int)len, text);
    }
    arena_free(arena);
}
END_TEST

START_TEST(whole_milliseconds_are_no_dates)
{
    struct arena *arena = arena_new(0);

    for (int ms = 0; ms < 1000; ms++) {
        const char *text = arena_printf(arena, "32768.%03d,1\n60000,2\n", ms);
        struct table_error error = {0};
        struct table t = {0};

        ck_assert_msg(table_read(&t, arena, &times, text, strlen(text), &error) == 0, "%s", text);
        table_release(&t);
    }
    arena_free(arena);
}
END_TEST

static const struct test tests[] = {
    TEST_EACH(the_same_samples_are_read_from_every_form, same),
    TEST_EACH(a_number_is_read_as_the_others_of_its_table, numbers),
    TEST_EACH(what_has_two_readings_or_none_is_refused, refused),
    TEST_TIMES(dates_that_only_fall_are_turned_round, 6),
    TEST(late_seconds_are_no_dates),
    TEST(a_column_is_found_by_the_name_that_the_user_gives),
    TEST(a_refused_table_that_is_not_utf8_says_so_first),
    TEST_TIMES(a_table_that_is_too_long_is_refused_at_its_first_row_too_many, 3),
    TEST(utf16_becomes_utf8),
    TEST(whole_milliseconds_are_no_dates),
};

int main(void)
{
    return suite_run("spreadsheets", tests, COUNT(tests));
}
