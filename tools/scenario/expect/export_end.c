#include "tools/scenario/expect/export_end.h"

#include <string.h>

#include "sim/metric_origin.h"

static const struct metric_spec *metric_of(const struct row *check)
{
    return &check->spec->analysis.metrics[check->u.check.index];
}

/* Find the revision that was under test at a check, and count its metric's earlier checks. */
static struct metric_moment moment_of(const struct record *record, const struct row *check)
{
    struct metric_moment moment = {.at_ms = check->at_ms - record->info.epoch_ms};

    for (const struct row *row = record->rows; row < check; row++) {
        if (row->canary != check->canary)
            continue;
        if (row->kind == ROW_ROLLOUT)
            moment.revision = row->u.rollout.to;
        if (row->kind == ROW_CHECK && row->u.check.index == check->u.check.index) {
            moment.calls_min += row->u.check.has_value;
            moment.calls_max++;
        }
    }
    return moment;
}

/* Check whether `row` is a check of the export, and not of another version's or time's source. */
static bool reads_export(const struct record *record, const struct row *row,
                         const struct metric_export *e)
{
    struct metric_moment moment;

    if (row->kind != ROW_CHECK || row->canary != e->canary ||
        strcmp(metric_of(row)->name, e->metric) != 0)
        return false;
    if (e->whole == &e->source.source)
        return true;
    moment = moment_of(record, row);
    return metric_may_read(e->whole, &e->source.source, &moment);
}

/*
 * Return the scenario time at which the row after the last one was due. One long gap raises the
 * average distance of the rows, so the distance of the last two limits it.
 */
static ms_t end_of(const struct metric_points *p, ms_t check_step_ms)
{
    const ms_t last_ms = p->points[p->count - 1].at_ms, span_ms = last_ms - p->points[0].at_ms;
    ms_t step_ms = check_step_ms;

    if (span_ms > 0)
        step_ms = least(span_ms / (ms_t)(p->count - 1),
                        most(last_ms - p->points[p->count - 2].at_ms, check_step_ms));
    return p->start_ms + last_ms + step_ms;
}

static bool is_after_end(const struct metric_export *e, const struct record *record,
                         const struct row *check)
{
    return check->at_ms - record->info.epoch_ms >=
           end_of(&e->source, row_step_ms(&check->spec->analysis, metric_of(check)));
}

bool export_ends_before(const struct metric_export *e, const struct record *record,
                        const struct row *row)
{
    return reads_export(record, row, e) && is_after_end(e, record, row);
}

bool export_ends_too_soon(const struct metric_export *e, const struct record *record)
{
    for (size_t i = record->count; i-- > 0;)
        if (reads_export(record, &record->rows[i], e) && !metric_of(&record->rows[i])->observe_only)
            return is_after_end(e, record, &record->rows[i]);
    return false;
}

bool export_lacks_row(const struct metric_export *e, const struct record *record)
{
    for (size_t i = 0; i < record->count; i++) {
        const struct row *row = &record->rows[i];

        if (reads_export(record, row, e) && !metric_of(row)->observe_only &&
            !row->u.check.has_value && !export_has_row(e, row->at_ms - record->info.epoch_ms))
            return true;
    }
    return false;
}
