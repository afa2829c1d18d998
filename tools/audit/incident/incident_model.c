/* The recorded requests of an incident, as the `model` of a scenario. */
#include <math.h>
#include <string.h>

#include "engine/duration.h"
#include "engine/least.h"
#include "sim/metric.h"
#include "tools/audit/incident/incident_save.h"

#define ALL 100000         /* percentiles count in thousandths of a percent */
#define POD_START_MS 10000 /* the default of world.startup */
#define SLOWER 1.1         /* a latency that grows by less has not changed */

/*
 * Append a number without an exponent. Use as many decimals as three significant digits need, but
 * at most four.
 */
static void add_decimal(struct strbuf *out, double value)
{
    int64_t unit = 1;

    while (value * (double)unit < 100 && unit < 10000)
        unit *= 10;
    strbuf_addf(out, "%.12g", (double)(int64_t)(value * (double)unit + 0.5) / (double)unit);
}

static void add_errors(struct strbuf *out, double share)
{
    strbuf_adds(out, "errors: ");
    add_decimal(out, isnan(share) ? 0 : 100 * share);
    strbuf_addc(out, '%');
}

/* ---- latency ---- */

struct percentiles {
    uint32_t count;
    struct percentile {
        int64_t share; /* of ALL */
        double ms;
    } items[HISTORY_BOUNDS_MAX];
};

static int64_t share_within(const struct history *h, struct slots slots, uint32_t bound)
{
    const double timed = (double)incident_period_sum(h, slots, HISTORY_TIMED);
    const double slower = (double)incident_period_sum(h, slots, HISTORY_SLOWER + bound);

    return (int64_t)(ALL * (1 - slower / timed) + 0.5);
}

/*
 * List a percentile for each bound of a bucket that has requests. Equal shares are raised a little,
 * because a scenario's percentiles must all differ.
 */
static void list_percentiles(const struct history *h, struct slots slots, struct percentiles *p)
{
    int64_t below = 0, written = 0;

    for (uint32_t b = 0; b < h->bound_count && written < ALL; b++) {
        const int64_t share = share_within(h, slots, b);
        const int64_t above = b + 1 < h->bound_count ? share_within(h, slots, b + 1) : ALL;

        if (below < above) {
            written = most(share, written + 1);
            p->items[p->count++] = (struct percentile){written, h->bounds_ms[b]};
        }
        below = share;
    }
}

/* Drop the percentile around which the share of slower requests changes least. */
static void drop_percentile(struct percentiles *p)
{
    uint32_t chosen = 1;
    double least_change = 1;

    for (uint32_t i = 1; i + 1 < p->count; i++) {
        const int64_t below = p->items[i - 1].share;
        const double change = (double)(p->items[i + 1].share - below) / (double)(ALL - below);

        if (change < least_change) {
            least_change = change;
            chosen = i;
        }
    }
    p->count--;
    memmove(&p->items[chosen], &p->items[chosen + 1], (p->count - chosen) * sizeof *p->items);
}

static void add_latency(struct strbuf *out, const struct history *h, struct slots slots,
                        int divisor)
{
    struct percentiles p = {0};

    if (h->bound_count == 0 || incident_period_sum(h, slots, HISTORY_TIMED) == 0)
        return;
    list_percentiles(h, slots, &p);
    while (p.count > LATENCY_KNOTS_MAX - 2)
        drop_percentile(&p);
    strbuf_adds(out, "      latency: {");
    for (uint32_t i = 0; i < p.count; i++)
        strbuf_addf(out, "%sp%g: %.0fms", i > 0 ? ", " : "", 100.0 * (double)p.items[i].share / ALL,
                    p.items[i].ms / divisor);
    if (h->has_means) {
        const double mean_ms = history_mean_ms(h, slots.first, slots.end) / divisor;

        strbuf_adds(out, p.count > 0 ? ", mean: " : "mean: ");
        add_decimal(out, mean_ms > 0.001 ? mean_ms : 0.001);
        strbuf_adds(out, "ms");
    }
    strbuf_adds(out, divisor > 1 ? "}  # times the slowdown\n" : "}\n");
}

/* ---- the versions ---- */

