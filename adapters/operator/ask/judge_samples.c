/*
 * Gets the data that judges need: counts or samples of both sides (docs/reference/judges.md). The
 * simulator gives its judges the same (sim/world.c). If a query fails, the metric is unread, unless
 * the canary's own value is enough to fail the check.
 */
#include <stdlib.h>
#include <string.h>

#include "adapters/metrics/model.h"
#include "adapters/operator/ask/in_place.h"
#include "engine/evidence.h"
#include "engine/judge.h"
#include "engine/num.h"
#include "engine/pace.h"
#include "engine/text.h"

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

static bool lacks_primary(struct op_tick *t, const struct measure *m, struct answer *answer,
                          const char *what, const char *why)
{
    if (deviates(t->spec, UNKNOWN_CHECKS) && evidence_suffices(m->spec, answer))
        return false;
    return refuse(t, answer, what, why);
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
        return primary ? lacks_primary(t, m, answer, "counting the primary's requests", why)
                       : refuse(t, answer, "counting requests for the judge", why);
    if (errors) {
        query = side_query(t, m, s->judge_errors, BUILTIN_SUCCEEDED, primary, &why);
        if (!query || !ask_count(t, m, query, &other, &why))
            return primary ? lacks_primary(t, m, answer, "counting the primary's errors", why)
                           : refuse(t, answer, "counting errors for the judge", why);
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
            return lacks_primary(t, m, answer, "samples for the judge", values[side].error);
    }
    answer->canary_samples = values[0].values;
    answer->canary_sample_count = values[0].count;
    answer->primary_samples = values[1].values;
    answer->primary_sample_count = values[1].count;
    return true;
}

/* ---- further values ---- */

static struct metric_answer ask_value(struct op_tick *t, const struct measure *m, const char *query)
{
    struct metric_answer got;

    metric_provider_query(m->provider, &t->web, t->op->o.clock, query, t->arena, &got);
    if (got.outcome == ANSWER_VALUE && m->builtin && m->duration)
        got.value = (double)builtin_duration_ms(m->builtin, got.value);
    return got;
}

/* The canary's query with evidence_best_quantile() in place of its only quantile, or NULL. */
static const char *best_case_query(struct op_tick *t, const struct measure *m, uint64_t requests)
{
    static const char call[] = "histogram_quantile";
    const char *why = "", *query = value_query(t, m, false, &why);
    const char *at = query ? strstr(query, call) : NULL;
    char digits[40];
    struct text number;
    double quantile;
    size_t len;

    if (at == NULL || strstr(at + 1, call))
        return NULL;
    at += strlen(call);
    at += strspn(at, "( \t\n");
    len = strcspn(at, ", \t\n");
    if (at[len + strspn(at + len, " \t\n")] != ',' || !num_parse(at, len, &quantile))
        return NULL;
    quantile = evidence_best_quantile(&m->spec->judge, quantile, requests);
    if (quantile <= 0)
        return NULL;
    text_init(&number, digits, sizeof digits);
    text_add_float(&number, quantile);
    return arena_printf(t->arena, "%.*s%s%s", (int)(at - query), query, digits, at + len);
}

static bool latency_is_certain(struct op_tick *t, const struct measure *m, uint64_t requests)
{
    const char *query = best_case_query(t, m, requests);
    struct metric_answer got;

    if (query == NULL)
        return false;
    got = ask_value(t, m, query);
    return got.outcome == ANSWER_VALUE && got.value > m->spec->judge.bound;
}

/* ---- the primary ---- */

/* NULL if the query does not name the side. Then nothing is known about the primary. */
static const char *primary_query(struct op_tick *t, const struct measure *m)
{
    const char *why = "", *own = value_query(t, m, false, &why);
    const char *query = value_query(t, m, true, &why);

    return own && query && strcmp(own, query) != 0 ? query : NULL;
}

static bool feed_primary_value(struct op_tick *t, const struct measure *m, struct answer *answer)
{
    const char *query = primary_query(t, m);
    struct metric_answer got;

    if (query == NULL)
        return lacks_primary(
            t, m, answer, "asking about the primary",
            arena_printf(t->arena, "the query is the same for canary and primary: name %s in it",
                         side_word(t)));
    got = ask_value(t, m, query);
    if (got.outcome == ANSWER_ERROR)
        return lacks_primary(t, m, answer, "asking about the primary", got.text);
    answer->has_primary_value = got.outcome == ANSWER_VALUE && num_is_finite(got.value);
    answer->primary_value = answer->has_primary_value ? got.value : 0;
    answer->primary_is_quiet = got.outcome == ANSWER_NONE && answer->outcome == OUTCOME_NO_VALUE;
    return true;
}

