#include "tools/whatif/lost_hours.h"

#include "adapters/base/time.h"
#include "tools/scenario/service/saved_week.h"

#define MOST 0.7 /* of the losses must lie in the periods that are named */

enum { HOURS_MAX = WEEK_DAYS_MAX * 24 + 2, PERIODS_MAX = 3 };

/* The hours [first, end). */
struct period {
    int first, end;
};

struct periods {
    struct period items[PERIODS_MAX];
    int count, hours;
};

void lost_hours_name_period(struct strbuf *out, const struct history *h)
{
    const int hours = (int)((h->count * h->step_ms + HOUR_MS / 2) / HOUR_MS);
    const int days = (hours + 12) / 24;

    if (days == 7)
        strbuf_adds(out, "the saved week");
    else if (hours >= 48)
        strbuf_addf(out, "the saved %d days", days);
    else if (hours > 1)
        strbuf_addf(out, "the saved %d hours", hours);
    else
        strbuf_adds(out, "the saved hour");
}

/*
 * Add `weight` times each hour's share of all releases that start in it and are lost to `losses`.
 */
static void count_losses(const struct history *h, struct release_ends ends, double weight,
                         double *losses)
{
    for (uint64_t i = 0; i < ends.count; i++)
        if (!ends.items[i].promoted)
            losses[(h->start_ms % HOUR_MS + ends.items[i].slot * h->step_ms) / HOUR_MS] +=
                weight / (double)ends.count;
}

static int worst_hour(const double *losses, int count)
{
    int worst = 0;

    for (int hour = 1; hour < count; hour++)
        worst = losses[hour] > losses[worst] ? hour : worst;
    return worst;
}

/*
 * Find the periods whose hours lose at least a third as much as the worst hour, and join those that
 * are an hour apart. Returns false if they are too many, or do not have most of the losses.
 */
static bool find_periods(const double *losses, int count, struct periods *ret_periods)
{
    const double least = losses[worst_hour(losses, count)] / 3;
    struct periods found = {0};
    double within = 0, all = 0;

    for (int hour = 0; hour < count; hour++) {
        all += losses[hour];
        if (losses[hour] < least)
            continue;
        if (found.count == 0 || hour > found.items[found.count - 1].end + 1) {
            if (found.count == PERIODS_MAX)
                return false;
            found.items[found.count++].first = hour;
        }
        found.items[found.count - 1].end = hour + 1;
    }
    for (int i = 0; i < found.count; i++)
        for (int hour = found.items[i].first; hour < found.items[i].end; hour++) {
            within += losses[hour];
            found.hours++;
        }
    *ret_periods = found;
    return within >= MOST * all;
}

static const char *separator(int index, int count)
{
    return index == 0 ? ", mostly" : index + 1 < count ? "," : " and";
}

/* Name the periods by their dates. `first_ms` is the time of hour 0. */
static void say_dates(struct strbuf *out, const struct periods *p, ms_t first_ms)
{
    for (int i = 0; i < p->count; i++) {
        char from[KUBE_TIME_MAX], to[KUBE_TIME_MAX];

        kube_time_format(from, first_ms + p->items[i].first * HOUR_MS);
        kube_time_format(to, first_ms + p->items[i].end * HOUR_MS);
        strbuf_addf(out, "%s from %.10s %.5s to ", separator(i, p->count), from, from + 11);
        if (p->items[i].end - p->items[i].first >= 24)
            strbuf_addf(out, "%.10s ", to);
        strbuf_addf(out, "%.5s", to + 11);
    }
    strbuf_adds(out, " UTC");
}

/* Name the hours of the day that lose the most. `first_hour` is the time of day of hour 0. */
static void say_times_of_day(struct strbuf *out, const double *losses, int first_hour)
{
    double by_clock[24] = {0}, from_best[24];
    struct periods p;
    int best = 0;

    for (int hour = 0; hour < HOURS_MAX; hour++)
        by_clock[(first_hour + hour) % 24] += losses[hour];
    for (int hour = 1; hour < 24; hour++)
        best = by_clock[hour] < by_clock[best] ? hour : best;
    for (int hour = 0; hour < 24; hour++) /* so that midnight cuts no period */
        from_best[hour] = by_clock[(best + hour) % 24];
    if (!find_periods(from_best, 24, &p) || p.hours > (p.count > 1 ? 18 : 21)) {
        strbuf_adds(out, ", at all hours of the day");
        return;
    }
    for (int i = 0; i < p.count; i++)
        strbuf_addf(out, "%s from %02d:00 to %02d:00", separator(i, p.count),
                    (best + p.items[i].first) % 24, (best + p.items[i].end - 1) % 24 + 1);
    strbuf_adds(out, " UTC");
}

void lost_hours_say(struct strbuf *out, const struct history *h, struct release_ends before,
                    struct release_ends after)
{
    const ms_t first_ms = h->start_ms - h->start_ms % HOUR_MS;
    double losses[HOURS_MAX] = {0};
    struct periods p;

    count_losses(h, after, 1, losses);
    count_losses(h, before, -1, losses);
    for (int hour = 0; hour < HOURS_MAX; hour++)
        losses[hour] = losses[hour] > 1e-9 ? losses[hour] : 0;
    if (losses[worst_hour(losses, HOURS_MAX)] <= 0)
        return;
    if (find_periods(losses, HOURS_MAX, &p) && p.hours * HOUR_MS < h->count * h->step_ms * 9 / 10)
        say_dates(out, &p, first_ms);
    else
        say_times_of_day(out, losses, (int)(first_ms / HOUR_MS % 24));
}

int lost_hours_metric(struct release_ends ends)
{
    uint64_t counts[POLICY_METRICS_MAX] = {0};
    int worst = 0;

    for (uint64_t i = 0; i < ends.count; i++)
        if (ends.items[i].rolled_back && ends.items[i].metric >= 0)
            counts[ends.items[i].metric]++;
    for (int i = 1; i < POLICY_METRICS_MAX; i++)
        worst = counts[i] > counts[worst] ? i : worst;
    return counts[worst] > 0 ? worst : -1;
}

double lost_hours_last_day(const struct history *h, struct release_ends ends)
{
    uint32_t last = 0, runs = 0, rolled_back = 0;

    for (uint64_t i = 0; i < ends.count; i++)
        last = ends.items[i].slot > last ? ends.items[i].slot : last;
    for (uint64_t i = 0; i < ends.count; i++)
        if ((last - ends.items[i].slot) * h->step_ms < 24 * HOUR_MS) {
            runs++;
            rolled_back += ends.items[i].rolled_back;
        }
    return runs > 0 ? (double)rolled_back / runs : 0;
}
