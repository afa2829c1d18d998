/*
 * The past is fetched with selectors that were turned to the primary, which may mend a mistake. So
 * the server is also asked what the Canary's own selectors have matched, and which statuses exist.
 *
 * A survey is a JSON object, because it is kept beside the history:
 *   targetUntil        until then the past is the target's; "now" = there is no primary
 *   rollout            Argo Rollouts has released this service
 *   requests, buckets  {selector, matched, instead}: of the new version; `instead` has matched
 *   missingLabel       the label that tells failures apart is on no series; statusLabel is
 *   missedStatus       failures that the query counts as successes, such as code="503"
 *   noFailureCounter   failures have a counter of their own, and the server has no such series
 *   withoutStatus      {label, isLeftOut}: some requests lack the label, and count as no failures
 *   versions           of an incident: the ReplicaSets that have a history; "" = the target
 *   ofTarget           those of them that are ReplicaSets of a target beside its primary
 *   timedUntil         the last sample of the series of latency
 *   ended              {counter, duration, sum}, each {at or before, instead, initFinds} (stale.c)
 *   initMaxMs          {percentile, mean}: the latency bounds that init would write
 *   clusters           {label, values}: the queries mix these clusters (store_faults.c)
 *   scrapedTwice       {labels, isMerged, sparesNewVersion}: a pod's scrapes differ in `labels`
 *   metricsLabel       the NAME=VALUE to which the history is narrowed
 *   probeLabel         the label by which the history leaves probes out (probe_paths.c)
 *   unanswered         why the server did not tell
 */
#include <errno.h>
#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/base/time.h"
#include "adapters/base/words.h"
#include "adapters/metrics/queries/builtin.h"
#include "adapters/metrics/promql/exporters.h"
#include "adapters/metrics/queries/requests.h"
#include "adapters/metrics/queries/statuses.h"
#include "engine/num.h"
#include "tools/audit/fetch/fetching.h"
#include "tools/init/series/clusters.h"

static const char *const status_labels[] = {"code",
                                            "status",
                                            "status_code",
                                            ISTIO_STATUS,
                                            "http_status",
                                            "http_status_code",
                                            "grpc_code",
                                            ENVOY_STATUS,
                                            "http_response_status_code"};
#define STATUS_LABELS (sizeof status_labels / sizeof *status_labels)

/* ---- past releases ---- */

/*
 * Check whether the target's series reappeared after the primary's began. Only a release causes
 * that.
 */
static bool shows_a_release(const struct probes *target, const struct probes *primary)
{
    for (uint32_t i = primary->first_seen + 1; i < target->count; i++)
        if (target->samples[i] > 0 && !(target->samples[i - 1] > 0))
            return true;
    return false;
}

static int ask_releases(struct fetching *f, const struct fetch_request *r,
                        const struct origin *origin, bool of_latency)
{
    const struct primary_series *s = r->series;
    const char *own = of_latency ? s->own_buckets : s->own_requests;
    const char *counted = s->all ? s->all : s->succeeded;
    const char *instead = series_of_target(f->arena, s, of_latency ? s->buckets : counted);
    struct probes probes;
    bool matched;
    cJSON *said;
    int rc;

    if (!own || origin->target_until_ms == MS_NEVER)
        return 0;
    f->provider = of_latency ? r->of_latency : r->of_errors;
    rc = fetching_probe(f, own, true, &probes);
    matched = probes.first_seen < probes.count;
    if (rc == 0 && !matched && strcmp(own, instead) != 0)
        rc = fetching_probe(f, instead, true, &probes);
    if (rc != 0)
        return rc;
    said = build_object("selector", build_str(own), "matched", build_bool(matched), NULL);
    if (!matched && shows_a_release(&probes, &origin->primary))
        build_set(said, "instead", build_str(instead));
    build_set(r->survey, of_latency ? "buckets" : "requests", said);
    return 0;
}

/*
 * Record in the survey whether the target was an Argo Rollout. Argo's controller exports the series
 * rollout_info for each Rollout.
 */