void incident_add_healthy_model(struct strbuf *out, const struct saved_incident *saved)
{
    const struct incident *x = saved->x;
    const struct incident_figures f = incident_measure(x, x->usual, x->period.before);

    strbuf_adds(out, "model:\n  requests: ");
    add_decimal(out, 1000 * (double)x->before.requests / (double)x->before.data_ms);
    strbuf_adds(out, "  # a second, in the hour before\n");
    if (saved->setup->history.scrape_ms > 0)
        strbuf_addf(out, "  scrape: %s\n", duration_text(saved->setup->history.scrape_ms).text);
    strbuf_addf(out, "  versions:\n    default:  # the hour before%s\n      ",
                f.data_ms < x->before.data_ms ? ", without its bad minutes" : "");
    add_errors(out, f.errors);
    strbuf_adds(out, x->has_errors ? "\n" : "  # not recorded\n");
    add_latency(out, x->usual, x->period.before, 1);
}

/*
 * Choose a round factor by which `latency_ms` exceeds `usual_ms`, or 1 if it is hardly slower and
 * within `allowed_ms`. The factors divide the usual bucket bounds without a remainder.
 */
static int factor_between(double usual_ms, double latency_ms, double allowed_ms)
{
    static const int factors[] = {2, 5, 10, 25, 50, 100, 250, 1000};
    size_t i = 0;

    if (!(latency_ms > SLOWER * usual_ms || latency_ms > allowed_ms))
        return 1;
    while (i + 1 < sizeof factors / sizeof *factors && latency_ms > factors[i] * usual_ms)
        i++;
    return factors[i];
}

/*
 * Choose the factor by which the scenario's bad version slows down when its fault begins. The field
 * `onset` can only multiply the latency, so the version starts with the incident's latency divided
 * by this factor, which makes it healthy.
 */
static int choose_slowdown(const struct incident *x, const struct incident_figures *f)
{
    const struct incident_figures usual = incident_measure(x, x->usual, x->period.before);

    return (int)most(factor_between(usual.latency_ms, f->latency_ms, x->allowed_latency_ms),
                     factor_between(usual.mean_ms, f->mean_ms, x->allowed_mean_ms));
}

static bool breaks_a_bound(const struct incident *x, uint32_t slot)
{
    const struct incident_figures f =
        incident_measure(x, x->history, (struct slots){slot, slot + 1});

    return incident_breaks_a_bound(x, &f);
}

/*
 * Return the slots of the fault. With saved->skips_mild_start, they begin when the version first
 * breaks a bound for as long as a rollback takes, if it ever does.
 */
static struct slots find_fault(const struct saved_incident *saved)
{
    const struct incident *x = saved->x;
    const struct analysis_spec *a = &saved->setup->source.canary.spec.analysis;
    const struct slots worse = incident_period_worse(x->history, &x->period);
    uint32_t first = worse.first;

    for (uint32_t i = worse.first; saved->skips_mild_start && i < worse.end; i++) {
        if (!breaks_a_bound(x, i))
            first = i + 1;
        else if ((i + 1 - first) * x->history->step_ms >= a->threshold * a->interval_ms)
            return (struct slots){first, worse.end};
    }
    return worse;
}

void incident_add_bad_version(struct strbuf *out, const struct saved_incident *saved)
{
    const struct incident *x = saved->x;
    const struct spec *spec = &saved->setup->source.canary.spec;
    const struct slots worse = find_fault(saved);
    const struct incident_figures f = incident_measure(x, x->history, worse);
    const ms_t healthy_ms = (worse.first - x->period.during.first) * x->history->step_ms;
    /* An onset counts from the start of the pods, and the replay from their first request. */
    const ms_t idle_ms = spec->in_place ? POD_START_MS : spec->analysis.interval_ms;
    const int slowdown = healthy_ms > 0 ? choose_slowdown(x, &f) : 1;

    strbuf_adds(out, "    v2:  # the incident\n      ");
    if (healthy_ms > 0)
        strbuf_addf(out, "onset: {after: %s, ", duration_text(idle_ms + healthy_ms).text);
    add_errors(out, f.errors);
    if (slowdown > 1)
        strbuf_addf(out, ", slowdown: %d", slowdown);
    if (healthy_ms > 0)
        strbuf_addf(out, "}  # %s after its first request", duration_text(healthy_ms).text);
    strbuf_addc(out, '\n');
    add_latency(out, x->history, worse, slowdown);
}
