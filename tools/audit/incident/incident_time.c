#include "tools/audit/incident/incident_time.h"

#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "adapters/base/chars.h"
#include "adapters/base/time.h"
#include "adapters/base/words.h"
#include "adapters/metrics/promql/query_window.h"
#include "adapters/spreadsheet/cell.h"
#include "adapters/spreadsheet/table.h"
#include "tools/scenario/data/typed_date.h"

#define EARLIEST_S 1e9 /* in 2001 */
#define EXAMPLES "'2026-03-03 14:30', 'Tuesday 14:30 +01:00' or '3h ago', and a period as FROM..TO"

/* ---- times ---- */

/* Parse a duration such as "3 hours" or "20 min". Returns 0 for any other text. */
static ms_t read_span_in_words(const char *text, size_t len)
{
    const size_t digits = strspn(text, "0123456789");

    if (digits == 0 || digits > 6 || digits >= len || text[digits] != ' ')
        return 0;
    return strtol(text, NULL, 10) *
           (ms_t)table_unit_factor(TABLE_MILLISECONDS, text + digits + 1, len - digits - 1);
}

/* Parse `len` bytes as a duration, such as 90m, 1h30m or 3 hours. Returns 0 for any other text. */
static ms_t read_span(const char *text, size_t len)
{
    return len > 0 && is_letter(text[len - 1]) && strspn(text, "0123456789smhdw") == len
               ? query_span_ms(text)
               : read_span_in_words(text, len);
}

/* Parse "now", Grafana's "now-3h" or "3h ago" into the milliseconds before now. */
static bool read_ago(const char *text, ms_t *ret_ms)
{
    *ret_ms = 0;
    if (starts_with(text, "now-"))
        *ret_ms = read_span(text + strlen("now-"), strlen(text) - strlen("now-"));
    else if (ends_with(text, " ago"))
        *ret_ms = read_span(text, strlen(text) - strlen(" ago"));
    return *ret_ms > 0 || strcmp(text, "now") == 0;
}

static bool read_clock(const char *text, ms_t *ret_ms)
{
    const struct spreadsheet_cell cell = {.s = text, .len = strlen(text)};
    struct cell_time t;

    if (!cell_time(&cell, '.', MONTH_FIRST, &t) || t.kind != TIME_CLOCK || t.hourless ||
        t.seconds > 86400)
        return false;
    *ret_ms = (ms_t)(1000 * t.seconds);
    return true;
}

/* Parse 14:30, today 14:30, yesterday 14:30 or [last] Tuesday 14:30 as the latest such time. */
static bool read_recent(const char *text, ms_t local_now_ms, ms_t *ret_local_ms)
{
    static const char *const days[] = {"thursday", "friday",  "saturday", "sunday",
                                       "monday",   "tuesday", "wednesday"}; /* from 1970-01-01 */
    const ms_t today = local_now_ms / DAY_MS;
    const bool is_last = strncasecmp(text, "last ", strlen("last ")) == 0; /* so not today */
    ms_t clock_ms, days_ago = -1;
    size_t len;

    text += is_last ? strlen("last ") : 0;
    len = is_letter(*text) ? strcspn(text, " ,") : 0;
    if (!read_clock(text + len + strspn(text + len, " ,"), &clock_ms))
        return false;
    if (len == 0)
        days_ago = today * DAY_MS + clock_ms > local_now_ms;
    else if (len == strlen("today") && strncasecmp(text, "today", len) == 0)
        days_ago = 0;
    else if (len == strlen("yesterday") && strncasecmp(text, "yesterday", len) == 0)
        days_ago = 1;
    for (ms_t ago = 7; len >= 3 && ago >= is_last && ago <= today; ago--)
        if (strncasecmp(text, days[(today - ago) % 7], len) == 0 &&
            (today - ago) * DAY_MS + clock_ms <= local_now_ms)
            days_ago = ago;
    *ret_local_ms = (today - days_ago) * DAY_MS + clock_ms;
    return days_ago >= 0;
}

/* Check whether the text names a day without a time, such as "Tuesday" or "yesterday". */
static bool is_only_a_day(struct arena *arena, const char *text, ms_t local_now_ms)
{
    const char *midnight = arena_printf(arena, "%s 00:00", text);
    ms_t unused;

    return is_letter(*text) && midnight && read_recent(midnight, local_now_ms, &unused);
}

