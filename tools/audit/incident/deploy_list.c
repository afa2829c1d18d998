#include "tools/audit/incident/deploy_list.h"

#include <stdlib.h>
#include <string.h>

#include "adapters/base/json_build.h"
#include "engine/least.h"
#include "sim/array.h"
#include "tools/audit/incident/incident.h"

#define PAUSE_MS (10 * MINUTE_MS) /* pods that crash again and again are away for less long */
#define BLUR_MS (2 * MINUTE_MS)   /* pods are not all scraped at the same time */

static bool is_same_version(const struct pod_span *a, const struct pod_span *b)
{
    return strcmp(a->replica_set, b->replica_set) == 0;
}

/* Return the latest of the first `count` spans that has the version of `span`, or NULL. */
static struct pod_span *find_last(struct pod_span *items, size_t count, const struct pod_span *span)
{
    while (count-- > 0)
        if (is_same_version(&items[count], span))
            return &items[count];
    return NULL;
}

bool pod_spans_add(struct pod_spans *spans, struct pod_span seen)
{
    struct pod_span *last = find_last(spans->items, spans->count, &seen);

    if (last && seen.from_ms - last->until_ms < PAUSE_MS) {
        last->until_ms = most(last->until_ms, seen.until_ms);
        return true;
    }
    if (!RESERVE(spans->items, spans->capacity, spans->count + 1))
        return false;
    spans->items[spans->count++] = seen;
    return true;
}

/* ---- the times of the versions ---- */

static int by_time(const void *left, const void *right)
{
    const struct pod_span *a = left, *b = right;

    return a->from_ms != b->from_ms ? (a->from_ms > b->from_ms) - (a->from_ms < b->from_ms)
                                    : strcmp(a->replica_set, b->replica_set);
}

/* Drop the target's pods from the time when a primary took over. They are a Canary's releases. */
static void drop_releases(struct pod_spans *spans)
{
    ms_t primary_ms = MS_NEVER;
    size_t kept = 0;

    for (size_t i = 0; i < spans->count; i++)
        if (spans->items[i].of_primary)
            primary_ms = least(primary_ms, spans->items[i].from_ms);
    for (size_t i = 0; i < spans->count; i++) {
        struct pod_span span = spans->items[i];

        if (!span.of_primary)
            span.until_ms = least(span.until_ms, primary_ms);
        if (span.from_ms < span.until_ms)
            spans->items[kept++] = span;
    }
    spans->count = kept;
}

static bool ran_between(const struct pod_spans *spans, ms_t from_ms, ms_t until_ms)
{
    for (const struct pod_span *s = spans->items; s < spans->items + spans->count; s++)
        if (least(s->until_ms, until_ms) - most(s->from_ms, from_ms) >= PAUSE_MS)
            return true;
    return false;
}

/* Copy `spans`, joined across each gap in which no other version ran, as in an outage of scrapes.
 */
static struct pod_spans join_gaps(struct arena *arena, const struct pod_spans *spans)
{
    struct pod_spans joined = {
        .items = or_abort(arena_alloc(arena, spans->count * sizeof *spans->items))};

    for (const struct pod_span *s = spans->items; s < spans->items + spans->count; s++) {
        struct pod_span *last = find_last(joined.items, joined.count, s);

        if (last && !ran_between(spans, last->until_ms, s->from_ms))
            last->until_ms = s->until_ms;
        else
            joined.items[joined.count++] = *s;
    }
    return joined;
}

/* ---- deploys and reverts ---- */

/* Return when the span's ReplicaSet was first seen, which orders the versions by age. */
static ms_t born_ms(const struct pod_spans *spans, const struct pod_span *span)
{
    const struct pod_span *first = spans->items;

    while (!is_same_version(first, span))
        first++;
    return first->from_ms;
}

/* Check whether `span` took over from older versions of the same workload. */
static bool is_deploy(const struct pod_spans *spans, const struct pod_span *span)
{
    ms_t last_ms = 0;
    bool follows_own_workload = false;

    if (span->from_ms <= spans->items[0].from_ms + BLUR_MS)
        return false;
    for (const struct pod_span *s = spans->items; s < span; s++) {
        last_ms = most(last_ms, least(s->until_ms, span->from_ms));
        follows_own_workload = follows_own_workload || s->of_primary == span->of_primary;
    }
    for (const struct pod_span *s = spans->items; s < span; s++)
        if (s->until_ms >= last_ms && born_ms(spans, s) > born_ms(spans, span))
            return false;
    return follows_own_workload;
}

/*
 * Check whether only older versions took over from `span`. A stuck rollout's pods may go before
 * those of the next deploy have started, so a newer version may come a little later.
 */
static bool is_reverted(const struct pod_spans *spans, const struct pod_span *span)
{
    const struct pod_span *end = spans->items + spans->count;
    ms_t next_ms = MS_NEVER;

    for (const struct pod_span *s = spans->items; s < end; s++)
        if (s->until_ms > span->until_ms + BLUR_MS)
            next_ms = least(next_ms, most(s->from_ms, span->until_ms));
    if (next_ms == MS_NEVER)
        return false;
    for (const struct pod_span *s = spans->items; s < end; s++)
        if (s->until_ms > span->until_ms && s->from_ms <= next_ms + DEPLOY_START_MS &&
            born_ms(spans, s) > born_ms(spans, span))
            return false;
    return true;
}

void deploy_list_find(struct arena *arena, struct pod_spans *spans, struct deploy_list *list)
{
    struct pod_spans joined;

    drop_releases(spans);
    if (spans->count == 0)
        return;
    qsort(spans->items, spans->count, sizeof *spans->items, by_time);
    joined = join_gaps(arena, spans);
    list->items = or_abort(arena_alloc(arena, joined.count * sizeof *list->items));
    for (const struct pod_span *s = joined.items; s < joined.items + joined.count; s++)
        if (is_deploy(&joined, s))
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
    const ms_t shared_ms = index > 0 ? list->items[index - 1].pods.until_ms + BLUR_MS : from_ms;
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
