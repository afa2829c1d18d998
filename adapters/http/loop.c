#include "adapters/http/loop.h"

#include <assert.h>
#include <errno.h>
#include <pthread.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/http/loop_int.h"
#include "engine/least.h"

/* What one watched descriptor belongs to. */
struct fd_watch {
    void (*on_event)(void *ctx, int fd, uint32_t events);
    void (*on_readable)(void *ctx); /* of loop_on_readable, in place of the other */
    void *ctx;
    int fd;
    bool forgotten; /* freed after the batch of events in hand */
    struct fd_watch *next;
};

struct signal_watch {
    int signo;
    void (*on_signal)(void *ctx, int signo);
    void *ctx;
    struct signal_watch *next;
};

struct source {
    int64_t (*timeout_ms)(void *ctx);
    void (*on_due)(void *ctx);
    void *ctx;
    struct source *next;
};

struct loop {
    struct tasks *tasks;
    struct clock clock;
    struct poller *poller;
    sigset_t signals, old_mask;
    struct fd_watch *watches, *forgotten;
    struct signal_watch *signal_watches;
    struct source *sources;
    struct loop_web *web;
    bool acted; /* libcurl was called without a look at the sockets */
};

/* ---- time ---- */

int64_t loop_mono_ms(void *self)
{
    (void)self;
    return clock_real()->mono_ms(clock_real()->self);
}

static int64_t loop_wall_ms(void *self)
{
    (void)self;
    return clock_real()->wall_ms(clock_real()->self);
}

static uint64_t loop_random(void *self)
{
    (void)self;
    return clock_real()->random(clock_real()->self);
}

static void loop_sleep_ms(void *self, int64_t ms)
{
    struct loop *l = self;

    task_sleep(l->tasks, ms);
}

/* ---- file descriptors ---- */

struct fd_watch *loop_watch(struct loop *l, int fd, uint32_t events,
                            void (*on_event)(void *ctx, int fd, uint32_t events), void *ctx)
{
    struct fd_watch *w = calloc(1, sizeof *w);
    int r;

    if (!w)
        return NULL;
    w->on_event = on_event;
    w->ctx = ctx;
    w->fd = fd;
    r = poller_change(l->poller, POLLER_ADD, fd, events, w);
    if (r != 0) {
        free(w);
        errno = -r;
        return NULL;
    }
    w->next = l->watches;
    l->watches = w;
    return w;
}

int loop_watch_change(struct loop *l, struct fd_watch *w, uint32_t events)
{
    return poller_change(l->poller, POLLER_MODIFY, w->fd, events, w);
}

void loop_watch_remove(struct loop *l, struct fd_watch *w)
{
    struct fd_watch **at;

    for (at = &l->watches; *at && *at != w; at = &(*at)->next)
        ;
    assert(*at == w);
    *at = w->next;
    (void)poller_change(l->poller, POLLER_REMOVE, w->fd, 0, NULL);
    w->forgotten = true;
    w->next = l->forgotten;
    l->forgotten = w;
}

static void free_forgotten(struct loop *l)
{
    while (l->forgotten) {
        struct fd_watch *w = l->forgotten;
        l->forgotten = w->next;
        free(w);
    }
}

static void on_readable(void *ctx, int fd, uint32_t events)
{
    const struct fd_watch *w = ctx;

    (void)fd;
    (void)events;
    w->on_readable(w->ctx);
}

int loop_on_readable(struct loop *l, int fd, void (*on_ready)(void *ctx), void *ctx)
{
    struct fd_watch *w = loop_watch(l, fd, POLLIN, on_readable, ctx);

    if (!w)
        return -errno;
    w->on_readable = on_ready;
    return 0;
}

void loop_forget_fd(struct loop *l, int fd)
{
    struct fd_watch *w;

    for (w = l->watches; w && !(w->on_readable && w->fd == fd); w = w->next)
        ;
    if (w)
        loop_watch_remove(l, w);
}

struct loop_web *loop_web(const struct loop *l)
{
    return l->web;
}

/* ---- waiting for the outside world ---- */

static int wait_ms(struct loop *l, int64_t until_ms)
{
    int64_t now = loop_mono_ms(l);
    int64_t due = least(until_ms, loop_web_due_ms(l->web));
    struct source *s;

    for (s = l->sources; s; s = s->next) {
        int64_t ms = s->timeout_ms(s->ctx);
        if (ms >= 0)
            due = least(due, now + ms);
    }
    if (due == INT64_MAX)
        return -1;
    if (due <= now)
        return 0;
    return due - now < INT32_MAX ? (int)(due - now) : INT32_MAX;
}

