/* Query the metrics, and judge each value against its bounds: gate G27. */
#include "engine/evidence.h"
#include "engine/judge.h"
#include "engine/num.h"
#include "engine/pace.h"
#include "engine/plant.h"
#include "engine/tick/tick.h"

_Static_assert(METRIC_RATE == 0 && METRIC_DURATION == 1 && METRIC_INLINE == 2 &&
                   METRIC_TEMPLATE == 3 && QUERY_KINDS == 4,
               "metric_checks_of() counts them so");

/* Flagger asks the built-in and inline queries of all metrics before the first template. */
#define FIRST_PASS (1u << METRIC_RATE | 1u << METRIC_DURATION | 1u << METRIC_INLINE)

static enum metric_ask query_at_cursor(const struct tick *t)
{
    return (enum metric_ask)(t->r->cursor % QUERY_KINDS);
}

static void prepare_query_at_cursor(struct tick *t)
{
    struct ask *q = prepare(t, ASK_METRIC);

    note_blocker(t, FOR_METRICS);
    q->index = (uint16_t)(t->r->cursor / QUERY_KINDS);
    q->metric = (uint8_t)query_at_cursor(t);
}

bool prepare_query(struct tick *t, unsigned kinds)
{
    struct rollout *r = t->r;

    while (r->cursor / QUERY_KINDS < t->s->analysis.metric_count) {
        unsigned left = (metric_checks(metric_at_cursor(t)) & kinds) >> query_at_cursor(t);

        if ((left & 1) && !(PLANTED(IGNORE_SECOND_METRIC) && r->cursor >= QUERY_KINDS)) {
            prepare_query_at_cursor(t);
            return true;
        }
        r->cursor += left ? 1 : QUERY_KINDS - query_at_cursor(t);
    }
    return false;
}

/* ---- Events ---- */

static struct note *metric_event(struct tick *t, enum event_id id)
{
    struct note *n = with_text(t, event(t, id));

    n->index = (uint16_t)(t->r->cursor / QUERY_KINDS);
    n->detail = (uint8_t)query_at_cursor(t);
    return n;
}

static enum event_id no_value_event(enum metric_ask what)
{
    static const uint8_t ids[] = {EVENT_M_RATE_NONE, EVENT_M_DUR_NONE, EVENT_M_INL_NONE,
                                  EVENT_M_TPL_NONE};

    return (enum event_id)ids[what];
}

static enum event_id error_event(enum metric_ask what, unsigned cause)
{
    if (what == METRIC_TEMPLATE) {
        static const uint8_t ids[] = {
            [CAUSE_QUERY] = EVENT_M_TPL_ERR,
            [CAUSE_CLIENT] = EVENT_M_CLIENT,
            [CAUSE_TEMPLATE_GET] = EVENT_M_TPL_GET,
            [CAUSE_TEMPLATE_SECRET] = EVENT_M_TPL_SECRET,
            [CAUSE_TEMPLATE_PROVIDER] = EVENT_M_TPL_PROV,
            [CAUSE_TEMPLATE_RENDER] = EVENT_M_TPL_RENDER,
            [CAUSE_KNATIVE] = EVENT_M_KNATIVE,
        };
        return cause < sizeof ids ? (enum event_id)ids[cause] : EVENT_M_TPL_ERR;
    }
    return what == METRIC_INLINE ? EVENT_M_INL_ERR : EVENT_M_PROM_ERR;
}

/* ---- bounds ---- */

/*
 * Cut milliseconds to whole ones, as Go on amd64 does when it makes a Duration. A value that does
 * not fit an int64 becomes 0, and the product with a million wraps.
 */
static double whole_ms(double ms)
{
    uint64_t wrapped;
    int64_t ns;

    if (ms > -9e12 && ms < 9e12)
        return (double)(int64_t)ms;
    if (!(ms > -9.2e18 && ms < 9.2e18))
        return 0;
    wrapped = (uint64_t)(int64_t)ms * 1000000u;
    memcpy(&ns, &wrapped, sizeof ns);
    return (double)ns / 1e6;
}

