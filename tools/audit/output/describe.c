/* What an audit says about one Canary: its line, its sentences and its JSON. */
#include <math.h>
#include <string.h>

#include "tools/audit/audit.h"
#include "adapters/base/time.h"
#include "engine/calendar.h"
#include "engine/duration.h"
#include "tools/audit/output/deploys.h"
#include "tools/audit/output/gains.h"
#include "tools/check/blind.h"
#include "tools/whatif/first_errors.h"
#include "tools/whatif/healthy_release.h"
#include "tools/whatif/own_faults.h"

/* A value of `flaw` in the JSON, which scripts may compare. The text gives the cure instead. */
#define COUNTS_PRIMARY "its query counts the primary too"

const char *audit_flaw(const struct whatif_setup *s, const struct budget *budget,
                       const struct backtest *b)
{
    const struct whatif_flaw *flaw = whatif_metric_flaw(&s->metrics, false);
    const struct spec *spec = &s->source.canary.spec;
    bool sees = false, sees_alone = false;
    struct policy_options o;

    if (flaw)
        return flaw->brief;
    if (whatif_is_silent(s) && s->plan.model.arrivals.routed_load_rps <= 0 &&
        b->figures.false_rollbacks > budget->false_rollbacks)
        return "add a load test: no request reaches the canary";
    if (b->figures.caught >= budget->catch_share)
        return NULL;
    whatif_choose_metrics(spec, &s->metrics, &o);
    for (int i = 0; i < POLICY_METRICS_MAX; i++) {
        sees = sees || policy_sees_errors(o.kinds[i]);
        sees_alone = sees_alone || (policy_sees_errors(o.kinds[i]) && !o.diluted[i]);
    }
    if (spec->skip_analysis)
        return "it skips the analysis";
    if (!sees)
        return "add a metric that sees errors";
    return sees_alone ? NULL : COUNTS_PRIMARY;
}

void audit_add_figures(struct strbuf *out, const struct budget *budget,
                       const struct audit_figures *f)
{
    char good[16], bad[16];

    strbuf_addf(
        out,
        "has %s false rollbacks, and catches %s of releases that fail an extra %g%% of requests",
        whatif_percent(good, sizeof good, f->false_rollbacks),
        whatif_percent(bad, sizeof bad, f->caught), 100 * budget->catch_errors);
}

/* The inputs for the description of one Canary. `b` is NULL if there are no figures. */
struct subject {
    const struct audit_entry *entry;
    const struct whatif_setup *setup;
    const struct budget *budget;
    const struct backtest *b;
    const struct advice *safe, *bold;
    struct healthy_release with_pods;
};

static double mean_rps(const struct history *h, const struct history_sum *sum)
{
    return sum->slots > 0 ? (double)sum->requests * 1000 / (double)(sum->slots * h->step_ms) : 0;
}

static bool is_synthetic(const struct whatif_setup *s)
{
    return s->is_typical || s->is_generated;
}

void audit_count_synthetic(struct synthetic_traffic *t, const struct whatif_setup *s)
{
    const struct history *h = s->plan.model.history;
    struct history_sum sum;
    double rps;

    if (!is_synthetic(s))
        return;
    sum = history_sum(h, 0, h->count);
    rps = s->is_typical ? s->healthy.rps : mean_rps(h, &sum);
    t->least_rps = t->count > 0 ? fmin(t->least_rps, rps) : rps;
    t->most_rps = fmax(t->most_rps, rps);
    t->has_default_rate = t->has_default_rate || (s->is_typical && !s->healthy.rps_from);
    t->count++;
}

static void add_rate(struct strbuf *out, double rps)
{
    strbuf_addf(out, rps < 10 ? "%.2g" : "%.0f", rps);
}

void audit_add_synthetic(struct strbuf *out, const struct synthetic_traffic *t)
{
    if (t->count == 0)
        return;
    strbuf_addf(out, "%sThis assumes synthetic traffic of ", out->len > 0 ? " " : "");
    add_rate(out, t->least_rps);
    if (t->most_rps > t->least_rps) {
        strbuf_adds(out, " to ");
        add_rate(out, t->most_rps);
    }
    strbuf_addf(out, " req/s. To use your real traffic, pass --prometheus URL%s.",
                t->has_default_rate ? "; --rps sets only the rate" : "");
}

static double mean_errors(const struct history_sum *sum)
{
    return sum->requests > 0 ? (double)sum->failed / (double)sum->requests : 0;
}

