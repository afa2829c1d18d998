/* The steps, pauses and limits of a Rollout as the analysis of a Canary. */
#include "tools/argo/converting.h"
#include "engine/pace.h"

#define WARM_UP_HINT "if the delay is for a cold start, add the annotation coalmine.dev/warm-up"

#define INTERVAL_MS_MIN 10000
#define INTERVAL_MS_USUAL 60000
/* A rate needs two scrapes of the new pods, and people scrape every 30 or 60 seconds. */
#define FIRST_DATA_MS_MIN 60000
#define FIRST_DATA_MS_MAX 120000
/* Argo's retries after an empty answer outlast two scrapes that are 15 seconds apart. */
#define RETRIES_MS 30000

/* One weight, with all that the Rollout does before it sets the next. */
struct rung {
    int32_t weight;
    ms_t length_ms;
    int64_t checks;             /* the most measurements that one of its analyses takes */
    const struct node *first;   /* the step that sets the weight */
    const struct node *pause;   /* the last one with a duration, or NULL */
    const struct node *waiting; /* where it waits for a person, or NULL */
};

/*
 * The Rollout's steps, grouped by weight. Rung 0 is what happens before the new version gets
 * traffic, and is the only entry of `rungs` for blue/green.
 */
struct ladder {
    struct rung rungs[101];
    size_t count;
    struct rung after_switch;
    ms_t interval_ms;
    bool is_stretched; /* the interval is longer than Argo's, so that the first check has data */
};

const char *convert_time_text(struct converting *v, ms_t ms)
{
    const long long s = (ms + 999) / 1000;
    const char *text = s > 0 && s % 3600 == 0 ? arena_printf(v->arena, "%lldh", s / 3600)
                       : s > 0 && s % 60 == 0 ? arena_printf(v->arena, "%lldm", s / 60)
                                              : arena_printf(v->arena, "%llds", s);

    return text ? text : "";
}

/* ---- what the Rollout does ---- */

static void add_analysis(struct rung *rung, const struct argo_analysis *a)
{
    ms_t longest_ms = 0;

    for (const struct argo_metric *m = a ? a->metrics : NULL; m; m = m->next) {
        if (argo_metric_ms(m) == MS_NEVER)
            continue;
        longest_ms = argo_metric_ms(m) > longest_ms ? argo_metric_ms(m) : longest_ms;
        rung->checks = argo_measurements(m) > rung->checks ? argo_measurements(m) : rung->checks;
    }
    rung->length_ms += longest_ms;
}

static void name_rounded_weight(struct converting *v, const struct argo_step *s)
{
    const int64_t full = argo_int(node_get(v->r.routing, "maxTrafficWeight"), 100);
    const int64_t set = argo_int(node_get(s->at.node, "setWeight"), 0);

    if (set > 0 && set < full && set * 100 % full != 0)
        convert_tell(v, LOST, s->at, NULL, "a Canary has whole percents: this step has %d%%",
                     (int)s->weight);
}

static void read_canary(struct converting *v, struct ladder *l)
{
    for (size_t i = 0; i < v->r.step_count; i++) {
        const struct argo_step *s = &v->r.steps[i];
        struct rung *rung = &l->rungs[l->count - 1];

        if (s->weight > rung->weight) {
            rung = &l->rungs[l->count++];
            *rung = (struct rung){.weight = s->weight, .first = s->at.node};
        } else if (s->weight < rung->weight && argo_get(s->at.node, "setWeight")) {
            convert_tell(v, LOST, s->at, NULL,
                         "the weight of a Canary only grows: it stays at %d%%", (int)rung->weight);
        }
        if (rung->waiting && (s->waits || s->length_ms > 0 || s->analysis))
            convert_tell(v, LOST, s->at, "give this step a weight of its own",
                         "a Canary waits for approval once, at the end of a weight: this step %s",
                         s->waits ? "needs no second approval" : "now runs before the approval");
        name_rounded_weight(v, s);
        add_analysis(rung, s->analysis);
        if (!s->analysis && s->length_ms > 0) {
            rung->length_ms += s->length_ms;
            rung->pause = s->at.node;
        }
        rung->waiting = s->waits ? s->at.node : rung->waiting;
    }
    if (l->count > 1) { /* a last step to 100 % is the promotion itself */
        const struct rung *last = &l->rungs[l->count - 1];

        l->count -= last->weight == 100 && !last->length_ms && !last->checks && !last->waiting;
    }
}