static bool can_count_primary(struct op_tick *t, const struct measure *m)
{
    const char *why = "";

    return deviates(t->spec, UNKNOWN_CHECKS) && metric_counts_primary(t->spec, m->spec) &&
           sides_differ(t, m, m->spec->judge_requests, &why) &&
           side_query(t, m, m->spec->judge_requests, BUILTIN_REQUESTS, true, &why);
}

/* The primary's count tells the engine how many requests the canary was due. */
static bool feed_due(struct op_tick *t, const struct measure *m, struct answer *answer)
{
    const int32_t weight = rollout_checked_weight(t->job->rollout, t->spec);

    return weight > 0 && weight < WEIGHT_TOTAL && can_count_primary(t, m) &&
           feed_side(t, m, true, false, answer);
}

static bool needs_traffic(struct op_tick *t, const struct measure *m)
{
    const struct rollout *r = t->job->rollout;

    return is_under_way(&r->stored) && shifting_of(t)->has_service &&
           evidence_needs_traffic(t->spec, m->spec, r->canary,
                                  pace_is_watching(t->spec, &r->stored)) &&
           can_count_primary(t, m);
}

static void feed_traffic(struct op_tick *t, const struct measure *m, struct answer *answer)
{
    const bool has_count = (judge_inputs(&m->spec->judge) & INPUT_REQUESTS) != 0;

    if ((has_count || feed_side(t, m, false, false, answer)) &&
        feed_side(t, m, true, false, answer))
        answer->traffic_per_hour =
            evidence_traffic((double)(answer->canary_requests + answer->primary_requests),
                             metric_window_ms(m->spec));
}

static bool canary_has_all_users(const struct op_tick *t)
{
    const struct rollout *r = t->job->rollout;

    return is_under_way(&r->stored) && shifting_of(t)->has_service &&
           pace_gives_all_users(t->spec, r->canary, pace_is_watching(t->spec, &r->stored));
}

/* ---- what each answer needs ---- */

static void feed_empty_answer(struct op_tick *t, const struct measure *m, struct answer *answer)
{
    const bool names_side = primary_query(t, m) != NULL;

    if (names_side && !feed_primary_value(t, m, answer))
        return;
    if (answer->primary_is_quiet)
        answer->primary_is_idle = canary_has_all_users(t);
    else if (feed_due(t, m, answer) && !names_side)
        answer->primary_is_quiet = answer->primary_requests == 0;
}

/* The reason of a rollback says whether the old version was as bad. */
static bool ends_release(const struct op_tick *t, const struct measure *m, const struct answer *a)
{
    return deviates(t->spec, UNKNOWN_CHECKS) && !m->spec->observe_only &&
           t->job->rollout->stored.failed_checks + 1 == t->spec->analysis.threshold &&
           t->until_ms == 0 && !canary_has_all_users(t) && evidence_suffices(m->spec, a);
}

static void feed_value(struct op_tick *t, const struct measure *m, struct answer *answer)
{
    const struct judge_spec *judge = &m->spec->judge;
    const unsigned inputs = judge_inputs(judge);

    if ((inputs & INPUT_REQUESTS) != 0 && !feed_counts(t, m, (inputs & INPUT_COUNTS) != 0, answer))
        return;
    if ((inputs & INPUT_SAMPLES) != 0 && !feed_samples(t, m, answer))
        return;
    if (evidence_may_be_certain(m->spec, answer))
        answer->is_certain = latency_is_certain(t, m, answer->canary_requests);
    if (!evidence_suffices(m->spec, answer) && needs_traffic(t, m))
        feed_traffic(t, m, answer);
    else if (judge_gathers(judge) && answer->canary_requests < judge->min_samples)
        feed_due(t, m, answer);
    if (evidence_needs_primary(m->spec, answer) || ends_release(t, m, answer))
        feed_primary_value(t, m, answer);
}

/* The release has ended for lack of requests, and the engine asks whether to try it again. */
static bool awaits_traffic(const struct op_tick *t, const struct measure *m)
{
    const struct status *stored = &t->job->rollout->stored;

    return deviates(t->spec, UNKNOWN_CHECKS) && m->spec->judge.min_samples > 0 &&
           stored->stage == RELEASE_LACKS_REQUESTS && stored->phase == PHASE_FAILED;
}

void judge_feed(struct op_tick *t, const struct measure *m, struct answer *answer)
{
    if (answer->outcome == OUTCOME_FAILED)
        return;
    if (awaits_traffic(t, m))
        answer->primary_is_quiet = !feed_side(t, m, true, false, answer) ||
                                   !pace_has_traffic(t->spec, m->spec, answer->primary_requests);
    else if (answer->outcome == OUTCOME_OK)
        feed_value(t, m, answer);
    else if (deviates(t->spec, UNKNOWN_CHECKS))
        feed_empty_answer(t, m, answer);
}
