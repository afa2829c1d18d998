#include "engine/calendar.h"

#include "engine/require.h"

/* Windows repeat every week. Search two weeks, because the clock may be changed in the first. */
#define SEARCH_MS (2 * WEEK_MS)
/* Later times could overflow, so no window is open after this. */
#define TIME_MAX_MS (MS_NEVER / 2)

const char *const calendar_days[] = {"Mon", "Tue", "Wed", "Thu", "Fri", "Sat", "Sun", NULL};

/* How many changes of the clock have happened by `at_ms`. */
static uint32_t changes_until(const struct zone *zone, ms_t at_ms)
{
    uint32_t low = 0, high = zone->change_count;

    while (low < high) {
        uint32_t middle = low + (high - low) / 2;

        if (zone->changes[middle].at_ms <= at_ms)
            low = middle + 1;
        else
            high = middle;
    }
    return low;
}

static ms_t offset_after(const struct zone *zone, uint32_t changes)
{
    REQUIRE(changes <= zone->change_count);
    return changes > 0 ? zone->changes[changes - 1].offset_ms : zone->first_offset_ms;
}

ms_t zone_offset_ms(const struct zone *zone, ms_t at_ms)
{
    return offset_after(zone, changes_until(zone, at_ms));
}

static ms_t within_week(ms_t ms)
{
    ms %= WEEK_MS;
    return ms < 0 ? ms + WEEK_MS : ms;
}

/* 1 January 1970 was a Thursday. */
static ms_t since_monday(ms_t at_ms, ms_t offset_ms)
{
    return within_week(within_week(at_ms) + offset_ms + 3 * DAY_MS);
}

/* Is a window open? The answer holds until a window opens or closes, or the clock is changed. */
static bool is_open(const struct calendar *c, ms_t at_ms, ms_t *ret_until_ms)
{
    uint32_t past = changes_until(&c->zone, at_ms);
    ms_t until_ms = past < c->zone.change_count ? c->zone.changes[past].at_ms : MS_NEVER;
    ms_t local_ms = since_monday(at_ms, offset_after(&c->zone, past));
    bool open = false;

    REQUIRE(at_ms <= TIME_MAX_MS + SEARCH_MS);
    for (uint32_t i = 0; i < c->window_count; i++) {
        ms_t since_ms = within_week(local_ms - c->windows[i].from_ms);
        bool inside = since_ms < c->windows[i].length_ms;
        ms_t edge_ms = at_ms - since_ms + (inside ? c->windows[i].length_ms : WEEK_MS);

        open = open || inside;
        until_ms = edge_ms < until_ms ? edge_ms : until_ms;
    }
    REQUIRE(until_ms > at_ms); /* or a search would never end */
    *ret_until_ms = until_ms;
    return open;
}

static ms_t first_moment(const struct calendar *c, ms_t from_ms, bool open)
{
    ms_t until_ms;

    if (from_ms > TIME_MAX_MS)
        return open ? MS_NEVER : from_ms;
    for (ms_t at_ms = from_ms; at_ms <= from_ms + SEARCH_MS; at_ms = until_ms)
        if (is_open(c, at_ms, &until_ms) == open)
            return at_ms;
    return MS_NEVER;
}

ms_t calendar_closes(const struct calendar *c, ms_t at_ms)
{
    return first_moment(c, at_ms, false);
}

ms_t calendar_next_start(const struct calendar *c, ms_t at_ms, ms_t length_ms)
{
    ms_t opens_ms = first_moment(c, at_ms, true);

    while (opens_ms != MS_NEVER && opens_ms - at_ms <= SEARCH_MS) {
        ms_t closes_ms = calendar_closes(c, opens_ms);

        if (closes_ms == MS_NEVER || closes_ms - opens_ms >= length_ms)
            return opens_ms;
        opens_ms = first_moment(c, closes_ms, true);
    }
    return MS_NEVER;
}

static void add_two_digits(struct text *t, char before, ms_t number)
{
    REQUIRE(0 <= number && number < 100);
    text_addc(t, before);
    text_add_int(t, number / 10);
    text_add_int(t, number % 10);
}

void calendar_add_time(struct text *t, const struct calendar *c, ms_t at_ms)
{
    ms_t local_ms = since_monday(at_ms, zone_offset_ms(&c->zone, at_ms));
    ms_t minutes = local_ms % DAY_MS / MINUTE_MS;

    REQUIRE(0 <= local_ms && local_ms < WEEK_MS);
    text_adds(t, calendar_days[local_ms / DAY_MS]);
    add_two_digits(t, ' ', minutes / 60);
    add_two_digits(t, ':', minutes % 60);
}
