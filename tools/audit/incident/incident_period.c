#include "tools/audit/incident/incident_period.h"

#include "sim/stat.h"

#define BEFORE_LEAST_MS (10 * MINUTE_MS)
#define ASSUMED_MS (60 * MINUTE_MS)
#define CALM_MS (15 * MINUTE_MS) /* so long a normal time is a recovery */
#define LULL_MS (3 * MINUTE_MS)  /* a restart of all pods leaves a shorter gap */
#define LULL_SHARE 0.1                    /* of the usual requests */
#define LULL_REQUESTS 20                  /* fewer may be missing by chance */
#define SLOWER_SLOTS 5                    /* a worse mean in so many slots in a row is no chance */
#define CLEAR_DEVIATIONS 5
#define FEW_HITS 3
#define SIGNALS_MAX (HISTORY_BOUNDS_MAX + 1)

/* Requests that failed, or that were slower than one bound. */
struct signal {
    const uint32_t *hits, *all;
    double limit; /* a share above it is worse than usual */
    double margin; /* a share that differs by less does not matter */
};

struct search {
    const struct history *h;
    struct signal signals[SIGNALS_MAX];
    uint32_t signal_count;
};

static uint32_t slots_of(const struct history *h, ms_t ms)
{
    return (uint32_t)((ms + h->step_ms - 1) / h->step_ms);
}

static uint32_t least(uint32_t a, uint32_t b)
{
    return a < b ? a : b;
}

uint64_t incident_period_sum(const struct history *h, struct slots slots, uint32_t column)
{
    uint64_t sum = 0;

    for (uint32_t i = slots.first; i < slots.end; i++)
        sum += slot_has_data(h, i) ? history_column(h, column)[i] : 0;
    return sum;
}

/* ---- worse than usual ---- */

static double share_without_outliers(const struct history *h, const struct signal *s,
                                     struct slots slots, double limit)
{
    double hits = 0, all = 0;

    for (uint32_t i = slots.first; i < slots.end; i++)
        if (slot_has_data(h, i) && !is_clearly_above(s->hits[i], s->all[i], limit)) {
            hits += s->hits[i];
            all += s->all[i];
        }
    return all > 0 ? hits / all : 0;
}

/*
 * Add the ratio of the columns `hits` and `all` to the signals that reveal an incident. Its limit
 * is twice the ratio in the slots `before`, plus `margin`. Bad slots are left out, because the
 * incident may have begun in them.
 */
static void add_signal(struct search *x, struct slots before, uint32_t hits, uint32_t all,
                       double margin)
{
    struct signal s = {history_column(x->h, hits), history_column(x->h, all), 1, margin};

    s.limit = share_without_outliers(x->h, &s, before, 1);
    for (int round = 0; round < 3; round++)
        s.limit = 2 * share_without_outliers(x->h, &s, before, s.limit) + margin;
    x->signals[x->signal_count++] = s;
}

static void add_signals(struct search *x, struct slots usual)
{
    add_signal(x, usual, HISTORY_FAILED, HISTORY_REQUESTS, ERRORS_MARGIN);
    for (uint32_t b = 0; b < x->h->bound_count; b++)
        add_signal(x, usual, HISTORY_SLOWER + b, HISTORY_TIMED, SLOW_MARGIN);
}

/*
 * Find the first run of slots within `in` where the share of failed or slow requests in `s` clearly
 * exceeds s->limit, or return an empty range. The excess is added up over the slots, because one
 * slot of a quiet service has too few requests to tell.
 */
static struct slots find_stretch(const struct history *h, const struct signal *s, struct slots in)
{
    struct slots found = {in.end, in.end};
    double hits = 0, all = 0, most = 0;
    uint32_t first = in.first;

    for (uint32_t i = in.first; i < in.end; i++) {
        const bool has_begun = found.first < found.end;
        double excess;

        if (has_begun && i - found.end >= slots_of(h, CALM_MS))
            break;
        hits += slot_has_data(h, i) ? s->hits[i] : 0;
        all += slot_has_data(h, i) ? s->all[i] : 0;
        excess = hits - s->limit * all;
        if (!has_begun && excess <= 0) {
            hits = all = 0;
            first = i + 1;
        } else if (has_begun ? excess > most : is_clearly_above(hits, all, s->limit)) {
            found = (struct slots){first, i + 1};
            most = excess;
        }
    }
    return found;
}

/*
 * Find the earliest run of slots within `in` with too many failed or slow requests, or return an
 * empty range. Errors and each latency bucket are searched separately, and nearby runs are joined.
 */
