#include "tools/audit/incident_time.h"

#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "adapters/base/chars.h"
#include "adapters/base/time.h"
#include "adapters/base/words.h"
#include "adapters/manifest/zone.h"
#include "adapters/metrics/query_window.h"
#include "adapters/spreadsheet/cell.h"

#define HOUR_MS (60 * CALENDAR_MINUTE_MS)
#define EARLIEST_S 1e9 /* in 2001 */
#define LATEST_S 1e11
#define TEXT_MAX 200

/* One side of FROM..TO. */
struct side {
    char *text; /* without its zone */
    bool has_zone;
    bool is_period; /* what looks like its zone is a second time of day */
    struct zone zone;
};

static struct cell cell_of(const char *text)
{
    return (struct cell){.s = text, .len = strlen(text)};
}

static char *trim(char *text)
{
    size_t len = strlen(text);

    while (len > 0 && text[len - 1] == ' ')
        text[--len] = '\0';
    return text + strspn(text, " ");
}

/* ---- zones ---- */

/* CST, IST and BST are missing because each names several zones. */
static bool read_abbreviation(const char *text, ms_t *ret_offset_ms)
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

/* Z, UTC, +01:00, GMT+0100, CET or Europe/Berlin. */
static bool read_zone(struct arena *arena, const char *text, struct zone *ret_zone)
{
    const char *midnight = arena_printf(arena, "1970-01-01 00:00 %s", text);
    const struct cell cell = cell_of(midnight ? midnight : "");
    struct cell_time t;

    *ret_zone = (struct zone){.name = ""};
    if (cell_time(&cell, '.', MONTH_FIRST, &t) && t.zoned) {
        ret_zone->first_offset_ms = (ms_t)(-1000 * t.seconds);
        return true;
    }
    if (read_abbreviation(text, &ret_zone->first_offset_ms))
        return true;
    return is_letter(*text) && strchr(text, '/') && zone_load(arena, text, ret_zone) == 0;
}

/* 09:30-10:00 is a period, although it looks like a time in Hawaii. */
static bool looks_like_period(const char *text, const char *zone)
{
    const char *colon = strchr(text, ':');

    if (*zone != '-' || strlen(zone) != strlen("-10:00") || colon + strlen(":30") != zone ||
        colon - text < 1)
        return false;
    while (colon > text && is_digit(colon[-1]))
        colon--;
    return (colon == text || colon[-1] == ' ') &&
           strtol(colon, NULL, 10) <= strtol(zone + 1, NULL, 10);
}

/* The zone stands behind the time of day. */
static void split_zone(struct arena *arena, char *text, struct side *ret_side)
{
    char *colon = strchr(text, ':');

    *ret_side = (struct side){.text = text, .zone.name = ""};
    for (char *at = colon; at && *at; at++) {
        const char *name = is_digit(*at) || *at == ' ' ? NULL : arena_strdup(arena, at);
        struct zone zone;

        if (name && (is_digit(at[-1]) || at[-1] == ' ') && read_zone(arena, name, &zone)) {
            *ret_side = (struct side){text, true, looks_like_period(text, at), zone};
            *at = '\0';
            break;
        }
    }
    ret_side->text = trim(text);
}

static ms_t to_utc(const struct zone *zone, ms_t local_ms)
{
    return local_ms - zone_offset_ms(zone, local_ms - zone_offset_ms(zone, local_ms));
}

/* ---- times ---- */

/* 90m or 1h30m, and nothing behind it; else 0. */
static ms_t read_span(const char *text)
{
    const size_t len = strlen(text);

    return len > 0 && is_letter(text[len - 1]) && strspn(text, "0123456789smhdw") == len
               ? query_span_ms(text)
               : 0;
}

/* now, now-3h as in Grafana, and 3h ago. */
static bool read_ago(char *text, ms_t *ret_ms)
{
    *ret_ms = 0;
    if (starts_with(text, "now-")) {
        *ret_ms = read_span(text + strlen("now-"));
    } else if (ends_with(text, " ago")) {
        char *end = text + strlen(text) - strlen(" ago");

        *end = '\0';
        *ret_ms = read_span(text);
        *end = ' ';
    }
    return *ret_ms > 0 || strcmp(text, "now") == 0;
}