static int ask_rollout(struct fetching *f, const struct fetch_request *r)
{
    const struct spec *spec = r->series->spec;
    const char *selector =
        arena_printf(f->arena, "rollout_info{name=\"%s\"}", spec ? spec->target_name : "");
    struct probes probes;
    const int rc = selector ? fetching_probe(f, selector, false, &probes) : -ENOMEM;

    if (rc == 0 && probes.first_seen < probes.count)
        build_set(r->survey, "rollout", build_bool(true));
    return rc;
}

/* ---- statuses ---- */

static bool is_counted_as_failure(const struct primary_series *s, const cJSON *labels)
{
    bool passes = true;

    for (size_t i = 0; i < s->outcome_count; i++)
        passes =
            passes && promql_lets_through(s->outcomes[i], json_text(labels, s->outcomes[i]->label));
    return passes == (s->failed != NULL);
}

/* Sum the increases of a series, and add 1 for its first request, which an increase misses. */
static double requests_of(const cJSON *series)
{
    const cJSON *values = json_get(series, "values"), *point;
    double sum = 1, value;

    cJSON_ArrayForEach(point, values)
    {
        const char *text = cJSON_GetStringValue(cJSON_GetArrayItem(point, 1));

        if (text && num_parse(text, strlen(text), &value) && num_is_finite(value))
            sum += value;
    }
    return sum;
}

/*
 * Guess whether every series should have the matcher's label. Some labels exist only on the series
 * of failures, such as OpenTelemetry's error_type.
 */
static bool is_on_every_series(const struct promql_matcher *m)
{
    return *m->value && !strstr(m->label, "error") && !strstr(m->label, "exception");
}

static void find_missing_label(const struct fetch_request *r, const cJSON *all)
{
    const struct primary_series *s = r->series;
    const struct promql_matcher *first = s->outcomes[s->outcome_count - 1];
    const cJSON *series;

    if (!all->child || !is_on_every_series(first))
        return;
    cJSON_ArrayForEach(series, all)
    {
        for (size_t i = 0; i < s->outcome_count; i++)
            if (*json_text(json_get(series, "metric"), s->outcomes[i]->label))
                return;
    }
    build_set(r->survey, "missingLabel", build_str(first->label));
    for (size_t i = STATUS_LABELS; i-- > 0;)
        if (*json_text(json_get(all->child, "metric"), status_labels[i]))
            build_set(r->survey, "statusLabel", build_str(status_labels[i]));
}

/*
 * Record in the survey the commonest failure status that the query misses, if it misses most
 * failures. A team may leave a rare status out on purpose.
 */
static void find_missed_status(const struct fetch_request *r, const cJSON *all)
{
    double counted = 0, missed = 0, most = 0;
    const cJSON *series, *label, *worst = NULL;

    cJSON_ArrayForEach(series, all)
    {
        const cJSON *labels = json_get(series, "metric"), *failure = NULL;
        const double requests = requests_of(series);

        cJSON_ArrayForEach(label, labels)
        {
            if (label->string && cJSON_IsString(label) && status_is_failure(label->valuestring))
                failure = label;
        }
        if (is_counted_as_failure(r->series, labels)) {
            counted += requests;
        } else if (failure) {
            missed += requests;
            worst = requests > most ? failure : worst;
            most = requests > most ? requests : most;
        }
    }
    if (worst && missed > counted)
        build_set(r->survey, "missedStatus",
                  build_strf("%s=\"%s\"", worst->string, worst->valuestring));
}

static void add_statuses_query(struct strbuf *out, const struct fetching *f,
                               const struct primary_series *s, const char *selector)
{
    strbuf_adds(out, "sum by (");
    for (size_t i = 0; i < STATUS_LABELS; i++)
        strbuf_addf(out, "%s%s", i ? ", " : "", status_labels[i]);
    for (size_t i = 0; i < s->outcome_count; i++) {
        const char *label = s->outcomes[i]->label;

        strbuf_adds(out, ", ");
        if (strpbrk(label, "./- "))
            strbuf_add_json(out, label, strlen(label));
        else
            strbuf_adds(out, label);
    }
    strbuf_addf(out, ") (%s(increase(%s[%llds])))", s->counts_natively ? "histogram_count" : "",
                selector, fetching_whole_step_s(f));
}

