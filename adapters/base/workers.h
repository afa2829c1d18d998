/* adapters/base/workers.h — work that is a row of independent pieces, on as many threads as wanted.
 */
#ifndef COALMINE_BASE_WORKERS_H
#define COALMINE_BASE_WORKERS_H

#include <stdbool.h>
#include <stddef.h>

#define WORKERS_MAX 64

/*
 * Choose the number of threads for `pieces`: `wanted`, or one for each core if that is 0. The
 * result is at most `pieces` and WORKERS_MAX.
 */
size_t workers_count(size_t pieces, size_t wanted);
/*
 * Call work(ctx, worker, piece) once for each piece, in any order, on up to `count` threads,
 * including the caller's. `worker` is the thread's index, so concurrent calls never share it.
 * Returns when all pieces are done.
 */
void workers_run(size_t count, size_t pieces, void (*work)(void *ctx, size_t worker, size_t piece),
                 void *ctx);

#endif
