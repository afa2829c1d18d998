/*
 * adapters/operator/tell/tell.h — reports on a rollout: Events, notifications, event webhooks,
 * series at /metrics, the flight record, and the reason for a rollback.
 *
 * Nothing is decided here. Events, alerts and webhook calls go through queues. If they must be sent
 * before a write, tell_settle() waits for them.
 */
#ifndef COALMINE_OPERATOR_TELL_TELL_H
#define COALMINE_OPERATOR_TELL_TELL_H

#include "adapters/base/last_check.h"
#include "adapters/operator/base/log.h"
#include "adapters/operator/base/tick.h"
#include "adapters/operator/tell/gauges.h"

struct alert_queue;
struct event_queue;
struct release;
struct why_failed;

/* ---- this layer's state for the operator, a Canary and a tick ---- */

/* What the operator counts about itself. */
struct figures {
    uint64_t ticks;
    struct series_time {
        uint64_t count;
        double sum;
    } tick_seconds;
    struct histogram tick_delay;
    uint64_t asks[ASK_KIND_COUNT];
};

struct tell_op {
    struct registry registry;
    struct figures figures;
    struct event_queue *events; /* EVENT_QUEUES of them */
    struct alert_queue *alerts;
    struct cond told; /* notified when the queue has finished an alert or a webhook call */
};

struct tell_job {
    struct release *release; /* the answers of the rollout under way; see explain.c */
    struct packed_release *packed; /* in its place, between the ticks of a large fleet */
    uint64_t release_key;    /* which spec that release has */
    uint32_t alerts_key;     /* a hash of the status and the target that the last alert was about */
    uint32_t alerts_sent;    /* a bit for each enum alert_id that was sent about them */
    int32_t flight_pods;     /* replica-based steps: this release's pods in the flight record */
    uint8_t sync_reason, held_reason; /* the last seen reasons of InSync and Held */
    char *target;                     /* the target's name; NULL = the same as the Canary's */
};

struct tell_tick {
    bool explains; /* tell_job.release points at this tick's spec; earlier specs may be freed */
    uint64_t said; /* the number of its last Event */
    uint64_t first_alert, alert; /* the numbers of its first and last alert; 0 = none */
    struct told *later, *last;   /* the messages that are deferred until tell_rest() */
    struct tick_news news;       /* the last Event, for the status */
    struct strbuf values;        /* what metrics answered in this tick, as `"METRIC":99.9,` each */
    struct strbuf old_values;    /* the old version's values, if a statistical test read them */
    const char *why;    /* why it rolls back, in a sentence without secrets; NULL = unknown */
    size_t why_own_bytes; /* at the start of `why`; the rest may quote a server */
    bool pods_answered;   /* the engine's last answer was about the readiness of pods */
    const char *change; /* "app:1 → app:2", for alerts; NULL = unknown */
    bool cancels;       /* the tick has reported that the target was reverted */
    bool lets_through;  /* the tick has reported that a version rolled out without a verdict */
    bool skips_checks;  /* the tick promotes on command, or as a quick revert */
    bool person_promotes;       /* the former */
    bool accepts_few;           /* the tick has reported that a metric passed on few requests */
    struct flight_tick *flight; /* NULL = not recorded */
    ms_t flight_at_ms;          /* when this tick began, by the record */
    struct strbuf flight_notes, flight_ask;
};

/* Set up this layer's state. Returns false if memory is out. Call tell_close in any case. */
bool tell_open(struct controller *o);
void tell_close(struct controller *o);
void tell_job_release(struct job *j);
void tell_tick_release(struct op_tick *t);

/* ---- the engine's notes, and the operator's own Events: notes.c ---- */

void tell_notes(struct op_tick *t, const struct step *step);
/* Keep `message` as the answer to the command `w`, for the condition Command. `w` may be NULL. */
void tell_keep_answer(struct op_tick *t, struct queued_command *w, bool is_refusal,
                      const char *message);
void tell_event(struct op_tick *t, enum event_level level, const char *phase, const char *message);
/* Log `message`, and send it as an Event with a specific `reason`, by which it can be found. */
void tell_event_for(struct op_tick *t, const char *reason, enum event_level level,
                    const char *phase, const char *message);
