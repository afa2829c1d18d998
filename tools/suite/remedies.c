/* What a failed scenario says first: the query or bound to change, or the lines to add. */
#include <math.h>

#include "adapters/base/quote.h"
#include "engine/duration.h"
#include "engine/least.h"
#include "tools/scenario/approvals.h"
#include "tools/scenario/endings.h"
#include "tools/scenario/show_parts.h"
#include "tools/suite/test_suite.h"

#define FEW_ERRORS 0.005 /* twice as many of fewer errors are not twice as bad */

/* One Canary of the run. */
struct subject {
    struct player *player;
    struct test_case *test;
    const struct scenario_run *run;
    const struct record *record;
    const struct scenario_canary *canary;
    const struct canary_plan *plan;
    uint16_t index;
};

/* ---- metrics ---- */

static bool expects(const struct subject *of, enum phase phase)
{
    for (uint32_t i = 0; i < of->run->expect_count; i++) {
        const struct expectation *e = &of->run->expects[i];

        if (e->canary == of->index && e->kind == EXPECT_STATE && (e->state.fields & STATE_PHASE) &&
            e->state.phases == 1U << phase)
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
static double worsening(const struct subject *of, uint32_t metric)
{
    const struct metric_reading *m = &of->canary->readings.items[metric];
    const struct metric_spec *spec = &of->plan->specs[0]->analysis.metrics[metric];
    const struct traffic_model *t = of->plan->users;
    double factor = 1;

    if (m->how == READ_ASSUMED)
        return 0;
    for (uint32_t i = 0; t && i + 1 < t->version_count; i++) { /* the last is the default */
        const struct version_model *v = &t->versions[i],
                                   *usual = &t->versions[t->version_count - 1];
        const double errors = v->has_onset ? v->onset_errors : v->errors;

        if (spec->is_refusal_rate || m->sees_other_status)
            factor = fmax(factor, (v->refusals + FEW_ERRORS) / (usual->refusals + FEW_ERRORS));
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

static bool name_bound(const struct subject *of, uint32_t metric)
{
    const struct row *row = nearest_pass(of, metric);
    const struct check_row *c = row ? &row->u.check : NULL;
    const struct node *node = suite_metric_node(of->canary->object, metric);
    const struct node *bound;
    struct strbuf what = STRBUF_INIT;

    if (!c || of->plan->specs[0]->analysis.metrics[metric].observe_only)
        return false;
    bound = node_at(node, "thresholdRange", c->has_min ? "min" : "max", NULL);
    strbuf_addf(&what, "metric %s: its bound (%s ", part_metric(row), c->has_min ? "min" : "max");
    part_value(&what, row, c->has_min ? c->min : c->max, true);
    strbuf_adds(&what, ") lets ");
    part_value(&what, row, c->value, false);
    strbuf_adds(&what, " pass");
    suite_add_cause(of->test, of->canary->file, bound ? bound : node, strbuf_str(&what));
    strbuf_release(&what);
    return true;
}

static bool blame_query(const struct subject *of, uint32_t metric)
{
    return of->canary->readings.items[metric].how == READ_EVALUATED &&
           suite_blame_metric(of->player, of->test, of->canary, of->plan->specs[0], metric);
}

/* Only the metrics that are meant to see the version's worst fault can have let it through. */
static bool explain_promotion(const struct subject *of)
{
    const struct metric_readings *all = &of->canary->readings;
    bool is_known = false;
    double worst = 1;

    if (suite_blame_skipping(of->test, of->canary, of->plan->specs[0]))
        return true;
    for (uint32_t i = 0; i < all->count; i++)
        worst = fmax(worst, worsening(of, i));
    for (uint32_t i = 0; i < all->count; i++) {
        const struct metric_reading *m = &all->items[i];
        /* A query for 4xx is right to select neither a 200 nor a 500. */
        const bool is_for_refusals = m->sees_other_status;

        if (m->how != READ_NAMED_SOURCE && (worst <= 1 || worsening(of, i) < worst))
            continue;
        is_known |= !is_for_refusals && blame_query(of, i);
        if (is_for_refusals || !m->fault)
            is_known |= name_bound(of, i);
    }
    return is_known;
}

/* If the scenario expects a rollback, a value beyond the bound is no mistake. */
static bool has_failed_wrongly(const struct subject *of, uint32_t metric)
{
    for (size_t i = 0; i < of->record->count; i++) {
        const struct row *row = &of->record->rows[i];

        if (row->kind == ROW_CHECK && row->canary == of->index && row->u.check.index == metric &&
            part_is_failure(row) && !(row->u.check.has_value && expects(of, PHASE_FAILED)))
            return true;
    }
    return false;
}

static bool explain_failed_checks(const struct subject *of, const struct canary_result *results)
{
    const struct metric_readings *all = &of->canary->readings;
    bool is_known = false;
    struct strbuf ending = STRBUF_INIT;

    for (uint32_t i = 0; i < all->count; i++)
        is_known |= has_failed_wrongly(of, i) && blame_query(of, i);
    if (is_known || results[of->index].status.phase != PHASE_FAILED ||
        !expects(of, PHASE_SUCCEEDED))
        return is_known;
    endings_say(&ending, of->run, of->record, results);
    suite_add_cause(of->test, of->canary->file, of->canary->object, strbuf_str(&ending));
    strbuf_release(&ending);
    for (uint32_t i = 0; i < all->count; i++)
        if (all->items[i].template && has_failed_wrongly(of, i))
            suite_point_to_metric(of->test, of->canary, i);
    return true;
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

bool suite_tell_remedies(struct player *p, struct test_case *c, const struct scenario_file *f,
                         const struct scenario_run *run, const struct canary_result *results)
{
    bool is_known = false;

    for (uint32_t i = 0; i < f->scenario->canary_count; i++) {
        const struct subject of = {
            p, c, run, &p->record, &f->scenario->canaries[i], &run->plan.canaries[i], (uint16_t)i};
        const struct status *end = &results[i].status;

        if (of.canary->readings.count != of.plan->specs[0]->analysis.metric_count)
            continue;
        if (results[i].failed == 0 && expects(&of, PHASE_FAILED))
            is_known |= explain_promotion(&of);
        is_known |= explain_failed_checks(&of, results);
        if (!phase_is_at_rest(end->phase) && end->stage == RELEASE_MANUAL) {
            ask_for_approvals(&c->report, &of, f, end->canary_weight);
            is_known = true;
        }
    }
    return is_known;
}
