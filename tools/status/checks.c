#include "tools/status/checks.h"

#include <math.h>
#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/base/words.h"
#include "adapters/flight/pod_words.h"
#include "adapters/flight/why.h"
#include "engine/facts.h"
#include "engine/pod_split.h"
#include "engine/relative.h"

/* ---- which values belong to the newest release ---- */

/*
 * Return the index of the newest release's first point in the status's history of checks. Older
 * points may precede it, because a version that rolled out without a verdict continues the previous
 * release's history.
 */
static uint32_t first_point(const struct outlook *o)
{
    uint32_t point = 0;

    while (point < o->last_check.point_count && o->last_check.points[point].at_ms < o->began_ms)
        point++;
    return point;
}

static size_t first_event(const struct outlook *o, const struct event_text *texts)
{
    size_t i = o->events.count;

    if (o->status.phase == PHASE_WAITING)
        return i; /* the release has had no check, and has no Event of its start yet */
    while (i > 0 && o->events.items[i - 1].at_ms >= o->began_ms &&
           !event_text_is_start(&texts[i - 1]))
        i--;
    return i;
}

/*
 * Guess the metric of a failed built-in query, whose Event does not name it. Set r->index to the
 * first built-in metric without a value.
 */
static void name_unread(const struct outlook *o, struct event_text *r, const cJSON *values)
{
    const struct analysis_spec *a = &o->canary.spec.analysis;

    for (uint32_t i = 0; r->id == EVENT_M_PROM_ERR && i < a->metric_count; i++) {
        const struct metric_spec *m = &a->metrics[i];

        if ((metric_is_success_rate(m) || metric_is_duration(m)) && !json_get(values, m->name)) {
            r->index = (uint16_t)i;
            return;
        }
    }
}

bool checks_read_events(struct telling *tell)
{
    const struct outlook *o = tell->o;
    struct event_text *texts = arena_alloc(o->arena, (o->events.count + 1) * sizeof *texts);

    tell->texts = texts;
    tell->values = arena_alloc(o->arena, (o->events.count + 1) * sizeof(cJSON *));
    if (!texts || !tell->values)
        return false;
    for (size_t i = 0; i < o->events.count; i++)
        texts[i] = event_text_read(&o->canary.spec, o->events.items[i].message);
    tell->first = first_event(o, texts);
    for (size_t i = 0; i < o->events.count; i++) {
        const char *values = o->events.items[i].values;

        tell->values[i] = values ? json_parse(values, strlen(values), NULL) : NULL;
        name_unread(o, &texts[i], tell->values[i]);
    }
    return true;
}

bool checks_never_ran(const struct outlook *o)
{
    const struct analysis_spec *a = &o->canary.spec.analysis;
    double unused;

    for (uint32_t point = first_point(o); point < o->last_check.point_count; point++)
        for (uint32_t i = 0; i < a->metric_count; i++)
            if (last_check_value(&o->last_check, a->metrics[i].name, point, &unused))
                return false;
    return a->metric_count > 0 && o->last_check.point_count > 0;
}

/* ---- the last check of each metric ---- */

/* The result of one metric's last check. */
struct metric_result {
    int64_t at_ms; /* 0 = nothing is known */
    double value;
    bool valued;
    const char *verdict, *error;
};

/* Fill in `c` from an Event that says why the metric did not pass. Always returns true. */
static bool failed_in(struct metric_result *c, const struct canary_event *t,
                      const struct event_text *r)
{
    bool none = r->id == EVENT_M_RATE_NONE || r->id == EVENT_M_DUR_NONE ||
                r->id == EVENT_M_INL_NONE || r->id == EVENT_M_TPL_NONE ||
                r->id == EVENT_M_OBSERVED_NONE;
    bool waits =
        r->id == EVENT_M_WAIT || r->id == EVENT_M_OBSERVED_FEW || r->id == EVENT_M_RECOVERS;

    c->at_ms = t->at_ms;
    c->valued = r->valued;
    c->value = r->value;
    c->verdict = waits ? "wait" : none ? "none" : r->valued ? "fail" : "error";
    c->error = r->text_len > 0 ? r->text : NULL;
    return true;
}

static bool is_outside_bounds(const struct metric_spec *m, double value)
{
    struct threshold_range bounds;

    metric_bounds(m, &bounds);
    return (bounds.has_min && value < bounds.min) || (bounds.has_max && value > bounds.max);
}

/*
 * Check whether the value is outside the metric's bounds. Returns false for a metric with a
 * statistical test, which considers more than one value.
 */
