/*
 * adapters/metrics/promql/promql_eval.h — the value of a PromQL query, where the rates are known.
 *
 * There are no samples here. The caller says what rate(), irate() or increase() gives for each
 * series of a selector, and the rest of the query is computed as Prometheus computes it.
 * tests/unit/test_promql_eval.c compares the two. Source: Prometheus' query language documentation.
 */
#ifndef COALMINE_METRICS_PROMQL_EVAL_H
#define COALMINE_METRICS_PROMQL_EVAL_H

#include "adapters/metrics/promql/promql_tree.h"

/* A set of labels. It has each name once, and no empty value. Sets share their tails. */
struct promql_labels {
    const char *name, *value;
    const struct promql_labels *next;
};
/* Return the set `rest` with one more label. An empty value adds nothing. */
const struct promql_labels *promql_labels_add(struct arena *arena, const struct promql_labels *rest,
                                              const char *name, const char *value);
/* Return the value of the label `name`, or "" if the set lacks it. */
const char *promql_label_value(const struct promql_labels *labels, const char *name);

/*
 * A native histogram is given as one series for each bucket, with the upper bound in this label,
 * and one with the value "sum". Aggregations keep the label.
 */
#define PROMQL_NATIVE_PART "__part__"

struct promql_sample {
    const struct promql_labels *labels;
    double value;
    struct promql_sample *next;
};
/* An instant vector, as a list of samples. A scalar is one sample without labels. */
struct promql_vector {
    struct promql_sample *first, *last;
};
void promql_vector_add(struct arena *arena, struct promql_vector *v,
                       const struct promql_labels *labels, double value);

struct promql_data {
    /* `call` is the rate(), irate() or increase() around the selector; NULL for a summary. */
    void (*select)(const void *ctx, struct arena *arena, const struct promql_tree *call,
                   const struct promql_tree *selector, struct promql_vector *out);
    const void *ctx;
};

/* Describe the first part of a query that promql_evaluate() does not support, or return NULL. */
const char *promql_beyond_evaluator(struct arena *arena, const struct promql_tree *t);
/*
 * Evaluate a query that promql_lint() and promql_beyond_evaluator() accept. Returns NULL, or the
 * error that a server would answer with.
 */
const char *promql_evaluate(struct arena *arena, const struct promql_tree *t,
                            const struct promql_data *data, struct promql_vector *ret_vector);

#endif
