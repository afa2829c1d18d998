/*
 * Gets the data that judges need: counts or samples of both sides (docs/reference/judges.md). The
 * simulator gives its judges the same (sim/world.c). If some data is unavailable, the check fails,
 * because a judge without data would pass for ever.
 */
#include <stdlib.h>
#include <string.h>

#include "adapters/metrics/model.h"
#include "adapters/operator/ask/in_place.h"
#include "engine/judge.h"
#include "engine/pace.h"

#define SAMPLES_MAX 64

/* The query `text` about one side, or without it that part of the built-in metric. */
static const char *side_query(struct op_tick *t, const struct measure *m, const char *text,
                              enum builtin_part part, bool primary, const char **reterr)
{
    struct metric_model model = m->model;
    const char *query = NULL;

    if (primary && t->spec->in_place)
        model.pods.hash = in_place_hash(t, false);
    if (text) {
        model = metric_model_of_side(t->arena, &model, primary);
        return metric_render(t->arena, text, &model, reterr);
    }
    if (m->builtin)
        builtin_render_part(m->builtin, part, primary, &model, t->arena, &query, reterr);
    else /* cannot happen: the decoder refuses such a metric */
        *reterr = "no query for it follows from the metric";
    return query;
}

static const char *side_word(const struct op_tick *t)
{
    return t->spec->in_place ? "{{ pods }}" : "{{ target }}";
}

static bool refuse(struct op_tick *t, struct answer *answer, const char *what, const char *why)
{
    strbuf_clear(&t->text);
    strbuf_addf(&t->text, "%s: %s", what, why ? why : "out of memory");
    answer->outcome = OUTCOME_FAILED;
    answer->cause = CAUSE_QUERY;
    return false;
}

/* ---- counts ---- */

/* Ask for one count of one side. Round it, because Prometheus extrapolates increases. No value
 * means 0. */
static bool ask_count(struct op_tick *t, const struct measure *m, const char *query, uint64_t *ret,
                      const char **reterr)
{
    struct metric_answer got;

    metric_provider_query(m->provider, &t->web, t->op->o.clock, query, t->arena, &got);
    *ret = 0;
    if (got.outcome == ANSWER_NONE)
        return true;
    if (got.outcome != ANSWER_VALUE) {
        *reterr = got.text;
        return false;
    }
    if (got.value >= 0.5 && got.value < 1e18)
        *ret = (uint64_t)(got.value + 0.5);
    return true;
}

/* A query that does not name the side would compare the canary with itself. */
static bool sides_differ(struct op_tick *t, const struct measure *m, const char *given,
                         const char **reterr)
{
    const char *a, *b;

    if (!given)
        return true;
    a = side_query(t, m, given, BUILTIN_REQUESTS, false, reterr);
    b = side_query(t, m, given, BUILTIN_REQUESTS, true, reterr);
    if (a && b && strcmp(a, b) == 0)
        *reterr = arena_printf(t->arena,
                               "it is the same for canary and primary: name %s or "
                               "{{ variables.side }} in it",
                               side_word(t));
    return a && b && strcmp(a, b) != 0;
}

static bool feed_side(struct op_tick *t, const struct measure *m, bool primary, bool errors,
                      struct answer *answer)
{
    const struct metric_spec *s = m->spec;
    const char *why = "", *query;
    uint64_t requests, other = 0;

    query = side_query(t, m, s->judge_requests, BUILTIN_REQUESTS, primary, &why);
    if (!query || !ask_count(t, m, query, &requests, &why))
        return refuse(t, answer, "counting requests for the judge", why);
    if (errors) {
        query = side_query(t, m, s->judge_errors, BUILTIN_SUCCEEDED, primary, &why);
        if (!query || !ask_count(t, m, query, &other, &why))
            return refuse(t, answer, "counting errors for the judge", why);
        if (!s->judge_errors)
            other = requests > other ? requests - other : 0;
    }
    *(primary ? &answer->primary_requests : &answer->canary_requests) = requests;
    *(primary ? &answer->primary_errors : &answer->canary_errors) = other;
    return true;
}

static bool feed_counts(struct op_tick *t, const struct measure *m, bool both,
                        struct answer *answer)
{
    const char *why = "";

    if (both && !sides_differ(t, m, m->spec->judge_requests, &why))
        return refuse(t, answer, "annotation judge-requests", why);
    if (both && !sides_differ(t, m, m->spec->judge_errors, &why))
        return refuse(t, answer, "annotation judge-errors", why);
    return feed_side(t, m, false, both, answer) && (!both || feed_side(t, m, true, true, answer));
}

/* ---- samples ---- */

static const char *value_query(struct op_tick *t, const struct measure *m, bool primary,
                               const char **reterr)
{
    const char *text = primary && m->spec->judge_primary ? m->spec->judge_primary : m->query;

    return side_query(t, m, text, m->duration ? BUILTIN_DURATION : BUILTIN_RATE, primary, reterr);
}

/*
 * Ask for one value per window since the analysis began, going by the judge's earlier looks.
 * Windows must not overlap, because values that share requests are not independent.
 */
static void choose_range(const struct op_tick *t, const struct measure *m, struct metric_range *ret)
{
    const struct clock *clock = t->op->o.clock;
    int64_t window = metric_window_ms(m->spec), back = 0;

    window = window > 0 ? window : METRIC_WINDOW_DEFAULT_MS;
    if (m->index < JUDGED_METRICS_MAX)
        back = t->job->rollout->release.judges[m->index].looks * t->spec->analysis.interval_ms /
               window;
    back = back < SAMPLES_MAX ? back : SAMPLES_MAX - 1;
    ret->end_ms = clock->wall_ms(clock->self);
    ret->start_ms = ret->end_ms - back * window;
    ret->step_ms = window;
}