static bool read_clock(const char *text, ms_t *ret_ms)
{
    const struct cell cell = cell_of(text);
    struct cell_time t;

    if (!cell_time(&cell, '.', MONTH_FIRST, &t) || t.kind != TIME_CLOCK || t.hourless ||
        t.seconds > 86400)
        return false;
    *ret_ms = (ms_t)(1000 * t.seconds);
    return true;
}

/* 14:30, today 14:30, yesterday 14:30 or [last] Tuesday 14:30: the latest such time. */
static bool read_recent(const char *text, ms_t local_now_ms, ms_t *ret_local_ms)
{
    static const char *const days[] = {"thursday", "friday",  "saturday", "sunday",
                                       "monday",   "tuesday", "wednesday"}; /* from 1970-01-01 */
    const ms_t today = local_now_ms / CALENDAR_DAY_MS;
    const bool is_last = strncasecmp(text, "last ", strlen("last ")) == 0; /* so not today */
    ms_t clock_ms, days_ago = -1;
    size_t len;

    text += is_last ? strlen("last ") : 0;
    len = is_letter(*text) ? strcspn(text, " ,") : 0;
    if (!read_clock(text + len + strspn(text + len, " ,"), &clock_ms))
        return false;
    if (len == 0)
        days_ago = today * CALENDAR_DAY_MS + clock_ms > local_now_ms;
    else if (len == strlen("today") && strncasecmp(text, "today", len) == 0)
        days_ago = 0;
    else if (len == strlen("yesterday") && strncasecmp(text, "yesterday", len) == 0)
        days_ago = 1;
    for (ms_t ago = 7; len >= 3 && ago >= is_last && ago <= today; ago--)
        if (strncasecmp(text, days[(today - ago) % 7], len) == 0 &&
            (today - ago) * CALENDAR_DAY_MS + clock_ms <= local_now_ms)
            days_ago = ago;
    *ret_local_ms = (today - days_ago) * CALENDAR_DAY_MS + clock_ms;
    return days_ago >= 0;
}

/* cell_time() puts a date without a year into 2000. It means the last such day. */
static ms_t in_last_year(ms_t local_ms, ms_t local_now_ms)
{
    char date[KUBE_TIME_MAX], now[KUBE_TIME_MAX];
    const long month = strtol(kube_time_format(date, local_ms) + strlen("2000-"), NULL, 10);
    const long day = strtol(date + strlen("2000-01-"), NULL, 10);
    long year = strtol(kube_time_format(now, local_now_ms), NULL, 10);
    const ms_t clock_ms = local_ms % CALENDAR_DAY_MS;

    year -= days_from_date(year, month, day) * CALENDAR_DAY_MS > local_now_ms;
    return days_from_date(year, month, day) * CALENDAR_DAY_MS + clock_ms;
}

static const char *read_date(struct arena *arena, const struct side *side, ms_t local_now_ms,
                             ms_t *ret_ms)
{
    const double year_2000_s = (double)days_from_date(2000, 1, 1) * 86400;
    const struct cell cell = cell_of(side->text);
    struct cell_time t, other;
    bool lacks_year;

    if (!cell_is_time(&cell, &t) || t.kind != TIME_DATED || t.seconds < year_2000_s ||
        t.seconds > LATEST_S)
        return arena_printf(arena,
                            "'%s' is no time; write '2026-03-03 14:30', 'Tuesday 14:30 +01:00' "
                            "or '3h ago', and a period as FROM..TO",
                            side->text);
    lacks_year = t.seconds < year_2000_s + 366 * 86400.0;
    if (t.named)
        return "that time zone is unknown or ambiguous; write +01:00 or Europe/Berlin";
    if (t.date_only)
        return arena_printf(arena, "'%s' lacks the time of day, as in '%s 14:30'", side->text,
                            side->text);
    if (t.ordered && cell_time(&cell, '.', DAY_FIRST, &other) &&
        (ms_t)other.seconds != (ms_t)t.seconds)
        return arena_printf(arena, "'%s' can mean two days; write the date as 2026-03-04",
                            side->text);
    *ret_ms = (ms_t)(1000 * t.seconds);
    if (lacks_year)
        *ret_ms = in_last_year(*ret_ms, local_now_ms);
    if (!t.zoned)
        *ret_ms = to_utc(&side->zone, *ret_ms);
    return NULL;
}

static const char *read_moment(struct arena *arena, const struct side *side, ms_t now_ms,
                               ms_t *ret_ms)
{
    const ms_t local_now_ms = now_ms + zone_offset_ms(&side->zone, now_ms);
    ms_t ms;

    if (read_ago(side->text, &ms))
        *ret_ms = now_ms - ms;
    else if (read_recent(side->text, local_now_ms, &ms))
        *ret_ms = to_utc(&side->zone, ms);
    else
        return read_date(arena, side, local_now_ms, ret_ms);
    return NULL;
}

