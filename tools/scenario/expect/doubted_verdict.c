#include "tools/scenario/expect/doubted_verdict.h"

#include <stdlib.h>
#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/base/quote.h"
#include "adapters/base/words.h"
#include "tools/scenario/expect/export_end.h"
#include "tools/scenario/stated.h"
#include "tools/scenario/trace/show_parts.h"

#define UNSTATED_CAUSE "a real release may end differently, as the warnings explain"

/* What the deciding checks of a Canary's current release have rested on. */
struct release_basis {
    struct verdict_doubt of_promotion, of_rollback;
    bool has_sure_failure;
};

static void raise_doubt(struct verdict_doubt *d, struct verdict_doubt other)
{
    if (other.kind > d->kind)
        *d = other;
}

/* Find where a check gets its value. Returns NULL for a metric that the timeline has added. */
static const struct metric_reading *reading_of(const struct scenario *s, const struct row *check)
{
    const struct metric_readings *all = &s->canaries[check->canary].readings;

    for (size_t i = 0; i < all->count; i++)
        if (strcmp(all->items[i].name, part_metric(check)) == 0)
            return &all->items[i];
    return nullptr;
}

static bool is_unevaluated(const struct scenario *s, const struct scenario_run *run,
                           const struct row *check)
{
    const struct metric_reading *reading = reading_of(s, check);

    return (reading && reading->how == READ_ASSUMED) || part_is_assumed(run, check);
}

static bool mixes_versions(const struct scenario *s, const struct row *check)
{
    const struct healthy_service *h = s->canaries[check->canary].healthy;
    const struct metric_reading *reading = reading_of(s, check);

    if (h)
        return healthy_find_doubted(h, check->spec, part_metric(check));
    /* For a query that has a doubt of its own, stated_warn() gives the fuller reason. */
    return reading && reading->mixes_versions && !reading->doubt;
}

/* Add a check to its release's basis. Returns true if it has passed without data. */
static bool note_check(struct release_basis *b, const struct scenario *s,
                       const struct scenario_run *run, const struct record *record,
                       const struct row *check)
{
    const bool decides = !check->spec->analysis.metrics[check->u.check.index].observe_only;
    const bool has_passed = check->u.check.verdict == VERDICT_PASS;
    bool lacks_data = is_unevaluated(s, run, check);

    if (decides && lacks_data)
        raise_doubt(&b->of_promotion,
                    (struct verdict_doubt){DOUBT_ASSUMED_METRIC, part_metric(check)});
    for (size_t i = 0; i < s->export_count; i++) {
        const struct metric_export *e = s->exports[i];

        if (export_last_row_lasts(e) || !export_ends_before(e, record, check))
            continue;
        lacks_data |= !e->of_primary;
        if (decides)
            raise_doubt(&b->of_promotion, (struct verdict_doubt){DOUBT_SHORT_EXPORT, e->path});
    }
    if (decides && check->u.check.verdict == VERDICT_FAIL) {
        b->of_rollback = (struct verdict_doubt){DOUBT_MIXED_METRIC, part_metric(check)};
        b->has_sure_failure = b->has_sure_failure || !mixes_versions(s, check);
    }
    return has_passed && lacks_data;
}

/*
 * Return the doubt about a release that has ended. Missing data leaves a rollback known: a metric
 * without data has passed, and the rows of an export often end with the real rollback.
 */
static struct verdict_doubt doubt_of_ending(const struct release_basis *b, const struct row *end)
{
    if (end->u.rollout_end.result == ROLLOUT_SUCCEEDED)
        return b->of_promotion;
    if (end->u.rollout_end.result == ROLLOUT_FAILED && !b->has_sure_failure)
        return b->of_rollback;
    return (struct verdict_doubt){};
}

/* A member's rollback would have stopped its whole group. */
static void share_with_groups(struct doubts *d, const struct scenario_run *run,
                              const bool *was_promoted)
{
    for (uint32_t i = 0; i < d->canary_count; i++) {
        const struct spec *doubted = run->plan.canaries[i].specs[0];

        if (!doubted->group || d->of_canary[i].kind < DOUBT_ASSUMED_METRIC)
            continue;
        for (uint32_t k = 0; k < d->canary_count; k++) {
            const struct spec *other = run->plan.canaries[k].specs[0];

            if (was_promoted[k] && is_same_text(other->group_key, doubted->group_key))
                raise_doubt(&d->of_canary[k], (struct verdict_doubt){DOUBT_GROUP, doubted->name});
        }
    }
}