static bool feed_samples(struct op_tick *t, const struct measure *m, struct answer *answer)
{
    const char *queries[2], *why = "";
    struct metric_values values[2];
    struct metric_range range;

    if (!metric_provider_has_ranges(m->provider))
        return refuse(t, answer, "samples for the judge",
                      "this metric provider answers no range queries; only prometheus does");
    choose_range(t, m, &range);
    for (int side = 0; side < 2; side++) {
        queries[side] = value_query(t, m, side == 1, &why);
        if (!queries[side])
            return refuse(t, answer, "samples for the judge", why);
    }
    if (strcmp(queries[0], queries[1]) == 0)
        return refuse(t, answer, "samples for the judge",
                      arena_printf(t->arena,
                                   "the query is the same for canary and primary: name %s "
                                   "in it, or give the annotation judge-primary",
                                   side_word(t)));
    for (int side = 0; side < 2; side++) {
        metric_provider_range(m->provider, &t->web, t->op->o.clock, queries[side], &range, t->arena,
                              &values[side]);
        if (values[side].error)
            return refuse(t, answer, "samples for the judge", values[side].error);
    }
    answer->canary_samples = values[0].values;
    answer->canary_sample_count = values[0].count;
    answer->primary_samples = values[1].values;
    answer->primary_sample_count = values[1].count;
    return true;
}

/* ---- has the primary any traffic? ---- */

/* A query that does not name the side cannot be asked about the primary, so nothing is known. */
static bool primary_has_no_values(struct op_tick *t, const struct measure *m)
{
    const char *why = "", *own = value_query(t, m, false, &why);
    const char *query = value_query(t, m, true, &why);
    struct metric_answer got;

    if (!own || !query || strcmp(own, query) == 0)
        return false;
    metric_provider_query(m->provider, &t->web, t->op->o.clock, query, t->arena, &got);
    return got.outcome == ANSWER_NONE;
}

static bool primary_has_few_requests(struct op_tick *t, const struct measure *m)
{
    const char *why = "";
    const char *query = side_query(t, m, m->spec->judge_requests, BUILTIN_REQUESTS, true, &why);
    uint64_t requests;

    return !query || !ask_count(t, m, query, &requests, &why) ||
           !pace_has_traffic(t->spec, m->spec, requests);
}

static bool primary_is_quiet(struct op_tick *t, const struct measure *m,
                             const struct answer *answer)
{
    /* The release has ended for lack of requests, and the engine asks whether to try it again. */
    bool before_retry = t->job->rollout->stored.stage == RELEASE_LACKS_REQUESTS &&
                        t->job->rollout->stored.phase == PHASE_FAILED;

    if (!deviates(t->spec, UNKNOWN_CHECKS) || answer->outcome == OUTCOME_FAILED)
        return false;
    if (before_retry && m->spec->judge.min_samples > 0)
        return primary_has_few_requests(t, m);
    return answer->outcome == OUTCOME_NO_VALUE && primary_has_no_values(t, m);
}

/* An A/B test leaves the primary the users who do not match, until its watch. */
static bool canary_has_all_users(const struct op_tick *t)
{
    const struct rollout *r = t->job->rollout;

    if (!spec_has_routes(t->spec)) /* blue/green without a switch: the weight moves nobody */
        return false;
    return r->canary == WEIGHT_TOTAL && is_under_way(&r->stored) && shifting_of(t)->has_service &&
           (!r->match || pace_is_watching(t->spec, &r->stored));
}

static bool names_side(struct op_tick *t, const struct measure *m)
{
    const char *why = "", *own = value_query(t, m, false, &why);
    const char *other = value_query(t, m, true, &why);

    return own && other && strcmp(own, other) != 0;
}

/*
 * The canary has few requests, or none. The primary's count tells the engine how many it was due.
 * False if that count cannot be had.
 */
static bool count_primary(struct op_tick *t, const struct measure *m, struct answer *answer)
{
    const int32_t weight = rollout_checked_weight(t->job->rollout, t->spec);
    const char *why = "", *query;

    if (!deviates(t->spec, UNKNOWN_CHECKS) || weight <= 0 || weight >= WEIGHT_TOTAL ||
        !metric_counts_primary(t->spec, m->spec) ||
        !sides_differ(t, m, m->spec->judge_requests, &why))
        return false;
    query = side_query(t, m, m->spec->judge_requests, BUILTIN_REQUESTS, true, &why);
    return query && ask_count(t, m, query, &answer->primary_requests, &why);
}

void judge_feed(struct op_tick *t, const struct measure *m, struct answer *answer)
{
    unsigned inputs = judge_inputs(&m->spec->judge);

    answer->primary_is_quiet = primary_is_quiet(t, m, answer);
    answer->primary_is_idle = answer->primary_is_quiet && canary_has_all_users(t);
    if (answer->outcome == OUTCOME_NO_VALUE && !answer->primary_is_quiet &&
        count_primary(t, m, answer))
        answer->primary_is_quiet = answer->primary_requests == 0 && !names_side(t, m);
    if (answer->outcome != OUTCOME_OK || inputs == 0)
        return;
    if ((inputs & (INPUT_REQUESTS | INPUT_COUNTS)) != 0 &&
        !feed_counts(t, m, (inputs & INPUT_COUNTS) != 0, answer))
        return;
    if (judge_gathers(&m->spec->judge) && answer->canary_requests < m->spec->judge.min_samples)
        count_primary(t, m, answer);
    if ((inputs & INPUT_SAMPLES) != 0)
        feed_samples(t, m, answer);
}
