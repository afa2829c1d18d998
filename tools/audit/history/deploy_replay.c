/* Each deploy is replayed as an incident that begins with the version's first request. */
#include "tools/audit/history/deploy_replay.h"

#include <math.h>
#include <string.h>

#include "adapters/base/json_build.h"
#include "engine/least.h"
#include "engine/pace.h"
#include "tools/audit/history/past_parts.h"
#include "tools/audit/incident/incident.h"

#define RUNS 200
#define AFTER_MS (10 * MINUTE_MS) /* of the service after a version's last request */
#define NEAR_MS (5 * MINUTE_MS)   /* a fault that ends so near to the version ends with it */
#define SLOWER 1.5                /* a latency that grows by less is no fault */

/* ---- the time around a deploy ---- */

/* Copy the time from `from_ms` to `until_ms` of `h`, with gaps where `h` does not reach. */
static struct history cut(struct arena *arena, const struct history *h, ms_t from_ms, ms_t until_ms)
{
    const int64_t offset = (from_ms - h->start_ms) / h->step_ms;
    struct history part = *h;
    size_t size;

    part.start_ms = from_ms;
    part.count = (uint32_t)((until_ms - from_ms) / h->step_ms);
    size = (size_t)part.count * history_column_count(h) * sizeof *h->values;
    part.values = memset(or_abort(arena_alloc(arena, size)), 0, size);
    for (uint32_t i = 0; i < part.count; i++) {
        const bool is_within = offset + i >= 0 && offset + i < h->count;

        history_column(&part, HISTORY_REQUESTS)[i] = HISTORY_GAP;
        for (uint32_t column = 0; is_within && column < history_column_count(h); column++)
            history_column(&part, column)[i] = history_column(h, column)[offset + i];
    }
    return part;
}

static ms_t end_of(const struct history *h)
{
    return incident_slot_ms(h, h->count);
}

/* Check whether the version's pods were gone by the end of its own history. */
static bool has_ended(const struct listed_deploy *d, const struct history *service)
{
    return d->pods.until_ms <= end_of(d->history) && d->pods.until_ms < end_of(service);
}

static uint32_t first_request(const struct history *h)
{
    uint32_t slot = 0;

    while (slot < h->count && history_sum(h, slot, 1).requests == 0)
        slot++;
    return slot;
}

/* ---- what its series show ---- */

/* Describe the worst time of the version of `x`. `service` has the same slots as x->history. */
static struct deploy_fault find_fault(const struct incident *x, const struct history *service,
                                      bool is_gone)
{
    const struct history *h = x->history;
    const struct slots served = x->deploys.suspect.served, usual = {0, served.first};
    const struct slots after = {(uint32_t)least(served.end + 1, h->count), h->count};
    bool is_slow;
    const struct slots worst = incident_period_clearest(h, usual, served, &is_slow);
    const struct incident_figures f = incident_measure(x, h, worst);
    struct deploy_fault fault = {.from_ms = incident_slot_ms(h, worst.first),
                                 .until_ms = incident_slot_ms(h, worst.end),
                                 .began_earlier = x->cause == CAUSE_OLDER_FAULT &&
                                                  worst.first <= served.first + 1,
                                 .errors = is_slow ? (double)NAN : f.errors,
                                 .latency_ms = is_slow ? f.latency_ms : (double)NAN,
                                 .quantile = x->quantile,
                                 .exceeds_buckets = f.exceeds_buckets};

    if (worst.first == worst.end ||
        (is_slow && !(f.latency_ms > SLOWER * incident_measure(x, h, usual).latency_ms) &&
         !(f.latency_ms > x->allowed_latency_ms)))
        return (struct deploy_fault){0};
    if ((served.end - worst.end) * h->step_ms > NEAR_MS)
        fault.end = FAULT_ENDS;
    else if (!is_gone)
        fault.end = FAULT_OUTLASTS_DATA;
    else
        fault.end = incident_period_is_worse(service, after, service, usual)
                        ? FAULT_OUTLASTS_VERSION
                        : FAULT_ENDS_WITH_VERSION;
    return fault;
}

