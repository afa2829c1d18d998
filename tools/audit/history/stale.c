#include "tools/audit/history/stale.h"

#include <math.h>

#include "adapters/base/json_build.h"
#include "adapters/base/time.h"
#include "adapters/base/words.h"
#include "tools/audit/history/refit.h"

#define ENDED_MS (60 * MINUTE_MS) /* a restart leaves a shorter gap */

/* The names of a Canary's series in a survey. */
enum { COUNTER, DURATION, SUM };
static const char *const roles[STALE_SERIES_MAX] = {"counter", "duration", "sum"};

/*
 * Return the selector of the request counter (COUNTER), the latency series (DURATION) or its sum
 * (SUM), as `role` says. Returns NULL if `series` has no such selector.
 */
static const char *selector_of(const struct primary_series *series, int role)
{
    if (role == COUNTER)
        return series->all ? series->all : series->succeeded;
    return role == DURATION ? series->buckets : series->sum_beside;
}

static const struct promql_tree *tree_of(struct arena *arena, const char *selector)
{
    return selector ? promql_tree(arena, selector, strlen(selector)) : NULL;
}

static const char *name_of(struct arena *arena, const char *selector)
{
    const struct promql_tree *t = tree_of(arena, selector);

    return t ? or_default(t->name, selector) : selector;
}

/* ---- after a fetch ---- */

/* The end of the last slot whose value is not `none`; 0 if there is no such slot. */
static ms_t last_ms(const struct history *h, const uint32_t *column, uint32_t none)
{
    uint32_t end = h->count;

    while (end > 0 && column[end - 1] == none)
        end--;
    return end > 0 ? incident_slot_ms(h, end) : 0;
}

static bool is_counting(const struct history *h, uint32_t column)
{
    for (uint32_t i = h->count; i-- > 0 && (h->count - i) * h->step_ms <= ENDED_MS / 2;)
        if (history_column(h, column)[i] > 0 && history_column(h, column)[i] != HISTORY_GAP)
            return true;
    return false;
}

/*
 * Return when the series that `role` names (COUNTER, DURATION or SUM) last had data, or 0 if it
 * never had any. Returns MS_NEVER unless data has been missing for at least an hour.
 */
static ms_t ended_ms(const struct history *h, const cJSON *survey, int role)
{
    ms_t seen_ms = json_time(survey, "timedUntil"), end_ms = incident_slot_ms(h, h->count);

    if (role == COUNTER)
        seen_ms = last_ms(h, history_column(h, HISTORY_REQUESTS), HISTORY_GAP);
    if (role == SUM) { /* a mean exists only where requests were timed */
        seen_ms = h->has_means ? last_ms(h, history_means(h), 0) : 0;
        end_ms = last_ms(h, history_column(h, HISTORY_TIMED), 0);
    }
    return end_ms - seen_ms >= ENDED_MS ? seen_ms : MS_NEVER;
}

static bool has_label(const struct promql_tree *selector, const char *label)
{
    for (const struct promql_matcher *m = selector->matchers; m; m = m->next)
        if (is_same_text(m->label, label))
            return true;
    return false;
}

/*
 * Describe for a message the series `of_init` that `coalmine init` would choose today. Returns NULL
 * unless it has another name than the Canary's series `own`, or selects pods by another label.
 */
static const char *other_series(struct arena *arena, const char *own, const char *of_init)
{
    const struct promql_tree *old = tree_of(arena, own), *found = tree_of(arena, of_init);

    if (!old || !found)
        return NULL;
    if (!is_same_text(old->name, found->name))
        return found->name;
    for (const struct promql_matcher *m = found->matchers; m; m = m->next)
        if (strstr(m->value, "{{") && !has_label(old, m->label))
            return arena_printf(arena, "a series with the label %s", m->label);
    return NULL;
}

static void name_replacements(struct arena *arena, const struct primary_series *series,
                              const struct history *h, const struct audit_refit *refit,
                              cJSON *ended)
{
    for (int role = 0; role < STALE_SERIES_MAX; role++) {
        const char *found = role == COUNTER ? refit->counter : refit->duration;
        const char *other = other_series(arena, selector_of(series, role), found);
        cJSON *one = json_get(ended, roles[role]);

        build_set(one, "initFinds", build_bool(other != NULL));
        if (!other && h && is_counting(h, role == DURATION ? HISTORY_REQUESTS : HISTORY_TIMED))
            other = name_of(arena, selector_of(series, role == DURATION ? COUNTER : DURATION));
        build_set(one, "instead", build_str(other));
    }
}

