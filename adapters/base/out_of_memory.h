/*
 * adapters/base/out_of_memory.h — lets a command end at its first failed allocation, so that it
 * never gives a partial answer or leaves a half-written file. Servers set no handler, and their
 * code sees NULL as usual.
 */
#ifndef COALMINE_BASE_OUT_OF_MEMORY_H
#define COALMINE_BASE_OUT_OF_MEMORY_H

/* Set the function that ends the process. Call this before there are threads. */
void out_of_memory_set_handler(void (*end_process)(void));

/* Report a failed allocation. Returns only if there is no handler. */
void out_of_memory_report(void);

/* Work that a command has begun. It is undone before the handler runs, the newest first. */
struct unfinished {
    const char *path;        /* a file or empty folder to remove; or NULL */
    void (*undo)(void *ctx); /* runs first, on any thread, and maybe more than once; or NULL */
    void *ctx;
    struct unfinished *next;
};
/* Register `work`, which is not copied. */
void unfinished_add(struct unfinished *work);
/* Forget `work`, if it is registered. */
void unfinished_drop(struct unfinished *work);

#endif
