/*
 * Threshold, hooks, metrics, and the step of each strategy: gates G22 and G25 to G29.
 */
#include "engine/judge.h"
#include "engine/num.h"
#include "engine/pace.h"
#include "engine/plant.h"
#include "engine/walk.h"

/* ---- G22: rollback hooks ---- */

flow_t gate_rollback_hooks_enter(struct walk *w)
{
    return next_hook(w, HOOK_ROLLBACK, (enum phase)w->r->status.phase);
}

/* ---- G25 to G27: threshold, start of the analysis, checks ---- */

flow_t gate_threshold_enter(struct walk *w)
{
    if (w->r->command == COMMAND_PROMOTE && has(w, F_ANALYSING))
        return NEXT; /* a person overrules the checks */
    return w->r->status.failed_checks >= w->s->analysis.threshold ? G_ROLLBACK : NEXT;
}

flow_t gate_promote_now_enter(struct walk *w)
{
    if (w->r->command != COMMAND_PROMOTE)
        return NEXT;
    event(w, EVENT_PROMOTED_NOW);
    return G_PROMOTE;
}

static bool mirror_done(const struct walk *w)
{
    if (!w->s->analysis.mirror)
        return false;
    return w->r->mirrored || (deviates(w->s, MIRROR_ONCE) && remembers(w, MEMORY_MIRROR_TRIED));
}

static bool no_steps(const struct walk *w)
{
    return deviates(w->s, REFUSE_NO_STEPS) && w->s->analysis.iterations <= 0 &&
           !w->s->provider_is_kubernetes && spec_next_step(w->s, 0) <= 0;
}

flow_t gate_analysis_begin_enter(struct walk *w)
{
    struct rollout *r = w->r;
    bool iterated = r->status.iterations != 0 && !pace_counts_per_weight(w->s);
    flow_t flow;

    r->observed = true;
    r->cursor = 0;
    if (is_quick_revert(w)) {
        event(w, EVENT_QUICK_REVERT);
        return G_PROMOTE;
    }
    if (watch_lacks_users(w))
        return G_WATCH_ROUTES;
    if (skips_steps(w) && r->status.iterations == 0 && may_advance(w))
        return NEXT;
    if (r->canary != 0 || iterated || mirror_done(w))
        return G_ROLLOUT_HOOKS;
    if (no_steps(w)) {
        event(w, EVENT_NO_STEPS);
        return END;
    }
    flow = window_before_first_step(w);
    if (flow == NEXT)
        event(w, EVENT_START);
    return flow;
}

flow_t gate_pre_rollout_enter(struct walk *w)
{
    flow_t flow = next_hook(w, HOOK_PRE_ROLLOUT, PHASE_PROGRESSING);

    if (flow == NEXT && skips_steps(w)) {
        w->r->cursor = 0;
        return NEXT; /* the canary has users, so this tick also checks it */
    }
    return flow == NEXT ? G_DISPATCH : flow;
}

static flow_t check_hook_failed(struct walk *w, enum event_id id, const struct answer *a)
{
    struct note *n = event(w, id);

    n->index = (uint16_t)w->r->cursor;
    add_text(n, a);
    return G_CHECK_FAILED_SAVE;
}

flow_t gate_pre_rollout_answered(struct walk *w, const struct answer *a)
{
    if (a->outcome == OUTCOME_OK)
        return hook_passed(w, EVENT_PRE_OK);
    return check_hook_failed(w, EVENT_PRE_FAIL, a);
}

flow_t gate_rollout_hooks_enter(struct walk *w)
{
    flow_t flow = next_hook(w, HOOK_ROLLOUT, PHASE_PROGRESSING);

    if (flow == NEXT)
        w->r->cursor = 0;
    return flow;
}

flow_t gate_rollout_hooks_answered(struct walk *w, const struct answer *a)
{
    if (a->outcome != OUTCOME_OK)
        return check_hook_failed(w, EVENT_RO_FAIL, a);
    w->r->cursor++;
    return AGAIN;
}

flow_t gate_metrics_open_answered(struct walk *w, const struct answer *a)
{
    if (a->outcome == OUTCOME_OK)
        return NEXT;
    add_text(event(w, a->cause == CAUSE_KNATIVE ? EVENT_M_KNATIVE : EVENT_M_CLIENT), a);
    return metrics_unread(w, a);
}