bool convert_stays_partial(const struct converting *v)
{
    bool partial = false;

    for (size_t i = 0; i < v->r.step_count; i++) {
        const struct argo_step *s = &v->r.steps[i];

        if (s->weight == 100 && (s->length_ms > 0 || s->analysis || s->waits))
            return false;
        partial = partial || (s->weight > 0 && s->weight < 100);
    }
    return partial;
}

static void read_blue_green(struct converting *v, struct ladder *l)
{
    const struct node *wait = node_get(v->r.blue_green, "autoPromotionSeconds"),
                      *delay = node_get(v->r.blue_green, "scaleDownDelaySeconds");
    struct rung *before = &l->rungs[0], *after = &l->after_switch;

    for (const struct argo_analysis *a = v->r.analyses; a; a = a->next) {
        add_analysis(a->when == WHEN_BEFORE_SWITCH ? before : after, a);
        after->first = a->when == WHEN_AFTER_SWITCH ? a->at.node : after->first;
    }
    if (argo_waits_to_switch(&v->r)) {
        before->waiting = node_get(v->r.blue_green, "autoPromotionEnabled");
    } else if (argo_int(wait, 0) * 1000 > before->length_ms) {
        before->length_ms = argo_int(wait, 0) * 1000;
        before->pause = wait;
    }
    after->pause = argo_int(delay, 0) > 0 ? delay : NULL;
    if (argo_int(delay, 0) * 1000 > after->length_ms)
        after->length_ms = argo_int(delay, 0) * 1000;
}

/* ---- the interval ---- */

static ms_t common_divisor(ms_t a, ms_t b)
{
    return b == 0 ? a : common_divisor(b, a % b);
}

static int64_t checks_of(const struct ladder *l, const struct rung *rung)
{
    int64_t checks = (rung->length_ms + l->interval_ms - 1) / l->interval_ms;

    if (rung->checks > checks && !l->is_stretched)
        checks = rung->checks < 50 ? rung->checks : checks > 50 ? checks : 50;
    return checks > 0 ? checks : 1;
}

static int64_t total_checks(const struct ladder *l, size_t from)
{
    int64_t checks = 0;

    for (size_t i = from; i < l->count; i++)
        checks += checks_of(l, &l->rungs[i]);
    return checks;
}

/*
 * Return how long the new version has had traffic or load when Argo first measures `c`, or MS_NEVER
 * if a person decides that.
 */
static ms_t wait_before(const struct converting *v, const struct carried *c)
{
    ms_t ms = c->source->delay_ms;

    for (size_t i = 0; i < c->analysis->step && i < v->r.step_count; i++) {
        const struct argo_step *s = &v->r.steps[i];

        if (s->weight > 0 && s->waits)
            return MS_NEVER;
        ms += s->weight > 0 ? s->length_ms : 0;
    }
    return ms;
}

/*
 * Return the shortest interval that gives the metric's data time to arrive, or 0 if Argo does not
 * wait for the data. A Canary checks one interval after its first step, and an empty window fails.
 */
static ms_t first_data_ms(const struct converting *v, const struct carried *c)
{
    if (!c->decides)
        return 0;
    if (!c->passes_without_data && wait_before(v, c) == 0)
        return c->retries_without_data ? RETRIES_MS : 0;
    if (c->window_ms > FIRST_DATA_MS_MAX)
        return FIRST_DATA_MS_MAX;
    return c->window_ms > FIRST_DATA_MS_MIN ? c->window_ms / 1000 * 1000 : FIRST_DATA_MS_MIN;
}