/* TO may also be a length, or the next time after FROM that the clock shows. */
static const char *read_end(struct arena *arena, const struct side *side, ms_t now_ms,
                            struct incident_time *t)
{
    const ms_t span_ms = read_span(side->text + (*side->text == '+'));
    const ms_t local_ms = t->from_ms + zone_offset_ms(&side->zone, t->from_ms);
    ms_t clock_ms;

    if (span_ms > 0) {
        t->to_ms = t->from_ms + span_ms;
    } else if (read_clock(side->text, &clock_ms)) {
        clock_ms += local_ms - local_ms % CALENDAR_DAY_MS;
        t->to_ms = to_utc(&side->zone, clock_ms + (clock_ms < local_ms ? CALENDAR_DAY_MS : 0));
    } else {
        return read_moment(arena, side, now_ms, &t->to_ms);
    }
    return NULL;
}

const char *incident_time_read(struct arena *arena, const char *text, ms_t now_ms,
                               struct incident_time *ret_time)
{
    char *copy = arena_strdup(arena, text), *dots = copy ? strstr(copy, "..") : NULL;
    char nothing[] = "";
    struct incident_time t = {0};
    struct side from, to;
    const char *wrong;

    if (!copy || strlen(copy) > TEXT_MAX)
        return copy ? "that is too long for a time" : "out of memory";
    if (dots)
        *dots = '\0';
    split_zone(arena, trim(copy), &from);
    split_zone(arena, dots ? trim(dots + 2) : nothing, &to);
    if (from.is_period)
        return "write a period with two dots, as in '2026-03-03 14:30..14:50'";
    from.zone = from.has_zone ? from.zone : to.zone;
    to.zone = to.has_zone ? to.zone : from.zone;
    wrong = read_moment(arena, &from, now_ms, &t.from_ms);
    if (wrong || arena_failed(arena))
        return or_no_memory(wrong);
    if (t.from_ms < (ms_t)(1000 * EARLIEST_S))
        return "that is too long ago";
    if (t.from_ms >= now_ms)
        return from.has_zone || to.has_zone
                   ? "that is in the future"
                   : "that is in the future; a time without a zone, such as +01:00, is in UTC";
    wrong = *to.text ? read_end(arena, &to, now_ms, &t) : NULL;
    if (wrong || arena_failed(arena))
        return or_no_memory(wrong);
    if (*to.text && t.to_ms <= t.from_ms)
        return "the end must come after the beginning";
    if (t.to_ms - t.from_ms > INCIDENT_MAX_MS)
        return "an incident may last 7 days at most";
    t.offset_ms = zone_offset_ms(&from.zone, t.from_ms);
    *ret_time = t;
    return NULL;
}

/* ---- writing ---- */

static void add_local(struct strbuf *out, const struct incident_time *zone, ms_t at_ms,
                      bool with_date)
{
    char text[KUBE_TIME_MAX];

    kube_time_format(text, at_ms + zone->offset_ms);
    if (with_date)
        strbuf_addf(out, "%.10s ", text);
    strbuf_addf(out, "%.5s", text + strlen("2026-03-03T"));
}

static void add_zone(struct strbuf *out, const struct incident_time *zone)
{
    const int minutes = abs((int)(zone->offset_ms / CALENDAR_MINUTE_MS));

    if (minutes == 0)
        strbuf_adds(out, " UTC");
    else
        strbuf_addf(out, " %c%02d:%02d", zone->offset_ms < 0 ? '-' : '+', minutes / 60,
                    minutes % 60);
}

void incident_time_add(struct strbuf *out, const struct incident_time *zone, ms_t at_ms)
{
    add_local(out, zone, at_ms, true);
    add_zone(out, zone);
}

void incident_time_add_period(struct strbuf *out, const struct incident_time *zone, ms_t from_ms,
                              ms_t to_ms)
{
    add_local(out, zone, from_ms, true);
    strbuf_adds(out, " to ");
    add_local(out, zone, to_ms,
              (from_ms + zone->offset_ms) / CALENDAR_DAY_MS !=
                  (to_ms + zone->offset_ms) / CALENDAR_DAY_MS);
    add_zone(out, zone);
}
