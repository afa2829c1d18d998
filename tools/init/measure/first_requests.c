#include "tools/init/measure/first_requests.h"

#include "adapters/base/words.h"
#include "adapters/metrics/queries/linkerd_probes.h"
#include "tools/init/series/first_samples.h"

#define SLOT "{{ interval }}"

static const char *sum_query(struct arena *arena, const struct requests *r, const char *selector)
{
    struct first_samples first = first_samples_of(arena, selector, RECURRENCE_SLOT_MS);

    if (r->selects_probes) {
        first.at_start = linkerd_without_probes(arena, first.at_start, r->matchers, SLOT);
        first.at_end = linkerd_without_probes(arena, first.at_end, r->matchers, SLOT);
    }
    return first_samples_sum(arena, first);
}

/* Return why the search `trial`, which began as a copy of `s`, lacks an answer or a part of it. */
static const char *refusal_in(const struct init_search *trial, const struct init_search *s)
{
    if (trial->error || trial->gaps.refusal)
        return or_default(trial->error, trial->gaps.refusal);
    return trial->gaps.range_max_ms != s->gaps.range_max_ms ? trial->gaps.range_refusal : NULL;
}

void first_requests_ask(struct init_search *s, const struct requests *r,
                        const struct metric_range *week, struct first_requests *ret_first)
{
    struct arena *arena = s->app->all->arena;
    const char *of_good = arena_printf(arena, "%s, %s", r->matchers, r->good);
    const char *all = prometheus_selector(arena, r->counter, "", r->matchers);
    const char *good = prometheus_selector(arena, r->counter, "", of_good);
    struct init_search trial = *s;
    double of_all[WEEK_SLOTS], succeeded[WEEK_SLOTS];
    bool is_known;

    *ret_first = (struct first_requests){0};
    if (r->is_native || s->error)
        return;
    trial.gaps.refusal = NULL;
    is_known =
        search_week(&trial, first_samples_if_plausible(arena, sum_query(arena, r, all), all, SLOT),
                    week, of_all) &&
        search_week(&trial, sum_query(arena, r, good), week, succeeded);
    s->gaps.first_refusal = refusal_in(&trial, s);
    if (!is_known)
        return;
    traffic_forget_refused(&trial, week, of_all);
    for (size_t i = 0; i < WEEK_SLOTS; i++) {
        const double successes = succeeded[i] > 0 ? succeeded[i] : 0;

        ret_first->all[i] = of_all[i] > 0 ? of_all[i] : 0;
        ret_first->failed[i] = of_all[i] > successes ? of_all[i] - successes : 0;
    }
}