/* One query of one metric. */
struct check {
    uint32_t index;
    enum metric_ask what;
};

static flow_t ask_metric(struct walk *w, struct check c)
{
    struct ask *q = ask(w, ASK_METRIC);

    q->index = (uint16_t)c.index;
    q->metric = (uint8_t)c.what;
    return ASKED;
}

/* The first pass asks up to three things of each metric: cursor = metric * 4 + which. */
#define FIRST_PASS (1u << METRIC_RATE | 1u << METRIC_DURATION | 1u << METRIC_INLINE)

static struct check first_pass_check(const struct walk *w)
{
    return (struct check){w->r->cursor / 4, (enum metric_ask)(w->r->cursor % 4)};
}

flow_t gate_builtin_metrics_enter(struct walk *w)
{
    const struct analysis_spec *an = &w->s->analysis;
    struct check c = first_pass_check(w);

    for (; c.index < an->metric_count; c = (struct check){c.index + 1, 0}) {
        unsigned left = (metric_checks(&an->metrics[c.index]) & FIRST_PASS) >> c.what;
        if (left == 0)
            continue;
        for (; (left & 1) == 0; left >>= 1)
            c.what++;
        w->r->cursor = c.index * 4 + c.what;
        return ask_metric(w, c);
    }
    w->r->cursor = 0;
    return NEXT;
}

flow_t gate_template_metrics_enter(struct walk *w)
{
    const struct analysis_spec *an = &w->s->analysis;
    struct rollout *r = w->r;

    for (; r->cursor < an->metric_count; r->cursor++) {
        unsigned checks = metric_checks(&an->metrics[r->cursor]);
        if (checks >> METRIC_TEMPLATE & 1)
            return ask_metric(w, (struct check){r->cursor, METRIC_TEMPLATE});
        if ((checks & METRIC_CHECKS) == 0 && !an->metrics[r->cursor].observe_only) {
            event(w, EVENT_M_NOTHING)->index = (uint16_t)r->cursor;
            return G_CHECK_FAILED_SAVE;
        }
    }
    return NEXT;
}

