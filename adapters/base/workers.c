#include "adapters/base/workers.h"

#include <pthread.h>
#include <stdatomic.h>
#include <unistd.h>

#include "adapters/base/thread.h"

struct crew {
    size_t pieces;
    atomic_size_t next;
    void (*work)(void *ctx, size_t worker, size_t piece);
    void *ctx;
};

struct worker {
    struct crew *crew;
    size_t number;
    pthread_t thread;
};

size_t workers_count(size_t pieces, size_t wanted)
{
    long cores = sysconf(_SC_NPROCESSORS_ONLN);
    size_t count = wanted > 0 ? wanted : cores > 1 ? (size_t)cores : 1;

    count = count < WORKERS_MAX ? count : WORKERS_MAX;
    return count < pieces ? count : pieces;
}

static void *run(void *arg)
{
    const struct worker *w = arg;
    size_t piece;

    while ((piece = atomic_fetch_add(&w->crew->next, 1)) < w->crew->pieces)
        w->crew->work(w->crew->ctx, w->number, piece);
    return NULL;
}

void workers_run(size_t count, size_t pieces, void (*work)(void *ctx, size_t worker, size_t piece),
                 void *ctx)
{
    struct crew crew = {.pieces = pieces, .work = work, .ctx = ctx};
    struct worker workers[WORKERS_MAX];
    size_t started = 1;

    workers[0] = (struct worker){.crew = &crew};
    for (; started < count && started < WORKERS_MAX; started++) {
        workers[started] = (struct worker){.crew = &crew, .number = started};
        if (thread_start(&workers[started].thread, run, &workers[started]) != 0)
            break; /* the others do its part */
    }
    run(&workers[0]);
    for (size_t i = 1; i < started; i++)
        pthread_join(workers[i].thread, NULL);
}