/* ---- its line ---- */

static void add_stops(struct strbuf *out, const struct subject *x)
{
    const struct staleness *stale = &x->entry->stale;

    if (stale->count > 0 && stale->items[0].kind != STALE_LOOSE) { /* the figures are outdated */
        strbuf_adds(out,
                    stale->items[0].kind == STALE_REPLACED ? "100% (from now on)" : "cannot tell");
        return;
    }
    if (x->entry->lost.false_rollbacks.depends) {
        lost_errors_add_range(out, x->entry->lost.false_rollbacks);
        return;
    }
    if (!whatif_metric_flaw(&x->setup->metrics, false) || x->b->figures.false_rollbacks <= 0.05) {
        backtest_add_stops(out, x->b);
        return;
    }
    backtest_add_share(out, x->b->figures.false_rollbacks); /* the cause may be the mistake */
}

static void add_misses(struct strbuf *out, const struct subject *x)
{
    const struct whatif_flaw *flaw = whatif_metric_flaw(&x->setup->metrics, false);

    if (flaw && flaw->misses)
        strbuf_addf(out, "errors with %s", flaw->misses);
    else if (lost_errors_matter(&x->entry->lost))
        strbuf_adds(out, "unknown");
    else
        backtest_add_misses(out, x->budget, x->b);
    if (x->entry->stale.loose.count > 0)
        strbuf_addf(out, "; %d× latency", LOOSE_SLOWDOWN);
}

/* Fill in the columns "caught" and "lowest error rate caught". */
static void add_detection(struct strbuf *texts, const struct subject *x)
{
    const struct whatif_flaw *flaw = whatif_metric_flaw(&x->setup->metrics, false);
    const bool rolls_back_anything = x->b->figures.false_rollbacks > STOPS_MOST;

    if (rolls_back_anything || (flaw && flaw->misses)) {
        strbuf_adds(&texts[RESULT_CATCHES], "unknown");
        strbuf_adds(&texts[RESULT_DETECTS], "unknown");
        return;
    }
    lost_errors_add_share(&texts[RESULT_CATCHES], x->b->figures.caught, x->entry->lost.caught);
    if (lost_errors_matter(&x->entry->lost))
        strbuf_adds(&texts[RESULT_DETECTS], "unknown");
    else if (x->b->price.least_errors > 0)
        strbuf_addf(&texts[RESULT_DETECTS], "%g%%", 100 * x->b->price.least_errors);
    else
        strbuf_adds(&texts[RESULT_DETECTS], "none");
}

static void add_broken(struct strbuf *out, const struct price *p)
{
    char took[24];

    if (p->rollback_s > 0)
        strbuf_adds(out, whatif_duration(took, sizeof took, p->rollback_s));
    else
        strbuf_adds(out, "unreliable");
}

static const char *why_nothing_helps(const struct backtest *b)
{
    if (b->fails_lately || b->cause == FAILED_ALWAYS_ERRORS || b->cause == FAILED_ALWAYS_SLOW)
        return "no setting helps: the running version breaks the bounds";
    return b->cause == FAILED_IN_ERROR_BURSTS || b->cause == FAILED_IN_SLOW_MINUTES
               ? "no setting helps: the running version has error or latency spikes"
               : "no better setting was found";
}

static const struct advice *shown_advice(const struct subject *x)
{
    return advice_is_given(x->safe) && x->bold->needs_s <= 0 ? x->safe : x->bold;
}

static void add_change(struct strbuf *out, const struct subject *x)
{
    if (x->entry->verdict == VERDICT_TOO_SHORT) {
        strbuf_adds(out, "too little data");
    } else if (x->entry->verdict == VERDICT_FINE) {
        /* It needs no change. */
    } else if (x->entry->verdict == VERDICT_STALE) {
        strbuf_adds(out, x->entry->stale.items[0].brief);
    } else if (x->entry->flaw && strcmp(x->entry->flaw, COUNTS_PRIMARY) == 0) {
        strbuf_adds(out, "exclude the primary from its query");
    } else if (x->entry->flaw) {
        strbuf_adds(out, x->entry->flaw);
    } else if (lost_errors_matter(&x->entry->lost)) {
        strbuf_adds(out, "fetch its history again, with --refresh");
    } else if (shown_advice(x) == x->safe) {
        advice_add_changes(out, x->safe);
    } else if (advice_is_given(x->bold)) {
        advice_add_changes(out, x->bold);
        strbuf_adds(out, x->bold->loses ? " (catches less)" : " (takes longer)");
    } else if (x->safe->meets_without_rare && !x->b->fails_lately) {
        strbuf_adds(out, "change nothing: its bad periods are rare");
    } else {
        const bool stops_too_many = x->b->figures.false_rollbacks > x->budget->false_rollbacks;

        strbuf_adds(out, stops_too_many ? why_nothing_helps(x->b) : "no better setting was found");
    }
    if (x->setup->missing_counter)
        strbuf_addf(out, "%scheck %s: it has no series", out->len > 0 ? "; " : "",
                    x->setup->missing_counter);
}

