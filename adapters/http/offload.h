/*
 * adapters/http/offload.h — run long computations and slow file reads on a thread. The calling
 * task waits, and all other tasks of the loop go on.
 */
#ifndef COALMINE_HTTP_OFFLOAD_H
#define COALMINE_HTTP_OFFLOAD_H

#include "adapters/http/loop.h"

struct offload;
/*
 * Create a runner for at most `threads` jobs at a time; further callers wait. Returns NULL if
 * memory or descriptors run out.
 */
struct offload *offload_new(struct loop *l, unsigned threads);
/* Free the runner, which may be NULL. No task may still be waiting in offload_run(). */
void offload_free(struct offload *o);
/*
 * Run work(arg) on a thread, and wait for it. Call this only from a task. Returns 0, or -ECANCELED
 * or -EAGAIN if the work did not start. A JSON tree belongs to the thread that made it, so pass
 * text between threads.
 */
int offload_run(struct offload *o, void (*work)(void *arg), void *arg);

#endif
