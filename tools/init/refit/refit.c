/* Which values of a Canary a refit takes from the draft. Whatever is not named here stays. */
#include "tools/init/refit/refit.h"

#include <stdio.h>

#include "adapters/base/json_build.h"
#include "adapters/base/quote.h"
#include "adapters/base/words.h"
#include "adapters/metrics/queries/builtin.h"
#include "adapters/metrics/promql/query_window.h"
#include "adapters/router/features.h"
#include "adapters/router/service_fields.h"
#include "engine/num.h"
#include "engine/pace.h"
#include "tools/init/command.h"
#include "tools/init/series/series_words.h"

#define PREFIX "coalmine.dev/"
#define BLANKS " \t\r\n"

/* The metrics that `init` writes. As queries, they have these names without the prefix. */
enum role { SUCCESS_RATE, DURATION, MEAN_DURATION, REFUSAL_RATE, ROLE_COUNT };
static const char *const role_names[ROLE_COUNT] = {BUILT_IN "success-rate", BUILT_IN "duration",
                                                   BUILT_IN "mean-duration", BUILT_IN "4xx-rate"};

/* The parts that a refit can leave out are the roles and the warm-up. The last has the lowest bit.
 */
enum { WARM_UP = ROLE_COUNT, SKIP_SETS = 2 << WARM_UP };
#define SKIP(part) (1u << (WARM_UP - (int)(part)))

/* Copy the member `key` from `from` to `to`, or remove it from `to` if `from` lacks it. */
static void take(cJSON *to, const cJSON *from, const char *key)
{
    if (json_get(from, key))
        build_set(to, key, build_copy(json_get(from, key)));
    else
        json_remove(to, key);
}

static void take_if_missing(cJSON *to, const cJSON *from, const char *key)
{
    if (!json_get(to, key))
        take(to, from, key);
}

/*
 * Copy `interval` from the newly generated `draft` to `to`, if it exceeds both a minute and the
 * current one. init generates more than a minute only if the scrapes are too rare for less.
 */
static void lengthen_interval(cJSON *to, const cJSON *draft)
{
    const int64_t needed_ms = query_span_ms(json_text(draft, "interval"));

    if (needed_ms > query_span_ms("1m") && needed_ms > query_span_ms(json_text(to, "interval")))
        take(to, draft, "interval");
}

/* ---- annotations that are lists of words ---- */

static const char *next_word(const char *words)
{
    words += strcspn(words, BLANKS);
    return words + strspn(words, BLANKS);
}

static const char *first_word(struct arena *arena, const char *words)
{
    return or_abort(arena_strndup(arena, words, strcspn(words, BLANKS)));
}

static bool has_setting_of(const char *words, const char *word)
{
    for (; *words; words = next_word(words))
        if (strncmp(words, word, strcspn(word, "=") + 1) == 0)
            return true;
    return false;
}

static bool has_all_words(const char *words, const char *wanted)
{
    while (*wanted && part_is_listed(wanted, strcspn(wanted, BLANKS), words))
        wanted = next_word(wanted);
    return *wanted == '\0';
}

/* Set the annotation `key` to `words`, unless it has the same words already, in any order. */
static void set_words(struct refit *r, const char *key, const char *words)
{
    const char *had = json_text(annotations_of(r->canary), key);

    if (!has_all_words(had, words) || !has_all_words(words, had))
        build_set(annotations_of(r->canary), key, build_given(words));
}

/*
 * Merge two values of a coalmine.dev/judge annotation: return the newly generated `draft`, plus the
 * settings of `old` that it lacks. Returns `old` if it names a test other than `threshold`, the
 * only one that can gather requests.
 */
static const char *refit_judge(struct arena *arena, const char *old, const char *draft)
{
    const char *disaster = strstr(draft, " disaster=");

    if (!*draft || (*old && !starts_with(old, "threshold")))
        return old;
    if (disaster && has_all_words(old, "if-primary-fails=pass")) /* they exclude each other */
        draft = or_abort(arena_strndup(arena, draft, (size_t)(disaster - draft)));
    for (old = next_word(old); *old; old = next_word(old))
        if (!has_setting_of(draft, old))
            draft = or_abort(arena_printf(arena, "%s %s", draft, first_word(arena, old)));
    return draft;
}