/* ---- sentences ---- */

static void add_history(struct strbuf *out, const struct whatif_setup *s)
{
    const struct history *h = s->plan.model.history;
    const struct history_sum sum = history_sum(own_faults_recorded(s), 0, h->count);

    strbuf_adds(out, "In ");
    backtest_add_span(out, backtest_data_ms(h));
    strbuf_addf(out, " with data, the %sservice had %.*f req/s and %.2f%% errors.",
                is_synthetic(s) ? "synthetic " : "", mean_rps(h, &sum) < 10 ? 1 : 0,
                mean_rps(h, &sum), 100 * mean_errors(&sum));
    if (h->scrape_ms > 0)
        strbuf_addf(out, " Today it is scraped every %s.", duration_text(h->scrape_ms).text);
    strbuf_addc(out, '\n');
}

static void add_annotations(struct strbuf *out, const struct advice *a)
{
    for (size_t i = 0; i < a->count; i++)
        if (a->changes[i].annotations)
            strbuf_addf(out, "Add these annotations:\n%s", a->changes[i].annotations);
}

/* Append what the advice loses, and whether it misses the objective, each after a blank. */
static void add_drawbacks(struct strbuf *out, const struct subject *x, const struct advice *a)
{
    advice_add_losses(out, x->budget, a);
    if (budget_excess(x->budget, &a->figures) > 0)
        strbuf_adds(out, " It then still misses the objective.");
}

/* Append one advice with its drawbacks. With `with_price`, also list the figures that change. */
static void add_advice(struct strbuf *out, const struct subject *x, const struct advice *a,
                       bool with_price)
{
    if (!advice_is_given(a))
        return;
    strbuf_adds(out, a == shown_advice(x) ? "Recommended: " : "Alternative: ");
    advice_add_changes(out, a);
    strbuf_addc(out, '.');
    add_drawbacks(out, x, a);
    strbuf_addc(out, '\n');
    if (with_price)
        advice_add_price(out, x->b, a, "");
    add_annotations(out, a);
}

static void add_night(struct strbuf *out, const struct backtest *b)
{
    if (b->at_night)
        strbuf_addf(
            out, "Most false rollbacks hit releases that start between %02d:00 and %02d:00 UTC.\n",
            b->quiet_hour, (b->quiet_hour + QUIET_HOURS) % 24);
}

static void add_sentences(struct strbuf *out, const struct subject *x)
{
    const struct whatif_setup *s = x->setup;
    const struct backtest *b = x->b;
    char took[24];

    if (lost_errors_matter(&x->entry->lost))
        return;
    strbuf_adds(out, "It ");
    audit_add_figures(out, x->budget, &b->figures);
    strbuf_adds(out, ".\n");
    add_night(out, b);
    if (b->price.rollback_s > 0)
        strbuf_addf(
            out,
            "A version that fails every request is rolled back %s after the start, and %.0f "
            "live requests fail.\n",
            whatif_duration(took, sizeof took, b->price.rollback_s), b->price.failed);
    if (b->figures.false_rollbacks > STOPS_MOST)
        return;
    if (b->price.least_errors > 0)
        strbuf_addf(out, "It reliably catches a version that fails an extra %g%% of requests.\n",
                    100 * b->price.least_errors);
    if (b->price.least_slowdown > 0)
        strbuf_addf(out, "It catches a release that is %g times as slow.\n",
                    b->price.least_slowdown);
    else if (!whatif_lacks_metric(&s->source.canary.spec, &s->metrics, true))
        strbuf_adds(out, "It catches none of the simulated latency regressions.\n");
}

/* Append a line if the Deployment's pods make a healthy release longer, or make it fail. */
static void add_pods(struct strbuf *out, const struct subject *x)
{
    if (healthy_release_say(out, x->with_pods, x->b->figures.duration_s))
        strbuf_addc(out, '\n');
}

