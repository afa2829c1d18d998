/* Turns the recorded answers of metrics into a scenario's series and sources. */
#include "adapters/flight/scenario_int.h"

#include <math.h>

#include "adapters/base/json_build.h"
#include "adapters/base/measured.h"
#include "adapters/base/words.h"
#include "adapters/metrics/queries/builtin.h"
#include "engine/counted.h"
#include "engine/evidence.h"
#include "engine/judge.h"
#include "engine/num.h"
#include "engine/relative.h"
#include "engine/text.h"

#define LAST_STAYS 500 /* samples for which the last value of a series goes on */

/* ---- series ---- */

/* Check whether the value is a built-in latency that would get a warning without its unit. */
static bool needs_unit(const struct metric_spec *m, double value)
{
    const bool has_query = m->template_name || (m->query && *m->query);
    struct threshold_range b;

    metric_bounds(m, &b);
    return (metric_is_mean_duration(m) || (metric_is_duration(m) && !has_query)) && b.has_max &&
           looks_like_seconds(value, b.max);
}

static void add_sample(struct strbuf *b, const struct metric_spec *m, double value, size_t count)
{
    char data[64];
    struct text t;

    text_init(&t, data, sizeof(data));
    if (num_is_finite(value))
        text_add_float(&t, value);
    else
        text_adds(&t, "_");
    strbuf_adds(b, b->len ? " " : "");
    strbuf_adds(b, data);
    strbuf_adds(b, needs_unit(m, value) ? "ms" : "");
    if (count > 1) /* AxN is N more of them, _xN are N */
        strbuf_addf(b, "x%zu", num_is_finite(value) ? count - 1 : count);
}

static bool same(double a, double b)
{
    return !(a < b) && !(a > b) && num_is_finite(a) == num_is_finite(b);
}

cJSON *scenario_series(const struct metric_spec *m, const double *values, size_t count,
                       ms_t interval_ms)
{
    struct strbuf notation = STRBUF_INIT;
    cJSON *series;

    for (size_t i = 0, next; i < count; i = next) {
        next = i + 1;
        while (next < count && same(values[next], values[i]))
            next++;
        add_sample(&notation, m, values[i], next - i + (next == count ? LAST_STAYS : 0));
    }
    series = build_object("series", build_str(strbuf_str(&notation)), "interval",
                          scenario_time(interval_ms), NULL);
    strbuf_release(&notation);
    return series;
}

/* ---- metrics: a value for each tick ---- */

/*
 * Return the last answer for metric `index` in tick `t`, even if it was queried only for
 * information. Abandoned queries are skipped. Returns NULL if there is no answer.
 */
static const struct heard *heard_in(const struct release *r, const struct release_tick *t,
                                    uint32_t index)
{
    const struct heard *found = NULL;

    for (uint32_t i = t->heard_at; i < t->heard_at + t->heard_count; i++) {
        if (r->heard[i].kind == ASK_METRIC && r->heard[i].index == index &&
            was_sent(&r->heard[i].answer))
            found = &r->heard[i];
    }
    return found;
}

/* The verdict of a check whose wait counts against the deadline. It is no source of a scenario. */
static const char no_requests[] = "neither version had requests";

/*
 * Return the source that stands for the Event `id` about the answer `a`, or NULL if the metric's
 * value does. An old value may be all that a query finds of a canary that has fallen silent.
 */
static const char *verdict_word(unsigned id, const struct answer *a, const struct rollout *r)
{
    const bool spends_deadline = a->counted_ms > 0 && r->release.gathering.wait == COUNTED_NO_WAIT;

    if (id == EVENT_M_WAIT || id == EVENT_M_QUIET || id == EVENT_M_RECOVERS)
        return spends_deadline ? no_requests : "few";
    if (id == EVENT_M_RATE_NONE || id == EVENT_M_DUR_NONE || id == EVENT_M_INL_NONE ||
        id == EVENT_M_TPL_NONE)
        return "none";
    if (id == EVENT_M_FEW && a->outcome != OUTCOME_OK)
        return "good";
    return id == EVENT_M_OBSERVED_FEW ? "few" : NULL;
}

/* Let the `count` checks before the answer `h` fail, which had waited for its metric. */
static void fail_earlier_checks(struct writing *w, const struct heard *h, int32_t count)
{
    for (size_t i = (size_t)(h - w->ticks->heard); i > 0 && count > 0; i--) {
        const struct heard *earlier = &w->ticks->heard[i - 1];

        if (earlier->kind == ASK_METRIC && earlier->index == h->index && !earlier->is_extra) {
            w->verdicts[i - 1] = "bad";
            count--;
        }
    }
}