/*
 * Replace coalmine.dev/series with the newly generated value, which has the old filters. With
 * `keeps_duration`, also keep the old latency settings that the new value lacks, because a metric
 * still needs them.
 */
static void refit_series(struct refit *r, bool keeps_duration)
{
    struct arena *arena = r->app->all->arena;
    const char *old = json_text(annotations_of(r->old), PREFIX "series");
    const char *words = json_text(annotations_of(r->draft), PREFIX "series");
    const struct requests had = {.counter = first_word(arena, old),
                                 .duration_is_native = strstr(old, "histogram=native") != NULL};
    const char *implied = requests_implied_duration(&had, arena);

    for (old = next_word(old); words && keeps_duration && *old; old = next_word(old))
        if (part_is_listed(old, strcspn(old, "="), "duration unit percentile histogram") &&
            !has_setting_of(words, old))
            words = series_words_join(arena, words, first_word(arena, old));
    if (words && keeps_duration && implied && !has_setting_of(words, "duration=") &&
        !text_is(had.counter, first_word(arena, words)))
        words = arena_printf(arena, "%s duration=%s", words, implied);
    set_words(r, PREFIX "series", or_default(words, ""));
}

/* ---- metrics ---- */

static cJSON *metric_of(const cJSON *canary, enum role role)
{
    return canary_json_metric(canary, role_names[role]);
}

/* Return the percentile that a query takes of a histogram, or 0 if it takes none. */
static int percentile_of_query(const char *query)
{
    const char *at = strstr(query, "histogram_quantile(");
    double quantile;

    if (at == NULL)
        return 0;
    at += strlen("histogram_quantile(");
    at += strspn(at, BLANKS);
    return num_parse(at, strspn(at, "0123456789."), &quantile) && quantile <= 1
               ? (int)(100 * quantile + 0.5)
               : 0;
}

/* Return the percentile that the existing Canary's latency metric `m` bounds, or 0 for a mean. */
static int old_percentile(const struct refit *r, const cJSON *m)
{
    const struct app *app = r->app;
    const struct requests *named = builtin_named_series(&app->former_spec);
    const char *name = json_str(json_get(m, "templateRef"), "name");
    const struct object *template =
        name ? app_object(app, "flagger.app", "MetricTemplate", app->ns, name) : NULL;
    const char *provider = json_text(spec_of(r->old), "provider");

    if (has_query(m))
        return percentile_of_query(template ? node_text(node_get(template->spec, "query"))
                                            : json_text(m, "query"));
    if (named)
        return named->is_mean ? 0 : requests_percentile(named);
    return text_is(provider, "nginx") || text_is(provider, "skipper") ? 0 : 99;
}

void refit_add_percentile(const struct refit *r, struct strbuf *out)
{
    const struct requests *now = &r->app->judging.requests;
    const cJSON *old = metric_of(r->old, DURATION);
    const int before = old && r->has_new_duration ? old_percentile(r, old) : 0;

    if (before > 0 && now->is_mean)
        strbuf_addf(out, "  changed     %s: P%d → the mean (looser)\n", json_text(old, "name"),
                    before);
    else if (before > requests_percentile(now))
        strbuf_addf(out, "  changed     %s: P%d → P%d (looser)\n", json_text(old, "name"), before,
                    requests_percentile(now));
}

static const char *judge_key(const struct refit *r, const char *suffix, const cJSON *metric)
{
    return or_abort(arena_printf(r->app->all->arena, JUDGE_ANNOTATION "%s.%s", suffix,
                                 json_text(metric, "name")));
}

/*
 * Update a metric's coalmine.dev/judge annotations from the newly generated Canary. `old` is the
 * existing metric, or NULL if it is added. `draft` is the generated one, or NULL if it is removed.
 */
