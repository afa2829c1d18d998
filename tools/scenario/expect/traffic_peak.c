#include "tools/scenario/expect/traffic_peak.h"

#include "engine/pace.h"
#include "tools/scenario/trace/show_parts.h"

static bool is_event(const struct row *row, enum event_id id)
{
    return row->kind == ROW_EVENT && row->u.note.id == id;
}

/*
 * Check whether the row at `index` is part of a promotion. With the strategy Recreate, that begins
 * by moving all traffic to the canary, just before the copy.
 */
static bool is_promotion(const struct record *record, size_t index)
{
    const struct row *row = &record->rows[index], *end = record->rows + record->count;

    if (row->kind == ROW_TICK)
        return row->u.tick.phase == PHASE_PROMOTING || row->u.tick.phase == PHASE_FINALISING;
    if (!is_event(row, EVENT_TO_CANARY))
        return is_event(row, EVENT_COPY);
    for (const struct row *next = row; next < end; next++)
        if (next->canary == row->canary &&
            (next->kind == ROW_TICK_END || is_event(next, EVENT_COPY)))
            return next->kind == ROW_EVENT;
    return false;
}

static bool stores_failure(const struct row *row)
{
    return row->kind == ROW_STATUS && row->u.status.after.phase == PHASE_FAILED;
}

static void raise_peak(struct traffic_peak *peak, const struct row *routes, bool is_baking)
{
    if (part_share(routes) > peak->percent)
        *peak = (struct traffic_peak){routes, part_share(routes), is_baking,
                                      !pace_has_weights(routes->spec)};
}

struct traffic_peak traffic_peak_of(const struct record *record, uint16_t canary)
{
    struct traffic_peak peak = {0};
    struct traffic_peak switched = {0}; /* of blue/green; it counts only once it is rolled back */
    bool is_promoting = false, is_baking = false;

    for (size_t i = 0; i < record->count; i++) {
        const struct row *row = &record->rows[i];

        if (row->canary != canary)
            continue;
        if (row->kind == ROW_ROLLOUT) {
            is_promoting = is_baking = false;
            switched = (struct traffic_peak){0};
        }
        is_promoting |= is_promotion(record, i);
        is_baking |= is_event(row, EVENT_WATCH) && spec_strategy(row->spec) != STRATEGY_AB;
        if (is_promoting)
            continue;
        if (stores_failure(row) && switched.routes)
            raise_peak(&peak, switched.routes, false);
        if (!part_has_routes(row))
            continue;
        if (is_baking || pace_has_weights(row->spec))
            raise_peak(&peak, row, is_baking);
        else if (spec_strategy(row->spec) != STRATEGY_AB)
            raise_peak(&switched, row, false);
    }
    return peak;
}
