/* coalmine.dev/window: "Mon-Thu 9-16; Fri 09:00-11:30 Europe/Berlin" */
#include <string.h>
#include <strings.h>

#include "adapters/manifest/annotations.h"
#include "adapters/manifest/zone.h"
#include "engine/num.h"

#define WINDOWS_MAX 70
#define EVERY_DAY 0x7fu
#define HINT                                                                                       \
    "write days, hours and a time zone, such as \"Mon-Thu 9-16; Fri 9-11:30 Europe/Berlin\""

struct window_reader {
    const struct annotation *a;
    struct calendar *calendar;
    struct weekly_window *windows;
};

/* 0 for "Mon", or -1. */
static int parse_day(const char *s)
{
    for (int day = 0; calendar_days[day]; day++)
        if (strncasecmp(s, calendar_days[day], 3) == 0)
            return day;
    return -1;
}

/* "Mon" or "Sun-Thu" as one bit for each day; 0 = it is neither. */
static unsigned parse_days(const char *word)
{
    bool range = strlen(word) == 7 && word[3] == '-';
    int first = parse_day(word), last = range ? parse_day(word + 4) : first;
    unsigned days = 0;

    if (first < 0 || last < 0 || (!range && strlen(word) != 3))
        return 0;
    for (int day = first; day != last; day = (day + 1) % 7)
        days |= 1u << day;
    return days | 1u << last;
}

/* "9" or "09:30", up to "24:00" */
static bool parse_clock(const char *s, size_t len, ms_t *ret_ms)
{
    size_t digits = strspn(s, "0123456789");
    int64_t hours, minutes = 0;

    if (digits > 2 || strspn(s, "0123456789:") != len || !num_parse_int(s, digits, &hours))
        return false;
    if (len != digits && (len != digits + 3 || !num_parse_int(s + digits + 1, 2, &minutes)))
        return false;
    *ret_ms = (hours * 60 + minutes) * CALENDAR_MINUTE_MS;
    return minutes < 60 && *ret_ms <= CALENDAR_DAY_MS;
}

/* Hours such as 22-6 end on the day after the one that is named. */
static bool add_hours(struct window_reader *r, unsigned days, const char *word)
{
    const char *dash = strchr(word, '-');
    ms_t from_ms, to_ms;

    if (!dash || !parse_clock(word, (size_t)(dash - word), &from_ms) ||
        !parse_clock(dash + 1, strlen(dash + 1), &to_ms) || from_ms == to_ms ||
        from_ms == CALENDAR_DAY_MS)
        return annotation_wrong(r->a, "write 9-16, 22:30-06:00 or 0-24",
                                "'%.60s' is not a range of hours", word);
    if (to_ms < from_ms)
        to_ms += CALENDAR_DAY_MS;
    for (unsigned day = 0; day < 7; day++) {
        if (!(days >> day & 1))
            continue;
        if (r->calendar->window_count == WINDOWS_MAX)
            return annotation_wrong(r->a, NULL, "a week may have %d windows at most", WINDOWS_MAX);
        r->windows[r->calendar->window_count++] =
            (struct weekly_window){day * CALENDAR_DAY_MS + from_ms, to_ms - from_ms};
    }
    return true;
}

static bool read_zone(struct window_reader *r, const char *word)
{
    struct arena *arena = r->a->reader->arena;
    const char *known = r->calendar->zone.name;

    if (known && strcmp(known, word) == 0)
        return true;
    if (zone_load(arena, word, &r->calendar->zone) == 0)
        return !known || annotation_wrong(r->a, "all windows of a Canary share one time zone",
                                          "both %s and %s are named", known, word);
    if (!strchr(word, '/'))
        return annotation_wrong(r->a, HINT, "'%.60s' is neither days (Mon to Sun) nor a time zone",
                                word);
    return annotation_wrong(r->a, "check its spelling, and that the package tzdata is installed",
                            "%.200s has no time zone '%.60s'", zone_folder(), word);
}

/* Days, then their hours. Days without hours are open all day, hours without days every day. */
static bool read_clause(struct window_reader *r, const char *rest)
{
    unsigned days = 0;
    bool has_hours = false, fine = true;
    const char *word;

    while (fine && (word = annotation_next(r->a, &rest, ", \t")) != NULL) {
        unsigned named = parse_days(word);

        if (named && has_hours && days == 0) {
            fine = annotation_wrong(r->a, HINT, "'%s' must stand before its hours", word);
        } else if (named) {
            days = has_hours ? named : days | named;
            has_hours = false;
        } else if (*word >= '0' && *word <= '9') {
            fine = add_hours(r, days ? days : EVERY_DAY, word);
            has_hours = true;
        } else {
            fine = read_zone(r, word);
        }
    }
    return fine && (has_hours || add_hours(r, days, "0-24"));
}

void annotation_read_window(const struct annotation *a, struct spec *s)
{
    struct arena *arena = a->reader->arena;
    struct window_reader r = {.a = a};
    const char *rest = a->text, *clause;
    bool fine = true;

    r.calendar = arena_alloc(arena, sizeof *r.calendar);
    r.windows = arena_take(arena, WINDOWS_MAX * sizeof *r.windows);
    if (!r.calendar || !r.windows)
        return;
    while ((clause = annotation_next(a, &rest, ";\n")) != NULL)
        fine = read_clause(&r, clause) && fine;
    if (fine && r.calendar->window_count == 0)
        fine = annotation_wrong(a, HINT, "no days and no hours are named");
    if (!r.calendar->zone.name)
        r.calendar->zone.name = "UTC";
    r.calendar->windows = r.windows;
    s->calendar = fine ? r.calendar : NULL;
}
