#include "tools/scenario/expect/late_fault.h"

#include "engine/duration.h"
#include "engine/least.h"

/* Find the row that begins the release of `row`, or NULL. */
static const struct row *start_of_release(const struct record *record, const struct row *row)
{
    for (size_t i = (size_t)(row - record->rows); i-- > 0;)
        if (record->rows[i].kind == ROW_ROLLOUT && record->rows[i].canary == row->canary)
            return &record->rows[i];
    return NULL;
}

/*
 * Return the scenario time at which the fault can begin: when both the time and the version's age
 * that its `onset` requires are reached.
 */
static ms_t onset_time_ms(const struct late_fault *f)
{
    const struct version_model *v = f->version;
    const ms_t started_ms = f->last_check_ms - f->last_age_ms;

    return most(v->onset_ms == MS_NEVER ? 0 : v->onset_ms,
                v->onset_after_ms == MS_NEVER ? 0 : started_ms + v->onset_after_ms);
}

/*
 * Record a check in `f`, and whether the fault had begun by then. The check knows only what
 * happened before the last scrape.
 */
static void note_check(struct late_fault *f, const struct check_row *check, ms_t at_ms,
                       ms_t scrape_ms)
{
    f->last_check_ms = at_ms;
    f->last_age_ms = check->canary_age_ms;
    f->top_share = (int32_t)most(f->top_share, check->canary_share);
    f->missing_ms = onset_time_ms(f) - at_ms / scrape_ms * scrape_ms;
    f->is_seen |= f->missing_ms < 0 && check->canary_share >= f->version->onset_weight;
}

bool late_fault_find(const struct record *record, const struct row *last,
                     const struct traffic_model *model, struct late_fault *ret_fault)
{
    const struct row *start = model ? start_of_release(record, last) : NULL;
    const struct version_model *v = start ? traffic_version(model, start->u.rollout.to) : NULL;
    struct late_fault f = {.version = v};
    bool has_check = false;

    if (!v || !v->has_onset || (v->onset_errors <= v->errors && v->onset_slowdown <= 1))
        return false;
    for (const struct row *row = start; row <= last; row++)
        if (row->kind == ROW_CHECK && row->canary == last->canary) {
            note_check(&f, &row->u.check, row->at_ms - record->info.epoch_ms, model->scrape_ms);
            has_check = true;
        }
    if (!has_check)
        return false;
    *ret_fault = f;
    return true;
}

void late_fault_say(struct strbuf *out, const struct late_fault *f)
{
    const struct version_model *v = f->version;

    if (late_fault_lacks_weight(f))
        strbuf_addf(out, "the fault begins at a weight of %d%%, but no check saw more than %d%%",
                    v->onset_weight, (int)f->top_share);
    else if (v->onset_after_ms == MS_NEVER || onset_time_ms(f) == v->onset_ms)
        strbuf_addf(out, "the fault begins at %s, but the last check was at %s",
                    duration_text(onset_time_ms(f)).text, duration_text(f->last_check_ms).text);
    else
        strbuf_addf(out,
                    "the fault begins %s after the version starts, but the last check was after %s",
                    duration_text(v->onset_after_ms).text, duration_text(f->last_age_ms).text);
}
