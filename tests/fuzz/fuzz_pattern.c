/* An expression, a line break and a text: the compiler agrees with the check of the syntax. */
#include <assert.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/base/pattern.h"
#include "adapters/base/re2_syntax.h"
#include "tests/support/operator_stack.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static int try_input(const uint8_t *data, size_t size)
{
    char *re2 = strndup((const char *)data, size), *end = re2 + strcspn(re2, "\n");
    const char *text = *end ? end + 1 : "", *why = NULL;
    struct pattern *p;

    *end = '\0';
    p = pattern_compile(re2, &why);
    assert(p ? re2_problem(re2) == NULL : why != NULL);
    if (p && pattern_fits(p, text))
        assert(pattern_is_in(p, text));
    pattern_free(p);
    free(re2);
    return 0;
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    return on_operator_stack(try_input, data, size);
}
