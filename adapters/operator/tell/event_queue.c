/*
 * Queues for Events to the API server.
 *
 * The Events of one Canary are sent in order, and a write of its status waits for them. There are
 * several queues, because a thousand rollouts in one queue would wait for each other's requests.
 */
#include <stdlib.h>

#include "adapters/operator/tell/queues.h"
#include "engine/hash.h"

static void run(void *arg)
{
    struct event_queue *l = arg;

    while (events_pending(l->events) > 0 && events_flush(l->events) == 0)
        ;
    l->sending = false;
    cond_notify(l->op->o.tasks, &l->op->wake);
}

static void on_pending(void *ctx)
{
    struct event_queue *l = ctx;

    if (l->sending)
        return;
    l->task = task_spawn(l->op->o.tasks, run, l);
    l->sending = l->task != 0;
}

static void on_done(void *ctx)
{
    struct event_queue *l = ctx;

    if (events_pending(l->events) == 0)
        l->slow = false;
    cond_notify(l->op->o.tasks, &l->told);
}

bool event_queue_open(struct controller *o)
{
    o->tell->events = calloc(EVENT_QUEUES, sizeof(*o->tell->events));
    if (o->tell->events == NULL)
        return false;
    for (size_t i = 0; i < EVENT_QUEUES; i++) {
        struct event_queue *l = &o->tell->events[i];
        const struct event_options options = {.component = "flagger",
                                              .spam_burst = (uint32_t)o->o.event_burst,
                                              .on_pending = on_pending,
                                              .on_done = on_done,
                                              .ctx = l};

        l->op = o;
        l->events = events_new(o->o.kube, &options);
        if (l->events == NULL)
            return false;
    }
    return true;
}

void event_queue_close(struct controller *o)
{
    for (size_t i = 0; o->tell->events && i < EVENT_QUEUES; i++)
        events_free(o->tell->events[i].events);
    free(o->tell->events);
}

struct event_queue *event_queue_of(const struct job *j)
{
    uint64_t hash = fnv1a_64_text(fnv1a_64_text(FNV1A_64_INIT, j->ns), j->name);

    return &j->op->tell->events[(hash ^ hash >> 32) % EVENT_QUEUES];
}

void event_queue_flush(struct controller *o)
{
    for (size_t i = 0; i < EVENT_QUEUES; i++) {
        if (events_pending(o->tell->events[i].events) > 0 && !o->tell->events[i].sending)
            (void)events_flush(o->tell->events[i].events);
    }
}

bool event_queue_is_busy(const struct controller *o)
{
    for (size_t i = 0; i < EVENT_QUEUES; i++) {
        if (o->tell->events[i].sending)
            return true;
    }
    return false;
}

void event_queue_cancel(struct controller *o)
{
    for (size_t i = 0; i < EVENT_QUEUES; i++) {
        if (o->tell->events[i].sending)
            task_cancel(o->o.tasks, o->tell->events[i].task);
    }
}
