/* When a release with windows may start. */
#include "tools/scenario/output/explain.h"
#include "engine/calendar.h"
#include "engine/pace.h"

#define FIRST_MONDAY_MS (4 * DAY_MS)

static void add_local_time(struct strbuf *out, const struct calendar *c, ms_t at_ms)
{
    char bytes[16];
    struct text t;

    text_init(&t, bytes, sizeof bytes);
    calendar_add_time(&t, c, at_ms);
    strbuf_adds(out, bytes);
}

/*
 * Append the periods in which a release may start, as in "Mon 09:00 to Mon 15:30, ...". They are
 * those of a week in which the clock is not changed.
 */
static void add_starts(struct strbuf *out, const struct spec *spec)
{
    struct calendar week = *spec->calendar;
    ms_t length_ms = pace_release_ms(spec), first_ms, start_ms;

    week.zone = (struct zone){0};
    first_ms = calendar_closes(&week, FIRST_MONDAY_MS - 1);
    start_ms = calendar_next_start(&week, first_ms, length_ms);
    if (start_ms == MS_NEVER) {
        strbuf_adds(out, first_ms == MS_NEVER ? "at any time" : "never");
        return;
    }
    for (const char *comma = ""; start_ms < first_ms + WEEK_MS; comma = ", ") {
        ms_t closes_ms = calendar_closes(&week, start_ms);

        strbuf_adds(out, comma);
        add_local_time(out, &week, start_ms);
        strbuf_adds(out, " to ");
        add_local_time(out, &week, closes_ms - length_ms);
        start_ms = calendar_next_start(&week, closes_ms, length_ms);
    }
}

void explain_window(struct strbuf *out, const struct spec *spec)
{
    strbuf_addf(out, "a release waits until it can finish inside its window (%s)\nit may start: ",
                spec->calendar->zone.name);
    add_starts(out, spec);
    strbuf_addc(out, '\n');
}

void explain_window_json(struct strbuf *out, const struct spec *spec)
{
    strbuf_addf(out, "\"window\":{\"timeZone\":\"%s\",\"mayStart\":\"", spec->calendar->zone.name);
    add_starts(out, spec);
    strbuf_adds(out, "\"},");
}