static bool is_beyond(const struct metric_spec *m, double value)
{
    return m->judge.kind == JUDGE_THRESHOLD && is_outside_bounds(m, value);
}

/* Is the value above the limit that a relative metric had at this point of the status's history? */
static bool is_above_primary(const struct outlook *o, const struct metric_spec *m, uint32_t point,
                             double value)
{
    double primary;

    return m->judge.is_relative && m->judge.kind == JUDGE_THRESHOLD &&
           last_check_old_value(&o->last_check, m->name, point, &primary) &&
           value > relative_limit_beside(primary);
}

/* Return the primary's mean with which a relative metric was last compared, or else NaN. */
static double compared_with(const struct outlook *o, const struct metric_spec *m)
{
    double value;

    for (uint32_t i = o->last_check.point_count; m->judge.is_relative && i > first_point(o); i--)
        if (last_check_value(&o->last_check, m->name, i - 1, &value))
            return last_check_old_value(&o->last_check, m->name, i - 1, &value) ? value
                                                                                : (double)NAN;
    return (double)NAN;
}

/*
 * Find this release's newest value of metric `index` in the status's history of checks. The last
 * tick may lack it, because a check stops at the first metric that fails.
 */
static struct metric_result check_in_course(const struct outlook *o, uint32_t index)
{
    const struct metric_spec *m = &o->canary.spec.analysis.metrics[index];
    const struct last_check *c = &o->last_check;
    const uint32_t first = first_point(o);
    double value;

    for (uint32_t i = c->point_count; i > first; i--)
        if (last_check_value(c, m->name, i - 1, &value))
            return (struct metric_result){
                c->points[i - 1].at_ms, value, true,
                is_beyond(m, value) || is_above_primary(o, m, i - 1, value) ? "fail" : "pass", NULL};
    return (struct metric_result){0};
}

/* Find this release's newest check of metric `index`, in the Events or in the status. */
static struct metric_result newest_check(const struct telling *tell, uint32_t index)
{
    const struct outlook *o = tell->o;
    const struct metric_spec *m = &o->canary.spec.analysis.metrics[index];
    struct metric_result c = {0}, in_course = check_in_course(o, index);
    /* A tick goes on after an observed metric has failed, or to roll back. All its Events count. */
    const bool goes_on = m->observe_only || o->status.phase == PHASE_FAILED;

    for (size_t i = o->events.count; i > tell->first; i--) {
        const struct canary_event *t = &o->events.items[i - 1];
        const struct event_text *r = &tell->texts[i - 1];
        const cJSON *value = json_get(tell->values[i - 1], m->name);
        bool observed = r->id >= EVENT_M_OBSERVED && r->id <= EVENT_M_OBSERVED_FEW;

        if (c.at_ms > 0 && (!goes_on || t->at_ms + TOGETHER_MS < c.at_ms))
            break;
        if (r->index == index && r->id == EVENT_M_RECOVERS && cJSON_IsNumber(value))
            return (struct metric_result){t->at_ms, value->valuedouble, true, "wait", NULL};
        if (r->index == index && (observed || event_holder(r) == HOLDER_METRIC) &&
            failed_in(&c, t, r))
            break;
        if (cJSON_IsNumber(value))
            c = (struct metric_result){t->at_ms, value->valuedouble, true,
                                      is_beyond(m, value->valuedouble) ? "fail" : "pass", NULL};
    }
    /* Checks at a closed gate have no Event of their own. */
    return c.at_ms > 0 && c.at_ms + TOGETHER_MS >= in_course.at_ms ? c : in_course;
}

static cJSON *number_or_null(bool known, double value)
{
    return known && isfinite(value) ? cJSON_CreateNumber(value) : cJSON_CreateNull();
}

/*
 * Render the metric's query as it is sent. A MetricTemplate is read from the cluster. Returns NULL
 * if the query is not known.
 */
static const char *query_of(const struct outlook *o, const struct metric_spec *m,
                            struct kube_client *kube)
{
    struct metric_spec own = *m;
    cJSON *template = NULL;
    struct kube_error error;
    const char *query;

    if (!m->template_name)
        return why_query(o->arena, &o->canary.spec, m);
    if (!kube || kube_get(kube, &RESOURCE_METRIC_TEMPLATE, m->template_namespace, m->template_name,
                          &template, &error) != 0)
        return NULL;
    own.template_name = NULL;
    own.query = json_text(json_get(template, "spec"), "query");
    query = *own.query ? why_query(o->arena, &o->canary.spec, &own) : NULL;
    json_free(template);
    return query;
}

