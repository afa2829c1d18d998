/* Adds time zones and the refusal of ambiguous dates to the formats that tables accept. */
#include "tools/scenario/data/typed_date.h"

#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "adapters/base/chars.h"
#include "adapters/base/time.h"
#include "adapters/base/words.h"
#include "adapters/manifest/zone.h"
#include "adapters/spreadsheet/cell.h"

#define LATEST_S 253402300800.0 /* the end of the year 9999 */
#define OVERNIGHT_HOURS_MAX 4   /* so 23:50-01:00 may be a period, and 22:00-05:00 is none */

static struct spreadsheet_cell cell_of(const char *text)
{
    return (struct spreadsheet_cell){.s = text, .len = strlen(text)};
}

static char *trim(char *text)
{
    size_t len = strlen(text);

    while (len > 0 && text[len - 1] == ' ')
        text[--len] = '\0';
    return text + strspn(text, " ");
}

/* ---- zones ---- */

/* Look up a zone's abbreviation. CST, IST and BST are missing because each names several zones. */
bool typed_date_abbreviation(const char *text, ms_t *ret_offset_ms)
{
    static const struct {
        const char *name;
        int hours;
    } zones[] = {{"WET", 0},  {"WEST", 1}, {"CET", 1},   {"CEST", 2}, {"EET", 2},  {"EEST", 3},
                 {"JST", 9},  {"EST", -5}, {"EDT", -4},  {"CDT", -5}, {"MST", -7}, {"MDT", -6},
                 {"PST", -8}, {"PDT", -7}, {"AEST", 10}, {"AEDT", 11}};

    for (size_t i = 0; i < sizeof zones / sizeof *zones; i++)
        if (strcasecmp(text, zones[i].name) == 0) {
            *ret_offset_ms = zones[i].hours * HOUR_MS;
            return true;
        }
    return false;
}

/* Parse a time zone, such as Z, UTC, +01:00, GMT+0100, CET or Europe/Berlin. */
static bool read_zone(struct arena *arena, const char *text, struct zone *ret_zone)
{
    const char *midnight = arena_printf(arena, "1970-01-01 00:00 %s", text);
    const struct spreadsheet_cell cell = cell_of(midnight ? midnight : "");
    struct cell_time t;

    *ret_zone = (struct zone){.name = ""};
    if (cell_time(&cell, '.', MONTH_FIRST, &t) && t.zoned) {
        ret_zone->first_offset_ms = (ms_t)(-1000 * t.seconds);
        return true;
    }
    if (typed_date_abbreviation(text, &ret_zone->first_offset_ms))
        return true;
    return is_letter(*text) && strchr(text, '/') && zone_load(arena, text, ret_zone) == 0;
}

static bool is_western_offset(ms_t offset_ms)
{
    const ms_t minutes = -offset_ms / MINUTE_MS, hours = minutes / 60;

    if (minutes % 60 == 30) /* Newfoundland, and the Marquesas */
        return hours == 2 || hours == 3 || hours == 9;
    return minutes % 60 == 0 && hours <= 12;
}

/* Check whether an apparent zone offset may be the end of a period. 09:30-10:00 may be a period, or
 * a time in Hawaii. With seconds or a T, a program has written it, so it is an offset. */
static bool looks_like_period(const char *text, const char *zone, ms_t offset_ms)
{
    const char *hour = strchr(text, ':');
    long from, to;

    if (*zone != '-')
        return false;
    if (!is_western_offset(offset_ms))
        return true;
    if (strcspn(zone, " ") != strlen("-10:00") || (size_t)(zone - hour) != strlen(":30"))
        return false;
    while (hour > text && is_digit(hour[-1]))
        hour--;
    from = strtol(hour, NULL, 10);
    to = strtol(zone + 1, NULL, 10);
    return (hour == text || hour[-1] == ' ') &&
           (from <= to || to + 24 - from <= OVERNIGHT_HOURS_MAX);
}