static void stretch_interval(struct converting *v, struct ladder *l)
{
    const struct carried *slowest = NULL;

    for (const struct carried *c = v->metrics; c; c = c->next) {
        if (first_data_ms(v, c) > l->interval_ms) {
            l->interval_ms = first_data_ms(v, c);
            slowest = c;
        }
    }
    l->is_stretched = slowest != NULL;
    if (slowest)
        convert_tell(v, NOTE, slowest->source->at, NULL,
                     "the interval is %s, so that the first check has data: Argo %s",
                     convert_time_text(v, l->interval_ms),
                     slowest->passes_without_data ? "lets an empty answer pass" : "waits for it");
}

/*
 * Choose and write the Canary's interval. Begin with the greatest common divisor of the steps'
 * durations and the shortest metric interval. Lengthen it if the first check would have no data, or
 * if there would be too many checks.
 */
static void choose_interval(struct converting *v, struct ladder *l)
{
    ms_t ms = 0;

    for (const struct carried *c = v->metrics; c; c = c->next)
        if (c->decides && c->source->interval_ms > 0 && (ms == 0 || c->source->interval_ms < ms))
            ms = c->source->interval_ms;
    ms = ms > 0 ? (ms + 999) / 1000 * 1000 : INTERVAL_MS_USUAL;
    for (size_t i = l->count > 1; i < l->count; i++)
        if (l->rungs[i].length_ms >= INTERVAL_MS_MIN)
            ms = common_divisor(ms, l->rungs[i].length_ms);
        else if (l->rungs[i].pause)
            ms = INTERVAL_MS_MIN;
    l->interval_ms = ms > INTERVAL_MS_MIN ? ms : INTERVAL_MS_MIN;
    stretch_interval(v, l);
    while (total_checks(l, 0) + checks_of(l, &l->after_switch) > PACE_CHECKS_MAX)
        l->interval_ms *= 2;
    build_set(v->analysis, "interval", build_str(convert_time_text(v, l->interval_ms)));
}

static void name_longer_steps(struct converting *v, const struct ladder *l)
{
    for (size_t i = l->count > 1; i < l->count; i++) {
        const struct rung *rung = &l->rungs[i];
        const ms_t ms = checks_of(l, rung) * l->interval_ms;

        if (ms != rung->length_ms && (rung->pause || rung->first) && !rung->waiting)
            convert_tell(v, NOTE, convert_at(v, rung->first ? rung->first : rung->pause), NULL,
                         "this step lasts %s, and not %s: a step is a number of checks",
                         convert_time_text(v, ms), convert_time_text(v, rung->length_ms));
    }
}

/* ---- failures ---- */

static bool measures(const struct argo_analysis *a, const struct carried *c)
{
    for (const struct argo_metric *m = a ? a->metrics : NULL; m; m = m->next)
        if (m->at.node == c->source->at.node)
            return true;
    return false;
}

/* The lowest weight at which the Rollout does not measure this metric; 0 = there is none. */
static int32_t unmeasured_weight(const struct converting *v, const struct ladder *l,
                                 const struct carried *c)
{
    for (size_t i = 1; i < l->count; i++) {
        bool measured = false;

        for (size_t k = 0; k < v->r.step_count; k++)
            measured =
                measured || (v->r.steps[k].weight == l->rungs[i].weight &&
                             (measures(v->r.steps[k].analysis, c) ||
                              (c->analysis->when == WHEN_BACKGROUND && c->analysis->step <= k)));
        if (!measured)
            return l->rungs[i].weight;
    }
    return 0;
}