static struct note *metric_event(struct walk *w, enum event_id id, struct check c,
                                 const struct answer *a)
{
    struct note *n = event(w, id);

    n->index = (uint16_t)c.index;
    n->detail = (uint8_t)c.what;
    add_text(n, a);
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
    if (has_max) {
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

static flow_t judge_value(struct walk *w, struct check c, const struct answer *a, double value)
{
    const struct metric_spec *m = &w->s->analysis.metrics[c.index];
    struct judge_state *state;
    double bound = 0;
    enum event_id broken = broken_bound(m, c.what, value, &bound);
    bool outside = broken != EVENT_COUNT, by_bound;
    struct note *n;

    if (m->judge.kind == JUDGE_THRESHOLD && m->judge.min_samples == 0 && !outside) {
        w->r->cursor++;
        return AGAIN;
    }
    state = c.index < JUDGED_METRICS_MAX ? &w->r->judges[c.index] : NULL;
    switch (judge_look(state, &m->judge, outside, a)) {
    case VERDICT_PASS:
        w->r->cursor++;
        return AGAIN;
    case VERDICT_WAIT:
        metric_event(w, EVENT_M_WAIT, c, a)->x = (double)a->canary_requests;
        return m->observe_only ? END : leave_gap(w, GAP_FEW_REQUESTS);
    case VERDICT_FAIL:
        break;
    }
    by_bound = m->judge.kind != JUDGE_ANYTIME && m->judge.kind != JUDGE_MANN_WHITNEY;
    n = metric_event(w, outside && by_bound ? broken : EVENT_M_JUDGED, c, a);
    n->x = value;
    n->bound = bound;
    return G_CHECK_FAILED_SAVE;
}

/* Convert as Go's Duration.Seconds does: add whole seconds and the rest as two floats. */
static double seconds(double ms)
{
    int64_t whole = (int64_t)ms / 1000;

    return (double)whole + (ms - (double)whole * 1000) * 1e6 / 1e9;
}

static flow_t metric_value(struct walk *w, struct check c, const struct answer *a)
{
    double value = a->value;
    struct note *n;

    if (!num_is_finite(value) && deviates(w->s, FINITE_VALUES)) {
        metric_event(w, EVENT_M_NOT_FINITE, c, a)->x = value;
        return G_CHECK_FAILED_SAVE;
    }
    if (c.what == METRIC_DURATION)
        value = whole_ms(value);
    n = add_note(w, NOTE_GAUGE, GAUGE_ANALYSIS);
    n->index = (uint16_t)c.index;
    n->x = c.what == METRIC_DURATION ? seconds(value) : value;
    return judge_value(w, c, a, value);
}

bool asks_observed_metric(const struct walk *w)
{
    uint32_t index = w->r->gate == G_BUILTIN_METRICS ? first_pass_check(w).index : w->r->cursor;

    return w->r->ask_kind == ASK_METRIC && w->s->analysis.metrics[index].observe_only;
}

/* A metric that is only observed gets its verdict like any other. The verdict is only reported. */
static flow_t metric_observed(struct walk *w, struct check c, const struct answer *a)
{
    if (a->outcome != OUTCOME_OK) {
        metric_event(w, EVENT_M_OBSERVED_NONE, c, a);
    } else if (metric_value(w, c, a) == AGAIN) {
        return AGAIN;
    } else {
        struct note *verdict;

        /* A metric that does not pass has just added the Event of its verdict. */
        assert(w->out->note_count > 0);
        verdict = &w->out->notes[w->out->note_count - 1];
        assert(verdict->kind == NOTE_EVENT);
        verdict->a = verdict->id;
        verdict->id = verdict->id == EVENT_M_WAIT ? EVENT_M_OBSERVED_FEW : EVENT_M_OBSERVED;
    }
    w->r->cursor++;
    return AGAIN;
}

static flow_t metric_answered(struct walk *w, const struct answer *a, uint32_t index,
                              enum metric_ask what)
{
    struct check c = {index, what};

    if (w->s->analysis.metrics[index].observe_only)
        return metric_observed(w, c, a);
    if (a->outcome == OUTCOME_OK)
        return metric_value(w, c, a);
    if (a->outcome == OUTCOME_NO_VALUE) {
        metric_event(w, no_value_event(c.what), c, a);
        return G_CHECK_FAILED_SAVE;
    }
    metric_event(w, error_event(c.what, a->cause), c, a);
    return metrics_unread(w, a);
}

flow_t gate_builtin_metrics_answered(struct walk *w, const struct answer *a)
{
    struct check c = first_pass_check(w);

    return metric_answered(w, a, c.index, c.what);
}

flow_t gate_template_metrics_answered(struct walk *w, const struct answer *a)
{
    return metric_answered(w, a, w->r->cursor, METRIC_TEMPLATE);
}

flow_t gate_check_failed_save_enter(struct walk *w)
{
    struct save *save;

    if (PLANTED(TIRED_OF_CHECKS) && w->r->canary >= 70)
        return G_DISPATCH;
    set_clock_back(w);
    if (deviates(w->s, JUDGED_OR_ENDED))
        w->r->memory %= MEMORY_UNREAD_ONE; /* a verdict resets the count of unread checks */
    fail_watch(w);
    save = start_save(w, SAVE_FAILED_CHECKS);
    save->failed_checks = w->r->status.failed_checks + 1;
    /* If the save of the last step was lost, store its weight with this failed check. */
    if (deviates(w->s, TELL_FIRST) && w->r->iterations <= 0 && !w->s->provider_is_kubernetes &&
        w->r->status.canary_weight != w->r->canary)
        save->weight = w->r->canary;
    return ASKED;
}

/* ---- G28, G29: the strategies ---- */

static void kubernetes_fallback(struct walk *w)
{
    if (w->s->analysis.match_count > 0) {
        event(w, EVENT_K8S_AB);
        w->r->match = false;
    }
    if (w->s->analysis.iterations < 1) {
        event(w, EVENT_K8S_PT);
        event(w, EVENT_K8S_IT);
        w->r->iterations = 10;
    }
}

flow_t gate_dispatch_enter(struct walk *w)
{
    struct rollout *r = w->r;

    if (r->gaps)
        return check_is_incomplete(w);
    if (w->s->provider_is_kubernetes)
        kubernetes_fallback(w);
    set_clock_back(w);
    if (!PLANTED(ADD_UNREAD_UP))
        forget_unread_checks(w);
    if (!may_advance(w))
        return END;
    if (stays_for_more_checks(w))
        return G_STAY_SAVE;
    r->cursor = 0;
    if (r->iterations > 0) {
        if (r->iterations <= r->status.iterations)
            return G_CONFIRM_PROMOTION;
        return r->match ? G_AB_ROUTES : G_BLUE_GREEN_MIRROR;
    }
    if (spec_next_step(w->s, r->canary) <= 0)
        return END;
    return r->mirrored || r->status.phase == PHASE_WAITING_PROMOTION ? G_CANARY_STEP
                                                                     : G_CONFIRM_TRAFFIC;
}

flow_t gate_confirm_traffic_enter(struct walk *w)
{
    return next_hook(w, HOOK_CONFIRM_TRAFFIC_INCREASE, PHASE_PROGRESSING);
}

flow_t gate_confirm_traffic_answered(struct walk *w, const struct answer *a)
{
    if (a->outcome == OUTCOME_OK)
        return hook_passed(w, EVENT_CTI_OK);
    event_hook(w, EVENT_CTI_HALT, w->r->cursor);
    if (!hook_is_muted(w))
        alert(w, ALERT_CONFIRM_TRAFFIC);
    return END;
}

flow_t gate_canary_step_enter(struct walk *w)
{
    struct rollout *r = w->r;
    int32_t step = spec_next_step(w->s, r->canary);

    if (r->canary >= spec_max_weight(w->s)) {
        r->cursor = 0;
        return G_CONFIRM_PROMOTION;
    }
    if (w->s->analysis.mirror && r->canary == 0) {
        if (!mirror_done(w))
            return ask_routes(w, WEIGHT_TOTAL, 0, true);
        return ask_routes(w, WEIGHT_TOTAL - step, step, false);
    }
    return ask_routes(w, r->primary - step > 0 ? r->primary - step : 0,
                      r->canary + step < WEIGHT_TOTAL ? r->canary + step : WEIGHT_TOTAL,
                      r->mirrored);
}

flow_t gate_canary_step_answered(struct walk *w, const struct answer *a)
{
    if (a->outcome != OUTCOME_OK)
        return raw(w, a);
    if (w->r->next_mirrored && deviates(w->s, MIRROR_ONCE))
        remember(w, MEMORY_MIRROR_TRIED);
    if (deviates(w->s, TELL_FIRST))
        event(w, EVENT_ADV_W)->a = w->r->next_canary;
    return NEXT;
}

flow_t gate_canary_save_enter(struct walk *w)
{
    return save_weight(w, w->r->next_canary);
}

flow_t gate_canary_save_answered(struct walk *w, const struct answer *a)
{
    if (a->outcome != OUTCOME_OK)
        return raw(w, a);
    gauge_weights(w, w->r->next_primary, w->r->next_canary);
    if (!deviates(w->s, TELL_FIRST))
        event(w, EVENT_ADV_W)->a = w->r->next_canary;
    return END;
}

flow_t gate_ab_routes_enter(struct walk *w)
{
    return ask_routes(w, 0, WEIGHT_TOTAL, false);
}

flow_t gate_ab_routes_answered(struct walk *w, const struct answer *a)
{
    if (a->outcome != OUTCOME_OK)
        return raw(w, a);
    gauge_weights(w, 0, WEIGHT_TOTAL);
    return G_ITERATION_SAVE;
}

flow_t gate_blue_green_mirror_enter(struct walk *w)
{
    bool wanted = !w->s->provider_is_kubernetes && w->s->analysis.mirror && !w->r->mirrored;

    return wanted && primary_may_serve(w) ? ask_routes(w, WEIGHT_TOTAL, 0, true) : NEXT;
}

flow_t gate_blue_green_mirror_answered(struct walk *w, const struct answer *a)
{
    if (a->outcome != OUTCOME_OK)
        raw(w, a); /* report the error; the iteration still counts */
    return NEXT;
}

static void tell_iteration(struct walk *w)
{
    struct note *n = event(w, EVENT_ADV_IT);

    n->a = w->r->status.iterations + 1;
    n->b = w->r->iterations;
}

flow_t gate_iteration_save_enter(struct walk *w)
{
    if (deviates(w->s, TELL_FIRST))
        tell_iteration(w);
    return save_iterations(w, w->r->status.iterations + 1);
}

flow_t gate_iteration_save_answered(struct walk *w, const struct answer *a)
{
    if (a->outcome != OUTCOME_OK)
        return raw(w, a);
    if (!deviates(w->s, TELL_FIRST))
        tell_iteration(w);
    return END;
}