/* ---- its verdict ---- */

/* Return why the replay `x` gives no verdict, or NULL. `why` is what the replay has returned. */
static const char *doubt(const struct incident *x, struct why_not why,
                         const struct deploy_replay *r, bool is_too_recent)
{
    /* The time is certain, so a bad hour before it is no reason for doubt. */
    const bool has_run = !why.text || why.obstacle == OBSTACLE_WORSE_BEFORE;

    if (why.obstacle == OBSTACLE_VANISHED)
        return "the service's requests vanish";
    if (why.obstacle == OBSTACLE_TOO_RECENT || (has_run && is_too_recent))
        return "it is too recent";
    if (why.obstacle == OBSTACLE_LITTLE_DATA || (has_run && !x->deploys.suspect.version))
        return "the hour before has too little data";
    if (!has_run)
        return "its replay has no result";
    if (r->fault.from_ms == 0 &&
        incident_period_sum(x->history, x->period.during, HISTORY_REQUESTS) < INCIDENT_FEW_REQUESTS)
        return "it served too few requests";
    return x->rollback.share < 0.5 && x->promoted < 0.5 ? "most replays do not end" : NULL;
}

/* Replay a deploy that has a history. `s` is a copy of the Canary's setup, with its own arena. */
static void replay(struct whatif_setup *s, const struct primary_series *series,
                   struct deploy_replay *r)
{
    static const struct budget budget = {.false_rollbacks = STOPS_MOST, .catch_share = 0.5};
    const struct listed_deploy *d = r->deploy;
    const struct spec *spec = &s->source.canary.spec;
    const bool is_gone = has_ended(d, &s->history);
    const bool is_newest = d->pods.until_ms >= end_of(&s->history);
    const ms_t from_ms = d->pods.from_ms - DAY_MS / s->history.step_ms * s->history.step_ms;
    const ms_t until_ms = least(end_of(d->history) + (is_gone ? AFTER_MS : 0), end_of(&s->history));
    const struct incident_time time = {
        .from_ms = r->at_ms,
        .to_ms = least(r->at_ms + most(HOUR_MS, 2 * pace_release_ms(spec)), end_of(d->history))};
    struct why_not why;
    struct incident x;

    s->history = cut(s->arena, &s->history, from_ms, until_ms);
    s->versions =
        memset(or_abort(arena_alloc(s->arena, sizeof *s->versions)), 0, sizeof *s->versions);
    s->versions->items[s->versions->count++] =
        (struct recorded_version){.replica_set = d->pods.replica_set,
                                  .history = cut(s->arena, d->history, from_ms, until_ms)};
    whatif_use_history(s, &s->history, "");
    past_use_first_errors(s, &d->counted, true);
    why = incident_replay(&time, &budget, s, series, &x);
    if (x.history && x.deploys.suspect.version)
        r->fault = find_fault(&x, &s->history, is_gone);
    r->why_not =
        doubt(&x, why, r,
              is_newest && time.to_ms - time.from_ms <
                               (x.is_caught ? x.rollback.median_ms - spec->analysis.interval_ms
                                            : least(pace_release_ms(spec), HOUR_MS)));
    r->rolled_back = x.rollback.share;
    r->rollback_ms = x.rollback.median_ms;
    r->metric = x.rollback.metric;
}

static bool lies_within(const struct history *own, const struct history *service)
{
    return own->step_ms == service->step_ms && own->start_ms >= service->start_ms &&
           (own->start_ms - service->start_ms) % service->step_ms == 0 &&
           end_of(own) <= end_of(service);
}

static void judge(const struct whatif_setup *of_canary, const struct primary_series *series,
                  struct deploy_replay *r)
{
    const struct history *own = r->deploy->history;
    struct whatif_setup s = *of_canary;