static void name_differences(struct converting *v, const struct ladder *l, const struct carried *c,
                             int64_t limit)
{
    const struct argo_metric *m = c->source;
    const int32_t weight = unmeasured_weight(v, l, c);

    if (m->failure_limit != limit)
        convert_tell(v, LOST, argo_member(m->at, "failureLimit"), NULL,
                     "a Canary has one limit for all metrics: it forgives %lld failed check%s",
                     (long long)limit, limit == 1 ? "" : "s");
    if (m->interval_ms > 0 && m->interval_ms != l->interval_ms)
        convert_tell(v, LOST, argo_member(m->at, "interval"), NULL,
                     "a Canary has one interval for all steps and metrics: it measures every %s",
                     convert_time_text(v, l->interval_ms));
    if (wait_before(v, c) > l->interval_ms)
        convert_tell(v, LOST,
                     m->delay_ms > 0 ? argo_member(m->at, "initialDelay") : c->analysis->at,
                     m->delay_ms > 0 ? WARM_UP_HINT : NULL,
                     "the first check comes %s after the first step, and Argo waits longer",
                     convert_time_text(v, l->interval_ms));
    if (c->analysis->when == WHEN_BACKGROUND && argo_measurements(m) > 0)
        convert_tell(v, NOTE, argo_member(m->at, "count"), NULL,
                     "a Canary measures until the release ends");
    if (weight > 0)
        convert_tell(v, LOST, c->analysis->at, NULL,
                     "a Canary checks every metric at every step: %.60s now decides at %d%%, too",
                     c->name, (int)weight);
    if (argo_get(m->at.node, "consecutiveSuccessLimit"))
        convert_tell(v, LOST, argo_member(m->at, "consecutiveSuccessLimit"), NULL,
                     "a step counts the checks that pass, whether in a row or not");
    if (argo_get(m->at.node, "consecutiveErrorLimit"))
        convert_tell(v, LOST, argo_member(m->at, "consecutiveErrorLimit"),
                     "set the annotation " ANNOTATION_PREFIX "metric-error-budget",
                     "a Canary has one limit for unreadable metrics");
}

static void write_threshold(struct converting *v, const struct ladder *l)
{
    const struct carried *strictest = NULL;
    int64_t limit;

    for (const struct carried *c = v->metrics; c; c = c->next)
        if (c->decides && (!strictest || (uint64_t)c->source->failure_limit <
                                             (uint64_t)strictest->source->failure_limit))
            strictest = c;
    limit =
        strictest && strictest->source->failure_limit > 0 ? strictest->source->failure_limit : 0;
    limit = limit < PACE_CHECKS_MAX ? limit : PACE_CHECKS_MAX;
    build_set(v->analysis, "threshold", build_int(limit + 1));
    if (strictest == NULL)
        return;
    for (const struct carried *c = v->metrics; c; c = c->next)
        if (c->decides)
            name_differences(v, l, c, limit);
    if (limit == 0)
        convert_tell(v, NOTE, argo_member(strictest->source->at, "failureLimit"),
                     "to prevent that, set the annotation " ANNOTATION_PREFIX "restarts: ignore",
                     "one crash of a new pod now rolls back, too");
    if (limit > 0 && (v->metrics->next || v->r.analyses->next))
        convert_tell(v, NOTE, argo_member(strictest->source->at, "failureLimit"), NULL,
                     "failed checks now add up over all metrics and steps");
}

/* ---- what the Canary does ---- */

static void write_weights(struct converting *v, const struct ladder *l)
{
    cJSON *weights = build_list(NULL);
    struct strbuf lengths = STRBUF_INIT;

    for (size_t i = 1; i < l->count; i++) {
        const int64_t checks = checks_of(l, &l->rungs[i]);

        build_append(weights, build_int(l->rungs[i].weight));
        if (checks > 1)
            strbuf_addf(&lengths, "%s%d=%s", lengths.len ? ", " : "", (int)l->rungs[i].weight,
                        convert_time_text(v, checks * l->interval_ms));
        if (l->rungs[i].waiting || (i == 1 && l->rungs[0].waiting))
            strbuf_addf(&lengths, "%s%d=manual", lengths.len ? ", " : "", (int)l->rungs[i].weight);
    }
    if (l->rungs[0].waiting)
        convert_tell(v, LOST, convert_at(v, l->rungs[0].waiting),
                     "a confirm-rollout webhook can block the release before it starts",
                     "the Canary waits for a person at its first weight, and not before it");
    build_set(v->analysis, "stepWeights", weights);
    build_set(v->annotations, ANNOTATION_PREFIX "step-lengths", build_given(strbuf_str(&lengths)));
    strbuf_release(&lengths);
}

