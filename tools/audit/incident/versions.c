/* Which version caused an incident, and which of its minutes are replayed. */
#include "tools/audit/incident/versions.h"

#include <stdlib.h>

#include "engine/least.h"

#define NEAR_MS (60 * MINUTE_MS) /* a deploy further from FROM is another one */
#define BLUR_MS (2 * MINUTE_MS)  /* scrapes and chance move a beginning so far */
#define GONE_MS (3 * MINUTE_MS)  /* a target without series has ended its release */
#define IDLE_MS (15 * MINUTE_MS) /* so has one without requests; gateways keep series */
#define GONE_SCRAPES 4                    /* with frequent scrapes, a shorter gap tells that */
#define BUSY_REQUESTS 20                  /* a slot lacks so many only if traffic has stopped */
#define HEALTHY_REQUESTS 300              /* fewer may show no fault by chance */
#define DEPLOYS_MAX 256                   /* more do not fit into the hours around FROM */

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

/* ---- the deploys ---- */

struct search {
    const struct history *service;
    const struct incident_period *period;
    uint32_t from;                    /* the slot of FROM */
    struct deploy items[DEPLOYS_MAX]; /* in the order of their first requests */
    size_t count;
};

/* Return how long after the --incident time `slot` lies; negative for an earlier slot. */
static ms_t after_from_ms(const struct search *x, uint32_t slot)
{
    return ((ms_t)slot - x->from) * x->service->step_ms;
}

static ms_t began_ms(const struct deploy *d)
{
    return incident_slot_ms(&d->version->history, d->served.first);
}

/*
 * Check whether the target's pause between `served` and its next requests in `slot` separates two
 * releases. Just after the --incident time, a pause of one slot can be enough.
 */
static bool begins_release(const struct search *x, const struct history *h, struct slots served,
                           uint32_t slot)
{
    const struct history_sum so_far = history_sum(h, served.first, served.end - served.first);
    const ms_t gone_ms = history_sum(h, served.end, slot - served.end).gaps * h->step_ms;
    const bool has_paused =
        slot > served.end && (gone_ms > 0 || so_far.requests / so_far.slots >= BUSY_REQUESTS);

    return (slot - served.end) * h->step_ms >= IDLE_MS || gone_ms >= GONE_MS ||
           (h->scrape_ms > 0 && gone_ms > GONE_SCRAPES * h->scrape_ms) ||
           (has_paused && slot >= x->from && after_from_ms(x, slot) <= DEPLOY_START_MS);
}

/*
 * Return the next period in which a version served, from the slot `from` on. A target's history is
 * split into one period per release. Any other version has one period, even if a revert brought it
 * back.
 */
static struct slots next_served(const struct search *x, const struct recorded_version *v,
                                uint32_t from)
{
    const struct history *h = &v->history;
    struct slots served = {h->count, h->count};

    for (uint32_t i = from; i < h->count; i++) {
        if (history_sum(h, i, 1).requests == 0)
            continue;
        if (v->of_target && served.first < i && begins_release(x, h, served, i))
            break;
        served = (struct slots){(uint32_t)least(served.first, i), i + 1};
    }
    return served;
}

static void add_deploys(struct search *x, const struct recorded_version *v)
{
    for (struct slots s = next_served(x, v, 0); s.first < s.end && x->count < DEPLOYS_MAX;
         s = next_served(x, v, s.end)) {
        size_t at = x->count;

        if (history_sum(x->service, 0, s.first).requests == 0)
            continue; /* no version served before this one */
        for (x->count++; at > 0 && x->items[at - 1].served.first > s.first; at--)
            x->items[at] = x->items[at - 1];
        x->items[at] = (struct deploy){v, s, .next_first = x->service->count};
    }
}

static void link_releases(struct search *x)
{
    struct deploy *last = NULL;

    for (struct deploy *d = x->items; d < x->items + x->count; d++) {
        if (!d->version->of_target)
            continue;
        if (last)
            last->next_first = (uint32_t)most(d->served.first, last->served.end);
        last = d;
    }
}

/*
 * If `pods` is a deploy of the primary, return the target's release during which it began.
 * Otherwise, or if there is no such release, return `pods`.
 */
static const struct deploy *release_of(const struct search *x, const struct deploy *pods)
{
    const struct deploy *release = pods;

    for (const struct deploy *d = x->items; !pods->version->of_target && d < pods; d++)
        if (d->version->of_target && (release == pods || d->served.first < pods->served.first) &&
            began_ms(pods) <= incident_slot_ms(x->service, d->served.end) + BLUR_MS)
            release = d;
    return release;
}

/* The first new version from `d` on that began in `slot` or later; or NULL. */
static const struct deploy *next_new(const struct search *x, const struct deploy *d, uint32_t slot)
{
    for (; d < x->items + x->count; d++)
        if (d->served.first >= slot && release_of(x, d) == d)
            return d;
    return NULL;
}