static struct latency_bounds loose_bounds(const struct whatif_setup *s, const struct history *h)
{
    struct latency_bounds all = {0};

    if (h && !backtest_is_too_short(h))
        all = latency_bounds_of(s, &s->source.canary.spec, h);
    return latency_bounds_are_loose(&all) ? all : (struct latency_bounds){0};
}

int stale_survey(const struct past *p, const struct whatif_setup *s,
                 const struct primary_series *series, const struct history *h, cJSON *survey,
                 const char **reterr)
{
    const ms_t from_ms = p->server.until_ms - p->server.since_ms;
    cJSON *ended = build_child(survey, "ended");
    struct audit_refit refit;
    int rc;

    /* Without a history, only the first series has been asked for. */
    for (int role = 0; role < STALE_SERIES_MAX && (h || !ended->child); role++) {
        const ms_t at_ms = h ? ended_ms(h, survey, role) : 0;

        if (selector_of(series, role) && at_ms != MS_NEVER)
            build_set(ended, roles[role],
                      at_ms > 0 ? build_object("at", kube_time_json(at_ms), NULL)
                                : build_object("before", kube_time_json(from_ms), NULL));
    }
    if (!ended->child && loose_bounds(s, h).count == 0)
        return 0;
    rc = refit_ask(p, s, &refit, reterr);
    if (rc != 0)
        return rc;
    build_set(ended->child, "isRenamed", build_copy(json_get(survey, "isRenamed")));
    name_replacements(s->arena, series, h, &refit, ended);
    build_set(survey, "initMaxMs",
              build_object("percentile", cJSON_CreateNumber(refit.percentile_max_ms), "mean",
                           cJSON_CreateNumber(refit.mean_max_ms), NULL));
    return 0;
}

/* ---- findings ---- */

static const char *text_of_ended(struct arena *arena, const struct stale_finding *f,
                                 const cJSON *said)
{
    const char *instead = json_str(said, "instead"), *sentences;
    struct strbuf text = STRBUF_INIT;

    if (json_bool(said, "isRenamed", false))
        return or_abort(arena_printf(arena, "%s has this namespace in the label exported_namespace",
                                     f->series));
    strbuf_addf(&text, "%s %s ", f->series,
                f->last_seen_ms > 0 ? "ended at" : "has had no sample since at least");
    incident_time_add(&text, &(struct incident_time){0},
                      f->last_seen_ms > 0 ? f->last_seen_ms : json_time(said, "before"));
    if (!instead)
        strbuf_adds(&text, ". Unless the service has no pods or the store lags, no release would "
                           "get through; check the scrapes");
    else
        strbuf_addf(&text,
                    ", but the same pods count requests in %s. No release would get through; %s",
                    instead,
                    cJSON_IsTrue(json_get(said, "initFinds"))
                        ? "run `coalmine init` again"
                        : "restore the series, or change the metrics that read it");
    sentences = or_abort(arena_strdup(arena, strbuf_str(&text)));
    strbuf_release(&text);
    return sentences;
}

static void add_ended(struct staleness *stale, struct whatif_setup *s,
                      const struct primary_series *series, int role, const cJSON *said)
{
    const struct metric_spec *metric = role == COUNTER ? series->of_errors : series->of_latency;
    struct stale_finding f = {STALE_ENDED, .series = name_of(s->arena, selector_of(series, role)),
                              .last_seen_ms = json_time(said, "at")};

    f.text = text_of_ended(s->arena, &f, said);
    f.brief = f.last_seen_ms > 0 ? "a series has ended" : "a series is missing";
    if (f.last_seen_ms > 0 && json_str(said, "instead")) {
        const struct whatif_flaw flaw = {series->spec->name, series->spec->ns, metric->name,
                                         .stops_good = true, .brief = f.brief};

        f.kind = STALE_REPLACED;
        whatif_add_flaw(&s->metrics, &s->plan.notes, s->arena, &flaw, f.text);
    }
    stale->init_helps = stale->init_helps || cJSON_IsTrue(json_get(said, "initFinds"));
    stale->items[stale->count++] = f;
}