void metric_bounds(const struct metric_spec *m, struct threshold_range *ret_bounds)
{
    unsigned checks = metric_checks(m);
    bool rate = checks & 1u << METRIC_RATE, duration = !rate && (checks & 1u << METRIC_DURATION);
    struct threshold_range b = m->range;

    if (!m->has_range) {
        b = (struct threshold_range){.has_min = rate, .has_max = !rate};
        b.min = b.max = m->threshold;
    }
    if (duration) {
        b.min = whole_ms(b.min);
        b.max = whole_ms(b.max);
    }
    *ret_bounds = b;
}

/* The event for the bound that a value breaks, or EVENT_COUNT. *ret_bound gets the bound. */
static enum event_id broken_bound(const struct metric_spec *m, enum metric_ask what, double value,
                                  double *ret_bound)
{
    bool duration = what == METRIC_DURATION, rate = what == METRIC_RATE;
    /* The deprecated threshold: a minimum for the rate, a maximum elsewhere. */
    bool has_min = m->has_range ? m->range.has_min : rate;
    bool has_max = m->has_range ? m->range.has_max : !rate;

    if (has_min) {
        double min = m->has_range ? m->range.min : m->threshold;
        min = duration ? whole_ms(min) : min;
        if (value < min) {
            *ret_bound = min;
            return rate ? EVENT_M_RATE_LOW : duration ? EVENT_M_DUR_LOW : EVENT_M_VAL_LOW;
        }
    }
    if (has_max && !PLANTED(IGNORE_MAXIMUM)) {
        double max = m->has_range ? m->range.max : m->threshold;
        max = duration ? whole_ms(max) : max;
        if (value > max) {
            *ret_bound = max;
            return rate ? EVENT_M_RATE_HIGH : duration ? EVENT_M_DUR_HIGH : EVENT_M_VAL_HIGH;
        }
    }
    if (!m->has_range)
        *ret_bound = duration ? whole_ms(m->threshold) : m->threshold;
    return EVENT_COUNT;
}

/* ---- verdicts: all but a pass come with an Event ---- */

static struct judge_state *judge_at_cursor(const struct tick *t)
{
    uint32_t index = t->r->cursor / QUERY_KINDS;

    return index < JUDGED_METRICS_MAX ? &t->r->release.judges[index] : NULL;
}

/* Do windows with too few requests add up? They do in a step that lasts several checks. */
static bool adds_windows_up(const struct tick *t)
{
    const struct judge_spec *judge = &metric_at_cursor(t)->judge;

    return judge_at_cursor(t) && pace_adds_windows_up(t->s, judge, t->r->canary, is_watching(t));
}

static bool canary_has_all_users(const struct tick *t)
{
    return pace_gives_all_users(t->s, t->r->canary, is_watching(t));
}

static enum verdict judge_value(struct tick *t, const struct answer *a, double value)
{
    const struct metric_spec *m = metric_at_cursor(t);
    double bound = 0;
    enum event_id broken = broken_bound(m, query_at_cursor(t), value, &bound);
    bool outside = broken != EVENT_COUNT;
    enum verdict verdict;

    if (m->judge.kind == JUDGE_THRESHOLD && m->judge.min_samples == 0 && !outside)
        return VERDICT_PASS;
    if (outside && m->judge.excused_by_primary) {
        if (!a->has_primary_value && canary_has_all_users(t) && !m->observe_only) {
            metric_event(t, EVENT_M_UNCOMPARED)->x = value;
            return VERDICT_WAIT;
        }
        outside = !evidence_is_shared(m, a);
        if (!outside)
            metric_event(t, EVENT_M_SHARED)->x = value;
    }
    verdict = judge_look(judge_at_cursor(t), &m->judge, outside, a);
    if (verdict == VERDICT_WAIT)
        metric_event(t, EVENT_M_WAIT)->x = (double)a->canary_requests;
    if (verdict == VERDICT_FAIL) {
        struct note *n =
            metric_event(t, outside && judge_uses_bounds(&m->judge) ? broken : EVENT_M_JUDGED);

        n->x = value;
        n->bound = bound;
    }
    return verdict;
}

