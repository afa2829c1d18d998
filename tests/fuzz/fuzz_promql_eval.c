/* Any bytes as a query: what the parser and the evaluator accept has an answer or an error. */
#include <assert.h>
#include <stdint.h>

#include "adapters/metrics/promql/promql_eval.h"
#include "adapters/metrics/promql/promql_lint.h"
#include "tests/support/operator_stack.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void select_series(const void *ctx, struct arena *arena, const struct promql_tree *call,
                          const struct promql_tree *selector, struct promql_vector *out)
{
    static const char *const bounds[] = {"0.5", "1", "+Inf"};

    (void)ctx;
    assert(selector->kind == PROMQL_SERIES);
    assert((call != NULL) == (selector->range_ms > 0));
    for (size_t i = 0; i < 6; i++) {
        const struct promql_labels *pod = promql_labels_add(arena, NULL, "pod", i < 3 ? "a" : "b");

        promql_vector_add(arena, out, promql_labels_add(arena, pod, "le", bounds[i % 3]), (double)i);
    }
}

static int try_input(const uint8_t *data, size_t size)
{
    const struct promql_data series = {select_series, NULL};
    struct arena *a = arena_new(0);
    const struct promql_tree *t = NULL;
    struct promql_vector v;

    if (promql_lint(a, (const char *)data, size, NULL, NULL))
        t = promql_tree(a, (const char *)data, size);
    if (t && !promql_beyond_evaluator(a, t) && !promql_evaluate(a, t, &series, &v))
        assert(t->type != PROMQL_SCALAR || (v.first && v.first == v.last));
    arena_free(a);
    return 0;
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    return on_operator_stack(try_input, data, size);
}
