/* The history of a typical service, for an audit without a server or a history file. */
#include <string.h>

#include "engine/num.h"
#include "sim/models/synthetic.h"
#include "tools/audit/history/past_parts.h"
#include "tools/files/stated_service.h"

#define TYPICAL_RPS_MAX 1e6

int past_make_typical(struct past *p, struct arena *arena)
{
    const char *rps = args_get(p->args, "rps", NULL);
    struct service_traits t = service_typical();

    stated_service_of_config(p->args, &p->stated);
    t.rps = p->stated.rps_from ? p->stated.rps : t.rps;
    t.scrape_ms = healthy_scrape_ms(&p->stated);
    if (rps && (!num_parse(rps, strlen(rps), &t.rps) || !(t.rps > 0 && t.rps <= TYPICAL_RPS_MAX)))
        return usage_error(p->args, "--rps=%s: must be a number above 0, up to 1000000", rps);
    if (rps) {
        p->stated.rps_from = "--rps";
        p->stated.rps_is_of_config = false;
    }
    p->stated.rps = t.rps;
    p->typical_text =
        arena_printf(arena,
                     "%g req/s, %g%% of the peak at night, %g%% errors, and about %g%% more in "
                     "%g%% of the minutes; p99 %g ms; scrape interval %ds",
                     t.rps, 100 * t.night, 100 * t.errors, 100 * t.stumble_errors,
                     100 * t.stumble_share, t.p99_ms, (int)(t.scrape_ms / 1000));
    if (!p->typical_text || service_history(&p->typical, &t, 1, past_days(p)) != 0)
        return past_fail(p, EXIT_WORLD, "out of memory");
    return 0;
}

/*
 * Mark a generated history's latency as not measured, so that it stops no good release. If the
 * latency of s->healthy was lowered to fit the Canary's bounds, scale the buckets down to match.
 */
static void assume_latency(const struct whatif_setup *s, struct history *h)
{
    const double factor = healthy_is_fitted(&s->healthy)
                              ? healthy_latency_ms(&s->healthy, 0.99) / LATENCY_ASSUMED_P99_MS
                              : 1;

    h->latency_is_assumed = true;
    for (uint32_t b = 0; b < h->bound_count; b++)
        h->bounds_ms[b] *= factor;
}

/*
 * Estimate each slot's mean latency from its buckets, and scale these means so that the overall
 * mean is `mean_ms`. Returns 0 or -ENOMEM.
 */
static int add_measured_mean(struct history *h, double mean_ms)
{
    const double of_buckets_ms = history_mean_ms(h, 0, h->count);
    const int rc = mean_ms > 0 && of_buckets_ms > 0 ? history_add_means(h) : 0;

    for (uint32_t i = 0; h->has_means && i < h->count; i++)
        history_set_mean(h, i, history_mean_ms(h, i, i + 1) * mean_ms / of_buckets_ms);
    return rc;
}

bool past_use_typical(const struct past *p, struct whatif_setup *s)
{
    const struct healthy_service *known = &s->healthy;
    struct history *h = arena_alloc(s->arena, sizeof *h);
    struct service_traits t = service_typical();
    const bool knows_rps = known->rps_from && !known->rps_is_of_config && !args_has(p->args, "rps");
    const bool knows_latency = known->is_measured && healthy_latency_ms(known, 0.5) > 0;

    if (!h)
        return false;
    *h = p->typical;
    s->is_typical = true;
    if (knows_rps || knows_latency) {
        t.rps = known->rps < TYPICAL_RPS_MAX ? known->rps : TYPICAL_RPS_MAX;
        t.scrape_ms = p->typical.scrape_ms;
        t.median_ms = knows_latency ? healthy_latency_ms(known, 0.5) : t.median_ms;
        t.p99_ms = knows_latency ? healthy_latency_ms(known, 0.99) : t.p99_ms;
        t.stumble_slowdown = 1; /* nobody has measured slow minutes */
        if (service_history(&s->history, &t, 1, past_days(p)) != 0 ||
            add_measured_mean(&s->history, known->latency.mean_ms) != 0)
            return false;
        *h = s->history;
        whatif_note_healthy(&s->plan.notes, s->arena, known, NULL);
    }
    if (!knows_latency)
        assume_latency(s, h);
    whatif_use_history(s, h, "");
    return true;
}