static void note_verdicts(void *ctx, const struct release_tick *tick, ms_t at_ms,
                          const struct rollout *rollout, const struct step *step)
{
    struct writing *w = ctx;

    (void)at_ms;
    for (uint32_t i = 0; tick && step && i < step->note_count; i++) {
        const struct note *n = &step->notes[i];
        const struct heard *h = n->kind == NOTE_EVENT ? heard_in(w->ticks, tick, n->index) : NULL;
        const char *word = h ? verdict_word(n->id, &h->answer, rollout) : NULL;

        if (word)
            w->verdicts[h - w->ticks->heard] = word;
        if (h && n->id == EVENT_M_DEAD)
            fail_earlier_checks(w, h, n->a);
        w->lacked_requests |= n->kind == NOTE_EVENT && n->id == EVENT_RB_UNJUDGED;
    }
}

bool recorded_verdicts(struct writing *w)
{
    const struct play how = {.on_step = note_verdicts, .ctx = w, .as_recorded = true};
    struct played played;

    w->verdicts = arena_alloc(w->arena, (w->ticks->heard_count + 1) * sizeof *w->verdicts);
    return w->verdicts && release_play(w->ticks, &how, &played) == 0;
}

/*
 * Return the word that stands for an answer if the number of requests has decided its check, or
 * else NULL. A scenario gives every number enough requests.
 */
static const char *word_of_answer(const struct writing *w, const struct heard *h)
{
    const struct metric_spec *m = &w->spec->analysis.metrics[h->index];
    const char *verdict = w->verdicts[h - w->ticks->heard];

    if (!judge_counts(&m->judge))
        return NULL;
    if (verdict)
        return verdict;
    if (h->is_extra && h->answer.outcome == OUTCOME_OK && h->answer.counted_ms == 0 &&
        h->answer.canary_requests < m->judge.min_samples)
        return "few"; /* the engine has not evaluated it */
    return heard_was_forgiven(m, h) && !h->answer.is_pending ? "good" : NULL;
}

static cJSON *value_source(const struct writing *w, uint32_t index, double value)
{
    return needs_unit(&w->spec->analysis.metrics[index], value) ? build_strf("%gms", value)
                                                                : cJSON_CreateNumber(value);
}

static cJSON *error_source(const struct writing *w, const struct answer *a)
{
    static const char *const causes[] = {"query",    "client", "template", "secret",
                                         "provider", "render", "knative"};

    return build_object("error",
                        build_str(w->anonymous || !a->text ? "the metric server failed" : a->text),
                        "cause", build_str(a->cause < 7 ? causes[a->cause] : "query"), NULL);
}

/*
 * Check whether an answer decided nothing, because its store was behind. A scenario has no such
 * store, so it gets an error instead, which holds the release too.
 */
static bool awaited_store(const struct writing *w, const struct heard *h)
{
    const struct metric_spec *m = &w->spec->analysis.metrics[h->index];

    return h->answer.is_pending &&
           (h->answer.outcome != OUTCOME_OK || !evidence_is_outside(m, h->answer.value) ||
            counted_forgives(m, &h->answer));
}

static cJSON *source_of_answer(const struct writing *w, const struct heard *h)
{
    if (awaited_store(w, h) && !word_of_answer(w, h))
        return error_source(w, &h->answer);
    if (word_of_answer(w, h) == no_requests) /* an error holds a release for as many checks */
        return error_source(w, &(struct answer){.text = no_requests});
    if (word_of_answer(w, h))
        return build_str(word_of_answer(w, h));
    if (h->answer.outcome == OUTCOME_OK)
        return value_source(w, h->index, h->answer.value);
    return h->answer.outcome == OUTCOME_NO_VALUE ? build_str("none") : error_source(w, &h->answer);
}

/*
 * Return the source for the time after the record, whose last answer is `h`. A wait for requests
 * or for the store ends there, or any later policy would roll back too. If it has ended the
 * release, no requests follow, because they would start a second try.
 */
static cJSON *source_after(const struct writing *w, const struct heard *h)
{
    const bool has_waited = is_same_text(word_of_answer(w, h), "few") || awaited_store(w, h);
    const bool has_value = h->answer.outcome == OUTCOME_OK && has_waited;

    if (w->lacked_requests && is_same_text(word_of_answer(w, h), "few"))
        return error_source(w, &(struct answer){.text = no_requests});
    if (w->lacked_requests)
        return source_of_answer(w, h);
    if (has_value && heard_was_forgiven(&w->spec->analysis.metrics[h->index], h))
        return build_str("good");
    return has_value ? value_source(w, h->index, h->answer.value) : source_of_answer(w, h);
}

/*
 * Write the recorded answers of metric `index` for a scenario, as time ranges that each have one
 * value, no value, too few requests or an error. A plain series cannot hold the last two. The first
 * answer also stands for the time before it.
 */
