/*
 * adapters/operator/tell/queues.h — the outgoing queues for Events, notifications and event
 * webhooks. Internal to tell/.
 */
#ifndef COALMINE_OPERATOR_TELL_QUEUES_H
#define COALMINE_OPERATOR_TELL_QUEUES_H

#include "adapters/kube/events.h"
#include "adapters/operator/tell/tell.h"

/* ---- Events: event_queue.c ---- */

/* A queue of Events, which are sent one after the other. */
#define EVENT_QUEUES 4
struct event_queue {
    struct controller *op;
    struct events *events;
    uint64_t task; /* the task that sends them */
    bool sending;
    bool slow;        /* a wait has timed out, and the queue has not been empty since */
    struct cond told; /* notified when an Event was sent or given up, and when a command comes */
};
/*
 * Create the queues for Events. Returns false if memory is out. Call event_queue_close in any case.
 */
bool event_queue_open(struct controller *o);
void event_queue_close(struct controller *o);
/* The queue for the Events of this Canary. */
struct event_queue *event_queue_of(const struct job *j);

/* ---- alerts and event hooks: alert_queue.c ---- */

struct notify_target;
struct notify_message;
struct hook_call;
struct alert_queue *alert_queue_new(void);
void alert_queue_free(struct alert_queue *c); /* nothing may be under way */
/* Copy an alert into the queue. If it fails, its log line begins with `who`. */
void alert_queue_add(struct op_tick *t, const struct notify_target *target,
                     const struct notify_message *m, const char *who);
/* Report an alert that cannot be sent: log why, count it, and add an Event for the dashboard. */
void alert_queue_lose(struct op_tick *t, const char *why);
/* Copy a call of an event webhook into the queue. False when memory is out. */
bool alert_queue_add_call(struct op_tick *t, const struct hook_call *call);
/* Wait a moment for the alerts of this tick. */
void alert_queue_settle(struct op_tick *t);
void alert_queue_write(const struct controller *o, struct strbuf *out);

/* ---- sending to event webhooks and notification providers: listeners.c ---- */

/* One message for event webhooks (`message`) or notification providers (`alert`). */
struct told {
    struct told *next;
    const char *phase, *type, *message;
    const struct notify_message *alert;
    enum alert_severity severity;
};
/*
 * Send `w` to the event webhooks or notification providers. During a command or a rollback, keep it
 * until tell_rest() is called, so that traffic shifts first.
 */
void tell_others(struct op_tick *t, const struct told *w);

/* ---- sync_series.c ---- */

struct sync_reader {
    size_t family;
    struct strbuf ns, name; /* of the next Canary; empty at the start of a family */
};
/*
 * Append the next Prometheus series for the conditions InSync and Held to `out`, until it has
 * `enough` bytes. Returns false at the end.
 */
bool sync_series_read(const struct controller *o, struct sync_reader *r, struct strbuf *out,
                      size_t enough);
void sync_reader_release(struct sync_reader *r);

#endif
