/* engine/tick/notes.h — how a tick reports: Events, alerts, gauges and lines of the log. */
#ifndef COALMINE_ENGINE_TICK_NOTES_H
#define COALMINE_ENGINE_TICK_NOTES_H

#include <string.h>

#include "engine/tick/procedure.h"

static inline struct note *add_note(struct tick *t, enum note_kind kind, unsigned id)
{
    struct note *n;

    /* No path through a tick makes more notes between two asks than a step can hold. */
    assert(t->out->note_count < STEP_NOTES_MAX);
    n = &t->out->notes[t->out->note_count++];
    memset(n, 0, sizeof *n);
    n->kind = (uint8_t)kind;
    n->id = (uint8_t)id;
    n->phase = t->r->status.phase;
    return n;
}

/* Give a note the text of the last answer. */
static inline struct note *with_text(const struct tick *t, struct note *n)
{
    n->text = t->a->text;
    n->text_len = t->a->text ? t->a->text_len : 0;
    n->subject = t->a->subject;
    return n;
}

/* ---- Events and alerts ---- */

static inline struct note *event(struct tick *t, enum event_id id)
{
    return add_note(t, NOTE_EVENT, id);
}

/* An Event whose payload names another phase than the present one. */
static inline void event_in(struct tick *t, enum event_id id, enum phase payload)
{
    event(t, id)->phase = (uint8_t)payload;
}

/* An Event about the hook that was asked last. */
static inline struct note *hook_event(struct tick *t, enum event_id id)
{
    struct note *n = event(t, id);

    n->index = (uint16_t)t->r->cursor;
    return n;
}

static inline struct note *alert(struct tick *t, enum alert_id id)
{
    struct note *n = add_note(t, NOTE_ALERT, id);

    n->a = t->r->status.failed_checks;
    return n;
}

/* Should the alert be sent? With alert-once, only once per release; `alerted` records that. */
static inline bool alert_is_due(struct tick *t, bool *alerted)
{
    bool first = !*alerted;

    if (!deviates(t->s, ALERT_ONCE))
        return true;
    *alerted = true;
    return first;
}

/* Announce that the gate that was asked last is closed. */
static inline void tell_closed_gate(struct tick *t, enum event_id id, enum alert_id alert_id)
{
    hook_event(t, id);
    if (!t->s->analysis.hooks[t->r->cursor].mute_alert)
        alert(t, alert_id);
}

/* With tell-first, a change is announced before its save. Flagger announces it afterwards. */
static inline bool tells_first(const struct tick *t)
{
    return deviates(t->s, TELL_FIRST);
}

/* ---- gauges ---- */

static inline void gauge_status(struct tick *t, enum phase phase)
{
    add_note(t, NOTE_GAUGE, GAUGE_STATUS)->a = phase_gauge(phase);
}

static inline void gauge_weights(struct tick *t, int32_t primary, int32_t canary)
{
    struct note *n = add_note(t, NOTE_GAUGE, GAUGE_WEIGHT);

    n->a = primary;
    n->b = canary;
}

static inline void gauge_count(struct tick *t, enum gauge_id id, enum analysis_status status)
{
    add_note(t, NOTE_GAUGE, id)->a = (int32_t)status;
}

/* ---- errors ---- */

/* Is the last answer anything but a yes? */
static inline bool failed(const struct tick *t)
{
    return t->a->outcome != OUTCOME_OK;
}

/* Report the text of the last answer as an Event. */
static inline struct note *report_error(struct tick *t)
{
    return with_text(t, event(t, EVENT_RAW));
}

/* Report the error and end the tick. The next tick starts from the top, and so retries. */
static inline flow_t end_with_error(struct tick *t)
{
    report_error(t);
    if (t->r->waits == FOR_NOTHING)
        t->r->waits = FOR_OBJECTS;
    return END;
}

static inline void log_error(struct tick *t, enum log_id id)
{
    with_text(t, add_note(t, NOTE_LOG, id));
}

static inline flow_t end_with_log(struct tick *t, enum log_id id)
{
    log_error(t, id);
    return END;
}

#endif