static cJSON *by_time(const struct writing *w, uint32_t index)
{
    const struct heard *latest = NULL;
    ms_t from_ms = 0, to_ms = 0;
    cJSON *cases = build_list(NULL), *last = NULL;

    for (uint32_t i = 0; i < w->ticks->tick_count; i++) {
        const struct release_tick *t = &w->ticks->ticks[i];
        const struct heard *h = heard_in(w->ticks, t, index);
        cJSON *source;

        if (t->kind != TICK_ANALYSIS)
            continue;
        to_ms += w->spec->analysis.interval_ms;
        latest = h ? h : latest;
        if (!latest)
            continue;
        source = source_of_answer(w, latest);
        if (last && json_equal(json_get(last, "is"), source)) {
            build_set(last, "to", scenario_time(to_ms));
            json_free(source);
        } else {
            last = build_object("from", scenario_time(from_ms), "to", scenario_time(to_ms), "is",
                                source, NULL);
            build_append(cases, last);
        }
        from_ms = to_ms;
    }
    return build_object("during", cases, "otherwise", latest ? source_after(w, latest) : NULL,
                        NULL);
}

/* Return a value within the metric's bounds, for a metric that the release never queried. */
static double passing(const struct metric_spec *m)
{
    struct threshold_range b;

    metric_bounds(m, &b);
    return b.has_min ? b.min : b.has_max ? b.max : 1;
}

static cJSON *metric_source(const struct writing *w, uint32_t index)
{
    double *values = arena_alloc(w->arena, (w->ticks->tick_count + 1) * sizeof(*values));
    const struct metric_spec *m = &w->spec->analysis.metrics[index];
    double last = passing(m);
    size_t count = 0;
    bool any = false;

    for (uint32_t i = 0; values && i < w->ticks->tick_count; i++) {
        const struct release_tick *t = &w->ticks->ticks[i];
        const struct heard *h = heard_in(w->ticks, t, index);
        const struct answer *a = h ? &h->answer : NULL;

        if (t->kind != TICK_ANALYSIS)
            continue;
        if (a && ((a->outcome != OUTCOME_OK && a->outcome != OUTCOME_NO_VALUE) ||
                  word_of_answer(w, h) || awaited_store(w, h)))
            return by_time(w, index);
        if (a)
            last = a->outcome == OUTCOME_OK ? a->value : (double)NAN;
        for (size_t k = 0; a && !any && k < count; k++)
            values[k] = last; /* before the first answer it was no other */
        any = any || a;
        values[count++] = last;
    }
    return values ? scenario_series(m, values, count, w->spec->analysis.interval_ms) : NULL;
}

/*
 * Check whether an answer was no disaster, but would be one in a scenario. A scenario gives every
 * number enough failed requests, and its primary is healthy by default.
 */
static bool would_become_disaster(const struct metric_spec *m, const struct answer *a)
{
    struct answer busy = *a;

    busy.canary_requests = UINT32_MAX;
    busy.has_primary_value = true;
    busy.primary_value = passing(m);
    return !a->has_primary_value && evidence_is_disaster(m, &busy);
}

/*
 * Add the primary's values to `canary`, the source of metric `index`, if a healthy primary would
 * change a verdict. One that breaks a bound can excuse the new version, and one without a value
 * prevents a disaster.
 */
static cJSON *with_primary(const struct writing *w, uint32_t index, cJSON *canary)
{
    double *values = arena_alloc(w->arena, (w->ticks->tick_count + 1) * sizeof(*values));
    const struct metric_spec *m = &w->spec->analysis.metrics[index];
    double last = passing(m);
    bool matters = false;
    size_t count = 0;

    for (uint32_t i = 0; values && i < w->ticks->tick_count; i++) {
        const struct heard *h = heard_in(w->ticks, &w->ticks->ticks[i], index);

        if (w->ticks->ticks[i].kind != TICK_ANALYSIS)
            continue;
        if (h && m->judge.is_relative && h->answer.outcome == OUTCOME_OK)
            last = relative_bounds_of(m, &h->answer).has_max ? h->answer.primary_value
                                                             : h->answer.value; /* it passes */
        else if (h && h->answer.has_primary_value)
            last = h->answer.primary_value;
        else if (h && !word_of_answer(w, h) && would_become_disaster(m, &h->answer))
            last = (double)NAN;
        matters |= m->judge.is_relative || num_is_nan(last) || evidence_is_outside(m, last);
        values[count++] = last;
    }
    if (!matters || !judge_asks_primary(&m->judge))
        return canary;
    return build_object("canary", canary, "primary",
                        scenario_series(m, values, count, w->spec->analysis.interval_ms), NULL);
}

cJSON *recorded_metrics(const struct writing *w)
{
    const struct analysis_spec *an = &w->spec->analysis;
    cJSON *out = build_object(NULL);

    for (uint32_t i = 0; i < an->metric_count; i++)
        build_set(out,
                  w->anonymous ? anonymous_metric(w->arena, &an->metrics[i], i)
                               : an->metrics[i].name,
                  with_primary(w, i, metric_source(w, i)));
    return out;
}