/*
 * Ask which statuses the requests had, and record a missing label or a missed status in the survey.
 * This is skipped for a built-in query that has counted failures.
 */
static int ask_statuses(struct fetching *f, const struct fetch_request *r,
                        const struct origin *origin, const struct history *h)
{
    const struct primary_series *s = r->series;
    struct strbuf query = STRBUF_INIT;
    int rc;

    if (s->outcome_count == 0 || (!s->own_requests && history_sum(h, 0, h->count).failed > 0))
        return 0;
    fetching_use_probes(f);
    add_statuses_query(&query, f, s, s->all);
    if (origin->target_until_ms > 0) {
        strbuf_adds(&query, " or ");
        add_statuses_query(&query, f, s, series_of_target(f->arena, s, s->all));
    }
    f->provider = r->of_errors;
    f->series = build_list(NULL);
    rc = fetching_ask(f, query.failed ? NULL : strbuf_str(&query), FETCH_PROBE);
    if (rc == 0) {
        find_missing_label(r, f->series);
        find_missed_status(r, f->series);
    }
    json_free(f->series);
    f->series = NULL;
    strbuf_release(&query);
    return rc;
}

/*
 * Check whether the query may overlook requests that have no status. Only an application leaves a
 * status out, as some do after an unhandled exception.
 */
static bool may_overlook_missing_status(const struct fetch_request *r, struct arena *arena)
{
    const struct primary_series *s = r->series;
    const struct promql_tree *all = s->all ? promql_tree(arena, s->all, strlen(s->all)) : NULL;
    const struct exporter *e = all ? exporter_of_series(all->name) : NULL;

    return all && !(e && e->words[0]) && s->outcome_count == 1 &&
           is_on_every_series(s->outcomes[0]) && status_may_be_in(s->outcomes[0]->label) &&
           !json_get(r->survey, "missingLabel");
}

static int ask_missing_status(struct fetching *f, const struct fetch_request *r)
{
    const struct primary_series *s = r->series;
    const char *label, *demand, *selector, *query;
    int rc;

    if (!may_overlook_missing_status(r, f->arena))
        return 0;
    label = or_default(prometheus_quoted(f->arena, s->outcomes[0]->label), "");
    demand = strstr(s->all, or_abort(arena_printf(f->arena, ",%s!=\"\"", label)));
    if (!demand && is_counted_as_failure(s, NULL))
        return 0;
    if (demand) /* without the `!`, it selects the others */
        selector = arena_printf(f->arena, "%.*s,%s%s", (int)(demand - s->all), s->all, label,
                                demand + strlen(",!") + strlen(label));
    else
        selector = series_narrowed(f->arena, s, arena_printf(f->arena, "%s=\"\"", label)).all;
    fetching_use_probes(f);
    f->provider = r->of_errors;
    f->series = build_list(NULL);
    query = arena_printf(
        f->arena, "sum(%s(last_over_time(%s[%llds]) or last_over_time(%s[%llds]))) > 0",
        s->counts_natively ? "histogram_count" : "", selector, fetching_whole_step_s(f),
        series_of_target(f->arena, s, selector), fetching_whole_step_s(f));
    rc = fetching_ask(f, query, FETCH_PROBE);
    if (rc == 0 && f->series->child)
        build_set(r->survey, "withoutStatus",
                  build_object("label", build_str(s->outcomes[0]->label), "isLeftOut",
                               build_bool(demand != NULL), NULL));
    json_free(f->series);
    f->series = NULL;
    return rc;
}

