#include "adapters/http/offload.h"

#include <errno.h>
#include <fcntl.h>
#include <pthread.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <unistd.h>

struct offload {
    struct loop *loop;
    struct cond changed; /* a thread has ended, or there is room for one more */
    unsigned running, max;
    int ended[2]; /* a pipe: a byte for each thread that has ended */
};

struct work {
    struct offload *offload;
    void (*run)(void *arg);
    void *arg;
    atomic_bool done;
};

static void on_ended(void *ctx)
{
    struct offload *o = ctx;
    char bytes[64];

    while (read(o->ended[0], bytes, sizeof bytes) > 0)
        ;
    cond_notify(loop_tasks(o->loop), &o->changed);
}

struct offload *offload_new(struct loop *l, unsigned threads)
{
    struct offload *o = calloc(1, sizeof *o);

    if (!o)
        return NULL;
    o->loop = l;
    o->max = threads;
    if (pipe(o->ended) != 0) {
        free(o);
        return NULL;
    }
    for (int i = 0; i < 2; i++) {
        (void)fcntl(o->ended[i], F_SETFL, O_NONBLOCK);
        (void)fcntl(o->ended[i], F_SETFD, FD_CLOEXEC);
    }
    if (loop_on_readable(l, o->ended[0], on_ended, o) == 0)
        return o;
    close(o->ended[0]);
    close(o->ended[1]);
    free(o);
    return NULL;
}

void offload_free(struct offload *o)
{
    if (!o)
        return;
    loop_forget_fd(o->loop, o->ended[0]);
    close(o->ended[0]);
    close(o->ended[1]);
    free(o);
}

static void *run_thread(void *arg)
{
    struct work *w = arg;
    int out = w->offload->ended[1];

    w->run(w->arg);
    atomic_store(&w->done, true);
    (void)!write(out, "", 1); /* a full pipe wakes the loop as well */
    return NULL;
}

int offload_run(struct offload *o, void (*work)(void *arg), void *arg)
{
    struct work w = {.offload = o, .run = work, .arg = arg};
    struct tasks *tasks = loop_tasks(o->loop);
    pthread_t thread;
    int rc = 0;

    while (rc == 0 && o->running == o->max)
        rc = cond_wait(tasks, &o->changed, INT64_MAX);
    if (rc != 0 || pthread_create(&thread, NULL, run_thread, &w) != 0)
        return rc != 0 ? rc : -EAGAIN;
    o->running++;
    while (rc == 0 && !atomic_load(&w.done))
        rc = cond_wait(tasks, &o->changed, INT64_MAX);
    pthread_join(thread, NULL); /* when all of it ends, the rest of the work is waited for here */
    o->running--;
    cond_notify(tasks, &o->changed);
    return 0;
}
