/* Single requests of the users, for lives in which they are so few that a side may get none. */
#include "engine/least.h"
#include "sim/rng.h"
#include "testbed/story/watch.h"

enum { TRAFFIC_STREAM = 9 }; /* of the seed's randomness */

void traffic_note_share(const struct stage *s, struct watched *w)
{
    struct share_history *h = &w->shares;
    const int share = w->seen.users.share[SIDE_CANARY];

    if (share != (h->count > 0 ? h->changes[(h->count - 1) % SHARES_KEPT].share : 0))
        h->changes[h->count++ % SHARES_KEPT] = (struct share_change){stage_now(s), share};
}

static int share_at(const struct share_history *h, ms_t at_ms)
{
    for (size_t i = h->count; i > 0 && h->count - i < SHARES_KEPT; i--) {
        if (h->changes[(i - 1) % SHARES_KEPT].at_ms <= at_ms)
            return h->changes[(i - 1) % SHARES_KEPT].share;
    }
    return 0;
}

struct stretch {
    ms_t from_ms, to_ms;
};

/* Requests come at equal distances, and chance sends each to a side, by the share of its time. */
static int64_t requests_between(const struct stage *s, const struct watched *w,
                                enum story_side side, int64_t per_minute, struct stretch when)
{
    struct rng r = rng_init((uint64_t)s->story->seed, (uint32_t)(w - s->watched), TRAFFIC_STREAM);
    int64_t count = 0;

    for (int64_t n = when.to_ms * per_minute / 60000; n >= 0 && per_minute > 0; n--) {
        const ms_t at_ms = n * 60000 / per_minute;

        if (at_ms <= when.from_ms)
            break;
        r.next = (uint64_t)n;
        count +=
            rng_chance(&r, (uint32_t)share_at(&w->shares, at_ms) * 10000) == (side == SIDE_CANARY);
    }
    return count;
}

int64_t traffic_requests(const struct stage *s, const struct watched *w, enum story_side side,
                         ms_t window_ms)
{
    const ms_t from_ms = stage_now(s) - window_ms;
    int64_t count = side == SIDE_CANARY ? s->story->direct * window_ms / 60000 : 0;
    ms_t to_ms = stage_now(s);

    for (size_t i = s->past_count; i-- > 0 && to_ms > from_ms;) {
        const struct happened *h = &s->past[i];

        if (h->event->action != ACTION_TRAFFIC)
            continue;
        count += requests_between(s, w, side, h->event->traffic,
                                  (struct stretch){most(h->at_ms, from_ms), to_ms});
        to_ms = h->at_ms;
    }
    return count +
           requests_between(s, w, side, s->story->traffic, (struct stretch){from_ms, to_ms});
}