static struct slots find_worse(const struct search *x, struct slots in)
{
    struct slots found[SIGNALS_MAX], all = {in.end, in.end};

    for (uint32_t i = 0; i < x->signal_count; i++) {
        found[i] = find_stretch(x->h, &x->signals[i], in);
        all = found[i].first < all.first ? found[i] : all;
    }
    for (uint32_t round = 0; round < x->signal_count; round++)
        for (uint32_t i = 0; i < x->signal_count; i++)
            if (found[i].first < found[i].end && found[i].end > all.end &&
                found[i].first < all.end + slots_of(x->h, CALM_MS))
                all.end = found[i].end;
    return all;
}

/*
 * Find the first run of slots within `in` whose mean latency is clearly above that of `before`, or
 * return an empty range. If that run ends by the slot `from`, prefer a later one. Empty slots are
 * skipped. Buckets alone would miss a mean that doubles while every request stays in its bucket.
 */
static struct slots find_slower_mean(const struct history *h, struct slots before, struct slots in,
                                     uint32_t from)
{
    const double limit_ms = SLOWER_MEAN * history_mean_ms(h, before.first, before.end);
    struct slots found = {in.end, in.end};
    uint32_t first = in.first, in_a_row = 0;

    for (uint32_t i = in.first; i < in.end && limit_ms > 0; i++) {
        const double mean_ms = history_mean_ms(h, i, i + 1);
        const bool is_over = found.first < found.end && i - found.end >= slots_of(h, CALM_MS);

        if (is_over && found.end > from)
            break;
        if (mean_ms <= 0)
            continue;
        first = in_a_row == 0 ? i : first;
        in_a_row = mean_ms > limit_ms ? in_a_row + 1 : 0;
        if (in_a_row >= SLOWER_SLOTS)
            found = (struct slots){is_over ? first : least(found.first, first), i + 1};
    }
    return found;
}

static bool is_bad_slot(const struct search *x, uint32_t slot)
{
    for (uint32_t i = 0; i < x->signal_count && slot_has_data(x->h, slot); i++)
        if (is_clearly_above(x->signals[i].hits[slot], x->signals[i].all[slot],
                             x->signals[i].limit))
            return true;
    return false;
}

void incident_period_drop_bad(struct history *h, struct slots slots)
{
    struct search x = {.h = h};

    add_signals(&x, slots);
    for (uint32_t i = slots.first; i < slots.end; i++)
        if (is_bad_slot(&x, i))
            history_column(h, HISTORY_REQUESTS)[i] = HISTORY_GAP;
}

struct slots incident_period_worse(const struct history *h, const struct incident_period *p)
{
    const uint32_t first = p->worse_ms > incident_slot_ms(h, p->during.first)
                               ? slots_of(h, p->worse_ms - h->start_ms)
                               : p->during.first;
    const uint32_t end = least(p->worse_end, p->during.end);

    return first < end ? (struct slots){first, end} : p->during;
}

/* ---- an incident before FROM ---- */

struct tally {
    double hits, all;
};

static struct tally tally_of(const struct history *h, const struct signal *s, struct slots slots)
{
    struct tally t = {0};

    for (uint32_t i = slots.first; i < slots.end; i++) {
        t.hits += slot_has_data(h, i) ? s->hits[i] : 0;
        t.all += slot_has_data(h, i) ? s->all[i] : 0;
    }
    return t;
}

/*
 * Check whether `a` has a clearly higher share of failed or slow requests than `b`. A few good
 * requests do not prove a share of 0, so `b` is counted with one more bad request.
 */
static bool is_clearly_worse(const struct signal *s, struct tally a, struct tally b)
{
    return b.all > 0 && is_clearly_above(a.hits, a.all, 2 * (b.hits + 1) / b.all + s->margin);
}

/*
 * Find the run of bad slots that has the most failed or slow requests within `before`. Returns its
 * first slot, which may precede `before`.
 */
static uint32_t find_worst(const struct history *h, const struct signal *s, struct slots before)
{
    struct slots in = {before.first - least(before.first, slots_of(h, INCIDENT_BEFORE_MS)),
                       before.end};
    uint32_t worst = before.first;
    double most = 0;

    while (in.first < in.end) {
        const struct slots found = find_stretch(h, s, in);
        const struct slots part = {found.first > before.first ? found.first : before.first,
                                   found.end};
        const double hits = tally_of(h, s, part).hits;

        worst = hits > most ? found.first : worst;
        most = hits > most ? hits : most;
        in.first = found.end;
    }
    return worst;
}

