/* Any text as a query: the windows that it names are no negative times, and end with the text. */
#include <assert.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/metrics/promql/query_window.h"
#include "tests/support/operator_stack.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static int try_input(const uint8_t *data, size_t size)
{
    char *text = malloc(size + 1);

    assert(text);
    if (size > 0)
        memcpy(text, data, size);
    text[size] = '\0';
    assert(query_span_ms(text) >= 0);
    assert(promql_window_ms(text) >= 0);
    assert(query_span_behind(text, "every:") >= 0);
    free(text);
    return 0;
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    return on_operator_stack(try_input, data, size);
}
