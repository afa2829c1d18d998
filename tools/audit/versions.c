/* Which version caused an incident, and which of its minutes are replayed. */
#include "tools/audit/versions.h"

#include <stdlib.h>

#include "engine/least.h"

#define NEAR_MS (60 * CALENDAR_MINUTE_MS) /* a deploy further from FROM is another one */
#define BLUR_MS (2 * CALENDAR_MINUTE_MS)  /* scrapes and chance move a beginning so far */
#define GONE_MS (3 * CALENDAR_MINUTE_MS)  /* a target without series has ended its release */
#define IDLE_MS (15 * CALENDAR_MINUTE_MS) /* so has one without requests; gateways keep series */

static void release(void *versions)
{
    struct recorded_versions *all = versions;

    for (uint32_t i = 0; i < all->count; i++)
        history_release(&all->items[i].history);
}

struct recorded_versions *versions_new(struct arena *arena)
{
    struct recorded_versions *all = arena_alloc(arena, sizeof *all);

    return all && arena_adopt(arena, all, release) ? all : NULL;
}

/* ---- which deploy ---- */

static bool has_requests(const struct history *h, uint32_t slot)
{
    return history_sum(h, slot, 1).requests > 0;
}

/* The next time in which it served. A ReplicaSet has only one, even if a revert brings it back. */
static struct slots next_served(const struct recorded_version *v, uint32_t from)
{
    const struct history *h = &v->history;
    struct slots served = {h->count, h->count};

    for (uint32_t i = from; i < h->count; i++) {
        if (!has_requests(h, i))
            continue;
        if (version_is_target(v) && served.first < i &&
            ((i - served.end) * h->step_ms >= IDLE_MS ||
             history_sum(h, served.end, i - served.end).gaps * h->step_ms >= GONE_MS))
            break;
        served = (struct slots){(uint32_t)least(served.first, i), i + 1};
    }
    return served;
}

static ms_t distance_ms(const struct deploy *d, const struct incident_period *p)
{
    return llabs((ms_t)d->served.first - p->during.first) * d->version->history.step_ms;
}

/* An older deploy counts only if there is an incident to explain. */
static bool is_near(const struct deploy *d, const struct incident_period *p)
{
    const bool is_seen = incident_period_is_seen(&d->version->history, p);

    return distance_ms(d, p) <=
           (is_seen && d->served.first < p->during.first ? INCIDENT_AGE_MS : NEAR_MS);
}

/* A version that came after the service had become worse is a revert or a fix. */
static bool came_in_time(const struct deploy *d, const struct incident_period *p)
{
    const ms_t began_ms = incident_slot_ms(&d->version->history, d->served.first);

    return d->served.first < p->during.end && is_near(d, p) &&
           (p->worse_ms == 0 || began_ms <= p->worse_ms + BLUR_MS);
}

static struct deploy next_deploy(const struct recorded_version *v, uint32_t from)
{
    struct deploy d = {.version = v, .served = next_served(v, from)};

    d.replay_first = d.served.first;
    d.next_first = next_served(v, d.served.end).first;
    return d;
}

/* The release of the target during which the primary got these pods; or else the pods. */
static struct deploy release_of(const struct recorded_versions *versions, struct deploy pods)
{
    const struct history *h = &pods.version->history;

    for (const struct recorded_version *v = versions->items; v < versions->items + versions->count;
         v++)
        for (struct deploy d = next_deploy(v, 0);
             version_is_target(v) && d.served.first <= pods.served.first;
             d = next_deploy(v, d.served.end))
            if (incident_slot_ms(h, pods.served.first) <=
                incident_slot_ms(h, d.served.end) + BLUR_MS)
                return d;
    return pods;
}

/*
 * A target that serves at FROM may have got a newer version, which its series do not show. So FROM
 * stays, unless the primary had the target's version by then, and was failing.
 */
static struct deploy trace_back(const struct recorded_versions *versions, struct deploy nearest,
                                const struct incident_period *p)
{
    const ms_t from_ms = incident_slot_ms(&nearest.version->history, p->during.first);
    const bool is_pods = !version_is_target(nearest.version);
    const bool pods_fail = is_pods && nearest.served.first <= p->during.first && p->worse_ms > 0 &&
                           p->worse_ms <= from_ms + BLUR_MS;
    struct deploy d = is_pods ? release_of(versions, nearest) : nearest;

    if (version_is_target(d.version) && d.served.end > p->during.first && !pods_fail)
        d.replay_first = (uint32_t)most(d.served.first, p->during.first);
    return d;
}