/*
 * Check whether the warm-up excuses a bad value of this metric. The release must be waiting,
 * because a check that fails in spite of the warm-up records no wait.
 */
static bool is_excused(const struct outlook *o, const struct metric_spec *m)
{
    return m->warms_up && o->memory.warm_up > 0 && phase_moves(o->status.phase) &&
           o->waiting.what != FOR_NOTHING;
}

/* The count of a template follows from its query, which the Canary does not show. */
static bool may_forgive(const struct outlook *o, const struct metric_spec *m)
{
    return m->judge.forgives_one ||
           (m->template_name && m->judge.kind == JUDGE_THRESHOLD && !m->observe_only &&
            deviates(&o->canary.spec, COUNTED_REQUESTS));
}

/* Has the check of `at_ms` given no verdict, because the primary was out of bounds too? */
static bool met_outage(const struct outlook *o, int64_t at_ms)
{
    const struct last_check *c = &o->last_check;

    return c->message && c->at_ms + TOGETHER_MS >= at_ms &&
           event_text_read(&o->canary.spec, c->message).id == EVENT_M_OUTAGE;
}

/*
 * Has a value out of bounds from `at_ms` failed no check, because only one of few requests was bad?
 * The status keeps no counts, so that is known only if no check has failed since.
 */
static bool is_forgiven(const struct outlook *o, const struct metric_spec *m, int64_t at_ms)
{
    if (!may_forgive(o, m) || m->judge.excused_by_primary || m->warms_up || met_outage(o, at_ms) ||
        o->status.phase == PHASE_FAILED || json_bool(o->record, "byPerson", false))
        return false;
    if (o->status.failed_checks == 0 && (phase_facts[o->status.phase] & F_ANALYSING))
        return true;
    return o->last_check.message == NULL || o->last_check.at_ms + TOGETHER_MS < at_ms;
}

/*
 * Is a metric's newest value outside its bounds, although the last check has not failed? Its
 * statistical test has forgiven the value, or the release now waits for that value to settle.
 */
static bool has_uncounted_bad_value(const struct outlook *o)
{
    const struct analysis_spec *a = &o->canary.spec.analysis;

    for (uint32_t i = 0; i < a->metric_count; i++) {
        const struct metric_spec *m = &a->metrics[i];
        const struct metric_result c = check_in_course(o, i);
        const bool forgives = m->judge.kind == JUDGE_CONSECUTIVE || m->judge.kind == JUDGE_K_OF_N;

        if (!c.valued || m->observe_only || is_excused(o, m))
            continue;
        if (forgives && is_outside_bounds(m, c.value))
            return true;
        if (o->waiting.what == FOR_LATE_DATA && !m->judge.ignores_bounds && is_beyond(m, c.value) &&
            !is_forgiven(o, m, c.at_ms))
            return true;
    }
    return false;
}

bool checks_are_failing(const struct outlook *o)
{
    const unsigned wait = o->waiting.what;
    struct event_text last;

    if (!(phase_facts[o->status.phase] & F_ANALYSING) || wait == FOR_WARM_UP ||
        (wait == FOR_REQUESTS && o->memory.unread_checks == 0))
        return false;
    if (wait == FOR_MORE_REQUESTS)
        return false; /* no value of this check has failed */
    if (wait == FOR_NEXT_CHECK || has_uncounted_bad_value(o))
        return true;
    if (o->status.failed_checks == 0 && o->memory.unread_checks == 0)
        return false;
    /* A version that crashes loses its pods, and the release then waits for them. */
    if (o->holder.failed_check || wait == FOR_CANARY)
        return true;
    /* A pause or a command hides the failed check as what blocks the release. */
    if (o->last_check.message == NULL ||
        !(o->memory.paused || o->canary.spec.suspend || wait == FOR_UNPAUSE ||
          o->holder.kind == HOLDER_COMMAND || o->holder.kind == HOLDER_SPEC))
        return false;
    last = event_text_read(&o->canary.spec, o->last_check.message);
    return holder_of_event(o, &last).failed_check;
}

/*
 * Did a release fail with a bad value of this metric: one that is out of bounds, or that the reason
 * of the rollback calls worse than the primary's? The status keeps no verdict of a statistical
 * test, and the Events that have it expire.
 */
static bool ended_badly(const struct outlook *o, const struct metric_spec *m, double value)
{
    if (o->status.phase != PHASE_FAILED)
        return false;
    return (!m->judge.ignores_bounds && is_outside_bounds(m, value)) ||
           (o->failure && event_text_says_worse(o->failure, m->name));
}