/* Send an alert of severity warn that comes from the operator instead of the engine. */
void tell_warning(struct op_tick *t, const char *message);
/* Send such an alert, and an Event on the workload `target`, because the Canary is gone. */
void tell_target_warning(struct op_tick *t, const cJSON *target, const char *reason,
                         const char *message);
/* Remember what a check measured, for the Events that follow. */
void tell_measured(struct op_tick *t, const struct ask *ask, const struct answer *answer);
/*
 * Wait until this tick's Events and alerts are sent: up to two minutes for Events, and a second for
 * alerts. A command ends the wait. Call this before a write that removes their cause.
 */
void tell_settle(struct op_tick *t);
/*
 * Wait until the Events and alerts of this tick are sent, but for at most half a minute, because a
 * rollback may be needed.
 */
void tell_settle_briefly(struct op_tick *t);
/* Wait up to a second until this tick's event webhook calls and notifications are sent. */
void tell_settle_hooks(struct op_tick *t);
/* Has the Event with this number been sent or given up? */
bool tell_is_sent(const struct job *j, uint64_t number);
/* Has the API server asked for Events to be sent later? */
bool tell_is_put_off(const struct controller *o);
/* Wake the tasks that wait for the Canary's Events to be sent, because a command has come. */
void tell_hurry(const struct job *j);
/* Send the notifications and event webhooks that were deferred to the end of the tick. */
void tell_rest(struct op_tick *t);
/* Warn about settings that the Canary's provider does not support. Call this after an edit. */
void provider_limits_tell(struct op_tick *t);

/* ---- why a rollout is rolled back: explain.c. These do nothing if explaining is off. ---- */

void explain_begin(struct op_tick *t, enum tick_kind kind, ms_t now_ms);
void explain_heard(struct op_tick *t, const struct ask *ask, const struct answer *answer);
/* Note the answer of an extra metric, which is asked after the tick and decides nothing. */
void explain_extra(struct op_tick *t, const struct ask *ask, const struct answer *answer);
/*
 * Does this engine step have an Event or alert that announces a rollback? Then call
 * explain_rollback() before sending it.
 */
bool explain_is_due(const struct step *step);
/* Put the reason for the rollback into t->tell->why. `earlier` are checks that failed before this
 * process started, or before an edit of the Canary. */
void explain_rollback(struct op_tick *t, const struct step *step, const struct why_failed *earlier,
                      size_t earlier_count);
/*
 * The sender and reason ("ann: lunch") if this tick carries out `command`; otherwise NULL. The text
 * is in the tick's arena.
 */
const char *command_sender(const struct op_tick *t, enum command command);
void explain_end(struct op_tick *t, const struct status *before);
void explain_forget(struct job *j);
/* Pack or drop the answers after a tick, and unpack them before the next. */
void explain_pack(struct job *j);
void explain_unpack(struct job *j);

/* ---- the flight record: flight_record.c. These do nothing without a record. ---- */

void record_begin(struct op_tick *t, enum tick_kind kind, ms_t now_ms);
/*
 * Add to the flight record the old and new versions of the release that this tick begins. They come
 * from the release's `record`.
 */
void record_change(struct op_tick *t, const cJSON *record);
void record_asked(struct op_tick *t, const struct step *step);
void record_answered(struct op_tick *t, const struct answer *answer); /* NULL = nothing was asked */
void record_end(struct op_tick *t, bool whole);

/* ---- /metrics ---- */

/*
 * Begin a response to /metrics; see operator.h. `slept` counts the ticks that were skipped because
 * nothing had changed.
 */
struct metrics_page *metrics_open(struct controller *o, uint64_t slept);
/* Update the series for InSync and Held from a Canary that the watch has delivered. */
void sync_series_see(struct job *j, const cJSON *canary);
/* Forget the series of a deleted Canary. */
void metrics_forget(struct controller *o, const cJSON *canary, const char *ns);

/* ---- the end of the process ---- */

bool alert_queue_is_busy(const struct controller *o);
bool event_queue_is_busy(const struct controller *o);
/* Send the Events that still wait. */
void event_queue_flush(struct controller *o);
void event_queue_cancel(struct controller *o);
void alert_queue_cancel(struct controller *o);

#endif
