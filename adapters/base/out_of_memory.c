#include "adapters/base/out_of_memory.h"

#include <cjson/cJSON.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>

static void (*handler)(void);
static struct unfinished *newest;
/* Failing threads share this lock, because one may hold what another needs for its undo. */
static pthread_rwlock_t lock = PTHREAD_RWLOCK_INITIALIZER;

void out_of_memory_set_handler(void (*end_process)(void))
{
    /* Only our own references to malloc lead to checked_allocators.c. */
    cJSON_Hooks hooks = {malloc, free};

    cJSON_InitHooks(&hooks);
    handler = end_process;
}

void out_of_memory_report(void)
{
    if (!handler)
        return;
    pthread_rwlock_rdlock(&lock);
    for (const struct unfinished *work = newest; work; work = work->next) {
        if (work->undo)
            work->undo(work->ctx);
        if (work->path)
            (void)remove(work->path);
    }
    handler();
}

void unfinished_add(struct unfinished *work)
{
    pthread_rwlock_wrlock(&lock);
    work->next = newest;
    newest = work;
    pthread_rwlock_unlock(&lock);
}

void unfinished_drop(struct unfinished *work)
{
    struct unfinished **link = &newest;

    pthread_rwlock_wrlock(&lock);
    while (*link && *link != work)
        link = &(*link)->next;
    if (*link)
        *link = work->next;
    pthread_rwlock_unlock(&lock);
}