ms_t incident_period_earlier(const struct history *h, const struct incident_period *p)
{
    struct search x = {.h = h};
    ms_t earlier_ms = 0;

    add_signals(&x, p->during);
    for (const struct signal *s = x.signals; s < x.signals + x.signal_count; s++) {
        const struct tally before = tally_of(h, s, p->before), during = tally_of(h, s, p->during);

        if (is_clearly_worse(s, during, before)) /* such as a slowdown after a burst of errors */
            return 0;
        if (earlier_ms == 0 && is_clearly_worse(s, before, during))
            earlier_ms = incident_slot_ms(h, find_worst(h, s, p->before));
    }
    return earlier_ms;
}

/*
 * Check whether `slots` of `h` have a clearly higher error rate or mean latency than `other_slots`
 * of `other`. The buckets of the two histories may differ.
 */
bool incident_period_is_worse(const struct history *h, struct slots slots,
                              const struct history *other, struct slots other_slots)
{
    const double usual_ms = history_mean_ms(other, other_slots.first, other_slots.end);
    struct search usual = {.h = other};

    add_signal(&usual, other_slots, HISTORY_FAILED, HISTORY_REQUESTS, ERRORS_MARGIN);
    return is_clearly_above((double)incident_period_sum(h, slots, HISTORY_FAILED),
                            (double)incident_period_sum(h, slots, HISTORY_REQUESTS),
                            usual.signals[0].limit) ||
           (usual_ms > 0 && incident_period_sum(h, slots, HISTORY_TIMED) >= MEAN_REQUESTS &&
            history_mean_ms(h, slots.first, slots.end) > SLOWER_MEAN * usual_ms);
}

/* ---- a fault at an unknown time ---- */

/* Return by how many standard deviations the hits in `slots` exceed the limit, less a few hits. */
static double clarity_of(const struct history *h, const struct signal *s, struct slots slots)
{
    const struct tally t = tally_of(h, s, slots);

    return (t.hits - s->limit * t.all - FEW_HITS) / stat_sqrt(s->limit * t.all + 1);
}

/* Cut off the first slots of a run while they are far milder than the whole, as by chance. */
static struct slots without_mild_start(const struct history *h, struct signal s, struct slots run)
{
    const struct tally t = tally_of(h, &s, run);
    struct slots rest;

    s.limit = t.hits / t.all / 3 > s.limit ? t.hits / t.all / 3 : s.limit;
    rest = find_stretch(h, &s, run);
    return rest.first < rest.end ? (struct slots){rest.first, run.end} : run;
}

struct slots incident_period_clearest(const struct history *h, struct slots usual, struct slots in,
                                      bool *ret_is_slow)
{
    struct slots clearest = {in.end, in.end};
    struct search x = {.h = h};
    double highest = CLEAR_DEVIATIONS;

    add_signals(&x, usual);
    *ret_is_slow = false;
    for (uint32_t i = 0; i < x.signal_count && (*ret_is_slow || clearest.first == in.end); i++)
        for (struct slots run = find_stretch(h, &x.signals[i], in); run.first < run.end;
             run = find_stretch(h, &x.signals[i], (struct slots){run.end, in.end}))
            if (clarity_of(h, &x.signals[i], run) > highest) {
                highest = clarity_of(h, &x.signals[i], run);
                clearest = without_mild_start(h, x.signals[i], run);
                *ret_is_slow = i > 0;
            }
    return clearest;
}

/* ---- requests that vanish ---- */

/* How many slots from this one on have next to no requests. */
static uint32_t lull_length(const struct history *h, uint32_t slot, uint32_t end, double usual)
{
    const uint32_t *requests = history_column(h, HISTORY_REQUESTS);
    uint32_t i = slot;

    while (i < end && (!slot_has_data(h, i) || requests[i] < LULL_SHARE * usual))
        i++;
    return i - slot;
}

/*
 * Return when the requests vanished during the incident, or 0. A service that works in batches had
 * lulls before too, so only a much longer lull counts.
 */
