/*
 * engine/calendar.h — the hours of the week in which releases may run, in one time zone.
 *
 * The zone's rules come as data (adapters/manifest/zone.h), so this is plain arithmetic. A window is
 * open whenever the local clock shows a time inside it. A change of the clock therefore makes the
 * window an hour shorter or longer.
 */
#ifndef COALMINE_ENGINE_CALENDAR_H
#define COALMINE_ENGINE_CALENDAR_H

#include "engine/text.h"

/* From `at_ms` on, the local clock is ahead of UTC by `offset_ms`. */
struct clock_change {
    ms_t at_ms, offset_ms;
};

struct zone {
    const char *name;
    ms_t first_offset_ms;               /* before the first change */
    const struct clock_change *changes; /* in order */
    uint32_t change_count;
};

/* Local time since Monday 00:00. Windows may overlap, and may reach into the next week. */
struct weekly_window {
    ms_t from_ms, length_ms;
};

struct calendar {
    struct zone zone;
    const struct weekly_window *windows;
    uint32_t window_count;
};

ms_t zone_offset_ms(const struct zone *zone, ms_t at_ms);
/* The first moment from `at_ms` on at which no window is open; MS_NEVER if one always is. */
ms_t calendar_closes(const struct calendar *c, ms_t at_ms);
/* The first moment from `at_ms` on after which windows stay open for `length_ms`; or MS_NEVER. */
ms_t calendar_next_start(const struct calendar *c, ms_t at_ms, ms_t length_ms);
/* What the local clock shows: "Mon 09:00". */
void calendar_add_time(struct text *t, const struct calendar *c, ms_t at_ms);
extern const char *const calendar_days[]; /* "Mon" to "Sun", then NULL */

#endif
