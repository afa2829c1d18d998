#include "tools/scenario/read/approvals.h"

#include "engine/calendar.h"
#include "engine/duration.h"
#include "engine/pace.h"

void approvals_begin_timeline(struct strbuf *out, const char *indent)
{
    strbuf_addf(out, "%stimeline:\n%s  - {at: 0s, deploy: v2}\n", indent, indent);
}

void approvals_add(struct strbuf *out, const char *indent, const struct spec *spec, int32_t weight,
                   ms_t after_ms)
{
    const ms_t gap_ms = (pace_release_ms(spec) / HOUR_MS + 2) * HOUR_MS;
    ms_t at_ms = after_ms - after_ms % HOUR_MS;

    for (; weight <= WEIGHT_TOTAL; weight++)
        if (spec_step_is_manual(spec, weight)) {
            at_ms += gap_ms;
            strbuf_addf(out, "%s  - {at: %s, command: approve}\n", indent,
                        duration_text(at_ms).text);
        }
}
