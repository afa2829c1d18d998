#include "engine/unanswered.h"

#include "engine/judge.h"
#include "engine/pace.h"
#include "engine/real.h"

/* -ln(1/10,000). Equal shares then differ so much in about one check of 100,000. */
#define SURPRISE_MIN 9.21
/* A load test that ends cancels the share LATENCY / DURATION of its requests. */
#define OWN_CLIENTS_MAY_CANCEL 0.1
/* A canary with so many times the requests of its weight has clients of its own. */
#define SURPLUS_FACTOR 1.2

struct tally {
    uint64_t unanswered, requests; /* `requests` includes the unanswered ones */
};

struct counting {
    const struct metric_check *c;
    const struct metric_reader *reader;
    void *self;
};

static double share_of(struct tally t)
{
    return t.requests > 0 ? (double)t.unanswered / (double)t.requests : 0;
}

/* ---- counts ---- */

/* Complete a tally from the requests that the success rate is based on. */
static void set_requests(const struct counting *k, uint64_t requests, struct tally *t)
{
    if (k->c->metric->unanswered.are_left_out)
        requests += t->unanswered;
    /* A scrape may lie between the two queries. */
    t->requests = requests > t->unanswered ? requests : t->unanswered;
}

static bool read_requests(const struct counting *k, enum metric_side side, ms_t window_ms,
                          struct tally *t)
{
    struct request_count count = {0};

    if (!k->reader->count(k->self, side, window_ms, false, &count))
        return false;
    set_requests(k, count.requests, t);
    return true;
}

static bool read_tally(const struct counting *k, enum metric_side side, ms_t window_ms,
                       struct tally *t)
{
    return k->reader->count_unanswered(k->self, side, window_ms, &t->unanswered) &&
           read_requests(k, side, window_ms, t);
}

/* ---- the comparison ---- */

static double surprise_of_count(double seen, double expected)
{
    return seen > 0 ? seen * real_log(seen / expected) : 0;
}

static double surprise_of_side(struct tally t, double share)
{
    const double requests = (double)t.requests, unanswered = (double)t.unanswered;

    return surprise_of_count(unanswered, requests * share) +
           surprise_of_count(requests - unanswered, requests * (1 - share));
}

/* This is a likelihood ratio test, because a normal approximation is too eager at small counts. */
static bool is_clearly_above(struct tally canary, struct tally primary)
{
    const double both = share_of(
        (struct tally){canary.unanswered + primary.unanswered, canary.requests + primary.requests});

    return evidence_has_worse_odds(share_of(canary), share_of(primary)) &&
           surprise_of_side(canary, both) + surprise_of_side(primary, both) >= SURPRISE_MIN;
}

/* May the canary have clients that the primary lacks, such as a load test or testers? */
static bool has_own_clients(const struct metric_check *c, struct tally canary, struct tally primary)
{
    const int32_t weight = c->audience.weight;

    if (!pace_has_weights(c->spec) || spec_has_hooks(c->spec, HOOK_ROLLOUT) ||
        spec_has_hooks(c->spec, HOOK_PRE_ROLLOUT) || primary.requests == 0)
        return true;
    return (double)canary.requests * (WEIGHT_TOTAL - weight) >
           SURPLUS_FACTOR * (double)primary.requests * weight;
}

/* A window may hold only the last moments of a load test, so a longer one must agree. */
static bool exceeds_load_test(const struct counting *k, ms_t window_ms, struct tally canary)
{
    struct tally longer = {0};

    return share_of(canary) > OWN_CLIENTS_MAY_CANCEL &&
           (!read_tally(k, OF_CANARY, window_ms + COUNTED_SCRAPE_MS, &longer) ||
            share_of(longer) > OWN_CLIENTS_MAY_CANCEL);
}

static bool are_errors(const struct counting *k, ms_t window_ms, struct tally canary)
{
    struct tally primary = {0};

    if (!read_tally(k, OF_PRIMARY, window_ms, &primary))
        primary = (struct tally){0};
    if (primary.requests > 0 ? !is_clearly_above(canary, primary)
                             : !k->c->metric->unanswered.need_no_primary)
        return false;
    return !has_own_clients(k->c, canary, primary) || exceeds_load_test(k, window_ms, canary);
}

/* ---- the value ---- */

static bool fails_anyway(const struct metric_check *c, const struct answer *a)
{
    if (c->counted.age_ms > 0 && a->canary_requests > 0)
        return evidence_suffices(c->metric, a) && counted_fails(c->metric, &c->counted, a);
    return evidence_suffices(c->metric, a);
}

static double value_with(const struct metric_spec *m, double value, struct tally canary)
{
    if (m->unanswered.are_left_out)
        return value * (1 - share_of(canary));
    return value > 100 * share_of(canary) ? value - 100 * share_of(canary) : 0;
}

bool unanswered_measure(const struct metric_check *c, ms_t window_ms,
                        const struct metric_reader *reader, void *self, struct answer *a)
{
    const struct counting k = {c, reader, self};
    const struct metric_spec *m = c->metric;
    struct tally canary = {0};
    double value;

    if (!m->unanswered.are_seen || c->query != METRIC_RATE || !reader->count_unanswered ||
        a->outcome != OUTCOME_OK || fails_anyway(c, a))
        return true;
    if (!reader->count_unanswered(self, OF_CANARY, window_ms, &canary.unanswered))
        return false;
    if (canary.unanswered < DISASTER_ERRORS_MIN)
        return true;
    if (a->canary_requests > 0)
        set_requests(&k, a->canary_requests, &canary);
    else if (!read_requests(&k, OF_CANARY, window_ms, &canary))
        return false;
    value = value_with(m, a->value, canary);
    if ((evidence_is_outside(m, value) || judge_compares(&m->judge)) &&
        are_errors(&k, window_ms, canary)) {
        a->value = value;
        a->canary_requests = canary.requests;
        a->unanswered = canary.unanswered < UINT32_MAX ? (uint32_t)canary.unanswered : UINT32_MAX;
    }
    return true;
}
