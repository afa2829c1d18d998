/* What the rows of a simulated and of a recorded release have in common. */
#include "sim/record.h"

#include "engine/relative.h"

bool alert_is_sent(const struct spec *spec, const struct note *note)
{
    bool wanted = spec->analysis.alert_count == 0;

    for (uint32_t i = 0; i < spec->analysis.alert_count && !wanted; i++)
        wanted = spec_alert_wanted(spec, i, alert_id_severity((enum alert_id)note->id));
    return wanted;
}

/* Does this Event say that a metric has no verdict yet? */
static bool is_undecided(unsigned id)
{
    return id == EVENT_M_WAIT || id == EVENT_M_UNCOMPARED || id == EVENT_M_WARMING_UP ||
           id == EVENT_M_RECOVERS || id == EVENT_M_OUTAGE;
}

/* Does this Event say how the check of one metric has ended? */
static bool is_metric_verdict(unsigned id)
{
    const bool failed = (id >= EVENT_M_RATE_LOW && id <= EVENT_M_KNATIVE) ||
                        id == EVENT_M_NOT_FINITE || id == EVENT_M_JUDGED;
    const bool only_observed = id >= EVENT_M_OBSERVED && id <= EVENT_M_OBSERVED_FEW;

    return failed || only_observed || is_undecided(id) || id == EVENT_M_QUIET;
}

static const struct note *verdict_note(const struct step *step, uint16_t index)
{
    for (uint32_t i = 0; i < step->note_count && i < STEP_NOTES_MAX; i++) {
        const struct note *n = &step->notes[i];

        if (n->kind == NOTE_EVENT && n->index == index && is_metric_verdict(n->id))
            return n;
    }
    return NULL;
}

/* The bounds in force. Source: docs/design/semantics.md §7.3. */
static void check_bounds(struct check_row *c, const struct metric_spec *m)
{
    if ((m->judge.kind == JUDGE_ANYTIME || m->judge.kind == JUDGE_MANN_WHITNEY) &&
        !m->judge.keeps_bounds)
        return;
    if (m->has_range) {
        c->has_min = m->range.has_min;
        c->has_max = m->range.has_max;
        c->min = m->range.min;
        c->max = m->range.max;
    } else if (c->metric == METRIC_RATE) {
        c->has_min = true;
        c->min = m->threshold;
    } else {
        c->has_max = true;
        c->max = m->threshold;
    }
}

static void check_verdict(struct check_row *c, const struct answer *answer, const struct note *note)
{
    c->event = note ? note->id : (uint8_t)EVENT_COUNT;
    if (answer->outcome == OUTCOME_NO_VALUE)
        c->verdict = VERDICT_NO_VALUE;
    else if (answer->outcome != OUTCOME_OK)
        c->verdict = VERDICT_ERROR;
    else if (note && note->id != EVENT_M_WAIT)
        c->verdict = VERDICT_FAIL;
    if (note && (is_undecided(note->id) || note->id == EVENT_M_OBSERVED_FEW))
        c->verdict = VERDICT_WAIT;
    if (answer->is_pending && !note && c->verdict != VERDICT_ERROR)
        c->verdict = VERDICT_WAIT;
    if (note && c->verdict == VERDICT_FAIL &&
        (note->id == EVENT_M_OBSERVED ? note->a : note->id) <= EVENT_M_VAL_LOW) {
        c->has_bound = true;
        c->bound = note->bound;
    }
}

struct check_row check_row_of(const struct spec *spec, const struct ask *ask,
                              const struct answer *answer, const struct step *after)
{
    const struct metric_spec *m = &spec->analysis.metrics[ask->index];
    struct check_row c = {.index = ask->index,
                          .metric = ask->metric,
                          .cause = answer->cause,
                          .has_value = answer->outcome == OUTCOME_OK,
                          .window_ms =
                              answer->counted_ms > 0 ? answer->counted_ms : metric_window_ms(m),
                          .value = answer->value,
                          .canary_errors = answer->canary_errors,
                          .canary_requests = answer->canary_requests,
                          .primary_errors = answer->primary_errors,
                          .primary_requests = answer->primary_requests};

    if (m->judge.is_relative)
        c.has_max = relative_limit(answer, &c.max);
    else
        check_bounds(&c, m);
    check_verdict(&c, answer, verdict_note(after, ask->index));
    return c;
}