/* `date` prints "14:02:00 UTC 2026". This turns it into "14:02:00 2026 UTC". */
static void move_year_before_zone(char *clock)
{
    char year[sizeof " 2026"];
    char *last = strrchr(clock, ' '), *zone;

    if (!last || strlen(last) != strlen(" 2026") || strspn(last + 1, "0123456789") != 4)
        return;
    memcpy(year, last, sizeof year);
    *last = '\0';
    zone = strrchr(clock, ' ');
    if (!zone || strlen(zone) <= strlen(" PM"))
        zone = last;
    memmove(zone + strlen(year), zone, strlen(zone) + 1);
    memcpy(zone, year, sizeof year - 1);
}

struct typed_date typed_date_split(struct arena *arena, const char *text, size_t len)
{
    struct typed_date date = {.text = "", .zone.name = ""};
    char *copy = arena_strndup(arena, text, len), *colon;
    const char *dash;

    if (!copy)
        return date;
    colon = len <= TYPED_DATE_MAX ? strchr(trim(copy), ':') : NULL;
    if (colon)
        move_year_before_zone(colon);
    for (char *at = colon ? colon + 1 : NULL; at && *at; at++) {
        const char *name = is_digit(*at) || *at == ' ' ? NULL : arena_strdup(arena, at);
        struct zone zone;

        if (name && (is_digit(at[-1]) || at[-1] == ' ') && read_zone(arena, name, &zone)) {
            date.has_zone = true;
            date.may_be_period = looks_like_period(copy, at, zone.first_offset_ms);
            date.zone = zone;
            *at = '\0';
            break;
        }
    }
    dash = colon ? strchr(colon, '-') : NULL;
    date.may_be_period = date.may_be_period || (dash && strchr(dash, ':'));
    date.text = trim(copy);
    return date;
}

ms_t typed_date_to_utc(const struct typed_date *date, ms_t local_ms)
{
    return local_ms - zone_offset_ms(&date->zone, local_ms - zone_offset_ms(&date->zone, local_ms));
}

/* ---- dates ---- */

/* Move a date without a year, which cell_time() puts into 2000, to the most recent such day. */
static ms_t in_last_year(ms_t local_ms, ms_t local_now_ms)
{
    char date[KUBE_TIME_MAX], now[KUBE_TIME_MAX];
    const long month = strtol(kube_time_format(date, local_ms) + strlen("2000-"), NULL, 10);
    const long day = strtol(date + strlen("2000-01-"), NULL, 10);
    long year = strtol(kube_time_format(now, local_now_ms), NULL, 10);
    const ms_t clock_ms = local_ms % DAY_MS;

    year -= days_from_date(year, month, day) * DAY_MS > local_now_ms;
    while (month == 2 && days_from_date(year, month, day) == days_from_date(year, 3, 1))
        year--; /* this year has no 29 February */
    return days_from_date(year, month, day) * DAY_MS + clock_ms;
}

static const char *fault(struct arena *arena, const struct typed_date *date, const char *what,
                         const char *examples)
{
    return or_no_memory(arena_printf(arena, "'%.60s' %s; write %s", date->text, what, examples));
}

const char *typed_date_read(struct arena *arena, const struct typed_date *date, ms_t now_ms,
                            const char *examples, ms_t *ret_ms)
{
    const struct spreadsheet_cell cell = cell_of(date->text);
    struct cell_time t, other;

    if (!cell_is_time(&cell, &t) || t.kind != TIME_DATED || t.seconds < 0 || t.seconds > LATEST_S)
        return fault(arena, date, "is no time", examples);
    if (t.named)
        return "that time zone is unknown or ambiguous; write +01:00 or Europe/Berlin";
    if (t.date_only)
        return fault(arena, date, "lacks the time of day", "it as in '2026-03-03 14:30'");
    if (t.yearless && now_ms == 0)
        return fault(arena, date, "lacks the year", examples);
    if (t.ordered && cell_time(&cell, '.', DAY_FIRST, &other) &&
        (ms_t)other.seconds != (ms_t)t.seconds)
        return fault(arena, date, "can mean two days", "the date as 2026-03-04");
    *ret_ms = (ms_t)(1000 * t.seconds + 0.001); /* a double may be just below the millisecond */
    if (t.yearless)
        *ret_ms = in_last_year(*ret_ms, now_ms + zone_offset_ms(&date->zone, now_ms));
    if (!t.zoned)
        *ret_ms = typed_date_to_utc(date, *ret_ms);
    return NULL;
}