static void refit_judges(struct refit *r, const cJSON *old, const cJSON *draft)
{
    static const char *const suffixes[] = {"", "-requests", "-errors", "-primary"};

    for (size_t i = 0; i < sizeof suffixes / sizeof *suffixes; i++) {
        const char *old_key = judge_key(r, suffixes[i], old), *key = judge_key(r, suffixes[i], draft);
        const char *had = json_text(annotations_of(r->old), old_key);
        const char *wanted = json_text(annotations_of(r->draft), key);

        if (!text_is(old_key, key))
            json_remove(annotations_of(r->canary), old_key);
        if (draft && i == 0)
            set_words(r, key, refit_judge(r->app->all->arena, had, wanted));
        else if (draft)
            build_set(annotations_of(r->canary), key, build_given(or_default(wanted, had)));
    }
}

static void refit_metric(cJSON *metric, const cJSON *draft)
{
    const cJSON *bound = build_members(json_get(draft, "thresholdRange"));

    take(metric, draft, "name");
    take(metric, draft, "query");
    take(metric, draft, "templateRef");
    if (json_get(draft, "templateRef")) /* a template has no default window */
        take_if_missing(metric, draft, "interval");
    if (json_get(metric, "threshold") && !json_get(metric, "thresholdRange") && !has_query(draft))
        build_set(metric, "threshold", build_copy(bound));
    else
        build_set(build_child(metric, "thresholdRange"), bound->string, build_copy(bound));
    if (has_query(draft)) /* for a query, it would be a maximum */
        json_remove(metric, "threshold");
    lengthen_interval(metric, draft);
}

/*
 * Could `init` have written this Canary's steps? It uses only the weights 10, 25 and 50, ends with
 * 50, and sets coalmine.dev/step-lengths only for a single step.
 */
static bool has_steps_of_init(const cJSON *canary)
{
    static const char *const lengths[] = {"50=2m", "50=4m", "50=10m", NULL};
    const cJSON *steps = json_get(analysis_of(canary), "stepWeights"), *step;
    const char *length = json_str(annotations_of(canary), PREFIX "step-lengths");
    int64_t weight = 0;

    cJSON_ArrayForEach(step, steps)
    {
        if (!json_as_int(step, &weight) || (weight != 10 && weight != 25 && weight != 50))
            return false;
    }
    return weight == 50 && (!length || (json_count(steps) == 1 && is_one_of(length, lengths)));
}

/*
 * May the refit add this metric of the draft? Without `gather`, a written-out query is evaluated on
 * any number of requests, so its bound fits only the draft's steps.
 */
static bool may_add(const struct refit *r, enum role role, const cJSON *draft)
{
    const struct analysis *a = &r->app->analysis;

    return role == SUCCESS_RATE || role == DURATION || !a->is_fitted || a->gather > 0 ||
           !has_query(draft) || has_steps_of_init(r->old) ||
           !pace_has_weights(&r->app->former_spec);
}

/*
 * Add, update or remove one of the metrics that init writes, such as the success rate. `role` says
 * which. Returns true if the Canary has that metric and this function leaves it alone.
 */
static bool refit_role(struct refit *r, enum role role)
{
    const struct judging *j = &r->app->judging;
    const cJSON *draft = metric_of(r->draft, role);
    cJSON *metrics = canary_json_metrics(r->canary), *metric = metric_of(r->canary, role);
    const cJSON *namesake = canary_json_named(metrics, json_str(draft, "name"));

    if ((r->skipped & SKIP(role)) || (namesake && namesake != metric)) /* a person's own query */
        return metric != NULL;
    if (!metric && !may_add(r, role, draft))
        return false;
    if (draft) {
        refit_judges(r, metric, draft);
        r->has_new_duration |= role == DURATION && r->app->judging.tried;
        if (json_get(draft, "templateRef"))
            build_append(r->templates, build_copy(json_at(draft, "templateRef", "name", NULL)));
        if (metric)
            refit_metric(metric, draft);
        else
            build_append(metrics, build_copy(draft));
        return false;
    }
    if (metric && role == MEAN_DURATION && j->requests.is_mean && metric_of(r->draft, DURATION)) {
        refit_judges(r, metric, NULL); /* the other latency metric is the mean now */
        json_free(cJSON_DetachItemViaPointer(metrics, metric));
        return false;
    }
    if (metric && !(role == REFUSAL_RATE && j->traffic.has_refusals))
        strbuf_addf(&r->without_data, "%s%s", r->without_data.len > 0 ? ", " : "",
                    json_text(metric, "name"));
    return metric != NULL;
}

