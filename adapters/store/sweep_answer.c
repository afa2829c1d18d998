#include "adapters/store/sweep_answer.h"

#include <math.h>
#include <stdio.h>

#define ROUNDING 1e-12 /* less than the share of one run */

const char *sweep_share_text(char *out, size_t cap, double share)
{
    double value = share * 100;

    if (value > 0 && value < 0.1)
        (void)snprintf(out, cap, "<0.1%%");
    else if (value > 99.9 && value < 100)
        (void)snprintf(out, cap, ">99.9%%");
    else
        (void)snprintf(out, cap, value >= 100 || value <= 0 ? "%.0f%%" : "%.1f%%", value);
    return out;
}

static double wrong_of(const struct sweep_point *p)
{
    const double right = round((p->bad ? p->rollback : p->promote) * p->runs);

    return p->runs > 0 ? (p->runs - right) / p->runs : 0; /* 1 - share would round differently */
}

/* Check whether `p` has more wrong verdicts, or as many at an error rate nearer to the bound. */
static bool is_worse(const struct sweep_point *p, const struct sweep_point *other)
{
    if (wrong_of(p) != wrong_of(other))
        return wrong_of(p) > wrong_of(other);
    return p->bad ? p->error_rate < other->error_rate : p->error_rate > other->error_rate;
}

/* Find the worst of the bad points, or of the healthy ones. NULL if there is none of that kind. */
static const struct sweep_point *worst_of(const struct sweep_point *points, size_t count, bool bad)
{
    const struct sweep_point *worst = NULL;

    for (const struct sweep_point *p = points; p < points + count; p++)
        if (p->bad == bad && (!worst || is_worse(p, worst)))
            worst = p;
    return worst;
}

static void add_conditions(struct strbuf *b, const struct sweep_point *p, bool has_rates)
{
    strbuf_adds(b, " (at ");
    if (has_rates && wrong_of(p) > 0)
        strbuf_addf(b, "%g req/s and ", p->rps);
    sweep_add_percent(b, p->error_rate);
    strbuf_adds(b, " errors)");
}

/* Append "8.5% of". A sample cannot show "none" or "all", so those become "0 of 4000". */
static void add_part(struct strbuf *b, const struct sweep_point *p, double share)
{
    char text[16];

    if (share > 0 && share < 1)
        strbuf_addf(b, "%s of", sweep_share_text(text, sizeof text, share));
    else
        strbuf_addf(b, "%.0f of %.0f", share * p->runs, p->runs);
}

void sweep_add_worst_case(struct strbuf *b, const struct sweep_point *points, size_t count)
{
    const struct sweep_point *healthy = worst_of(points, count, false);
    const struct sweep_point *bad = worst_of(points, count, true);
    const bool has_rates = count > 0 && points[0].rps != points[count - 1].rps;

    if (healthy) {
        const bool some_never_end = wrong_of(healthy) > healthy->rollback + ROUNDING;

        strbuf_adds(b, some_never_end ? "it rolls back or never finishes " : "it rolls back ");
        add_part(b, healthy, wrong_of(healthy));
        strbuf_adds(b, " healthy releases");
        add_conditions(b, healthy, has_rates);
    }
    if (bad) {
        strbuf_adds(b, healthy ? ", and stops " : "it stops ");
        add_part(b, bad, bad->rollback);
        strbuf_adds(b, " bad releases");
        add_conditions(b, bad, has_rates);
    }
    strbuf_addc(b, '.');
}

void sweep_add_tie(struct strbuf *b, const struct sweep_point *points, size_t count, size_t ties,
                   bool is_written)
{
    size_t rates = 0; /* the error rates repeat for each request rate */

    if (ties < 2)
        return;
    while (rates < count && points[rates].rps == points[0].rps)
        rates++;
    strbuf_addf(b, "%zu settings tie at ", ties);
    for (size_t i = 0; i < rates; i++) {
        if (i > 0)
            strbuf_adds(b, i + 1 < rates ? ", " : " and ");
        sweep_add_percent(b, points[i].error_rate);
    }
    strbuf_addf(b, " errors, so %s. Give --errors nearer to the bound to tell them apart.",
                is_written ? "your current one comes first" : "they keep the order of --set");
}