static const char *read_moment(struct arena *arena, const struct typed_date *side, ms_t now_ms,
                               ms_t *ret_ms)
{
    const ms_t local_now_ms = now_ms + zone_offset_ms(&side->zone, now_ms);
    ms_t ms;

    if (read_ago(side->text, &ms))
        *ret_ms = now_ms - ms;
    else if (read_recent(side->text, local_now_ms, &ms))
        *ret_ms = typed_date_to_utc(side, ms);
    else if (is_only_a_day(arena, side->text, local_now_ms))
        return "add the time of day, as in 'Tuesday 14:30'; a guess up to four hours too early "
               "will do, because the answer says when the service became worse";
    else
        return typed_date_read(arena, side, now_ms, EXAMPLES, ret_ms);
    return NULL;
}

/*
 * Parse the end of an incident into t->to_ms. The end may also be a duration, or a time of day,
 * which means the next such time from t->from_ms on. Returns NULL or an error message.
 */
static const char *read_end(struct arena *arena, const struct typed_date *side, ms_t now_ms,
                            struct incident_time *t)
{
    const char *span = side->text + (*side->text == '+');
    const ms_t span_ms = read_span(span, strlen(span));
    const ms_t local_ms = t->from_ms + zone_offset_ms(&side->zone, t->from_ms);
    ms_t clock_ms;

    if (span_ms > 0) {
        t->to_ms = t->from_ms + span_ms;
    } else if (read_clock(side->text, &clock_ms)) {
        clock_ms += local_ms - local_ms % DAY_MS;
        t->to_ms = typed_date_to_utc(side, clock_ms + (clock_ms < local_ms ? DAY_MS : 0));
    } else {
        return read_moment(arena, side, now_ms, &t->to_ms);
    }
    return NULL;
}

static bool has_am_or_pm(const char *text)
{
    const char *colon = strchr(text, ':');

    return colon && strpbrk(colon, "mM");
}

/* Could this time of day be on the 12-hour clock, with its AM or PM left out? */
static bool may_lack_am_or_pm(const char *text)
{
    const char *at = strchr(text, ':');
    long hour;

    while (at && at > text && is_digit(at[-1]))
        at--;
    hour = at ? strtol(at, NULL, 10) : 0;
    return hour >= 1 && hour <= 12 && !has_am_or_pm(text);
}

/* Check whether a missing AM or PM may have made the period twelve hours too long. 2:02..2:15 PM
 * may last 13 minutes, or twelve hours more. 11:50..12:10 PM has no shorter reading. */
static bool has_shorter_reading(const char *from, const char *to, const struct incident_time *t)
{
    return t->to_ms - t->from_ms > DAY_MS / 2 &&
           ((has_am_or_pm(from) && may_lack_am_or_pm(to)) ||
            (has_am_or_pm(to) && may_lack_am_or_pm(from)));
}

/*
 * Check whether the user seems to have swapped the incident's start and end, as in 14:50..14:30. An
 * end without a date may lie in the next day, unless swapping the times gives a shorter period.
 */
static bool may_be_swapped(const struct typed_date *to, const struct incident_time *t)
{
    const ms_t local_ms = t->from_ms + zone_offset_ms(&to->zone, t->from_ms);
    ms_t clock_ms;

    return read_clock(to->text, &clock_ms) && clock_ms < local_ms % DAY_MS &&
           local_ms % DAY_MS - clock_ms < DAY_MS / 2;
}

static void split_period(struct arena *arena, const char *text, struct typed_date *ret_from,
                         struct typed_date *ret_to)
{
    const char *sign = strstr(text, "..") ? ".." : " to ", *at = strstr(text, sign);
    const char *end = at ? at + strlen(sign) : "";

    *ret_from = typed_date_split(arena, text, at ? (size_t)(at - text) : strlen(text));
    *ret_to = typed_date_split(arena, end, strlen(end));
}

const char *incident_time_read(struct arena *arena, const char *text, ms_t now_ms,
                               struct incident_time *ret_time)
{
    struct incident_time t = {0};
    struct typed_date from, to;
    const char *wrong;

    if (strlen(text) > TYPED_DATE_MAX)
        return "that is too long for a time";
    split_period(arena, text, &from, &to);
    if (from.may_be_period)
        return "the dash may begin an end or a time zone; write a period with two dots, as in "
               "'14:30..14:50', and a zone as in '14:30 UTC-5'";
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
    if (has_shorter_reading(from.text, to.text, &t))
        return "only one of the times has AM or PM; add it to both, or use the 24-hour clock";
    if (may_be_swapped(&to, &t))
        return "the times may be swapped; put the earlier one first, or add the date of the end";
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
    const int minutes = abs((int)(zone->offset_ms / MINUTE_MS));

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
              (from_ms + zone->offset_ms) / DAY_MS !=
                  (to_ms + zone->offset_ms) / DAY_MS);
    add_zone(out, zone);
}