/*
 * Update coalmine.dev/warm-up. If the old Canary has no request-duration metric and no warm-up,
 * take the newly generated value. Otherwise, keep the annotation's metric names in step with the
 * latency queries.
 */
static void refit_warm_up(struct refit *r)
{
    const char *had = json_str(annotations_of(r->old), PREFIX "warm-up");
    const char *names = strchr(json_text(annotations_of(r->draft), PREFIX "warm-up"), ',');
    const char *mean = had ? strstr(had, ", mean-duration") : NULL;

    if (!metric_of(r->old, DURATION))
        take_if_missing(annotations_of(r->canary), annotations_of(r->draft), PREFIX "warm-up");
    else if (had && names && !has_query(metric_of(r->old, DURATION)))
        build_set(annotations_of(r->canary), PREFIX "warm-up", build_strf("%s%s", had, names));
    else if (mean && metric_of(r->old, MEAN_DURATION) && !metric_of(r->canary, MEAN_DURATION))
        build_set(annotations_of(r->canary), PREFIX "warm-up",
                  build_strf("%.*s%s", (int)(mean - had), had, mean + strlen(", mean-duration")));
}

static void refit_all_metrics(struct refit *r)
{
    bool stays[ROLE_COUNT], needs_series = false;

    if (!canary_json_metrics(r->canary) && json_count(canary_json_metrics(r->draft)) > 0)
        build_set(analysis_of(r->canary), "metrics", build_list(NULL));
    for (enum role role = 0; role < ROLE_COUNT; role++) {
        stays[role] = refit_role(r, role);
        needs_series |= stays[role] && !has_query(metric_of(r->canary, role));
    }
    if (json_get(annotations_of(r->draft), PREFIX "series"))
        refit_series(r, stays[DURATION] || (stays[MEAN_DURATION] && !metric_of(r->draft, DURATION)));
    else if (r->app->judging.tried && !needs_series)
        json_remove(annotations_of(r->canary), PREFIX "series");
    if (!(r->skipped & (SKIP(WARM_UP) | SKIP(DURATION))))
        refit_warm_up(r);
    lengthen_interval(analysis_of(r->canary), analysis_of(r->draft));
}

/* ---- steps, mode and references ---- */

static void refit_steps(struct refit *r)
{
    if (!has_steps_of_init(r->old))
        return;
    take(analysis_of(r->canary), analysis_of(r->draft), "stepWeights");
    take(analysis_of(r->canary), analysis_of(r->draft), "iterations");
    take(annotations_of(r->canary), annotations_of(r->draft), PREFIX "step-lengths");
}

static bool changes_mode(const struct refit *r)
{
    const struct app_wishes *wishes = r->app->wishes;

    if (wishes->in_place != text_is(json_str(annotations_of(r->old), PREFIX "in-place"), "true"))
        return true;
    return (wishes->provider || wishes->gateway) &&
           !text_is(r->app->provider, json_str(spec_of(r->old), "provider"));
}

/*
 * May the operator's default provider have weights that the draft lacks? Without a provider in the
 * Canary or a route in the files, the draft gets steps by pods, or iterations.
 */
static bool may_have_other_weights(const struct refit *r)
{
    return !json_get(spec_of(r->old), "provider") && !app_has_weights(r->app) &&
           !r->app->wishes->in_place && !json_get(annotations_of(r->old), PREFIX "weight-by");
}

static void change_mode(struct refit *r)
{
    static const char *const annotations[] = {PREFIX "in-place", PREFIX "weight-by",
                                              PREFIX "rollback", PREFIX "route-kind"};
    static const char *const fields[] = {"provider", "ingressRef", "routeRef"};
    const struct provider_features *f = provider_features_find(r->app->provider);
    cJSON *service = json_get(spec_of(r->canary), "service");

    for (size_t i = 0; i < sizeof annotations / sizeof *annotations; i++)
        take(annotations_of(r->canary), annotations_of(r->draft), annotations[i]);
    for (size_t i = 0; i < sizeof fields / sizeof *fields; i++)
        take(spec_of(r->canary), spec_of(r->draft), fields[i]);
    take(analysis_of(r->canary), analysis_of(r->draft), "stepWeightPromotion");
    if (r->app->wishes->in_place)
        json_remove(annotations_of(r->canary), PREFIX "replicas");
    if (!f->needs_gateway_refs)
        json_remove(annotations_of(r->canary), PREFIX "route-filters");
    for (const cJSON *m = build_members(json_get(spec_of(r->draft), "service")); m; m = m->next)
        take_if_missing(service, json_get(spec_of(r->draft), "service"), m->string);
    for (const cJSON *m = build_members(json_get(spec_of(r->old), "service")); m; m = m->next)
        if (provider_ignores_service_field(f, m->string))
            json_remove(service, m->string);
}