/* Record in the survey if the failures have a counter of their own that the server lacks. */
static int ask_failure_counter(struct fetching *f, const struct fetch_request *r,
                               const struct history *h)
{
    const struct primary_series *s = r->series;
    struct probes probes;
    int rc;

    if (!s->failure_counter || history_sum(h, 0, h->count).failed > 0)
        return 0;
    f->provider = r->of_errors;
    rc = fetching_probe(f, s->failed, true, &probes);
    if (rc == 0 && probes.first_seen == probes.count)
        rc = fetching_probe(f, series_of_target(f->arena, s, s->failed), true, &probes);
    if (rc == 0 && probes.first_seen == probes.count)
        build_set(r->survey, "noFailureCounter", build_bool(true));
    return rc;
}

int survey_ask(struct fetching *f, const struct fetch_request *r, const struct origin *origin,
               const struct history *h)
{
    char until[KUBE_TIME_MAX] = "now";
    int rc = ask_statuses(f, r, origin, h);

    if (origin->target_until_ms != MS_NEVER)
        kube_time_format(until, origin->target_until_ms);
    if (origin->target_until_ms > 0)
        build_set(r->survey, "targetUntil", build_str(until));
    if (rc == 0)
        rc = ask_missing_status(f, r);
    if (rc == 0)
        rc = ask_failure_counter(f, r, h);
    if (rc == 0)
        rc = ask_releases(f, r, origin, false);
    if (rc == 0)
        rc = ask_releases(f, r, origin, true);
    f->provider = r->of_errors ? r->of_errors : r->of_latency;
    if (rc == 0 && origin->target_until_ms == MS_NEVER)
        rc = ask_rollout(f, r);
    if (rc != -EIO || f->server->is_down)
        return rc;
    build_set(r->survey, "unanswered", build_str(f->error)); /* the history is still good */
    return 0;
}

/* ---- what follows from it ---- */

/* Record `flaw` in the setup, explained by `sentence`, for each metric i with reads[i] set. */
static void blame(struct whatif_setup *s, const bool *reads, struct whatif_flaw flaw,
                  const char *sentence)
{
    const struct spec *spec = &s->source.canary.spec;
    const char *brief = flaw.brief;

    flaw.canary = spec->name;
    flaw.ns = spec->ns;
    for (uint32_t i = 0; brief && sentence && i < POLICY_METRICS_MAX; i++) {
        if (!reads[i])
            continue;
        flaw.metric = spec->analysis.metrics[i].name;
        flaw.brief = arena_printf(s->arena, "metric %s %s", flaw.metric, brief);
        whatif_add_flaw(&s->metrics, &s->plan.notes, s->arena, &flaw,
                        arena_printf(s->arena, "metric %s: %s", flaw.metric, sentence));
    }
}

static void apply_releases(struct whatif_setup *s, const cJSON *said, const bool *reads)
{
    const char *selector = json_text(said, "selector"), *instead = json_str(said, "instead");

    if (!said || cJSON_IsTrue(json_get(said, "matched")))
        return;
    if (instead)
        blame(s, reads,
              (struct whatif_flaw){.quirks = QUIRK_FINDS_NOTHING,
                                   .brief = "found nothing in past releases"},
              arena_printf(s->arena, "%s matched nothing in past releases, but %s did", selector,
                           instead));
    for (uint32_t i = 0; !instead && i < POLICY_METRICS_MAX; i++)
        if (reads[i])
            whatif_note(&s->plan.notes, s->arena,
                        arena_printf(s->arena,
                                     "metric %s as if it finds the new version, though this past "
                                     "has no release to confirm that",
                                     s->source.canary.spec.analysis.metrics[i].name),
                        NULL);
}

