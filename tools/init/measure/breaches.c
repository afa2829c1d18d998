/*
 * A bound is broken right now if the Canary's own check would fail, and a longer time shows that
 * this is no chance. A service with few requests needs an hour to show that.
 */
#include "tools/init/measure/breaches.h"

#include <errno.h>

#include "tools/init/measure/outage.h"

#define CHANCE_MOST 0.001
#define ROLLED_BACK "a version like it is rolled back"

struct trial {
    struct init_search search;
    struct requests requests;
    struct arena *arena;
    const char *window; /* of the Canary's checks */
};

/* Do the `count` requests of this span break the bound by more than chance explains? */
typedef bool proof_fn(struct trial *t, const char *span, double count, double bound);

static bool is_proven(struct trial *t, proof_fn *proof, double bound)
{
    static const char *const spans[] = {"5m", "1h"};
    const char *query = requests_counted(&t->requests, t->arena, t->requests.matchers);
    double count;

    for (size_t i = 0; i < sizeof spans / sizeof *spans; i++)
        if (search_value(&t->search, query, spans[i], &count) && count > 0 &&
            proof(t, spans[i], count, bound))
            return true;
    return false;
}

static bool has_too_many_errors(struct trial *t, const char *span, double count, double min)
{
    double percent;

    return search_value(&t->search, requests_success_query(&t->requests, t->arena), span,
                        &percent) &&
           recurrence_is_beyond_chance(count * (1 - percent / 100), count, 1 - min / 100);
}

static bool has_too_many_refusals(struct trial *t, const char *span, double count, double max)
{
    double percent;

    return search_value(&t->search, requests_refusal_query(&t->requests, t->arena), span,
                        &percent) &&
           recurrence_is_beyond_chance(count * percent / 100, count, max / 100);
}

static bool has_too_high_mean(struct trial *t, const char *span, double count, double max_ms)
{
    double ms;

    return search_value(&t->search, requests_duration_query(&t->requests, t->arena), span, &ms) &&
           ms > max_ms && means_exceed(max_ms, count, ms) < CHANCE_MOST;
}

/*
 * Check whether more of the `count` requests in the last `span` took over `max_ms` than the
 * Canary's percentile allows. To rule out chance, this queries a somewhat lower percentile.
 */
static bool has_too_many_slow(struct trial *t, const char *span, double count, double max_ms)
{
    const struct requests *r = &t->requests;
    const double slow = recurrence_most_by_chance(count, 1 - requests_percentile(r) / 100.0);
    const char *query =
        arena_printf(t->arena, "histogram_quantile(%.6f, sum by (le) (%s))", 1 - slow / count,
                     requests_over(r, t->arena, "increase",
                                   prometheus_selector(t->arena, r->duration,
                                                       r->duration_is_native ? "" : "_bucket",
                                                       r->duration_matchers),
                                   "{{ interval }}"));
    double value;

    return slow < count && search_value(&t->search, query, span, &value) &&
           value * (r->in_seconds ? 1000 : 1) > max_ms;
}

static const char *breach_of_errors(struct trial *t, int min)
{
    double percent;

    if (!search_value(&t->search, requests_success_query(&t->requests, t->arena), t->window,
                      &percent) ||
        percent >= min || !is_proven(t, has_too_many_errors, min))
        return NULL;
    return arena_printf(t->arena, "only %.1f%% of its requests succeed right now, so " ROLLED_BACK,
                        percent);
}

static const char *breach_of_latency(struct trial *t, double max_ms)
{
    const struct requests *r = &t->requests;
    double ms;

    if (max_ms <= 0 ||
        !search_value(&t->search, requests_duration_query(r, t->arena), t->window, &ms) ||
        ms <= max_ms || !is_proven(t, r->is_mean ? has_too_high_mean : has_too_many_slow, max_ms))
        return NULL;
    return arena_printf(
        t->arena, "its %s latency is %.0f ms right now, and the bound is %.0f ms, so " ROLLED_BACK,
        r->is_mean ? "mean" : arena_printf(t->arena, "P%d", requests_percentile(r)), ms, max_ms);
}

/*
 * Describe how the running version breaks the bound on 4xx, or return NULL. While the primary
 * breaks that bound, every new version passes the check.
 */
static const char *breach_of_refusals(struct trial *t, int max)
{
    double percent;

    if (max <= 0 ||
        !search_value(&t->search, requests_refusal_query(&t->requests, t->arena), t->window,
                      &percent) ||
        percent <= max || !is_proven(t, has_too_many_refusals, max))
        return NULL;
    return arena_printf(t->arena,
                        "%.0f%% of its requests get a 4xx right now, and the bound is %d%%, so that "
                        "check stops no version",
                        percent, max);
}

static const char *first_breach(struct trial *t, const struct app *app)
{
    const char *breach = breach_of_errors(t, app->analysis.success_min);

    if (breach == NULL)
        breach = breach_of_latency(t, app->judging.duration_max_ms);
    t->requests.is_mean = true; /* for the metric beside the percentile */
    if (breach == NULL)
        breach = breach_of_latency(t, app->analysis.mean_max_ms);
    return breach ? breach : breach_of_refusals(t, app->analysis.refused_max);
}

int breaches_ask(struct app *app, const struct app *baseline, const char **reterr)
{
    struct judging *j = &app->judging;
    struct trial t = {.search = {app, app->wishes->prometheus, j->ns, .gaps = j->gaps},
                      .requests = search_trial_of(&j->requests),
                      .arena = app->all->arena,
                      .window = j->window};

    if (!j->tried)
        return 0;
    j->breach = j->idle ? NULL : first_breach(&t, app);
    j->outage = baseline ? outage_ask(&t.search, baseline) : NULL;
    if (t.search.error == NULL)
        return 0;
    *reterr = t.search.error;
    return -EIO;
}