/* Judge the mean of this window and of those before it that had no verdict, by their requests. */
static enum verdict judge_windows_together(struct tick *t, double value)
{
    struct judge_state *sums = judge_at_cursor(t);
    struct answer all = *t->a;
    enum verdict verdict;

    all.value = value;
    judge_add_window(sums, t->s, metric_at_cursor(t), &all);
    verdict = judge_value(t, &all, all.value);
    if (verdict != VERDICT_WAIT)
        judge_forget_windows(sums);
    return verdict;
}

static enum silence silence_of_answer(struct tick *t)
{
    const struct metric_spec *m = metric_at_cursor(t);
    struct audience audience = {rollout_checked_weight(t->r, t->s), is_watching(t), 0};
    struct judge_state first = {0}; /* a metric without a state has only this window */

    if (failed(t) || judge_gathers(&m->judge))
        audience.window_ms = checked_window_ms(t, m);
    return evidence_of_silence(judge_at_cursor(t) ? judge_at_cursor(t) : &first, t->s, m, audience,
                               t->a);
}

/*
 * A silence is the version's fault only if chance does not explain it and the primary is not silent
 * too. A primary without users cannot tell, so it gets them back (engine/tick/unread.c).
 */
static enum verdict judge_silence(struct tick *t, enum silence silence)
{
    const struct judge_spec *judge = &metric_at_cursor(t)->judge;
    const struct answer enough = {.canary_requests = judge->min_samples};
    const bool forgives = judge->kind == JUDGE_CONSECUTIVE || judge->kind == JUDGE_K_OF_N;
    const bool is_shared = deviates(t->s, UNKNOWN_CHECKS) && t->a->primary_is_quiet;

    if (PLANTED(EMPTY_PASSES))
        return VERDICT_PASS;
    if (silence == SILENCE_BY_CHANCE && !PLANTED(EMPTY_FAILS)) {
        metric_event(t, is_shared ? EVENT_M_QUIET : EVENT_M_WAIT);
        return VERDICT_WAIT;
    }
    if (silence == SILENCE_BEYOND_CHANCE && judge_gathers(judge) && canary_has_all_users(t)) {
        metric_event(t, EVENT_M_QUIET);
        t->r->gaps |= GAP_SILENT_TOO_LONG;
        return VERDICT_WAIT;
    }
    if (is_shared) {
        metric_event(t, EVENT_M_QUIET);
        if (t->a->primary_is_idle)
            t->r->gaps |= GAP_SILENT;
        return VERDICT_WAIT;
    }
    if (deviates(t->s, UNKNOWN_CHECKS) && forgives &&
        judge_look(judge_at_cursor(t), judge, true, &enough) == VERDICT_PASS)
        return VERDICT_PASS;
    metric_event(t, no_value_event(query_at_cursor(t)));
    return VERDICT_FAIL;
}

/* Convert as Go's Duration.Seconds does: add whole seconds and the rest as two floats. */
static double seconds(double ms)
{
    int64_t whole = (int64_t)ms / 1000;

    return (double)whole + (ms - (double)whole * 1000) * 1e6 / 1e9;
}

static enum verdict judge_answer(struct tick *t)
{
    bool duration = query_at_cursor(t) == METRIC_DURATION;
    double value = t->a->value;
    enum silence silence;
    struct note *n;

    if (failed(t))
        return judge_silence(t, silence_of_answer(t));
    if (!num_is_finite(value) && deviates(t->s, FINITE_VALUES) && !PLANTED(NAN_PASSES)) {
        metric_event(t, EVENT_M_NOT_FINITE)->x = value;
        return VERDICT_FAIL;
    }
    if (duration)
        value = whole_ms(value);
    n = add_note(t, NOTE_GAUGE, GAUGE_ANALYSIS);
    n->index = (uint16_t)(t->r->cursor / QUERY_KINDS);
    n->x = duration ? seconds(value) : value;
    silence = silence_of_answer(t);
    if (silence != SILENCE_NONE)
        return judge_silence(t, silence);
    return adds_windows_up(t) ? judge_windows_together(t, value) : judge_value(t, t->a, value);
}