struct deploys versions_find_deploys(const struct recorded_versions *versions,
                                     const struct history *service,
                                     const struct incident_period *period)
{
    const bool is_seen = incident_period_is_seen(service, period);
    struct deploys found = {0};

    for (uint32_t i = 0; versions && i < versions->count; i++) {
        const struct recorded_version *v = &versions->items[i];

        for (struct deploy d = next_deploy(v, 0); d.served.first < d.served.end;
             d = next_deploy(v, d.served.end)) {
            const bool is_over = d.served.end <= period->during.first;

            if (history_sum(service, 0, d.served.first).requests == 0)
                continue; /* no version served before this one */
            if (version_is_target(v) && is_over)
                found.ended = d;
            if (!is_over && came_in_time(&d, period) &&
                (!found.suspect.version ||
                 distance_ms(&d, period) < distance_ms(&found.suspect, period)))
                found.suspect = d;
        }
    }
    if (found.suspect.version) {
        found.suspect = trace_back(versions, found.suspect, period);
    } else if (is_seen && found.ended.version && came_in_time(&found.ended, period)) {
        found.suspect = found.ended; /* the series of a gateway name no pods */
        found.suspect.may_be_rejected = true;
    }
    return found;
}

/* ---- its minutes ---- */

/* The two histories may have different buckets. */
static void copy_slot(const struct history *from, uint32_t slot, struct history *to)
{
    const uint32_t timed = history_column(from, HISTORY_TIMED)[slot];

    for (uint32_t column = 0; column < HISTORY_SLOWER; column++)
        history_column(to, column)[slot] = history_column(from, column)[slot];
    for (uint32_t b = 0; b < to->bound_count; b++)
        history_column(to, HISTORY_SLOWER + b)[slot] =
            (uint32_t)(timed * history_slower(from, slot, to->bounds_ms[b]) + 0.5);
    if (to->has_means)
        history_set_mean(to, slot, history_mean_ms(from, slot, slot + 1));
}

/* The service's requests have not vanished if the target got them, or if the deploy was over. */
static ms_t vanished_during(const struct deploy *d, struct slots during, ms_t vanished_ms)
{
    const struct history *own = &d->version->history;

    if (vanished_ms == 0 || vanished_ms > incident_slot_ms(own, during.end) + BLUR_MS)
        return 0;
    if (version_is_target(d->version) && vanished_ms >= incident_slot_ms(own, d->served.first) &&
        vanished_ms + BLUR_MS < incident_slot_ms(own, d->served.end))
        return 0;
    return vanished_ms;
}

/* Was the target worse than usual, and did that end with it, before the service's incident? */
static bool seems_rejected(const struct deploy *d, const struct history *h,
                           const struct incident_period *service)
{
    const struct incident_time time = {.from_ms = incident_slot_ms(h, d->served.first)};
    const ms_t end_ms = incident_slot_ms(h, d->served.end);
    struct incident_period p;

    return incident_period_find(h, &time, &p) && p.worse_ms > 0 && p.worse_ms < end_ms &&
           service->worse_ms > end_ms + BLUR_MS &&
           incident_slot_ms(h, p.worse_end) <= end_ms + BLUR_MS;
}

bool versions_follow(const struct deploy *deploy, struct history *h, struct incident_period *period)
{
    const uint32_t first = deploy->replay_first, end = deploy->served.end;
    const uint32_t from = (uint32_t)most(first, period->during.first);
    const struct incident_time time = {.from_ms = incident_slot_ms(h, from)};
    const struct slots life = {first, deploy->next_first > from ? deploy->next_first : h->count};
    struct incident_period p;
    bool goes_on;

    /* A promotion moves the target's version to the primary, so the primary's later slots stay. */
    for (uint32_t i = first; i < (version_is_target(deploy->version) ? end : h->count); i++)
        copy_slot(&deploy->version->history, i, h);
    if ((deploy->may_be_rejected && seems_rejected(deploy, h, period)) ||
        !incident_period_find_in_life(h, &time, life, &p))
        return false;
    goes_on = p.end != INCIDENT_END_ASSUMED && p.during.end > end;
    if (period->end == INCIDENT_END_GIVEN) {
        p.during.end = period->during.end;
        p.end = INCIDENT_END_GIVEN;
    }
    if (!goes_on && p.during.end >= end && end < h->count) {
        p.during.end = end;
        p.end = INCIDENT_END_VERSION_GONE;
    }
    p.vanished_ms = vanished_during(deploy, p.during, period->vanished_ms);
    if (incident_period_sum(h, p.during, HISTORY_REQUESTS) == 0)
        return false;
    *period = p;
    return true;
}
