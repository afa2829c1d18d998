#include "tools/init/series/pod_spans.h"

#include <stdlib.h>
#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/base/words.h"
#include "adapters/metrics/pod_names.h"
#include "engine/least.h"
#include "sim/array.h"

#define PREFIX_LABEL "coalmine_pod_prefix"
#define PAUSE_MS (10 * MINUTE_MS) /* pods that crash again and again are away for less long */

/* ---- when each ReplicaSet had series ---- */

const char *pod_spans_query(struct arena *arena, const char *selector, long long window_s,
                            const char *label, const char *target)
{
    return arena_printf(arena,
                        "count by (" PREFIX_LABEL ") (label_replace(count_over_time(%s[%llds]), "
                        "\"" PREFIX_LABEL "\", \"$1\", \"%s\", "
                        "\"(%s-(?:primary-)?" POD_ANY_HASH "-?)" POD_RANDOM_END "\"))",
                        selector, window_s, label, target);
}

const char *pod_spans_prefix_of(const cJSON *series)
{
    const char *prefix = json_text(json_get(series, "metric"), PREFIX_LABEL);

    return *prefix && !prefix[strspn(prefix, "abcdefghijklmnopqrstuvwxyz0123456789.-")] ? prefix
                                                                                        : NULL;
}

bool pod_spans_is_primary(const char *name, const char *target)
{
    return starts_with(name, target) && starts_with(name + strlen(target), "-primary-");
}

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

struct pod_spans pod_spans_join(struct arena *arena, struct pod_spans *spans)
{
    drop_releases(spans);
    if (spans->count == 0)
        return (struct pod_spans){};
    qsort(spans->items, spans->count, sizeof *spans->items, by_time);
    return join_gaps(arena, spans);
}

/* ---- deploys ---- */

ms_t pod_spans_born_ms(const struct pod_spans *spans, const struct pod_span *span)
{
    const struct pod_span *first = spans->items;

    while (!is_same_version(first, span))
        first++;
    return first->from_ms;
}

bool pod_spans_is_deploy(const struct pod_spans *spans, const struct pod_span *span)
{
    ms_t last_ms = 0;
    bool follows_own_workload = false;

    if (span->from_ms <= spans->items[0].from_ms + POD_SPAN_BLUR_MS)
        return false;
    for (const struct pod_span *s = spans->items; s < span; s++) {
        last_ms = most(last_ms, least(s->until_ms, span->from_ms));
        follows_own_workload = follows_own_workload || s->of_primary == span->of_primary;
    }
    for (const struct pod_span *s = spans->items; s < span; s++)
        if (s->until_ms >= last_ms && pod_spans_born_ms(spans, s) > pod_spans_born_ms(spans, span))
            return false;
    return follows_own_workload;
}
