#include "sim/models/window.h"

#include "engine/calendar.h"
#include "engine/pace.h"
#include "sim/run.h"

struct releases {
    const struct spec *const *specs;
    uint32_t count;
    ms_t first_ms; /* a moment at which they may start; the week begins there */
};

ms_t window_common_start(const struct spec *const *specs, uint32_t count, ms_t at_ms)
{
    ms_t start_ms = at_ms;

    for (uint32_t i = 0, agreed = 0; agreed < count; i = (i + 1) % count) {
        const struct spec *s = specs[i];
        ms_t own_ms =
            s->calendar ? calendar_next_start(s->calendar, start_ms, pace_release_ms(s)) : start_ms;

        if (own_ms == MS_NEVER || own_ms - at_ms > 2 * WEEK_MS)
            return MS_NEVER;
        agreed = own_ms == start_ms ? agreed + 1 : 1;
        start_ms = own_ms;
    }
    return start_ms;
}

/* They may start at `at_ms`. The last moment until which that stays so, or MS_NEVER. */
static ms_t last_start(const struct releases *r, ms_t at_ms)
{
    ms_t last_ms = MS_NEVER;

    for (uint32_t i = 0; i < r->count; i++) {
        const struct spec *s = r->specs[i];
        ms_t closes_ms = s->calendar ? calendar_closes(s->calendar, at_ms) : MS_NEVER;

        if (closes_ms != MS_NEVER && closes_ms - pace_release_ms(s) < last_ms)
            last_ms = closes_ms - pace_release_ms(s);
    }
    return last_ms;
}

/* For how much of the week does a release wait longer than `wait_ms`? */
static ms_t time_waiting_longer(const struct releases *r, ms_t wait_ms)
{
    ms_t sum_ms = 0, start_ms = r->first_ms, last_ms;

    while ((last_ms = last_start(r, start_ms)) < r->first_ms + WEEK_MS) {
        start_ms = window_common_start(r->specs, r->count, last_ms + 1);
        if (start_ms == MS_NEVER)
            return WEEK_MS;
        sum_ms += start_ms - last_ms > wait_ms ? start_ms - last_ms - wait_ms : 0;
    }
    return sum_ms;
}

/* The wait, in whole seconds, that so many percent of the releases do not exceed. */
static ms_t wait_of_percent(const struct releases *r, int percent)
{
    ms_t low_s = 0, high_s = WEEK_MS / 1000;

    while (low_s < high_s) {
        ms_t middle_s = (low_s + high_s) / 2;

        if (time_waiting_longer(r, middle_s * 1000) * 100 <= WEEK_MS * (100 - percent))
            high_s = middle_s;
        else
            low_s = middle_s + 1;
    }
    return low_s * 1000;
}

struct window_wait window_wait_of(const struct spec *const *specs, uint32_t count)
{
    struct releases r = {specs, count, window_common_start(specs, count, SIM_EPOCH_MS)};
    struct window_wait w = {.never = r.first_ms == MS_NEVER, .share = 1};

    for (uint32_t i = 0; i < count; i++)
        w.known = w.known || specs[i]->calendar;
    if (!w.known || w.never)
        return w;
    w.share = (double)time_waiting_longer(&r, 0) / (double)WEEK_MS;
    w.median_ms = wait_of_percent(&r, 50);
    w.p90_ms = wait_of_percent(&r, 90);
    w.longest_ms = wait_of_percent(&r, 100);
    return w;
}