static ms_t find_vanishing(const struct history *h, const struct incident_period *p, uint32_t end)
{
    const struct history_sum sum = history_sum(h, p->before.first, p->before.end - p->before.first);
    const double usual = (double)sum.requests / sum.slots;
    /* Errors also end when the requests do, so the slots behind a recovery count too. */
    const uint32_t last = least(p->during.end + (p->end == INCIDENT_END_RECOVERY ? 2 : 0), end);
    uint32_t longest = 0;

    for (uint32_t i = p->before.first; i < p->before.end; i++) {
        const uint32_t length = slot_has_data(h, i) ? lull_length(h, i, p->before.end, usual) : 0;

        longest = length > longest && i + length < p->before.end ? length : longest;
    }
    for (uint32_t i = p->during.first, length; i < last; i += length + 1) {
        length = lull_length(h, i, end, usual);
        if (length >= slots_of(h, LULL_MS) && length > 2 * longest &&
            length * usual >= LULL_REQUESTS)
            return incident_slot_ms(h, i);
    }
    return incident_period_sum(h, p->during, HISTORY_REQUESTS) == 0
               ? incident_slot_ms(h, p->during.first)
               : 0;
}

/* ---- all of it ---- */

/*
 * Find the first run of slots within `in` that has too many failed or slow requests, and is not
 * over by the slot `from`. If there is none, or it begins an hour or more after `from`, prefer the
 * last run before `from`. Returns an empty range if there is no run at all.
 */
static struct slots find_worse_near(const struct search *x, struct slots in, uint32_t from)
{
    struct slots worse = find_worse(x, in);

    while (worse.first < worse.end && worse.end <= from) {
        const struct slots next = find_worse(x, (struct slots){worse.end, in.end});

        if (next.first >= least(from + slots_of(x->h, ASSUMED_MS), in.end))
            break;
        worse = next;
    }
    return worse;
}

/*
 * Store in `p` where the incident ends, and why. `after` has the slots from time->from_ms on. The
 * run of bad slots `worse` counts as the incident only if it begins before the slot `too_late`.
 */
static void find_end(const struct history *h, const struct incident_time *time, struct slots worse,
                     struct slots after, uint32_t too_late, struct incident_period *p)
{
    const uint32_t assumed = least(after.first + slots_of(h, ASSUMED_MS), after.end);

    if (time->to_ms > 0) {
        const uint32_t given = slots_of(h, time->to_ms - h->start_ms);

        p->during.end = least(given, h->count);
        p->end = given <= h->count ? INCIDENT_END_GIVEN : INCIDENT_END_OF_DATA;
    } else if (worse.first >= least(too_late, after.end)) {
        p->during.end = least(assumed, too_late);
        p->end = INCIDENT_END_ASSUMED;
    } else {
        p->during.end = worse.end;
        p->end = worse.end < after.end ? INCIDENT_END_RECOVERY : INCIDENT_END_OF_DATA;
    }
}

static uint32_t slot_at(const struct history *h, ms_t at_ms)
{
    return (uint32_t)((at_ms - h->start_ms) / h->step_ms);
}

bool incident_period_find(const struct history *h, const struct incident_time *time,
                          struct incident_period *ret_period)
{
    struct slots life;

    if (time->from_ms < h->start_ms || time->from_ms >= incident_slot_ms(h, h->count))
        return false;
    life.first = slot_at(h, time->from_ms);
    life.end = life.first + slots_of(h, ASSUMED_MS);
    return incident_period_find_in_life(h, time, life, ret_period);
}

bool incident_period_find_in_life(const struct history *h, const struct incident_time *time,
                                  struct slots life, struct incident_period *ret_period)
{
    struct incident_period p = {.during.first = life.first};
    struct search x = {.h = h};
    struct slots after, worse;
    struct history_sum before;

    after.first = slot_at(h, time->from_ms);
    after.end = least(after.first + slots_of(h, INCIDENT_AFTER_MS), h->count);
    p.before.first = life.first - least(life.first, slots_of(h, INCIDENT_BEFORE_MS));
    p.before.end = life.first;
    before = history_sum(h, p.before.first, p.before.end - p.before.first);
    if (before.slots * h->step_ms < BEFORE_LEAST_MS || before.requests == 0)
        return false;

    add_signals(&x, p.before);
    worse = find_worse_near(&x, (struct slots){life.first, after.end}, after.first);
    if (worse.first == worse.end && h->has_means)
        worse = find_slower_mean(h, p.before, (struct slots){life.first, after.end}, after.first);
    find_end(h, time, worse, after, life.end, &p);
    if (worse.first < worse.end) {
        while (worse.first <= life.first && worse.first > p.before.first &&
               is_bad_slot(&x, worse.first - 1))
            worse.first--;
        p.worse_ms = incident_slot_ms(h, worse.first);
        p.worse_end = worse.end;
    }
    p.vanished_ms = find_vanishing(h, &p, time->to_ms > 0 ? p.during.end : after.end);
    *ret_period = p;
    return true;
}