/* A metric that is only observed gets its verdict like any other. The verdict is only reported. */
static void observe_answer(struct tick *t)
{
    struct note *told;

    if (failed(t)) {
        metric_event(t, EVENT_M_OBSERVED_NONE);
        return;
    }
    if (judge_answer(t) == VERDICT_PASS)
        return;
    assert(t->out->note_count > 0);
    told = &t->out->notes[t->out->note_count - 1];
    assert(told->kind == NOTE_EVENT);
    told->a = told->id;
    told->id = told->id == EVENT_M_WAIT ? EVENT_M_OBSERVED_FEW : EVENT_M_OBSERVED;
}

/* ---- the check ---- */

static flow_t fail_metric(struct tick *t)
{
    RESUMABLE(t) {
        if (evidence_is_disaster(metric_at_cursor(t), t->a))
            t->r->facts |= F_DISASTER;
        CALL(fail_check(t));
    }
    return END;
}

/* The query is prepared. */
static flow_t check_metric(struct tick *t)
{
    const struct judge_spec *judge = &metric_at_cursor(t)->judge;

    RESUMABLE(t) {
        if (judge_gathers(judge) && spec_gather_checks(t->s) > 0)
            prepare(t, ASK_METRIC)->since_ms = gathered_since_ms(t, judge);
        ASK(ASK_METRIC);
        if (metric_at_cursor(t)->observe_only) {
            observe_answer(t);
            return NEXT;
        }
        if (judge_gathers(judge) && drop_old_requests(t, metric_at_cursor(t))) {
            prepare_query_at_cursor(t);
            prepare(t, ASK_METRIC)->since_ms = gathered_since_ms(t, judge);
            ASK(ASK_METRIC);
        }
        if (judge_gathers(judge))
            note_gathered(t, judge);
        if (failed(t) && t->a->outcome != OUTCOME_NO_VALUE) {
            metric_event(t, error_event(query_at_cursor(t), t->a->cause));
            CALL(source_is_unread(t));
        } else {
            const enum verdict verdict = judge_answer(t);

            if (verdict == VERDICT_PASS)
                return NEXT;
            if (verdict == VERDICT_FAIL)
                RETURN(fail_metric(t));
            t->r->gaps |= judge_gathers(judge) ? GAP_GATHERING : GAP_FEW_REQUESTS;
        }
        /* This metric has no verdict. With judged-or-ended, another one may still fail. */
        if (!deviates(t->s, JUDGED_OR_ENDED))
            CALL(end_incomplete_check(t));
    }
    return NEXT;
}

static bool has_nothing_to_query(const struct metric_spec *m)
{
    return (metric_checks(m) & METRIC_CHECKS) == 0 && !m->observe_only;
}

flow_t check_metrics(struct tick *t)
{
    struct rollout *r = t->r;

    RESUMABLE(t) {
        prepare_gathering(t);
        if (spec_has_own_metrics_server(t->s)) {
            note_blocker(t, FOR_NOTHING);
            ASK(ASK_METRICS_OPEN);
            if (failed(t)) {
                with_text(
                    t, event(t, t->a->cause == CAUSE_KNATIVE ? EVENT_M_KNATIVE : EVENT_M_CLIENT));
                RETURN(source_is_unread(t));
            }
        }
        for (r->cursor = 0; prepare_query(t, FIRST_PASS); r->cursor++)
            CALL(check_metric(t));
        for (r->cursor = METRIC_TEMPLATE; r->cursor / QUERY_KINDS < t->s->analysis.metric_count;
             r->cursor += QUERY_KINDS) {
            if (PLANTED(IGNORE_TEMPLATES))
                continue;
            if (metric_checks(metric_at_cursor(t)) >> METRIC_TEMPLATE & 1) {
                prepare_query_at_cursor(t);
                CALL(check_metric(t));
            } else if (has_nothing_to_query(metric_at_cursor(t))) {
                event(t, EVENT_M_NOTHING)->index = (uint16_t)(r->cursor / QUERY_KINDS);
                RETURN(fail_check(t));
            }
        }
    }
    return NEXT;
}