static void apply_statuses(struct whatif_setup *s, const cJSON *survey, const bool *reads)
{
    const struct history *h = s->plan.model.history;
    const char *missing = json_str(survey, "missingLabel"),
               *label = json_str(survey, "statusLabel");
    const char *missed = json_str(survey, "missedStatus");
    const bool has_failures = history_sum(h, 0, h->count).failed > 0;

    if (missing)
        blame(s, reads,
              (struct whatif_flaw){.quirks = has_failures ? 0 : QUIRK_SEES_NO_FAILURES,
                                   .stops_good = has_failures,
                                   .brief = has_failures ? "cannot pass" : "cannot fail"},
              arena_printf(s->arena, "no series has the label %s%s%s", missing,
                           label ? "; the status is in the label " : "", label ? label : ""));
    else if (missed)
        blame(s, reads,
              (struct whatif_flaw){.quirks = QUIRK_SEES_NO_FAILURES,
                                   .brief = "misses this service's failures",
                                   .misses = arena_strdup(s->arena, missed)},
              arena_printf(s->arena, "most failures have %s, and it counts them as successes",
                           missed));
}

static void apply_missing_status(struct whatif_setup *s, const cJSON *said,
                                 const struct primary_series *series)
{
    const bool is_left_out = cJSON_IsTrue(json_get(said, "isLeftOut"));
    const struct requests *named =
        series->of_errors && series->of_errors->series ? builtin_named_series(series->spec) : NULL;
    struct whatif_note *note;

    if (!said || !series->of_errors || (named && named->counts_missing_status))
        return;
    note = whatif_note(
        &s->plan.notes, s->arena,
        arena_printf(
            s->arena,
            "metric %s as it is written, but some requests have no status in the label %s, "
            "as after an unhandled exception, and it %s; %s",
            series->of_errors->name, json_text(said, "label"),
            is_left_out ? "leaves them out" : "counts them as successes",
            named ? "to count them as failed, add missing-status=failed to "
                    "coalmine.dev/series"
                  : "`coalmine init` writes a metric that counts them as failed"),
        NULL);
    if (note)
        note->is_simplified = true;
}

/*
 * Record a flaw for each query that has no value without the missing counter of failures. Other
 * queries only get a note, because a counter with labels begins with the first failure.
 */
static void apply_missing_counter(struct whatif_setup *s, const struct primary_series *series)
{
    const char *lack =
        or_abort(arena_printf(s->arena, "the server has no series %s", series->failed));
    struct whatif_note *note = NULL;

    blame(s, series->needs_failure_counter,
          (struct whatif_flaw){.quirks = QUIRK_NEEDS_FAILURE,
                               .stops_good = true,
                               .brief = "lacks its counter of failures"},
          arena_printf(s->arena,
                       "%s, so the query has no value; correct the selector or, if the first "
                       "failure creates the series, write (sum(…) or vector(0)) around it",
                       lack));
    for (uint32_t i = 0; !note && i < POLICY_METRICS_MAX; i++)
        if (series->reads_errors[i] && !series->needs_failure_counter[i])
            note = whatif_note(
                &s->plan.notes, s->arena,
                arena_printf(s->arena,
                             "metric %s as if it sees failures, but %s; unless no request has "
                             "failed, the selector is wrong",
                             series->spec->analysis.metrics[i].name, lack),
                NULL);
    if (note) {
        note->is_simplified = true;
        s->missing_counter = series->failure_counter;
    }
}

/* Add a note that even the short output shows. */
static void remark(struct whatif_setup *s, const char *what, const char *why)
{
    struct whatif_note *note = whatif_note(&s->plan.notes, s->arena, what, why);

    if (note)
        note->is_simplified = true;
}

/* Blame a query for mixing clusters only if it is known to ask the store that has them. */
static void apply_clusters(struct whatif_setup *s, const cJSON *survey,
                           const struct primary_series *series, struct store_use use)
{
    const cJSON *said = json_get(survey, "clusters");
    const char *narrowed = json_str(survey, "metricsLabel");
    const struct metric_spec *m = series->of_errors ? series->of_errors : series->of_latency;
    const struct mixed_clusters mixed = {json_text(said, "label"), json_text(said, "values")};

    if (use.metrics_label && !is_same_text(use.metrics_label, narrowed))
        remark(s, arena_printf(s->arena, "--metrics-label %s", use.metrics_label),
               "the history was fetched without it; --prometheus fetches it again");
    if (!said || !m || use.takes_all_clusters)
        return;
    if (use.is_named)
        blame(s, series->of_errors ? series->reads_errors : series->reads_latency,
              (struct whatif_flaw){.brief = "mixes several clusters"},
              clusters_describe(s->arena, mixed, series->spec, m));
    else
        remark(
            s,
            arena_printf(
                s->arena,
                "the history of %s in a store of several (%s: %s)%s. If the operator asks this store too, metric %s must select its cluster",
                narrowed ? narrowed : "all clusters", mixed.label, mixed.values,
                narrowed ? "" : "; --metrics-label chooses one", m->name),
            NULL);
}

