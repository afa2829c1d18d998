/* Tell from the series of the pods whether a release can be the cause of an incident. */
#include <math.h>

#include "engine/least.h"
#include "tools/audit/incident/incident.h"

#define OLDER_SLOTS 3 /* the first requests of a new pod may go unseen for less long */

/*
 * Check whether a version's requests end in the hour before the incident, or just after its start.
 * That is how a revert shows, because it makes no new ReplicaSet.
 */
static bool may_follow_revert(const struct recorded_versions *all, const struct incident *x)
{
    const struct history *h = x->history;
    const uint32_t end =
        (uint32_t)least(h->count, x->period.during.first + DEPLOY_SLOW_START_MS / h->step_ms);
    const struct slots near = {x->period.before.first, end};
    const struct slots later = {end, (uint32_t)least(h->count, end + OLDER_SLOTS)};

    for (const struct recorded_version *v = all->items; v < all->items + all->count; v++)
        if (!v->of_target && incident_period_sum(&v->history, near, HISTORY_REQUESTS) > 0 &&
            incident_period_sum(&v->history, later, HISTORY_REQUESTS) == 0)
            return true;
    return false;
}

/*
 * Check whether the history lists its deploys, and no version came or went from four hours before
 * the incident until the service was worse.
 */
static bool lists_no_release(const struct deploy_times *listed, const struct incident *x)
{
    const ms_t from_ms = x->time->from_ms - INCIDENT_AGE_MS;
    const ms_t until_ms =
        most(x->time->from_ms, incident_is_seen(x) ? x->period.worse_ms : 0) + DEPLOY_SLOW_START_MS;

    for (size_t i = 0; i < listed->count; i++) {
        const struct deploy_time d = listed->items[i];

        if ((d.from_ms >= from_ms && d.from_ms <= until_ms) ||
            (d.until_ms >= from_ms && d.until_ms <= until_ms))
            return false;
    }
    /* Beside a primary, the list lacks the versions that were only canaries. */
    return listed->is_listed && !listed->has_primary && x->history->start_ms <= from_ms;
}

enum incident_cause incident_cause_without_deploy(const struct recorded_versions *all,
                                                  const struct incident *x)
{
    if (all && all->names_pods)
        return may_follow_revert(all, x) ? CAUSE_UNKNOWN : CAUSE_NO_RELEASE;
    return all && lists_no_release(&all->listed, x) ? CAUSE_NO_RELEASE : CAUSE_UNKNOWN;
}

bool incident_breaks_a_bound(const struct incident *x, const struct incident_figures *f)
{
    return f->errors > x->allowed_errors || f->latency_ms > x->allowed_latency_ms ||
           f->mean_ms > x->allowed_mean_ms;
}

static bool has_bounds(const struct incident *x)
{
    return !isnan(x->allowed_errors) || !isnan(x->allowed_latency_ms) || !isnan(x->allowed_mean_ms);
}

/* Check whether `old` breaks a bound, and each one that `new` breaks. */
static bool breaks_same_bounds(const struct incident *x, const struct incident_figures *old,
                               const struct incident_figures *new)
{
    return incident_breaks_a_bound(x, old) &&
           (old->errors > x->allowed_errors || !(new->errors > x->allowed_errors)) &&
           (old->latency_ms > x->allowed_latency_ms ||
            !(new->latency_ms > x->allowed_latency_ms)) &&
           (old->mean_ms > x->allowed_mean_ms || !(new->mean_ms > x->allowed_mean_ms));
}

enum incident_cause incident_cause_with_deploy(const struct history *service,
                                               const struct incident *x)
{
    const struct deploy *d = &x->deploys.suspect;
    const uint32_t first = d->served.first;
    const struct slots just_before = {(uint32_t)most(0, (int64_t)first - OLDER_SLOTS), first};
    const struct incident_figures old = incident_measure(x, service, just_before);
    const struct slots fault = incident_period_worse(x->history, &x->period);
    const struct incident_figures new = incident_measure(x, x->history, fault);
    const bool was_failing = incident_is_seen(x) &&
                             x->period.worse_ms <= incident_slot_ms(service, just_before.first) &&
                             (!has_bounds(x) || breaks_same_bounds(x, &old, &new));

    return was_failing && !incident_period_is_worse(x->history, fault, service, just_before)
               ? CAUSE_OLDER_FAULT
               : CAUSE_RELEASE;
}

struct why_not incident_why_no_release(const struct incident *x)
{
    if (x->cause == CAUSE_NO_RELEASE)
        return (struct why_not){OBSTACLE_NO_RELEASE,
                                "its pods show no new version that can have caused the incident"};
    if (x->cause == CAUSE_OLDER_FAULT)
        return (struct why_not){OBSTACLE_OLDER_FAULT,
                                "the old version was already failing as much"};
    return (struct why_not){0};
}
