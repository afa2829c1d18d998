#include "tools/scenario/expect/late_rows.h"

#include <math.h>
#include <stdlib.h>

#include "adapters/base/json_build.h"
#include "adapters/base/quote.h"
#include "adapters/store/store.h"
#include "engine/duration.h"
#include "engine/least.h"
#include "tools/scenario/expect/export_usage.h"
#include "tools/scenario/expect/late_fault.h"

#define DELAY_MS_MAX (4 * HOUR_MS) /* a later fault is hardly that of this release */
/* How many times longer and deeper a fault must be than a dip, to count as another event. */
#define LONGER_THAN_DIP 3
#define DEEPER_THAN_DIP 2

/* ---- stretches of rows out of bounds ---- */

static ms_t time_of_row(const struct usage *u, size_t row)
{
    return u->export->source.start_ms + u->export->source.points[row].at_ms;
}

/* Return how long a stretch lasts. Its last row counts for as long as the row before it. */
static ms_t length_ms(const struct usage *u, const struct stretch *s)
{
    const ms_t last_ms = time_of_row(u, s->last);
    const ms_t step_ms = s->last > 0 ? last_ms - time_of_row(u, s->last - 1) : 0;

    return last_ms + step_ms - time_of_row(u, s->first);
}

/* Return how far the worst row of a stretch is out of bounds. */
static double depth_of(const struct usage *u, const struct stretch *s)
{
    const struct threshold_range b = usage_bounds(u);
    double depth = 0;

    for (size_t row = s->first; row <= s->last; row++) {
        const double value = u->export->samples.points[row].value;

        depth = fmax(depth, fmax(b.has_min ? b.min - value : 0, b.has_max ? value - b.max : 0));
    }
    return depth;
}

/* Return the time that failing checks need to reach the threshold. */
static ms_t time_to_fail_ms(const struct spec *spec)
{
    return most(spec->analysis.threshold, 1) * spec->analysis.interval_ms;
}

static bool could_roll_back(const struct usage *u, const struct stretch *s)
{
    return s->count > 1 && length_ms(u, s) >= time_to_fail_ms(u->spec);
}

/* ---- the search ---- */

/* The rows out of bounds that have failed checks. */
struct dip {
    bool exists;
    ms_t length_ms, end_ms; /* in the export where it is longest, and where it ends last */
    double depth;           /* in the export that is searched, because units differ */
};

/* Measure the dip in all exports of the Canary to which the export `searched` belongs. */
static struct dip measure_dip(const struct scenario *s, const struct record *record,
                              const struct metric_export *searched)
{
    struct dip dip = {0};

    for (size_t i = 0; i < s->export_count; i++) {
        const struct usage u = usage_or_abort(s->exports[i], record);
        const bool counts =
            u.export->canary == searched->canary && u.has_failed && !u.metric->observe_only;
        struct stretch rows;
        ms_t sum_ms = 0;

        for (size_t from = 0; counts && usage_next_stretch(&u, from, &rows); from = rows.last + 1) {
            if (!rows.is_used)
                continue;
            sum_ms += length_ms(&u, &rows);
            dip.exists = true;
            dip.length_ms = most(dip.length_ms, sum_ms);
            dip.end_ms = most(dip.end_ms, time_of_row(&u, rows.first) + length_ms(&u, &rows));
            dip.depth = fmax(dip.depth, u.export == searched ? depth_of(&u, &rows) : 0);
        }
        free(u.is_used);
    }
    return dip;
}

/* Check whether a stretch is clearly another event than the dip, and not the same one again. */
static bool outweighs_dip(const struct usage *u, const struct stretch *s, const struct dip *dip)
{
    return dip->exists && time_of_row(u, s->first) - dip->end_ms >= dip->length_ms &&
           length_ms(u, s) >= LONGER_THAN_DIP * dip->length_ms &&
           depth_of(u, s) > DEEPER_THAN_DIP * dip->depth;
}

/* Check whether a release has run to its end, and has read one series. */
static bool is_whole_replay(const struct usage *u)
{
    return u->count > 0 && !u->metric->observe_only && (u->was_promoted || u->was_rolled_back) &&
           !usage_has_row_per_request(u);
}

/* Find the first rows after the last check that are bad for long enough to cause a rollback. */
static struct late_rows find_in_export(const struct scenario *s, const struct record *record,
                                       const struct usage *u)
{
    const struct dip dip = u->was_rolled_back ? measure_dip(s, record, u->export) : (struct dip){0};
    struct stretch rows;

    for (size_t from = 0; usage_next_stretch(u, from, &rows); from = rows.last + 1) {
        const ms_t delay_ms = time_of_row(u, rows.first) - u->checked_ms;

        if (delay_ms > DELAY_MS_MAX)
            break;
        if (delay_ms > 0 && could_roll_back(u, &rows) &&
            (!u->was_rolled_back || outweighs_dip(u, &rows, &dip)))
            return (struct late_rows){u->export, u->spec, rows.first, delay_ms, u->was_rolled_back};
    }
    return (struct late_rows){0};
}