static void add_first_errors(struct strbuf *out, const struct subject *x)
{
    first_errors_say(out, &x->b->first_errors, &x->setup->source);
    strbuf_adds(out, x->b->first_errors.matter ? "\n" : "");
}

/* Append the warnings that both the short and the wide output show. */
static void add_warnings(struct strbuf *out, const struct subject *x)
{
    const struct history *h = x->setup->plan.model.history;
    const char *slower = latency_bounds_cause(x->setup, x->b);
    const struct whatif_flaw *flaw = whatif_metric_flaw(&x->setup->metrics, false);

    if (flaw && flaw->misses)
        strbuf_addf(out, "It misses errors with %s.\n", flaw->misses);
    if (x->entry->stale.loose.count > 0)
        strbuf_addf(out, "It misses %d× latency.\n", LOOSE_SLOWDOWN);
    stale_add_lines(out, &x->entry->stale);
    if (lost_errors_matter(&x->entry->lost))
        strbuf_adds(out, "Its figures depend on " LOST_ERRORS_LACK "; " LOST_ERRORS_CURE ".\n");
    if (slower) {
        strbuf_addf(out, "%s%s\n", x->b->fails_lately ? "No release would get through now. " : "",
                    slower);
    } else if (x->b->fails_lately) {
        const uint32_t day = (uint32_t)(DAY_MS / h->step_ms);
        const struct history_sum sum = history_sum(h, h->count > day ? h->count - day : 0, day);

        strbuf_addf(out,
                    "No release would get through now. In the last day, the running version had "
                    "%.1f req/s and %.2f%% errors.\n",
                    mean_rps(h, &sum), 100 * mean_errors(&sum));
    }
    if (rare_periods_exist(&x->safe->left_out)) {
        advice_add_left_out(out, x->safe);
        strbuf_addc(out, '\n');
    }
    add_pods(out, x);
    if (x->safe->rejected)
        strbuf_addf(out, "%s\n", x->safe->rejected);
    if (x->setup->metrics.is_blind)
        strbuf_adds(out, "Mistake: " CANARY_BLIND_TEXT ".\n");
    if (x->setup->was_rollout)
        strbuf_adds(out,
                    "These figures describe the Canary, not the Argo Rollout, which counts "
                    "failed checks differently. `coalmine check --argo` checks the Rollout.\n");
}

static void add_remarks(struct strbuf *out, const struct subject *x)
{
    const struct advice *shown = shown_advice(x);

    for (const struct whatif_note *n = x->setup->plan.notes; n; n = n->next)
        if (n->is_flaw || n->is_simplified) {
            whatif_say_note(out, n);
            strbuf_addc(out, '\n');
        }
    add_warnings(out, x);
    if (!advice_is_given(shown))
        return;
    advice_add_price(out, x->b, shown, "");
    add_drawbacks(out, x, shown);
    if (shown != x->safe && x->safe->load_rps > 0) {
        strbuf_adds(out, " The quicker way is ");
        advice_add_changes(out, x->safe);
        strbuf_addc(out, '.');
    }
    strbuf_addc(out, '\n');
    add_annotations(out, shown);
}

static void add_notes(struct strbuf *out, const struct whatif_note *notes)
{
    for (const struct whatif_note *n = notes; n; n = n->next) {
        whatif_say_note(out, n);
        strbuf_addc(out, '\n');
    }
}

/* ---- JSON ---- */

static void add_text(struct strbuf *out, const char *name, const char *text)
{
    strbuf_addf(out, "%s\"%s\":", out->len > 0 ? "," : "", name);
    if (text)
        strbuf_add_json(out, text, strlen(text));
    else
        strbuf_adds(out, "null");
}

static void add_number(struct strbuf *out, const char *before, const char *name, double value)
{
    strbuf_addf(out, "%s\"%s\":", before, name);
    whatif_add_number(out, value);
}

static void add_history_json(struct strbuf *out, const struct whatif_setup *s)
{
    const struct history *h = s->plan.model.history;
    const struct history_sum sum = history_sum(own_faults_recorded(s), 0, h->count);
    char from[KUBE_TIME_MAX], until[KUBE_TIME_MAX];

    kube_time_format(from, h->start_ms);
    kube_time_format(until, h->start_ms + h->count * h->step_ms);
    strbuf_addf(out,
                ",\"history\":{\"from\":\"%s\",\"until\":\"%s\",\"requests\":%llu,\"failed\":%llu,"
                "\"secondsWithData\":%lld,\"secondsWithoutData\":%lld",
                from, until, (unsigned long long)sum.requests, (unsigned long long)sum.failed,
                (long long)backtest_data_ms(h) / 1000, (long long)(sum.gaps * h->step_ms / 1000));
    add_number(out, ",", "scrapeSeconds",
               h->scrape_ms > 0 ? (double)h->scrape_ms / 1000 : (double)NAN);
    strbuf_addc(out, '}');
}

