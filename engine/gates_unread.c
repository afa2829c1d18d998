/*
 * Handle metric sources that cannot be read. The release stays where it is, without a failed check,
 * until they answer or its time is up. A release that ended this way gets one more try when they
 * are back.
 */
#include "engine/plant.h"
#include "engine/walk.h"

flow_t check_is_incomplete(struct walk *w)
{
    bool unread = w->r->gaps & GAP_UNREAD;

    /* Without a gap the check has passed, and ending the tick here would hold a good release. */
    assert(w->r->gaps != 0);
    w->r->gaps = 0;
    if (!unread)
        return END;
    if (memory_unread_checks(w->r->memory) == 0)
        event(w, EVENT_M_HELD)->a = spec_unread_checks(w->s);
    w->r->memory += MEMORY_UNREAD_ONE;
    tick_does_not_count(w); /* unread checks have their own limit */
    return G_UNREAD_SAVE;
}

flow_t leave_gap(struct walk *w, enum check_gap gap)
{
    w->r->gaps |= (uint8_t)gap;
    if (w->r->ask_kind != ASK_METRIC || !deviates(w->s, JUDGED_OR_ENDED))
        return check_is_incomplete(w);
    w->r->cursor++;
    return AGAIN;
}

flow_t metrics_unread(struct walk *w, const struct answer *a)
{
    int32_t checks = memory_unread_checks(w->r->memory) + 1;
    struct note *n;

    if (!deviates(w->s, HOLD_UNREADABLE) || PLANTED(COUNT_UNREAD))
        return G_CHECK_FAILED_SAVE;
    if (checks < spec_unread_checks(w->s))
        return leave_gap(w, GAP_UNREAD);
    if (deviates(w->s, JUDGED_OR_ENDED) && checks <= UNREAD_CHECKS_MAX)
        w->r->memory += MEMORY_UNREAD_ONE; /* deserves_another_try() reads this count */
    n = event(w, EVENT_RB_UNREAD);
    n->a = checks;
    add_text(n, a);
    n = alert(w, ALERT_UNREAD);
    n->a = checks;
    add_text(n, a);
    return G_ROLLBACK;
}

/* The tick may end without a save, as at a closed gate. The next process must not count on. */
void forget_unread_checks(struct walk *w)
{
    if (memory_unread_checks(w->r->memory) > 0 && has(w, F_KEEP_COUNT))
        w->r->duties |= DUTY_MEMORY;
    w->r->memory %= MEMORY_UNREAD_ONE;
}

flow_t gate_unread_save_enter(struct walk *w)
{
    start_save(w, SAVE_MEMORY);
    return ASKED;
}

/* ---- another try ---- */

/*
 * A release gets only one more try. Otherwise a query that fails whenever the canary has users
 * would restart it for ever.
 */
bool deserves_another_try(const struct walk *w)
{
    return deviates(w->s, JUDGED_OR_ENDED) && !remembers(w, MEMORY_UNMEASURED) &&
           w->r->command != COMMAND_ABORT &&
           memory_unread_checks(w->r->memory) >= spec_unread_checks(w->s);
}

flow_t gate_next_or_end(struct walk *w, const struct answer *a)
{
    (void)w;
    return a->outcome == OUTCOME_OK ? NEXT : END;
}

/* Run every query that a check would run: cursor = metric * 4 + enum metric_ask. */
flow_t gate_probe_metrics_enter(struct walk *w)
{
    const struct analysis_spec *an = &w->s->analysis;
    struct rollout *r = w->r;

    for (; r->cursor / 4 < an->metric_count; r->cursor++) {
        const struct metric_spec *m = &an->metrics[r->cursor / 4];
        struct ask *q;

        if (m->observe_only || !(metric_checks(m) >> r->cursor % 4 & 1))
            continue;
        q = ask(w, ASK_METRIC);
        q->index = (uint16_t)(r->cursor / 4);
        q->metric = (uint8_t)(r->cursor % 4);
        return ASKED;
    }
    if (!remembers(w, MEMORY_RETRYING))
        event(w, EVENT_RETRIED);
    remember(w, MEMORY_RETRYING);
    return G_PRIMARY_READY;
}

/* The canary has no pods now, so "no values" is a good answer. */
flow_t gate_probe_metrics_answered(struct walk *w, const struct answer *a)
{
    w->r->cursor++;
    return a->outcome == OUTCOME_OK || a->outcome == OUTCOME_NO_VALUE ? AGAIN : END;
}

/* An abort cancels the second try. */
flow_t gate_probe_abort_save_enter(struct walk *w)
{
    event(w, EVENT_ABORTED);
    start_save(w, SAVE_MEMORY)->memory &= ~(uint32_t)(MEMORY_UNMEASURED | MEMORY_RETRYING);
    return ASKED;
}

flow_t gate_probe_abort_save_answered(struct walk *w, const struct answer *a)
{
    if (a->outcome == OUTCOME_OK)
        w->r->command = COMMAND_NONE;
    return gate_raw_or_end(w, a);
}