struct doubts doubts_find(const struct scenario *s, const struct scenario_run *run,
                          const struct record *record)
{
    struct release_basis *bases = or_abort(calloc(s->canary_count + 1, sizeof *bases));
    bool *was_promoted = or_abort(calloc(s->canary_count + 1, sizeof *was_promoted));
    struct doubts d = {.warnings = STRBUF_INIT,
                       .of_canary = or_abort(calloc(s->canary_count + 1, sizeof *d.of_canary)),
                       .canary_count = s->canary_count,
                       .is_assumed = or_abort(calloc(record->count + 1, sizeof *d.is_assumed))};

    d.is_unstated = stated_warn(&d.warnings, s, run, record);
    for (size_t i = 0; i < record->count; i++) {
        const struct row *row = &record->rows[i];

        if (row->canary >= s->canary_count)
            continue;
        if (row->kind == ROW_ROLLOUT) {
            bases[row->canary] = (struct release_basis){};
        } else if (row->kind == ROW_CHECK) {
            d.is_assumed[i] = note_check(&bases[row->canary], s, run, record, row);
        } else if (row->kind == ROW_ROLLOUT_END) {
            raise_doubt(&d.of_canary[row->canary], doubt_of_ending(&bases[row->canary], row));
            was_promoted[row->canary] |= row->u.rollout_end.result == ROLLOUT_SUCCEEDED;
        }
    }
    share_with_groups(&d, run, was_promoted);
    free(was_promoted);
    free(bases);
    return d;
}

void doubts_release(struct doubts *d)
{
    strbuf_release(&d->warnings);
    free(d->of_canary);
    free(d->is_assumed);
}

bool doubts_cover(const struct doubts *d, uint32_t canary)
{
    return d->is_unstated || d->of_canary[canary].kind != DOUBT_NONE;
}

bool doubts_fail_test(const struct doubts *d)
{
    for (uint32_t i = 0; i < d->canary_count; i++)
        if (d->of_canary[i].kind == DOUBT_SHORT_EXPORT)
            return true;
    return d->is_unstated;
}

void doubts_say(struct strbuf *out, const struct doubts *d, uint32_t canary)
{
    static const struct {
        const char *before, *after;
    } words[] = {
        [DOUBT_MIXED_METRIC] = {"a cluster may promote it, because metric ",
                                " also matches the primary [CM413]"},
        [DOUBT_GROUP] = {"a cluster may roll it back together with ", ", which is in its group"},
        [DOUBT_ASSUMED_METRIC] = {"a cluster may roll it back, because metric ",
                                  " was not evaluated"},
        [DOUBT_SHORT_EXPORT] = {"", " ends before the verdict; export more rows, or set lookback: "
                                    "24h if its last row would have lasted"},
    };
    const struct verdict_doubt *own = &d->of_canary[canary];

    if (own->kind == DOUBT_NONE) {
        strbuf_adds(out, d->is_unstated ? UNSTATED_CAUSE : "");
        return;
    }
    strbuf_adds(out, words[own->kind].before);
    quote_line(out, own->subject);
    strbuf_adds(out, words[own->kind].after);
}

void doubts_add_lines(struct strbuf *out, const struct doubts *d, const struct scenario_run *run)
{
    if (d->is_unstated)
        strbuf_adds(out, "? not known: " UNSTATED_CAUSE "\n");
    for (uint32_t i = 0; i < d->canary_count; i++) {
        const struct spec *spec = run->plan.canaries[i].specs[0];

        if (d->of_canary[i].kind == DOUBT_NONE)
            continue;
        strbuf_addf(out, "? %s/%s: not known: ", spec->ns, spec->name);
        doubts_say(out, d, i);
        strbuf_addc(out, '\n');
    }
}

struct row doubts_row(const struct doubts *d, const struct record *record, size_t index)
{
    struct row row = record->rows[index];

    if (d->is_assumed[index]) {
        row.u.check.has_value = false;
        row.u.check.canary_errors = row.u.check.canary_requests = 0;
        row.u.check.primary_errors = row.u.check.primary_requests = 0;
    }
    return row;
}