/*
 * Return the bound that `init` would write for the mean or for the percentile. If it has none of
 * that kind, return its other bound, or else 0.
 */
static double max_of_init(const cJSON *init, bool is_mean)
{
    const double same_ms = cJSON_GetNumberValue(json_get(init, is_mean ? "mean" : "percentile"));
    const double other_ms = cJSON_GetNumberValue(json_get(init, is_mean ? "percentile" : "mean"));

    if (same_ms > 0)
        return same_ms;
    return other_ms > 0 ? other_ms : 0;
}

static void add_loose(struct staleness *stale, struct arena *arena, const cJSON *init)
{
    const struct latency_bounds *all = &stale->loose;
    const char *advice = "`coalmine init` shows whether a tighter bound fits", *text;
    struct strbuf bounds = STRBUF_INIT;
    bool is_tighter = false;

    for (const struct latency_bound *b = all->items; b < all->items + all->count; b++)
        is_tighter = is_tighter || max_of_init(init, b->is_mean) < b->max_ms;
    if (max_of_init(init, true) <= 0)
        is_tighter = false;
    else
        advice = is_tighter ? "Run `coalmine init` again, which now writes a tighter bound"
                            : "`coalmine init` would write no tighter bound";
    latency_bounds_add_text(&bounds, all);
    text = or_abort(arena_printf(
        arena, "A version with %d times the usual latency gets through: in the last day, %s. %s",
        LOOSE_SLOWDOWN, strbuf_str(&bounds), advice));
    strbuf_release(&bounds);
    if (!is_tighter) {
        stale->loose_text = text;
        return;
    }
    stale->init_helps = true;
    stale->items[stale->count++] =
        (struct stale_finding){STALE_LOOSE, "a tighter latency bound", .text = text};
}

struct staleness stale_find(struct past *p, struct whatif_setup *s,
                            const struct primary_series *series)
{
    cJSON *survey = s->is_generated ? NULL : past_survey(p, s, series);
    struct staleness stale = {0};

    for (int role = 0; role < STALE_SERIES_MAX; role++) {
        const cJSON *said = json_get(json_get(survey, "ended"), roles[role]);

        if (said && selector_of(series, role))
            add_ended(&stale, s, series, role, said);
    }
    if (stale.count == 0)
        stale.loose = loose_bounds(s, s->plan.model.history);
    if (stale.loose.count > 0)
        add_loose(&stale, s->arena, json_get(survey, "initMaxMs"));
    json_free(survey);
    return stale;
}

/* ---- output ---- */

void stale_add_lines(struct strbuf *out, const struct staleness *stale)
{
    for (size_t i = 0; i < stale->count; i++)
        if (stale->items[i].kind != STALE_REPLACED)
            strbuf_addf(out, "%s.\n", stale->items[i].text);
    if (stale->loose_text)
        strbuf_addf(out, "%s.\n", stale->loose_text);
}

static cJSON *build_finding(const struct stale_finding *f)
{
    static const char *const codes[] = {[STALE_REPLACED] = "seriesReplaced",
                                        [STALE_ENDED] = "seriesEnded",
                                        [STALE_LOOSE] = "looseLatency"};
    cJSON *json = build_object("code", build_str(codes[f->kind]), "text",
                               build_strf("%s.", f->text), "series", build_str(f->series), NULL);

    if (f->series)
        build_set(json, "lastSeen",
                  f->last_seen_ms > 0 ? kube_time_json(f->last_seen_ms) : cJSON_CreateNull());
    return json;
}

void stale_add_json(struct strbuf *out, const struct staleness *stale)
{
    const struct latency_bounds *loose = &stale->loose;
    cJSON *findings = build_list(NULL), *bounds = build_list(NULL);

    for (size_t i = 0; i < stale->count; i++)
        build_append(findings, build_finding(&stale->items[i]));
    for (const struct latency_bound *b = loose->items; b < loose->items + loose->count; b++)
        build_append(bounds,
                     build_object("metric", build_str(b->name), "maxMs",
                                  cJSON_CreateNumber(b->max_ms), "usualMs",
                                  cJSON_CreateNumber(round(1000 * b->usual_ms) / 1000), NULL));
    strbuf_adds(out, ",\"stale\":");
    json_add_to(out, findings);
    strbuf_adds(out, ",\"looseLatency\":");
    json_add_to(out, bounds);
    json_free(findings);
    json_free(bounds);
}
