#include "tools/audit/incident/deploy_list.h"

#include "adapters/base/json_build.h"
#include "engine/least.h"
#include "tools/audit/incident/incident.h"

/* ---- deploys and reverts ---- */

/*
 * Check whether only older versions took over from `span`. A stuck rollout's pods may go before
 * those of the next deploy have started, so a newer version may come a little later.
 */
static bool is_reverted(const struct pod_spans *spans, const struct pod_span *span)
{
    const struct pod_span *end = spans->items + spans->count;
    ms_t next_ms = MS_NEVER;

    for (const struct pod_span *s = spans->items; s < end; s++)
        if (s->until_ms > span->until_ms + POD_SPAN_BLUR_MS)
            next_ms = least(next_ms, most(s->from_ms, span->until_ms));
    if (next_ms == MS_NEVER)
        return false;
    for (const struct pod_span *s = spans->items; s < end; s++)
        if (s->until_ms > span->until_ms && s->from_ms <= next_ms + DEPLOY_START_MS &&
            pod_spans_born_ms(spans, s) > pod_spans_born_ms(spans, span))
            return false;
    return true;
}

void deploy_list_find(struct arena *arena, struct pod_spans *spans, struct deploy_list *list)
{
    const struct pod_spans joined = pod_spans_join(arena, spans);

    if (joined.count == 0)
        return;
    list->items = or_abort(arena_alloc(arena, joined.count * sizeof *list->items));
    for (const struct pod_span *s = joined.items; s < joined.items + joined.count; s++)
        if (pod_spans_is_deploy(&joined, s))
            list->items[list->count++] =
                (struct listed_deploy){.pods = *s, .is_reverted = is_reverted(&joined, s)};
}

/* ---- which are replayed ---- */

/*
 * Check whether `slots` have a much higher mean or 99th percentile than `usual`. The share of one
 * bucket doubles at many a daily peak.
 */
static bool is_much_slower(const struct history *h, struct slots slots, struct slots usual)
{
    const struct incident x = {.quantile = 0.99};

    return incident_period_is_worse(h, slots, h, usual) ||
           incident_measure(&x, h, slots).latency_ms >
               SLOWER_MEAN * incident_measure(&x, h, usual).latency_ms;
}

/* Return the slots of `h` between two times, as far as it has them. */
static struct slots slots_between(const struct history *h, ms_t from_ms, ms_t until_ms)
{
    const int64_t first = most(0, least(h->count, (from_ms - h->start_ms) / h->step_ms));
    const int64_t end = most(first, least(h->count, (until_ms - h->start_ms) / h->step_ms));

    return (struct slots){(uint32_t)first, (uint32_t)end};
}

static bool has_fault(const struct history *h, struct slots usual, struct slots in)
{
    bool is_slow;
    const struct slots worst = incident_period_clearest(h, usual, in, &is_slow);

    return worst.first < worst.end && (!is_slow || is_much_slower(h, worst, usual));
}

/*
 * Check whether the service was clearly worse in a deploy's first hours than the day before. The
 * minutes that it shares with a failing predecessor, or with its successor, belong to those.
 */
static bool shows_fault(const struct deploy_list *list, size_t index, const struct history *h)
{
    const struct pod_span *pods = &list->items[index].pods;
    const ms_t from_ms = pods->from_ms;
    const ms_t next_ms = index + 1 < list->count ? list->items[index + 1].pods.from_ms : MS_NEVER;
    const ms_t until_ms = least(least(pods->until_ms, next_ms), from_ms + INCIDENT_AFTER_MS);
    const ms_t shared_ms =
        index > 0 ? list->items[index - 1].pods.until_ms + POD_SPAN_BLUR_MS : from_ms;
    const ms_t alone_ms = most(from_ms, least(shared_ms, from_ms + DEPLOY_SLOW_START_MS));
    const struct slots usual = slots_between(h, from_ms - DAY_MS, from_ms);

    return has_fault(h, usual, slots_between(h, from_ms, until_ms)) &&
           (has_fault(h, usual, slots_between(h, alone_ms, until_ms)) ||
            !has_fault(h, usual, slots_between(h, from_ms - DEPLOY_START_MS, from_ms)));
}

bool deploy_list_wants_replay(const struct deploy_list *list, size_t index,
                              const struct history *service)
{
    const struct listed_deploy *d = &list->items[index];

    return index + NEWEST_DEPLOYS >= list->count || d->is_reverted || d->pods.is_idle ||
           shows_fault(list, index, service);
}