static cJSON *build_check(const struct telling *tell, uint32_t index)
{
    const struct outlook *o = tell->o;
    const struct metric_spec *m = &o->canary.spec.analysis.metrics[index];
    struct metric_result c = newest_check(tell, index);
    const double primary = compared_with(o, m);
    const bool is_slower = c.valued && !isnan(primary) && c.value > relative_limit_beside(primary);
    struct threshold_range bounds;
    bool forgiven;

    if (is_slower && (m->judge.kind == JUDGE_THRESHOLD || o->status.phase == PHASE_FAILED))
        c.verdict = "fail";
    if (c.valued && (is_slower || is_beyond(m, c.value)) && is_excused(o, m))
        c.verdict = "wait";
    forgiven = c.valued && is_beyond(m, c.value) && is_forgiven(o, m, c.at_ms);
    if (forgiven)
        c.verdict = "pass";
    if (is_same_text(c.verdict, "pass") && ended_badly(o, m, c.value))
        c.verdict = "fail";
    metric_bounds(m, &bounds);
    return build_object(
        "metric", build_str(m->name), "value", number_or_null(c.valued, c.value), "min",
        number_or_null(bounds.has_min, bounds.min), "max",
        number_or_null(bounds.has_max, bounds.max), "verdict", build_text_or_null(c.verdict), "at",
        build_time(c.at_ms), "windowMs", build_int(metric_window_ms(m)), "query",
        build_text_or_null(query_of(o, m, tell->kube)), "error", build_text_or_null(c.error),
        "observeOnly", m->observe_only ? build_bool(true) : NULL, "unit", build_given(why_unit(m)),
        "forgiven", forgiven ? build_bool(true) : NULL, "relative",
        m->judge.is_relative ? build_bool(true) : NULL, "primary",
        isnan(primary) ? NULL : cJSON_CreateNumber(primary), NULL);
}

cJSON *build_checks(const struct telling *tell)
{
    cJSON *list = build_list(NULL);

    for (uint32_t i = 0; i < tell->o->canary.spec.analysis.metric_count && i < CHECKS_MAX; i++)
        build_append(list, build_check(tell, i));
    return list;
}

/* ---- the course ---- */

/*
 * Return the canary's effective weight at a point in the status's history of checks. If its pods
 * get work as soon as they start, a stored 0 means the first step's weight. At the last point it
 * means the current effective weight instead, because the analysis may have ended.
 */
static int32_t weight_at(const struct outlook *o, uint32_t point)
{
    const struct last_check *c = &o->last_check;
    const bool is_last = point + 1 == c->point_count;

    if (c->points[point].weight > 0 || !spec_pods_work_at_once(&o->canary.spec))
        return c->points[point].weight;
    return is_last ? outlook_working_weight(o)
                   : working_weight(&o->canary.spec, PHASE_PROGRESSING, 0);
}

static cJSON *build_point(const struct outlook *o, uint32_t point)
{
    const struct analysis_spec *a = &o->canary.spec.analysis;
    const struct last_check *c = &o->last_check;
    cJSON *values = build_object(NULL), *failed = build_list(NULL), *primary = NULL;

    for (uint32_t i = 0; i < a->metric_count && i < CHECKS_MAX; i++) {
        const struct metric_spec *m = &a->metrics[i];
        double value;

        if (!last_check_value(c, m->name, point, &value))
            continue;
        build_set(values, m->name, cJSON_CreateNumber(value));
        if ((is_beyond(m, value) && !is_forgiven(o, m, c->points[point].at_ms)) ||
            is_above_primary(o, m, point, value))
            build_append(failed, build_str(m->name));
        if (last_check_old_value(c, m->name, point, &value)) {
            primary = primary ? primary : build_object(NULL);
            build_set(primary, m->name, cJSON_CreateNumber(value));
        }
    }
    return build_object("at", build_time(c->points[point].at_ms), "weight",
                        build_int(spec_share(&o->canary.spec, weight_at(o, point))), "values",
                        values, "failed", failed, "primary", primary, NULL);
}

cJSON *build_course(const struct outlook *o)
{
    const struct last_check *c = &o->last_check;
    cJSON *list;

    if (c->point_count == 0)
        return cJSON_CreateNull();
    list = build_list(NULL);
    for (uint32_t i = first_point(o); i < c->point_count; i++)
        build_append(list, build_point(o, i));
    return list;
}