static void add_backtest_json(struct strbuf *out, const struct backtest *b,
                              const struct lost_errors *lost)
{
    const struct share_range stops = lost->false_rollbacks;

    add_number(out, ",\"falseRollbacks\":{", "p",
               stops.depends ? (double)NAN : b->figures.false_rollbacks);
    add_number(out, ",", "low", stops.depends ? stops.low : b->low);
    add_number(out, ",", "high", stops.depends ? stops.high : b->high);
    strbuf_addf(out, ",\"atNight\":%s,\"byCause\":{", b->at_night ? "true" : "false");
    for (int i = 0; i < FAILED_CAUSES; i++)
        add_number(out, i ? "," : "", backtest_cause_name((enum whatif_cause)i), b->causes[i]);
    strbuf_adds(out, "},\"byHour\":[");
    for (int hour = 0; hour < 24; hour++)
        strbuf_addf(out, "%s%u", hour ? "," : "", b->by_hour[hour]);
    add_number(out, "]},", "caught", lost->caught.depends ? (double)NAN : b->figures.caught);
    if (lost_errors_matter(lost))
        add_text(out, "uncertain",
                 "its figures depend on " LOST_ERRORS_LACK "; " LOST_ERRORS_CURE);
    advice_add_price_json(out, &b->price);
    add_number(out, ",", "promotedSeconds", b->figures.duration_s);
}

static void add_verdict_json(struct strbuf *out, const struct subject *x)
{
    static const char *const fine[] = {[VERDICT_TOO_SHORT] = "null",
                                       [VERDICT_FINE] = "true",
                                       [VERDICT_UNCERTAIN] = "null",
                                       [VERDICT_STALE] = "null",
                                       [VERDICT_OVER] = "false"};
    const struct advice *safe = x->safe;

    if (x->entry->has_past)
        add_history_json(out, x->setup);
    strbuf_addf(out, ",\"fine\":%s,\"tooShort\":%s", fine[x->entry->verdict],
                x->entry->verdict == VERDICT_TOO_SHORT ? "true" : "false");
    add_backtest_json(out, x->b, &x->entry->lost);
    first_errors_write_json(out, &x->b->first_errors, &x->setup->source);
    add_text(out, "flaw", x->entry->flaw);
    strbuf_adds(out, ",\"advice\":");
    advice_add_json(out, safe);
    add_number(out, ",", "advisedLoadRps", safe->load_rps > 0 ? safe->load_rps : (double)NAN);
    strbuf_adds(out, ",\"bolderAdvice\":");
    advice_add_json(out, x->bold);
    advice_add_left_out_json(out, safe);
}

/* ---- all of it ---- */

/*
 * Write the report's table of figures, and the sentences below it. Those begin with the details so
 * far, which describe the history.
 */
static void describe_for_report(struct strbuf *texts, const struct subject *x)
{
    const struct advice *shown = shown_advice(x), *other = shown == x->safe ? x->bold : x->safe;
    const bool knows_latency =
        x->b->price.least_slowdown > 0 ||
        !whatif_lacks_metric(&x->setup->source.canary.spec, &x->setup->metrics, true);
    struct strbuf *context = &texts[RESULT_CONTEXT];

    if (lost_errors_matter(&x->entry->lost))
        return; /* the report then shows the details */
    advice_add_comparison(&texts[RESULT_FIGURES], x->budget, x->b, shown, other, knows_latency);
    strbuf_adds(context, strbuf_str(&texts[RESULT_DETAILS]));
    add_night(context, x->b);
    add_warnings(context, x);
    add_first_errors(context, x);
    add_advice(context, x, shown, false);
    add_advice(context, x, other, false);
    add_notes(context, x->setup->plan.notes);
}

