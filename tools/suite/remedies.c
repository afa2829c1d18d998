/* What a failed scenario says first: the bound that let a version through, or the lines to add. */
#include <math.h>

#include "adapters/base/quote.h"
#include "engine/duration.h"
#include "engine/least.h"
#include "tools/scenario/approvals.h"
#include "tools/scenario/show_parts.h"
#include "tools/scenario/stated.h"
#include "tools/suite/test_suite.h"

#define FEW_ERRORS 0.005 /* twice as many of fewer errors are not twice as bad */

/* One Canary of the run. */
struct subject {
    const struct scenario_run *run;
    const struct record *record;
    const struct scenario_canary *canary;
    const struct canary_plan *plan;
    uint16_t index;
};

/* ---- bounds ---- */

static bool expects_rollback(const struct subject *of)
{
    for (uint32_t i = 0; i < of->run->expect_count; i++) {
        const struct expectation *e = &of->run->expects[i];

        if (e->canary == of->index && e->kind == EXPECT_STATE && (e->state.fields & STATE_PHASE) &&
            e->state.phases == 1U << PHASE_FAILED)
            return true;
    }
    return false;
}

static double mean_ms(const struct latency *l)
{
    double ms = 0;

    for (uint32_t i = 1; i < l->count; i++)
        ms += (l->q[i] - l->q[i - 1]) * (l->ms[i] + l->ms[i - 1]) / 2;
    return ms;
}

/* How many times worse the scenario makes what this metric sees. */
static double worsening(const struct subject *of, const struct metric_reading *m)
{
    const struct traffic_model *t = of->plan->users;
    double factor = 1;

    if (m->how == READ_ASSUMED)
        return 0;
    for (uint32_t i = 0; t && i + 1 < t->version_count; i++) { /* the last is the default */
        const struct version_model *v = &t->versions[i],
                                   *usual = &t->versions[t->version_count - 1];
        const double errors = v->has_onset ? v->onset_errors : v->errors;

        if (m->sees_errors)
            factor = fmax(factor, (errors + FEW_ERRORS) / (usual->errors + FEW_ERRORS));
        if (m->sees_latency)
            factor =
                fmax(factor, v->onset_slowdown * mean_ms(&v->latency) / mean_ms(&usual->latency));
    }
    return factor;
}

/* The check whose value came nearest to a bound. NULL if there is none, or if one has failed. */
static const struct row *nearest_pass(const struct subject *of, uint32_t metric)
{
    const struct check_row *nearest = NULL;
    const struct row *found = NULL;

    for (size_t i = 0; i < of->record->count; i++) {
        const struct row *row = &of->record->rows[i];
        const struct check_row *c = &row->u.check;

        if (row->kind != ROW_CHECK || row->canary != of->index || row->spec != of->plan->specs[0] ||
            c->index != metric)
            continue;
        if (part_is_failure(row))
            return NULL;
        if (c->verdict == VERDICT_PASS && c->has_value && c->has_min != c->has_max &&
            (!nearest || (c->has_min ? c->value < nearest->value : c->value > nearest->value))) {
            nearest = c;
            found = row;
        }
    }
    if (nearest &&
        (nearest->has_min ? nearest->value < nearest->min : nearest->value > nearest->max))
        return NULL; /* its judge has let it pass, and not its bound */
    return found;
}

static void name_bound(struct strbuf *out, const struct subject *of, uint32_t metric)
{
    const struct row *row = nearest_pass(of, metric);
    const struct check_row *c = row ? &row->u.check : NULL;
    const struct node *node = suite_metric_node(of->canary->object, metric);
    const struct node *bound;

    if (!c || of->plan->specs[0]->analysis.metrics[metric].observe_only)
        return;
    bound = node_at(node, "thresholdRange", c->has_min ? "min" : "max", NULL);
    strbuf_adds(out, "  ");
    quote_line(out, of->canary->file);
    strbuf_addf(out, ":%u: metric ", (bound ? bound : node)->line);
    quote_line(out, of->canary->readings.items[metric].name);
    strbuf_adds(out, c->has_min ? ": its bound (min " : ": its bound (max ");
    part_value(out, row, c->has_min ? c->min : c->max, true);
    strbuf_adds(out, ") lets ");
    part_value(out, row, c->value, false);
    strbuf_adds(out, " pass\n");
}

static void name_bounds(struct strbuf *out, const struct subject *of)
{
    const struct metric_readings *all = &of->canary->readings;
    double worst = 1;

    for (uint32_t i = 0; i < all->count; i++)
        worst = fmax(worst, worsening(of, &all->items[i]));
    for (uint32_t i = 0; i < all->count; i++)
        if (all->items[i].how == READ_NAMED_SOURCE ||
            (worsening(of, &all->items[i]) >= worst && (worst > 1 || !of->canary->stated->metrics)))
            name_bound(out, of, i);
}

/* ---- manual steps ---- */

/* When the release reached its last manual step, or the timeline's last entry if that is later. */
static ms_t last_news_ms(const struct subject *of)
{
    ms_t at_ms = 0;

    for (size_t i = 0; i < of->record->count; i++) {
        const struct row *row = &of->record->rows[i];

        if (row->kind == ROW_EVENT && row->u.note.id == EVENT_MANUAL_STEP)
            at_ms = row->at_ms - of->record->info.epoch_ms;
    }
    for (uint32_t i = 0; i < of->run->plan.change_count; i++)
        at_ms = most(at_ms, of->run->plan.changes[i].at_ms);
    return at_ms;
}

static void ask_for_approvals(struct strbuf *out, const struct subject *of,
                              const struct scenario_file *f, int32_t weight)
{
    static const char indent[] = "    ";
    const bool has_timeline = strstr(f->source, "timeline:") != NULL;

    strbuf_adds(out, "  the release of ");
    quote_line(out, of->plan->specs[0]->name);
    strbuf_addf(out, " waits at a manual step; to approve it, add this to the scenario%s:\n",
                has_timeline ? "'s timeline" : "");
    if (!has_timeline)
        approvals_begin_timeline(out, indent);
    approvals_add(out, indent, of->plan->specs[0], weight, last_news_ms(of));
}

void suite_tell_remedies(struct strbuf *out, const struct scenario_file *f,
                         const struct scenario_run *run, const struct record *record,
                         const struct canary_result *results)
{
    for (uint32_t i = 0; i < f->scenario->canary_count; i++) {
        const struct subject of = {run, record, &f->scenario->canaries[i], &run->plan.canaries[i],
                                   (uint16_t)i};
        const struct status *end = &results[i].status;

        if (results[i].failed == 0 && expects_rollback(&of))
            name_bounds(out, &of);
        if (!phase_is_at_rest(end->phase) && end->stage == RELEASE_MANUAL)
            ask_for_approvals(out, &of, f, end->canary_weight);
    }
}