static bool is_bad(const struct search *x, const struct history *h, uint32_t first, int64_t end)
{
    return first < h->count &&
           incident_period_is_worse(h, (struct slots){first, (uint32_t)least(end, h->count)},
                                    x->service, x->period->before);
}

static bool starts_badly(const struct search *x, const struct deploy *d)
{
    return is_bad(x, &d->version->history, d->served.first,
                  least(d->served.end, d->served.first + 1 + IDLE_MS / x->service->step_ms));
}

/* ---- FROM as the time of a deploy ---- */

/*
 * Return the latest deploy that began before the --incident time and is worse than usual just after
 * it, or NULL. For a primary's pods, return the release that promoted them, if it is known.
 */
static const struct deploy *find_failing(const struct search *x)
{
    const uint32_t next = x->from + 1;

    for (size_t i = x->count; i-- > 0;) {
        const struct deploy *d = &x->items[i];

        if (d->served.first < x->from && d->served.end > next &&
            is_bad(x, &d->version->history, next, least(next + 2, d->served.end)))
            return release_of(x, d);
    }
    return NULL;
}

static bool has_just_begun(const struct search *x)
{
    const uint32_t slot = (uint32_t)most(0, x->from - BLUR_MS / x->service->step_ms);
    const struct deploy *d = next_new(x, x->items, slot);

    return d && d->served.first < x->from;
}

/*
 * Check whether a version got its first request promptly after the --incident time. A target also
 * waits for the operator, so it may start later than the pods of a rolling update.
 */
static bool is_prompt(const struct search *x, const struct deploy *d)
{
    return after_from_ms(x, d->served.first) <= (d->version->of_target ? DEPLOY_START_MS : BLUR_MS);
}

/*
 * Look for a fault that is older than the deploy `d` and still shows at the --incident time, which
 * may be the time of its alert. Returns the time to give to --incident for that fault, or 0.
 */
static ms_t older_fault_ms(const struct search *x, const struct deploy *d)
{
    const struct deploy *failing = find_failing(x);
    const bool is_good = !starts_badly(x, d);

    if (failing && (is_good || d->served.first > x->from))
        return began_ms(failing);
    return is_good && is_bad(x, x->service, x->from + 1, x->from + 2) ? x->period->worse_ms : 0;
}

/*
 * Check whether the user's --incident time means the deploy `d`. It does if `d` gets traffic right
 * after that time, unless `d` may be the fix of a fault that began then. A slightly later deploy
 * counts if nothing else explains the incident; one at or after the given end never does.
 */
static bool fits_from(const struct search *x, const struct deploy *d)
{
    if (x->period->end == INCIDENT_END_GIVEN && d->served.first >= x->period->during.end)
        return false;
    if (is_prompt(x, d)) /* but it may be the fix of a fault that begins at FROM */
        return older_fault_ms(x, d) < incident_slot_ms(x->service, x->from) ||
               d->served.first == x->from;
    return after_from_ms(x, d->served.first) <= DEPLOY_SLOW_START_MS && !find_failing(x) &&
           !has_just_begun(x) && !is_bad(x, x->service, x->from + 1, d->served.first);
}

/*
 * Choose `d` as the deploy that may have caused the incident. If the --incident time `from_ms` fits
 * another version too, record when each began. The user can pick a version by giving the minute of
 * its first request. That time is ambiguous only if both versions began in that minute.
 */
static struct deploys choose_deployed(const struct search *x, const struct deploy *d, ms_t from_ms)
{
    const struct deploy *next = next_new(x, d + 1, 0);
    struct deploys found = {*d, .is_at_from = true,
                            .next_ms = next && is_prompt(x, next) ? began_ms(next) : 0};

    if (found.next_ms == began_ms(d)) {
        found.earlier_ms = began_ms(d);
    } else if (from_ms != began_ms(d) && found.next_ms > 0) {
        found.earlier_ms = began_ms(d);
        found.later_ms = found.next_ms;
    } else if (from_ms != began_ms(d) && older_fault_ms(x, d) < began_ms(d)) {
        found.earlier_ms = older_fault_ms(x, d);
        found.later_ms = found.earlier_ms > 0 ? began_ms(d) : 0;
    }
    return found;
}

/* ---- FROM as the time of an alert ---- */

static ms_t distance_ms(const struct search *x, const struct deploy *d)
{
    return llabs(after_from_ms(x, d->served.first));
}

/*
 * Check whether a deploy is near enough to the --incident time to be the cause: within an hour, or
 * up to four hours earlier if the service really became worse.
 */
static bool is_near(const struct search *x, const struct deploy *d)
{
    const bool is_seen = incident_period_is_seen(x->service, x->period);

    return distance_ms(x, d) <= (is_seen && d->served.first < x->from ? INCIDENT_AGE_MS : NEAR_MS);
}

/*
 * Check whether a deploy came in time to cause the incident. A version that came after the service
 * had become worse is taken for a fix, unless it began by the --incident time and was bad in its
 * first minutes.
 */