static void describe_figures(struct strbuf *texts, const struct subject *x)
{
    struct strbuf *details = &texts[RESULT_DETAILS];

    add_stops(&texts[RESULT_STOPS], x);
    add_misses(&texts[RESULT_MISSES], x);
    add_detection(texts, x);
    add_broken(&texts[RESULT_BROKEN], &x->b->price);
    add_change(&texts[RESULT_CHANGE], x);
    add_remarks(&texts[RESULT_REMARKS], x);
    add_first_errors(&texts[RESULT_REMARKS], x);
    if (x->entry->has_past) {
        backtest_add_span(&texts[RESULT_DATA], backtest_data_ms(x->setup->plan.model.history));
        add_history(details, x->setup);
    }
    if (x->entry->has_past && x->entry->canary.is_first) {
        gains_describe(texts, x->setup->plan.model.history, x->b, &x->entry->lost);
        add_pods(&texts[RESULT_PODS], x);
    }
    if (x->entry->verdict == VERDICT_TOO_SHORT)
        strbuf_adds(details, "That is too little data. A verdict needs a whole day.\n");
    describe_for_report(texts, x);
    add_sentences(details, x);
    add_warnings(details, x);
    add_first_errors(details, x);
    add_advice(details, x, x->safe, true);
    add_advice(details, x, x->bold, true);
    add_verdict_json(&texts[RESULT_JSON], x);
}

static bool needs_refit(const struct audit_entry *e)
{
    return !e->canary.is_first && (e->verdict == VERDICT_OVER || e->stale.init_helps);
}

bool audit_describe(const struct audit *a, const struct audit_entry *e,
                    const struct whatif_setup *s, const struct backtest *b,
                    const struct advice *safe, const struct advice *bold)
{
    const struct healthy_release with_pods =
        b ? healthy_release_of(&s->manifests, s->source.doc, &s->source.options, NULL)
          : (struct healthy_release){0};
    const struct subject x = {e, s, &a->budget, b, safe, bold, with_pods};
    struct audit_result r = {.number = e->number, .verdict = e->verdict};
    struct strbuf texts[RESULT_TEXTS] = {STRBUF_INIT}, *json = &texts[RESULT_JSON];
    bool ok = true;

    strbuf_adds(&texts[RESULT_NAME], e->name);
    strbuf_adds(&texts[RESULT_LABEL], e->name);
    if (e->canary.has_namesake)
        strbuf_addf(&texts[RESULT_LABEL], " (%s)", e->canary.doc->file);
    add_text(json, "canary", e->name);
    add_text(json, "file", e->canary.doc->file);
    add_text(json, "whyNot", e->canary.why_not.text);
    strbuf_adds(json, e->canary.is_first ? ",\"firstCanary\":true" : "");
    strbuf_adds(json, s->was_rollout ? ",\"fromRollout\":true" : "");
    if (e->canary.is_first && b)
        strbuf_adds(&texts[RESULT_DETAILS],
                    "It has no Canary. This is the one that `coalmine init` would write.\n");
    if (b) {
        /* A mistake comes before any figure. */
        r.excess = budget_excess(&a->budget, &b->figures) +
                   (whatif_metric_flaw(&s->metrics, false) ? 2 : 0);
        r.false_rollbacks = b->figures.false_rollbacks;
        describe_figures(texts, &x);
    } else {
        const char *code = obstacle_code(e->canary.why_not.obstacle);

        add_text(json, "whyNotCode", code);
        strbuf_adds(&texts[RESULT_LACK], e->canary.is_first ? code : "");
        strbuf_addf(&texts[RESULT_STOPS], "%s%s", e->canary.why_not.text, audit_namespace_hint(e));
        strbuf_addf(&texts[RESULT_DETAILS], "No figures: %s%s.\n", e->canary.why_not.text,
                    audit_namespace_hint(e));
        stale_add_lines(&texts[RESULT_REMARKS], &e->stale);
        stale_add_lines(&texts[RESULT_DETAILS], &e->stale);
    }
    if (e->deploys)
        deploys_describe(texts, a, e, s);
    stale_add_json(json, &e->stale);
    strbuf_addf(json, ",\"refit\":%s", needs_refit(e) ? "true" : "false");
    add_notes(&texts[RESULT_DETAILS], s->plan.notes);
    whatif_write_notes_json(json, s->plan.notes);
    for (int i = 0; i < RESULT_TEXTS; i++) {
        r.texts[i] = strbuf_str(&texts[i]);
        ok = ok && !texts[i].failed;
    }
    if (ok)
        spool_add_result(a->spool, &r);
    for (int i = 0; i < RESULT_TEXTS; i++)
        strbuf_release(&texts[i]);
    return ok;
}
