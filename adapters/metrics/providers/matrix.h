/*
 * adapters/metrics/providers/matrix.h — Prometheus' answer to a range query, read without building a tree: a
 * month of one histogram has a million samples.
 */
#ifndef COALMINE_METRICS_MATRIX_H
#define COALMINE_METRICS_MATRIX_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* The callback for each sample. `le` is the bucket's bound, which may be +Inf, or NaN if none. */
typedef void matrix_on_sample(void *ctx, double le, int64_t at_ms, double value);
/*
 * Parse Prometheus' answer to a range query, and call `on_sample` for every finite sample. Returns
 * NULL, or why the answer cannot be used.
 */
const char *matrix_read(const char *text, size_t len, matrix_on_sample *on_sample, void *ctx);

#define MATRIX_PARTIAL_WORDS "the server could not reach all of its storage"
/* Does an answer of Prometheus' API, a matrix or any other, say that it lacks some data? */
bool matrix_is_partial(const char *text, size_t len);

#endif