    if (!r->deploy->is_fetched) {
        r->why_not = "the history lacks its series; --refresh adds them";
        return;
    }
    if (!own || first_request(own) == own->count) {
        r->why_not = "it served no requests";
        return;
    }
    if (!lies_within(own, &s.history)) {
        r->why_not = "the history does not cover it";
        return;
    }
    r->at_ms = incident_slot_ms(own, first_request(own));
    s.arena = or_abort(arena_new(0));
    s.plan.grid = &s.grid;
    s.plan.notes = NULL;
    s.plan.runs = RUNS;
    replay(&s, series, r);
    arena_free(s.arena);
}

/* Check whether a promoted version was reverted without any fault in its series. */
static bool is_revert_unexplained(const struct deploy_replay *r)
{
    return r->deploy->is_reverted && !r->why_not && !deploy_is_stopped(r) && r->fault.from_ms == 0;
}

static void count(struct deploy_counts *c, const struct deploy_replay *r)
{
    c->replayed++;
    c->reverted += r->deploy->is_reverted;
    c->reverted_stopped += r->deploy->is_reverted && deploy_is_stopped(r);
    c->others_stopped += !r->deploy->is_reverted && deploy_is_stopped(r);
    c->unknown += r->why_not != NULL;
}

/*
 * Move the deploys without own series from their first sample to their first request. The others
 * tell how far that is at least, which is a slot if counters begin at 0 at the end of one.
 */
static void align_times(struct deploy_replays *all)
{
    struct deploy_replay *const end = all->items + all->list.count;
    ms_t delay_ms = MS_NEVER;

    for (const struct deploy_replay *r = all->items; r < end; r++)
        if (r->deploy->history)
            delay_ms = least(delay_ms, r->at_ms - r->deploy->pods.from_ms);
    for (struct deploy_replay *r = all->items; r < end && delay_ms != MS_NEVER; r++)
        if (!r->deploy->is_fetched)
            r->at_ms = least(r->at_ms + delay_ms, r->deploy->pods.until_ms);
}

const struct deploy_replays *deploy_replay_all(struct past *p, struct whatif_setup *s,
                                               const struct primary_series *series, bool is_draft)
{
    /* A slow version may have been reverted, and the real Canary may have a metric for that. */
    const bool may_miss_latency =
        s->history.bound_count == 0 &&
        (is_draft || whatif_lacks_metric(&s->source.canary.spec, &s->metrics, true));
    struct deploy_replays *all = or_abort(arena_alloc(s->arena, sizeof *all));
    const struct deploy_list list = past_load_deploys(p, s, series);

    *all = (struct deploy_replays){
        list,
        or_abort(arena_alloc(s->arena, (list.count + 1) * sizeof *all->items)),
        {.services = list.count > 0, .listed = list.count}};
    for (size_t i = 0; i < list.count; i++) {
        struct deploy_replay *r = &all->items[i];

        *r = (struct deploy_replay){.deploy = &list.items[i], .at_ms = list.items[i].pods.from_ms};
        r->is_skipped = !r->deploy->is_fetched && !deploy_list_wants_replay(&list, i, &s->history);
        if (r->is_skipped) {
            r->why_not = "it is older, and the service showed no fault";
            continue;
        }
        judge(s, series, r);
        if (may_miss_latency && is_revert_unexplained(r))
            r->why_not = "no errors, and the latency is not known";
        count(&all->counts, r);
    }
    align_times(all);
    return all;
}

void deploy_counts_add(struct deploy_counts *sum, const struct deploy_counts *more)
{
    sum->services += more->services;
    sum->listed += more->listed;
    sum->replayed += more->replayed;
    sum->reverted += more->reverted;
    sum->reverted_stopped += more->reverted_stopped;
    sum->others_stopped += more->others_stopped;
    sum->unknown += more->unknown;
}
