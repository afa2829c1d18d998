/* adapters/base/workers.h — work that is a row of independent pieces, on as many threads as wanted.
 */
#ifndef COALMINE_BASE_WORKERS_H
#define COALMINE_BASE_WORKERS_H

#include <stdbool.h>
#include <stddef.h>

#define WORKERS_MAX 64

/* How many threads are worth starting for `pieces`: one for each core, `wanted` when that is above
 * 0. */
size_t workers_count(size_t pieces, size_t wanted);
/*
 * Call work(ctx, worker, piece) for each piece, once, in any order; `worker` counts from 0 to
 * `count` and is never at work twice at a time. The caller's thread is one of them. Returns when
 * all is done.
 */
void workers_run(size_t count, size_t pieces, void (*work)(void *ctx, size_t worker, size_t piece),
                 void *ctx);

#endif
