/* coalmine.dev/window: "Mon-Thu 9-16; Fri 09:00-11:30 Europe/Berlin" */
#include <string.h>
#include <strings.h>

#include "adapters/manifest/annotations.h"
#include "adapters/manifest/zone.h"
#include "adapters/manifest/spelling.h"

#define WINDOWS_MAX 70
#define EVERY_DAY 0x7fu
#define HINT                                                                                       \
    "write days, hours and a time zone, such as \"Mon-Thu 9-16; Fri 9-11:30 Europe/Berlin\""
#define LEGACY_HINT "old names such as CET and US/Eastern may need the package tzdata-legacy"

struct window_reader {
    const struct annotation *a;
    struct calendar *calendar;
    struct weekly_window *windows;
};

/* Parse "Mon", "Sun-Thu" or "Friday:" into one bit for each day. Returns 0 for other words. */
static unsigned parse_days(const char *word)
{
    const size_t len = strlen(word) - (word[strlen(word) - 1] == ':'), dash = strcspn(word, "-");
    int first = spelling_day(word, dash < len ? dash : len);
    int last = dash < len ? spelling_day(word + dash + 1, len - dash - 1) : first;
    unsigned days = 0;

    if (first < 0 || last < 0)
        return 0;
    for (int day = first; day != last; day = (day + 1) % 7)
        days |= 1u << day;
    return days | 1u << last;
}

/*
 * Add a release window with the hours in `word` to each day in the bit mask `days`. Hours like 22-6
 * end on the next day. Returns false after reporting an error.
 */
static bool add_hours(struct window_reader *r, unsigned days, const char *word)
{
    ms_t from_ms, to_ms;

    if (!spelling_hours(word, &from_ms, &to_ms) || from_ms == to_ms || from_ms == DAY_MS)
        return annotation_wrong(r->a, "write 9-16, 22:30-06:00 or 0-24",
                                "'%.60s' is not a range of hours", word);
    if (to_ms < from_ms)
        to_ms += DAY_MS;
    for (unsigned day = 0; day < 7; day++) {
        if (!(days >> day & 1))
            continue;
        if (r->calendar->window_count == WINDOWS_MAX)
            return annotation_wrong(r->a, NULL, "a week may have %d windows at most", WINDOWS_MAX);
        r->windows[r->calendar->window_count++] =
            (struct weekly_window){day * DAY_MS + from_ms, to_ms - from_ms};
    }
    return true;
}

/* Capitalise a zone's name: "europe/berlin" to "Europe/Berlin", or with `all`, "utc" to "UTC". */
static const char *with_capitals(struct arena *arena, const char *word, bool all)
{
    char *name = arena_strdup(arena, word);

    for (char *s = name; s && *s; s++) {
        bool capital = all || s == name || s[-1] == '/' || s[-1] == '_';

        if (capital && *s >= 'a' && *s <= 'z')
            *s = (char)(*s - 'a' + 'A');
        else if (!capital && *s >= 'A' && *s <= 'Z')
            *s = (char)(*s - 'A' + 'a');
    }
    return name ? name : word;
}

static bool read_zone(struct window_reader *r, const char *word)
{
    struct arena *arena = r->a->reader->arena;
    struct zone *zone = &r->calendar->zone;
    const char *known = zone->name;

    if (known && strcasecmp(known, word) == 0)
        return true;
    if (zone_load(arena, word, zone) == 0 ||
        zone_load(arena, with_capitals(arena, word, true), zone) == 0 ||
        zone_load(arena, with_capitals(arena, word, false), zone) == 0)
        return !known || annotation_wrong(r->a, "all windows of a Canary share one time zone",
                                          "both %s and %s are named", known, word);
    if (!strchr(word, '/'))
        return annotation_wrong(r->a, HINT "; " LEGACY_HINT,
                                "'%.60s' is neither days (Mon to Sun) nor a time zone", word);
    if (zone_load(arena, "Etc/GMT", &(struct zone){0}) != 0) /* every database has it */
        return annotation_wrong(r->a, "install the package tzdata, or name its folder in TZDIR",
                                "this system has no time-zone database in %.200s, so '%.60s' "
                                "cannot be read",
                                zone_folder(), word);
    return annotation_wrong(r->a, "check its spelling; " LEGACY_HINT,
                            "%.200s has no time zone '%.60s'", zone_folder(), word);
}

/*
 * Read one clause of coalmine.dev/window, such as "Mon-Thu 9-16 UTC". The zone is optional. Days
 * without hours allow releases all day, and hours without days apply to every day. Returns false
 * after reporting an error.
 */
static bool read_clause(struct window_reader *r, const char *rest)
{
    unsigned days = 0;
    bool has_hours = false, fine = true;
    const char *word;

    while (fine && (word = annotation_next(r->a, &rest, ", ()")) != NULL) {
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
    char *text = spelling_plain(arena, a->text);
    const char *rest = text, *clause;
    bool fine = true;

    r.calendar = arena_alloc(arena, sizeof *r.calendar);
    r.windows = arena_take(arena, WINDOWS_MAX * sizeof *r.windows);
    if (!text || !r.calendar || !r.windows)
        return;
    spelling_join_ranges(text);
    while ((clause = annotation_next(a, &rest, ";\n")) != NULL)
        fine = read_clause(&r, clause) && fine;
    if (fine && r.calendar->window_count == 0)
        fine = annotation_wrong(a, HINT, "no days and no hours are named");
    if (!r.calendar->zone.name)
        r.calendar->zone.name = "UTC";
    r.calendar->windows = r.windows;
    s->calendar = fine ? r.calendar : NULL;
}