static bool came_in_time(const struct search *x, const struct deploy *d)
{
    const struct incident_period *p = x->period;

    return d->served.first < p->during.end && is_near(x, d) &&
           (p->worse_ms == 0 || began_ms(d) <= p->worse_ms + BLUR_MS ||
            (d->served.first <= x->from && starts_badly(x, d)));
}

/*
 * Check whether `d` may hide a second deploy at the --incident time. That is so if the series name
 * no pods, and the target behaves differently after that time.
 */
static bool may_hide_deploy(const struct search *x, const struct deploy *d)
{
    const struct history *h = &d->version->history;
    const struct slots before = {d->served.first, x->from}, after = {x->from + 1, d->served.end};

    return !*d->version->replica_set && after_from_ms(x, before.first) <= -BLUR_MS &&
           after.first < after.end &&
           (incident_period_is_worse(h, after, h, before) ||
            incident_period_is_worse(h, before, h, after));
}

static struct deploys choose_nearest(const struct search *x)
{
    const struct deploy *nearest = NULL;
    struct deploys found = {0};

    for (const struct deploy *d = x->items; d < x->items + x->count; d++) {
        const bool is_over = d->served.end <= x->from;

        if (d->version->of_target && is_over)
            found.ended = *d;
        if (!is_over && came_in_time(x, d) &&
            (!nearest || distance_ms(x, d) < distance_ms(x, nearest)))
            nearest = d;
    }
    if (nearest) {
        found.suspect = *release_of(x, nearest);
        found.earlier_ms = may_hide_deploy(x, &found.suspect) ? began_ms(&found.suspect) : 0;
    } else if (incident_period_is_seen(x->service, x->period) && found.ended.version &&
               came_in_time(x, &found.ended)) {
        found.suspect = found.ended; /* the series of a gateway name no pods */
        found.suspect.may_be_rejected = true;
    }
    return found;
}

struct deploys versions_find_deploys(const struct recorded_versions *versions,
                                     const struct history *service,
                                     const struct incident_period *period, ms_t from_ms)
{
    struct search x = {service, period, .from = period->during.first};
    const struct deploy *next;

    for (uint32_t i = 0; versions && i < versions->count; i++)
        add_deploys(&x, &versions->items[i]);
    link_releases(&x);
    next = next_new(&x, x.items, x.from);
    return next && fits_from(&x, next) ? choose_deployed(&x, next, from_ms) : choose_nearest(&x);
}

/* ---- its minutes ---- */

/* Copy one slot to another history, which may have different buckets. */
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

/*
 * Return `vanished_ms` if the requests vanished during this deploy, or else 0. The service's
 * requests have not vanished if the target got them, or if the deploy was over.
 */
static ms_t vanished_during(const struct deploy *d, struct slots during, ms_t vanished_ms)
{
    const struct history *own = &d->version->history;

    if (vanished_ms == 0 || vanished_ms > incident_slot_ms(own, during.end) + BLUR_MS)
        return 0;
    if (d->version->of_target && vanished_ms >= incident_slot_ms(own, d->served.first) &&
        vanished_ms + BLUR_MS < incident_slot_ms(own, d->served.end))
        return 0;
    return vanished_ms;
}

/*
 * Guess whether a release was rolled back: the target was worse than usual, and its fault ended
 * with the release, before the service's incident.
 */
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

/*
 * Check whether the fault ended early while the version kept serving, as after a cold start. The
 * replay must not repeat the minutes of such a fault.
 */
static bool recovers_by_itself(const struct deploy *d, const struct incident_period *p)
{
    const struct history *own = &d->version->history;
    const struct slots later = {p->during.end, d->served.end};

    return p->end == INCIDENT_END_RECOVERY &&
           (p->during.end - p->during.first) * own->step_ms < IDLE_MS &&
           incident_period_sum(own, later, HISTORY_REQUESTS) >= HEALTHY_REQUESTS;
}

bool versions_follow(const struct deploy *deploy, struct history *h, struct incident_period *period)
{
    const uint32_t first = deploy->served.first, end = deploy->served.end;
    const uint32_t from = (uint32_t)most(first, period->during.first);
    const struct incident_time time = {.from_ms = incident_slot_ms(h, from)};
    const struct slots life = {first, deploy->next_first > from ? deploy->next_first : h->count};
    struct incident_period p;
    bool goes_on;

    /* A promotion moves the target's version to the primary, so the primary's later slots stay. */
    for (uint32_t i = first; i < (deploy->version->of_target ? end : h->count); i++)
        copy_slot(&deploy->version->history, i, h);
    if ((deploy->may_be_rejected && seems_rejected(deploy, h, period)) ||
        !incident_period_find_in_life(h, &time, life, &p))
        return false;
    goes_on = p.end != INCIDENT_END_ASSUMED && p.during.end > end;
    if (period->end == INCIDENT_END_GIVEN) {
        p.during.end = period->during.end;
        p.end = INCIDENT_END_GIVEN;
    } else if (recovers_by_itself(deploy, &p)) {
        p.during.end = (uint32_t)least(end, first + NEAR_MS / h->step_ms);
        p.end = INCIDENT_END_ASSUMED;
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
