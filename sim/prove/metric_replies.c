#include "sim/prove/metric_replies.h"

#include "engine/facts.h"
#include "engine/judge.h"
#include "engine/metric_check.h"
#include "engine/pace.h"
#include "sim/verdict.h"

/* An age at which the clock has ended every wait. */
constexpr ms_t SPENT_CLOCK_MS = PROVE_NOW_MS / 2;

static const struct metric_spec *metric_asked(const struct move *m)
{
    return &m->spec->analysis.metrics[m->ask.index];
}

static bool is_last_check(const struct move *m)
{
    const struct rollout *r = &m->now.rollout;

    return counted_is_last(m->spec, r->canary, r->status.iterations,
                           pace_is_watching(m->spec, &r->status));
}

/* ---- what can be replied ---- */

static enum wanted_verdict wanted_by(enum reply_kind kind)
{
    if (kind == REPLY_DISASTER)
        return WANTED_DISASTER;
    return kind == REPLY_NO ? WANTED_BAD : kind == REPLY_TOO_FEW ? WANTED_TOO_FEW : WANTED_GOOD;
}

static bool find_value(const struct move *m, enum reply_kind kind, double *ret_value)
{
    return verdict_value(metric_asked(m), (enum metric_ask)m->ask.metric, wanted_by(kind),
                         ret_value);
}

static uint32_t if_possible(const struct move *m, enum reply_kind kind)
{
    double value;

    return find_value(m, kind, &value) ? 1u << kind : 0;
}

/*
 * The reply that leaves the check to the progress deadline, if there is one. It stands for all such
 * answers, such as a value that the primary shares at a gate, or a bad value of too few requests.
 */
static uint32_t reply_without_verdict(const struct move *m)
{
    const struct judge_spec *judge = &metric_asked(m)->judge;

    if (!judge_counts(judge) && if_possible(m, REPLY_TOO_FEW))
        return REPLY(TOO_FEW);
    if (metric_asked(m)->observe_only)
        return 0;
    if (deviates(m->spec, UNKNOWN_CHECKS))
        return REPLY(QUIET);
    return judge->min_samples > 1 && is_last_check(m) ? REPLY(TOO_FEW) : 0;
}

static bool may_wait_by_clock(const struct move *m)
{
    return (m->now.rollout.facts & F_ANALYSING) && !metric_asked(m)->observe_only &&
           (judge_counts(&metric_asked(m)->judge) || deviates(m->spec, COUNTED_REQUESTS));
}

uint32_t metric_replies(const struct move *m)
{
    if (m->ask.kind == ASK_METRICS_OPEN)
        return REPLY(YES) | REPLY(UNREAD);
    return if_possible(m, REPLY_YES) | if_possible(m, REPLY_NO) | if_possible(m, REPLY_DISASTER) |
           REPLY(NO_VALUE) | REPLY(UNREAD) | reply_without_verdict(m) |
           (may_wait_by_clock(m) ? REPLY(WAITS) : 0);
}

double metric_reply_value(const struct move *m, enum reply_kind kind)
{
    double value = 0;

    if (1u << kind & (REPLY(YES) | REPLY(NO) | REPLY(TOO_FEW) | REPLY(WAITS)))
        find_value(m, kind, &value);
    return value;
}

/* ---- answers ---- */

/* Let the metric have seen nothing, in a release whose clock has run for `age_ms`. */
static void set_memory(struct move *m, ms_t age_ms, bool is_early)
{
    const struct judge_spec *judge = &metric_asked(m)->judge;
    struct release_state *release = &m->now.rollout.release;

    if (!counted_has_clock(m->spec))
        return;
    release->gathering = (struct gathering){.since_ms = m->now.rollout.now_ms - age_ms,
                                            .early_s = is_early ? INT32_MAX : 0,
                                            .wait = release->gathering.wait};
    if (!judge_counts(judge))
        return;
    counted_set_seen(judge, &release->judges[m->ask.index], SEEN_NOTHING);
    if (!judge_compares(judge))
        release->judges[m->ask.index].since_ms = 0;
}

/* The last check waits for more requests, and any other check for a first value. */
static void answer_with_wait(struct move *m, struct answer *out)
{
    const struct metric_spec *metric = metric_asked(m);
    struct counted check;

    set_memory(m, 1, true);
    check = rollout_counted(&m->now.rollout, m->spec, metric);
    out->canary_requests = 1;
    if (check.is_last && !judge_compares(&metric->judge) &&
        counted_wait_of(metric, &check, out, true) != COUNTED_NO_WAIT)
        return;
    out->canary_requests = 0;
    out->outcome = OUTCOME_NO_VALUE;
}

/* Any other answer comes when the clock has ended all waits. */
static void answer_after_wait(struct move *m, enum reply_kind kind, struct answer *out)
{
    const struct judge_spec *judge = &metric_asked(m)->judge;

    set_memory(m, SPENT_CLOCK_MS, false);
    out->primary_is_quiet = kind == REPLY_QUIET || (m->ask.flag && kind == REPLY_TOO_FEW);
    if (kind == REPLY_QUIET)
        return;
    verdict_feed(metric_asked(m), wanted_by(kind), out);
    if (!judge_counts(judge))
        return;
    if (kind == REPLY_TOO_FEW)
        out->canary_requests = 1;
    else if (out->canary_requests < judge->enough)
        out->canary_requests = judge->enough;
    if (kind == REPLY_NO_VALUE)
        out->primary_requests = UINT32_MAX; /* so an A/B test does not wait for its testers */
}

static uint64_t facts_of(const struct move *m, enum reply_kind kind)
{
    static const uint64_t facts[REPLY_KIND_COUNT] = {
        [REPLY_NO] = MOVE_BAD,
        [REPLY_DISASTER] = MOVE_BAD,
        [REPLY_NO_VALUE] = MOVE_BAD,
        [REPLY_UNREAD] = MOVE_UNREAD,
        [REPLY_TOO_FEW] = MOVE_TOO_FEW,
        [REPLY_QUIET] = MOVE_TOO_FEW | MOVE_NEEDS_CLOCK,
        [REPLY_WAITS] = MOVE_TOO_FEW | MOVE_NEEDS_CLOCK | MOVE_WAITS_BY_CLOCK};

    if (kind == REPLY_YES && m->ask.kind == ASK_METRIC)
        return (m->facts & MOVE_GOOD) || if_possible(m, REPLY_NO) ? MOVE_GOOD : 0;
    if (kind == REPLY_TOO_FEW && judge_counts(&metric_asked(m)->judge))
        return MOVE_TOO_FEW | MOVE_NEEDS_CLOCK;
    return facts[kind];
}

void metric_reply_answer(struct move *m, const struct prove_reply *reply, struct answer *out)
{
    const enum reply_kind kind = (enum reply_kind)reply->kind;

    out->outcome = kind == REPLY_UNREAD                            ? OUTCOME_FAILED
                   : kind == REPLY_NO_VALUE || kind == REPLY_QUIET ? OUTCOME_NO_VALUE
                                                                   : OUTCOME_OK;
    if (m->ask.kind == ASK_METRIC) {
        const struct metric_spec *metric = metric_asked(m);

        out->value = reply->value;
        if (judge_counts(&metric->judge))
            out->counted_ms = metric_window_ms(metric) > 0 ? metric_window_ms(metric)
                                                           : METRIC_WINDOW_DEFAULT_MS;
        if (kind == REPLY_WAITS)
            answer_with_wait(m, out);
        else
            answer_after_wait(m, kind, out);
        if (metric->observe_only)
            return;
        m->measured = true;
    }
    m->facts |= facts_of(m, kind);
}
