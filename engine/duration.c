#include "engine/duration.h"

#include <assert.h>

#include "engine/text.h"

static void add_part(struct text *t, uint64_t count, char unit)
{
    if (count == 0)
        return;
    text_add_uint(t, count);
    text_addc(t, unit);
}

struct duration_text duration_text(ms_t ms)
{
    const uint64_t minute = 60000, hour = 60 * minute;
    const uint64_t length = ms < 0 ? (uint64_t)0 - (uint64_t)ms : (uint64_t)ms;
    struct duration_text result = {{0}};
    struct text t;

    text_init(&t, result.text, sizeof result.text);
    if (ms < 0)
        text_addc(&t, '-');
    add_part(&t, length / hour, 'h');
    add_part(&t, length % hour / minute, 'm');
    if (length % minute != 0 || length == 0)
        text_add_duration(&t, (int64_t)(length % minute) * 1000000);
    assert(!t.cut);
    return result;
}