static void refit_autoscaler(struct refit *r)
{
    const cJSON *old = json_get(spec_of(r->old), "autoscalerRef");
    const struct object *found = r->app->autoscaler;

    if (!found ||
        (text_is(found->kind, json_str(old, "kind")) && text_is(found->name, json_str(old, "name"))))
        return;
    take(spec_of(r->canary), spec_of(r->draft), "autoscalerRef");
    take_if_missing(analysis_of(r->canary), analysis_of(r->draft), "stepWeightPromotion");
    json_remove(annotations_of(r->canary), PREFIX "replicas");
}

static void refit_parts(struct refit *r)
{
    const struct judging *j = &r->app->judging;
    cJSON *metadata = build_child(r->canary, "metadata"), *spec = spec_of(r->canary);
    cJSON *annotations = build_child(metadata, "annotations");
    cJSON *analysis =
        build_child(spec, analysis_of(r->old) ? analysis_of(r->old)->string : "analysis");
    const bool is_first = json_count(canary_json_metrics(r->old)) == 0;

    if (changes_mode(r))
        change_mode(r);
    if (changes_mode(r) || (r->app->analysis.is_fitted && !may_have_other_weights(r)))
        refit_steps(r);
    /* Bounds that were not measured replace none. */
    if (is_first || j->tried || (r->app->wishes->prometheus && j->metrics == METRICS_NONE))
        refit_all_metrics(r);
    if (r->app->wishes->metrics_server || is_first)
        build_set(spec, "metricsServer", build_copy(json_get(spec_of(r->draft), "metricsServer")));
    refit_autoscaler(r);
    take_if_missing(annotations, annotations_of(r->draft), PREFIX "route-filters");
    take_if_missing(spec, spec_of(r->draft), "service");
    take_if_missing(spec, spec_of(r->draft), "progressDeadlineSeconds");
    take_if_missing(analysis, analysis_of(r->draft), "webhooks");
    if (json_is_empty(annotations))
        take(metadata, json_is_empty(annotations_of(r->old)) ? json_get(r->old, "metadata") : NULL,
             "annotations");
}

/*
 * Build r->canary, the updated Canary, from r->old. `skipped` has a SKIP() bit for each metric, or
 * the warm-up, that must stay unchanged. Returns the first new error that `check` finds in the
 * result, or NULL.
 */
static const char *refit_without(struct refit *r, unsigned skipped)
{
    json_free(r->canary);
    json_free(r->templates);
    strbuf_clear(&r->without_data);
    r->canary = build_copy(r->old);
    r->templates = build_list(NULL);
    r->skipped = skipped;
    r->has_new_duration = false;
    refit_parts(r);
    return init_new_error(r->app, r->canary);
}

void refit_canary(struct refit *r, struct strbuf *left_out)
{
    const char *errors[SKIP_SETS] = {0};
    unsigned set = 0;

    while (set < SKIP_SETS && (errors[set] = refit_without(r, set)) != NULL)
        set++;
    if (set == SKIP_SETS) /* the error has another cause, and the warnings will show it */
        (void)refit_without(r, 0);
    for (int part = 0; part <= WARM_UP; part++) {
        if (!(set & SKIP(part)))
            continue;
        strbuf_addf(left_out, "  left out    the new %s, because ",
                    part == WARM_UP ? "warm-up" : role_names[part]);
        quote_line(left_out, errors[set & ~SKIP(part)]);
        strbuf_addc(left_out, '\n');
    }
}
