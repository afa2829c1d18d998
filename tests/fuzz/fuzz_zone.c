/* Any bytes as a time zone: its changes are in order, and a window opens when it is said to. */
#include <assert.h>

#include "adapters/manifest/zone.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    const struct weekly_window sunday = {6 * DAY_MS, DAY_MS / 8};
    struct calendar c = {.windows = &sunday, .window_count = 1};
    struct arena *arena = arena_new(0);

    if (zone_parse(arena, data, size, &c.zone) == 0)
        for (uint32_t i = 1; i < c.zone.change_count; i++) {
            ms_t at_ms = c.zone.changes[i].at_ms, start_ms = calendar_next_start(&c, at_ms, 1);

            assert(c.zone.changes[i - 1].at_ms < at_ms);
            assert(start_ms == MS_NEVER || calendar_closes(&c, start_ms) > start_ms);
        }
    arena_free(arena);
    return 0;
}
