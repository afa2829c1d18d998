/* Any bytes as the value of --incident: what is accepted is a period that began in the past. */
#include <assert.h>

#include "tools/audit/incident/incident_time.h"

#define NOW_MS INT64_C(1772704800000)

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct arena *arena = arena_new(0);
    const char *text =
        arena ? arena_strndup(arena, size > 0 ? (const char *)data : "", size) : NULL;
    struct incident_time t;

    if (text && !incident_time_read(arena, text, NOW_MS, &t)) {
        assert(t.from_ms > 0 && t.from_ms < NOW_MS);
        assert(t.to_ms == 0 || (t.to_ms > t.from_ms && t.to_ms - t.from_ms <= INCIDENT_MAX_MS));
    }
    arena_free(arena);
    return 0;
}
