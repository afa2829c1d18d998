#include "tools/init/means.h"

#include <stdlib.h>

#include "engine/real.h"
#include "sim/stat.h"
#include "tools/init/counters.h"

/*
 * A sum does not tell how much single requests differ. Their standard deviation is assumed to be
 * twice their mean, as it is if the 99th percentile is about 19 times the median.
 */
#define SPREAD 2.0
#define SLOT_MS 300000

/* The mean of so many requests is taken as log-normal. This is the deviation of its logarithm. */
static double deviation_of(double requests)
{
    return stat_sqrt(real_log1p(SPREAD * SPREAD / (requests > 1 ? requests : 1)));
}

double means_exceed(double mean_ms, double requests, double bound_ms)
{
    const double deviation = deviation_of(requests);

    if (mean_ms <= 0)
        return 0;
    return real_normal_cdf(real_log(mean_ms / bound_ms) / deviation - deviation / 2);
}

static void ask_slots(struct search *s, const struct requests *r, const char *suffix,
                      double *ret_values)
{
    const struct metric_range range = prometheus_last(s->server, MEANS_SLOTS, SLOT_MS);
    struct arena *arena = s->app->all->arena, *scratch = arena_new(0);
    const char *query =
        arena_printf(arena, "sum(increase(%s[{{ interval }}]))",
                     prometheus_selector(arena, r->duration, suffix, r->duration_matchers));

    /* If the days are too much for the server, today's mean must do. */
    prometheus_values(cJSON_GetArrayItem(search_try_range(s, scratch, query, &range), 0), &range,
                      ret_values);
    arena_free(scratch);
}

void means_ask(struct search *s, const struct requests *trial, double today_ms,
               struct means *ret_means)
{
    double sums[MEANS_SLOTS], counts[MEANS_SLOTS], sorted[MEANS_SLOTS], usual_ms = today_ms;
    struct means *m = ret_means;

    ask_slots(s, trial, "_sum", sums);
    ask_slots(s, trial, "_count", counts);
    m->count = 0;
    for (size_t i = 0; i < MEANS_SLOTS; i++) {
        if (counts[i] <= 0 || sums[i] < 0)
            continue;
        sorted[m->count] = sums[i] / counts[i] * (trial->in_seconds ? 1000 : 1);
        m->slots_ms[m->count] = sorted[m->count] * real_exp(-2 * deviation_of(counts[i]));
        m->count++;
    }
    qsort(sorted, m->count, sizeof *sorted, traffic_by_size);
    if (m->count > 0)
        usual_ms = sorted[m->count / 2];
    else
        m->slots_ms[m->count++] = today_ms;
    m->low_ms = usual_ms < today_ms ? usual_ms : today_ms;
    m->high_ms = usual_ms > today_ms ? usual_ms : today_ms;
    for (size_t i = 0; i < m->count; i++)
        m->slots_ms[i] = m->slots_ms[i] > m->high_ms ? m->slots_ms[i] : m->high_ms;
}

double means_bound_from(double ms)
{
    static const double tenths[] = {10, 12, 15, 18, 20, 22, 25, 30, 35, 40, 45, 50, 60, 70, 80, 90};
    const size_t count = sizeof tenths / sizeof *tenths;
    double unit = DURATION_MIN_MS / 10;
    size_t i = 0;

    while (tenths[i] * unit < ms) {
        i = (i + 1) % count;
        unit *= i == 0 ? 10 : 1;
    }
    return tenths[i] * unit;
}