/*
 * Write the Canary's step weights or iterations. Without a router, the steps and the blue/green
 * switch are replica-based.
 */
static void write_strategy(struct converting *v, const struct ladder *l)
{
    const bool has_weights = l->count > 1;

    if (!convert_has_router(v) && (has_weights || (v->r.blue_green && !v->r.canary))) {
        build_set(v->annotations, ANNOTATION_PREFIX "weight-by", build_str("pods"));
        convert_name_peak(v, has_weights ? l->rungs[l->count - 1].weight : 100);
    }
    if (has_weights)
        write_weights(v, l);
    else
        build_set(v->analysis, "iterations", build_int(checks_of(l, &l->rungs[0])));
    for (size_t i = 0; i < l->count && !has_weights; i++)
        if (l->rungs[i].waiting)
            build_set(v->annotations, ANNOTATION_PREFIX "step-lengths",
                      build_str("promotion=manual"));
}

static void write_watch(struct converting *v, const struct ladder *l)
{
    const struct rung *after = &l->after_switch;

    if (!after->first && !after->pause)
        return;
    build_set(v->annotations, ANNOTATION_PREFIX "watch",
              build_str(convert_time_text(v, checks_of(l, after) * l->interval_ms)));
    if (v->metrics)
        convert_tell(v, LOST, convert_at(v, after->first ? after->first : after->pause), NULL,
                     "all metrics are checked before and after the switch, and after it the first "
                     "failed check rolls back");
}

/*
 * Make the Canary ignore pod restarts if none of its metrics can fail a release. Argo never reads
 * restarts, but such a Canary would roll back after a single one.
 */
static void write_restarts(struct converting *v)
{
    for (const struct carried *c = v->metrics; c; c = c->next)
        if (c->decides)
            return;
    build_set(v->annotations, ANNOTATION_PREFIX "restarts", build_str("ignore"));
}

/*
 * Tell the user to add a load test if the Canary has metrics that can fail a release, but no step
 * weights. The new version then gets no traffic before the blue/green switch.
 */
static void ask_for_load(struct converting *v, const struct ladder *l)
{
    const struct carried *c = v->metrics;

    while (c && !c->decides)
        c = c->next;
    if (c && l->count == 1 && json_get(v->spec, "service"))
        convert_tell(v, NOTE, c->source->at,
                     "add a webhook that sends requests to its Service NAME-canary "
                     "(docs/reference/load-tester.md)",
                     "the Canary needs a load test: it checks the new version before that gets "
                     "traffic, and rolls every release back if nothing calls it");
}

void convert_steps(struct converting *v)
{
    struct ladder l = {.count = 1};
    const struct rung *start = &l.rungs[0];

    if (v->r.canary)
        read_canary(v, &l);
    else
        read_blue_green(v, &l);
    choose_interval(v, &l);
    write_threshold(v, &l);
    if ((v->r.canary || !v->r.blue_green) && l.count == 1 && !v->r.analyses && !start->length_ms &&
        !start->waiting) { /* a plain rolling update */
        build_set(v->spec, "skipAnalysis", build_bool(true));
        build_set(v->analysis, "iterations", build_int(1));
        return;
    }
    if (l.count > 1 && (start->length_ms > 0 || start->checks > 0))
        convert_tell(v, LOST, v->r.steps[0].at, "a pre-rollout webhook can test the new pods",
                     "a Canary spends no time before its first weight");
    name_longer_steps(v, &l);
    write_strategy(v, &l);
    write_restarts(v);
    write_watch(v, &l);
    ask_for_load(v, &l);
}
