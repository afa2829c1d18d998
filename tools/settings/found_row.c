#include "tools/settings/found_row.h"

#include "engine/metric_judge.h"
#include "engine/num.h"

/* Do only the bounds judge a value? Counts of requests, and a primary's values, weigh its size. */
static bool only_bounds_judge(const struct row_reader *r, bool is_outside)
{
    const struct judge_spec *judge = &r->metric->judge;

    if (judge_compares(judge) || judge->is_relative || r->reads_primary)
        return false;
    if (is_outside)
        return !r->has_traffic && !r->has_primary && !judge_asks_primary(judge);
    return !r->has_traffic || judge->min_samples == 0; /* otherwise windows may add up */
}

static enum found side_of(const struct threshold_range *bounds, double value)
{
    if (bounds->has_min && value < bounds->min)
        return FOUND_BELOW;
    return bounds->has_max && value > bounds->max ? FOUND_ABOVE : FOUND_WITHIN;
}

enum found found_in_row(const struct row_reader *r, const struct metric_point *row)
{
    struct threshold_range bounds;
    enum found side;

    if (!row || num_is_nan(row->value))
        return row ? FOUND_EMPTY : FOUND_NO_ROW;
    metric_bounds(r->metric, &bounds);
    side = side_of(&bounds, row->value);
    if (!num_is_finite(row->value) ||
        side != side_of(&bounds, metric_judged_value(r->query, row->value)))
        return FOUND_NUMBER;
    return only_bounds_judge(r, side != FOUND_WITHIN) ? side : FOUND_NUMBER;
}
