#include "adapters/base/empty_metric.h"

static bool measures_requests(const struct metric_spec *m)
{
    return (metric_checks(m) & (1u << METRIC_RATE | 1u << METRIC_DURATION)) ||
           m->judge.min_samples > 0;
}

void empty_metric_add(struct empty_metric *e, const struct metric_spec *m, const struct answer *a)
{
    if (m->observe_only ||
        (a->outcome != OUTCOME_OK && (a->outcome != OUTCOME_NO_VALUE || a->is_pending)))
        return;
    e->has_answers = true;
    if (measures_requests(m)) {
        e->has_requests |= !a->primary_is_quiet;
        e->lacks_requests |= a->primary_is_quiet;
    }
    /* Before a second try, a primary with too few requests counts as quiet too. */
    if (e->name == NULL && a->outcome == OUTCOME_NO_VALUE && a->primary_is_quiet &&
        a->primary_requests == 0) {
        e->name = m->name;
        e->late = a->is_late ? a->text : NULL;
        e->late_len = a->text_len;
    }
}

const char *empty_metric_without_series(const struct empty_metric *e)
{
    return e->has_requests && !e->late ? e->name : NULL;
}
