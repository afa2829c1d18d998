/*
 * adapters/http/offload.h — run long computations and slow file reads on a thread. The calling
 * task waits, and all other tasks of the loop go on.
 */
#ifndef COALMINE_HTTP_OFFLOAD_H
#define COALMINE_HTTP_OFFLOAD_H

#include "adapters/http/loop.h"

struct offload;
/* At most `threads` at one time; further callers wait. NULL when memory or descriptors are out. */
struct offload *offload_new(struct loop *l, unsigned threads);
/* Nobody may be waiting. NULL is fine. */
void offload_free(struct offload *o);
/*
 * Run work(arg) on a thread; returns when it has ended. Only from within a task. 0, or -ECANCELED
 * and -EAGAIN when it was not begun. JSON trees stay with the thread that made them: hand over
 * text.
 */
int offload_run(struct offload *o, void (*work)(void *arg), void *arg);

#endif
