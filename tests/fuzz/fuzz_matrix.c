/* Any bytes as the answer to a range query: only finite samples at real times come out. */
#include <assert.h>
#include <math.h>

#include "adapters/metrics/providers/matrix.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void on_sample(void *ctx, double le, int64_t at_ms, double value)
{
    (void)le;
    assert(at_ms >= 0);
    assert(isfinite(value));
    ++*(size_t *)ctx;
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    size_t samples = 0;

    (void)matrix_read(size > 0 ? (const char *)data : "", size, on_sample, &samples);
    assert(samples <= size / (sizeof "[0,\"0\"]" - 1));
    return 0;
}
