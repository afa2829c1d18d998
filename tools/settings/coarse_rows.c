#include "tools/settings/coarse_rows.h"

#include <string.h>

#include "adapters/base/quote.h"
#include "engine/least.h"
#include "tools/scenario/exports.h"

/* Check whether most rows are too far apart. A few holes do not make an export coarse. */
static bool has_wider_gaps(const struct metric_points *p, ms_t step_ms)
{
    size_t wider = 0;

    for (size_t i = 1; i < p->count; i++)
        wider += rows_are_coarse(p->points[i].at_ms - p->points[i - 1].at_ms, step_ms);
    return 2 * wider >= p->count;
}

static bool is_coarse(const struct metric_export *e, const struct analysis_spec *a)
{
    for (const struct metric_spec *m = a->metrics; m < a->metrics + a->metric_count; m++)
        if (!m->observe_only && strcmp(m->name, e->metric) == 0 &&
            has_wider_gaps(&e->source, row_step_ms(a, m)))
            return true;
    return false;
}

ms_t coarse_rows_warn(struct strbuf *out, const struct trial *t)
{
    ms_t needed_ms = MS_NEVER;

    for (size_t i = 0; i < t->scenario->export_count; i++) {
        const struct metric_export *e = t->scenario->exports[i];
        const struct analysis_spec *a = &t->run->plan.canaries[e->canary].specs[0]->analysis;

        if (!is_coarse(e, a))
            continue;
        strbuf_adds(out, "warning: ");
        quote_line(out, e->path);
        strbuf_adds(out, ": one row decides several checks, so a short dip fails too many of them, "
                         "or none\n");
        needed_ms = least(needed_ms, a->interval_ms);
    }
    return needed_ms;
}