static bool expects_promotion(const struct scenario_run *run, uint32_t canary)
{
    for (uint32_t i = 0; i < run->expect_count; i++) {
        const struct expectation *e = &run->expects[i];

        if (e->canary == canary && e->kind == EXPECT_STATE && (e->state.fields & STATE_PHASE) &&
            e->state.phases == 1U << PHASE_SUCCEEDED)
            return true;
    }
    return false;
}

struct late_rows late_rows_find(const struct scenario *s, const struct scenario_run *run,
                                const struct record *record, uint32_t canary)
{
    struct late_rows first = {0};

    for (size_t i = 0; i < s->export_count; i++) {
        if (s->exports[i]->canary != canary || !s->exports[i]->begins_at_deploy ||
            expects_promotion(run, canary))
            continue;
        const struct usage u = usage_or_abort(s->exports[i], record);
        const struct late_rows late =
            is_whole_replay(&u) ? find_in_export(s, record, &u) : (struct late_rows){0};

        if (late.export && (!first.export || late.delay_ms < first.delay_ms))
            first = late;
        free(u.is_used);
    }
    return first;
}

static bool has_unread_fault(const struct usage *u)
{
    struct stretch rows;

    for (size_t from = 0; usage_next_stretch(u, from, &rows); from = rows.last + 1)
        if (!rows.is_used && could_roll_back(u, &rows))
            return true;
    return false;
}

const struct metric_export *late_rows_find_unplaced(const struct scenario *s,
                                                    const struct record *record, uint32_t canary)
{
    const struct metric_export *found = NULL;

    for (size_t i = 0; i < s->export_count && !found; i++) {
        if (s->exports[i]->canary != canary || s->exports[i]->begins_at_deploy)
            continue;
        const struct usage u = usage_or_abort(s->exports[i], record);

        if (is_whole_replay(&u) && has_unread_fault(&u))
            found = u.export;
        free(u.is_used);
    }
    return found;
}

/* ---- texts ---- */

static void say_onset(struct strbuf *out, const struct late_rows *late)
{
    strbuf_adds(out, "at ");
    export_add_time_of_day(out, late->export, late->export->samples.points[late->first].at_ms);
    strbuf_addf(out, ", %s after the last check", duration_text(late->delay_ms).text);
}

static void say_advice(struct strbuf *out, const struct late_rows *late)
{
    const struct spec *spec = late->spec;
    const ms_t more_ms =
        (late->delay_ms + time_to_fail_ms(spec) + MINUTE_MS - 1) / MINUTE_MS * MINUTE_MS;

    if (late->follows_rollback) {
        strbuf_adds(out, "An earlier dip caused the rollback, so this run does not show that the "
                         "Canary stops the fault. To stop it, the checks must last until then");
        return;
    }
    strbuf_addf(out, "To reach that, make the analysis %s longer, for example with ",
                duration_text(more_ms).text);
    if (late_fault_may_bake(spec))
        strbuf_addf(out, "a bake time (coalmine.dev/watch: %s)",
                    duration_text(spec->watch_ms + more_ms).text);
    else if (spec_strategy(spec) == STRATEGY_CANARY && spec_has_routes(spec))
        strbuf_adds(out, "a longer last step (coalmine.dev/step-lengths)");
    else
        strbuf_adds(out, "more `iterations`");
}

void late_rows_say(struct strbuf *out, const struct late_rows *late)
{
    quote_line(out, late->export->path);
    strbuf_adds(out, " turns bad ");
    say_onset(out, late);
    strbuf_adds(out, ". ");
    say_advice(out, late);
}

void late_rows_warn(struct strbuf *out, const struct scenario *s, const struct scenario_run *run,
                    const struct record *record)
{
    for (uint32_t i = 0; i < s->canary_count; i++) {
        const struct late_rows late = late_rows_find(s, run, record, i);

        if (!late.export)
            continue;
        strbuf_adds(out, "warning: ");
        if (s->canary_count > 1)
            strbuf_addf(out, "%s: ", late.spec->name);
        late_rows_say(out, &late);
        strbuf_addc(out, '\n');
    }
}

bool late_rows_store(struct store *store, const struct scenario *s, const struct scenario_run *run,
                     const struct record *record)
{
    bool has_any = false;

    for (uint32_t i = 0; i < s->canary_count; i++) {
        const struct late_rows late = late_rows_find(s, run, record, i);
        struct strbuf onset = STRBUF_INIT, advice = STRBUF_INIT;

        if (!late.export)
            continue;
        say_onset(&onset, &late);
        say_advice(&advice, &late);
        store_put_late_rows(store, i, strbuf_str(&onset), strbuf_str(&advice));
        strbuf_release(&onset);
        strbuf_release(&advice);
        has_any = true;
    }
    return has_any;
}
