#include "tests/support/operator_stack.h"

#include <stdlib.h>

#include "adapters/http/fiber.h"
#include "adapters/operator/operator.h"

struct reading {
    int (*reader)(const uint8_t *data, size_t size);
    const uint8_t *data;
    size_t size;
    int result;
};

static void run(void *arg)
{
    struct reading *r = arg;

    r->result = r->reader(r->data, r->size);
}

int on_operator_stack(int (*reader)(const uint8_t *data, size_t size), const uint8_t *data,
                      size_t size)
{
    static struct fiber_pool *pool;
    struct reading r = {reader, data, size, 0};
    struct fiber *fiber;

    pool = pool ? pool : fiber_pool_new(OPERATOR_STACK_BYTES);
    fiber = pool ? fiber_new(pool, run, &r) : NULL;
    if (!fiber || fiber_resume(fiber))
        abort();
    fiber_free(fiber);
    return r.result;
}