/*
 * Record a flaw for each metric whose verdict depends on its number of requests, because the
 * operator counts both scrapes. If the scrapes could not be merged, no figure can be trusted.
 */
static void apply_double_scrapes(struct whatif_setup *s, const cJSON *said,
                                 const struct primary_series *series)
{
    const struct analysis_spec *a = &s->source.canary.spec.analysis;
    const bool is_merged = cJSON_IsTrue(json_get(said, "isMerged"));
    const char *labels = json_text(said, "labels");
    bool is_misled[POLICY_METRICS_MAX] = {false};
    const char *counts = is_merged ? "once" : "as often as it is stored";

    if (!said)
        return;
    if (cJSON_IsTrue(json_get(said, "sparesNewVersion"))) {
        remark(
            s,
            arena_printf(
                s->arena,
                "each request counts %s; this history has double scrapes (they differ in %s), but a new version has none today",
                counts, labels),
            NULL);
        return;
    }
    for (uint32_t i = 0; i < a->metric_count && i < POLICY_METRICS_MAX; i++) {
        const struct metric_spec *m = &a->metrics[i];

        is_misled[i] = (series->reads_errors[i] || series->reads_latency[i]) && !m->observe_only &&
                       (!is_merged || m->judge.min_samples > 0 || m->judge.kind == JUDGE_ANYTIME);
    }
    remark(s,
           arena_printf(s->arena,
                        "each request counts %s, but its pods are scraped twice (the "
                        "scrapes differ in %s); " DOUBLE_SCRAPE_CURE,
                        counts, labels),
           NULL);
    blame(
        s, is_misled, (struct whatif_flaw){.brief = "counts each request twice"},
        "it counts each request twice, so it decides on too few, and may roll back far more healthy "
        "releases than these figures say");
}

void survey_apply(const cJSON *survey, const struct primary_series *series, struct store_use use,
                  struct whatif_setup *s)
{
    const char *until = json_str(survey, "targetUntil"), *target = series->spec->target_name;
    const char *unanswered = survey ? json_str(survey, "unanswered")
                                    : "the history was fetched for another query; use --prometheus";

    if (until && strcmp(until, "now") == 0)
        whatif_note(
            &s->plan.notes, s->arena,
            arena_printf(s->arena, "the past of %s itself, which has no primary yet", target),
            NULL);
    else if (until)
        whatif_note(
            &s->plan.notes, s->arena,
            arena_printf(s->arena, "the past of %s itself, until its primary took over", target),
            NULL);
    if (unanswered && (survey || series->own_requests || series->own_buckets))
        whatif_note(&s->plan.notes, s->arena, "what its queries have matched in the past",
                    arena_strdup(s->arena, unanswered));
    apply_clusters(s, survey, series, use);
    apply_double_scrapes(s, json_get(survey, "scrapedTwice"), series);
    apply_statuses(s, survey, series->reads_errors);
    apply_missing_status(s, json_get(survey, "withoutStatus"), series);
    if (series->failure_counter && json_get(survey, "noFailureCounter"))
        apply_missing_counter(s, series);
    apply_releases(s, json_get(survey, "requests"), series->reads_errors);
    apply_releases(s, json_get(survey, "buckets"), series->reads_latency);
    s->was_rollout = s->was_rollout || json_get(survey, "rollout");
}