static void dispatch(void *ctx, uint32_t events)
{
    struct fd_watch *w = ctx;

    if (!w->forgotten)
        w->on_event(w->on_readable ? w : w->ctx, w->fd, events);
}

static int loop_idle(void *self, int64_t until_ms)
{
    struct loop *l = self;
    struct source *s, *next;
    int n;

    /* A transfer that was just added: most go on at once, and a task with them. */
    l->acted = !l->acted && loop_web_act(l->web);
    if (l->acted)
        return 0;
    n = poller_wait(l->poller, wait_ms(l, until_ms), dispatch);
    if (n < 0)
        return n == -EINTR ? 0 : n;
    free_forgotten(l);
    (void)loop_web_act(l->web);
    for (s = l->sources; s; s = next) {
        next = s->next;
        s->on_due(s->ctx);
    }
    return 0;
}

int loop_add_source(struct loop *l, int64_t (*timeout_ms)(void *ctx), void (*on_due)(void *ctx),
                    void *ctx)
{
    struct source *s = calloc(1, sizeof *s);

    if (!s)
        return -ENOMEM;
    s->timeout_ms = timeout_ms;
    s->on_due = on_due;
    s->ctx = ctx;
    s->next = l->sources;
    l->sources = s;
    return 0;
}

void loop_remove_source(struct loop *l, void *ctx)
{
    struct source **at = &l->sources;

    while (*at && (*at)->ctx != ctx)
        at = &(*at)->next;
    if (*at) {
        struct source *s = *at;
        *at = s->next;
        free(s);
    }
}

/* ---- signals ---- */

static void on_signal_fd(void *ctx)
{
    struct loop *l = ctx;
    int signo;
    struct signal_watch *w;

    while ((signo = poller_next_signal(l->poller)) > 0)
        for (w = l->signal_watches; w; w = w->next)
            if (w->signo == signo)
                w->on_signal(w->ctx, w->signo);
}

int loop_on_signal(struct loop *l, int signo, void (*on_signal)(void *ctx, int signo), void *ctx)
{
    struct signal_watch *w = calloc(1, sizeof *w);
    int fd, r;

    if (!w)
        return -ENOMEM;
    sigaddset(&l->signals, signo);
    pthread_sigmask(SIG_BLOCK, &l->signals, NULL);
    fd = poller_signals(l->poller, &l->signals);
    if (fd < 0) {
        free(w);
        return fd;
    }
    if (!l->signal_watches) {
        r = loop_on_readable(l, fd, on_signal_fd, l);
        if (r != 0) {
            free(w);
            return r;
        }
    }
    w->signo = signo;
    w->on_signal = on_signal;
    w->ctx = ctx;
    w->next = l->signal_watches;
    l->signal_watches = w;
    return 0;
}

/* ---- life ---- */

struct loop *loop_new(const struct loop_options *options)
{
    static const struct loop_options defaults = {0};
    const struct loop_options *o = options ? options : &defaults;
    struct loop *l = calloc(1, sizeof *l);
    struct tasks_options t = {.self = l,
                              .mono_ms = loop_mono_ms,
                              .idle = loop_idle,
                              .live_max = o->live_max,
                              .stack_bytes = o->stack_bytes};

    if (!l)
        return NULL;
    sigemptyset(&l->signals);
    pthread_sigmask(SIG_BLOCK, NULL, &l->old_mask);
    l->clock = (struct clock){l, loop_wall_ms, loop_mono_ms, loop_sleep_ms, loop_random};
    l->poller = poller_new();
    l->tasks = tasks_new(&t);
    if (!l->poller || !l->tasks || !(l->web = loop_web_new(l, o))) {
        loop_free(l);
        return NULL;
    }
    return l;
}

static void free_lists(struct loop *l)
{
    while (l->watches)
        loop_watch_remove(l, l->watches);
    free_forgotten(l);
    while (l->signal_watches) {
        struct signal_watch *w = l->signal_watches;
        l->signal_watches = w->next;
        free(w);
    }
    while (l->sources)
        loop_remove_source(l, l->sources->ctx);
}

void loop_free(struct loop *l)
{
    if (!l)
        return;
    loop_web_free(l->web);
    free_lists(l);
    tasks_free(l->tasks);
    poller_free(l->poller);
    pthread_sigmask(SIG_SETMASK, &l->old_mask, NULL);
    free(l);
}

struct tasks *loop_tasks(struct loop *l)
{
    return l->tasks;
}

const struct clock *loop_clock(struct loop *l)
{
    return &l->clock;
}

int loop_run(struct loop *l)
{
    return tasks_run(l->tasks);
}
