/* coalmine metric — what a metric answers now, and what a check would make of it. */
#include <math.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "adapters/flight/why.h"
#include "adapters/metrics/queries/builtin.h"
#include "adapters/metrics/promql/promql_text.h"
#include "adapters/metrics/providers/types.h"
#include "engine/relative.h"
#include "tools/args/flight_args.h"
#include "tools/args/login_args.h"
#include "tools/args/process.h"
#include "tools/args/profile.h"
#include "adapters/base/gotext.h"
#include "adapters/base/json_build.h"
#include "adapters/base/quote.h"
#include "adapters/base/time.h"
#include "tools/cli/verbs.h"
#include "tools/client/metric_ask.h"
#include "tools/client/status_words.h"
#include "tools/files/named_canary.h"
#include "tools/init/series/prometheus.h"
#include "tools/init/series/store_warnings.h"
#include "tools/init/series/unseen.h"
#include "engine/duration.h"
#include "engine/num.h"

struct metric_job {
    const struct args *args;
    struct arena *arena; /* of the whole command */
    struct manifests files;
    struct canary canary;
    struct asking asking;
    const struct metric_spec **metrics; /* to be asked */
    size_t count;
    bool is_named; /* the arguments have chosen the metrics */
    int64_t checks, failed;
};

/* ---- what is asked ---- */

static bool is_builtin(const char *word)
{
    return strcmp(word, "request-success-rate") == 0 || strcmp(word, "request-duration") == 0;
}

/* Check whether an argument is the name of a metric. Every other argument is a file. */
static bool is_name(const char *word)
{
    return is_builtin(word) ||
           (strcmp(word, "-") != 0 && !strpbrk(word, "/*?[.") && access(word, F_OK) != 0);
}

static int read_files(struct metric_job *j)
{
    const char **words = arena_alloc(j->arena, (j->args->value_count + 1) * sizeof *words);
    const struct manifests_want want = {.provider = args_get(j->args, "mesh-provider", NULL),
                                        .name = args_get(j->args, "name", NULL)};
    size_t count = 0;

    if (!words)
        return EXIT_WORLD;
    words[count++] = args_get(j->args, "canary", NULL);
    for (size_t i = 0; i < j->args->value_count; i++) {
        if (!is_name(j->args->values[i]))
            words[count++] = j->args->values[i];
    }
    manifests_read(&j->files, j->args, words, count, &want);
    return j->files.code;
}

static int read_canary(struct metric_job *j)
{
    const char *name = args_get(j->args, "name", NULL);
    struct canary_options options = {.mesh_provider = args_get(j->args, "mesh-provider", NULL),
                                     .lenient = true};
    const struct document *d = named_canary_take(&j->files, name, "metric");
    struct diags diags;

    if (!d) {
        fprintf(stderr, "coalmine metric: no Canary%s%s in %s\n", name ? " " : "", name ? name : "",
                args_get(j->args, "canary", ""));
        manifests_point_to_init(&j->files, (const char *[]){args_get(j->args, "canary", "")}, 1);
        return EXIT_INPUT;
    }
    if (!profile_of(j->args, PROFILE_DEFAULT, &options.deviations, NULL))
        return EXIT_USAGE;
    j->files.from = d;
    options.templates = manifests_template_queries(&j->files, d);
    diags_init(&diags, j->arena);
    (void)canary_read(j->arena, &diags, d, &options, &j->canary); /* check has read it */
    diags_release(&diags);
    return EXIT_YES;
}

/* Make up a metric that the Canary does not have, with no bounds and a window of one minute. */
static const struct metric_spec *plain_metric(struct metric_job *j, const char *name,
                                              const struct document *template)
{
    struct metric_spec *m = arena_alloc(j->arena, sizeof *m);

    if (m)
        *m = (struct metric_spec){.name = name,
                                  .interval = "1m",
                                  .has_range = true,
                                  .template_name = template ? document_name(template) : NULL,
                                  .template_namespace =
                                      template ? document_namespace(template) : NULL};
    return m;
}

static void choose(struct metric_job *j, const struct metric_spec *m)
{
    for (size_t i = 0; i < j->count; i++) {
        if (j->metrics[i] == m)
            return;
    }
    if (m)
        j->metrics[j->count++] = m;
}

static int choose_name(struct metric_job *j, const char *name)
{
    const struct analysis_spec *a = &j->canary.spec.analysis;
    const char **names = or_abort(arena_alloc(j->arena, (a->metric_count + 1) * sizeof *names));
    const char *near;

    for (uint32_t i = 0; i < a->metric_count; i++) {
        if (strcmp(a->metrics[i].name, name) == 0) {
            choose(j, &a->metrics[i]);
            return EXIT_YES;
        }
        names[i] = a->metrics[i].name;
    }
    names[a->metric_count] = nullptr;
    if (is_builtin(name)) {
        choose(j, plain_metric(j, name, NULL));
        return EXIT_YES;
    }
    near = nearest_name(name, strlen(name), names);
    if (near)
        return usage_error(j->args, "'%s' is neither a file nor a metric of %s: did you mean %s?",
                           name, j->canary.spec.name, near);
    return usage_error(j->args, "'%s' is neither a file nor a metric of %s", name,
                       j->canary.spec.name);
}

/*
 * Check whether a chosen metric already uses this template. A template may stand in several files,
 * or in a file that is named twice.
 */
static bool is_chosen(const struct metric_job *j, const struct document *template)
{
    for (size_t i = 0; i < j->count; i++) {
        const struct metric_spec *m = j->metrics[i];

        if (m->template_name && strcmp(m->template_name, document_name(template)) == 0 &&
            strcmp(m->template_namespace, document_namespace(template)) == 0)
            return true;
    }
    return false;
}

/*
 * Choose the Canary's metrics that use the template `d`, or the template itself if no metric names
 * it. Skip `d` if the metrics resolve its name to another document, because `d` then belongs to
 * another cluster.
 */
static void choose_template(struct metric_job *j, const struct document *d)
{
    const struct analysis_spec *a = &j->canary.spec.analysis;
    bool named = false;

    for (uint32_t i = 0; i < a->metric_count; i++) {
        const struct metric_spec *m = &a->metrics[i];

        if (!m->template_name || strcmp(m->template_name, document_name(d)) != 0 ||
            strcmp(m->template_namespace, document_namespace(d)) != 0)
            continue;
        named = true;
        if (metric_template_of(&j->files, m) == d)
            choose(j, m);
    }
    if (!named && !is_chosen(j, d))
        choose(j, plain_metric(j, document_name(d), d));
}

/*
 * Choose the metrics to query: those that the arguments name, or else the templates of the given
 * files, or else all metrics of the Canary. Returns an exit code.
 */
static int choose_metrics(struct metric_job *j)
{
    const struct analysis_spec *a = &j->canary.spec.analysis;
    const size_t most = a->metric_count + j->args->value_count + j->files.count;
    bool named = false;

    j->metrics = or_abort(arena_alloc(j->arena, most * sizeof *j->metrics));
    for (size_t i = 0; i < j->args->value_count; i++) {
        int code = EXIT_YES;

        if (is_name(j->args->values[i])) {
            named = true;
            code = choose_name(j, j->args->values[i]);
        }
        if (code != EXIT_YES)
            return code;
    }
    for (size_t i = 0; !named && j->args->value_count > 0 && i < j->files.count; i++) {
        if (strcmp(document_kind(&j->files.items[i]), "MetricTemplate") == 0)
            choose_template(j, &j->files.items[i]);
    }
    j->is_named = j->count > 0;
    if (j->is_named)
        return EXIT_YES;
    for (uint32_t i = 0; i < a->metric_count; i++)
        choose(j, &a->metrics[i]);
    if (j->count > 0)
        return EXIT_YES;
    fprintf(stderr, "coalmine metric: %s has no metric, and the files no MetricTemplate\n",
            j->canary.spec.name);
    return EXIT_INPUT;
}

/* ---- what is said ---- */

static const char *unit_of(const struct metric_spec *m)
{
    if (m->template_name || (m->query && *m->query && m->query != m->series))
        return "";
    return metric_is_any_duration(m) ? "ms" : "%";
}

static bool is_within(const struct threshold_range *b, double value)
{
    return (!b->has_min || value >= b->min) && (!b->has_max || value <= b->max);
}

/* Round the value to the nearest short number, unless that would have another verdict. */
static double rounded_value(const struct asked *q)
{
    const double down = why_round(q->value, true), up = why_round(q->value, false);
    const double nearest = q->value - down < up - q->value ? down : up;

    return is_within(&q->bounds, nearest) == is_within(&q->bounds, q->value) ? nearest : q->value;
}

/* Append the value and the bounds as `status` does. It rounds a failing value away from them. */
static void add_value(struct strbuf *line, const struct asked *q)
{
    const struct threshold_range *b = &q->bounds;
    cJSON *check = build_object("unit", build_str(unit_of(q->metric)), "value",
                                cJSON_CreateNumber(rounded_value(q)), "min",
                                b->has_min ? cJSON_CreateNumber(b->min) : NULL, "max",
                                b->has_max ? cJSON_CreateNumber(b->max) : NULL, NULL);

    strbuf_adds(line, isnan(q->value) ? "NaN" : "");
    status_add_value(line, "", check);
    if (q->metric->judge.is_relative)
        strbuf_adds(line, ", which a release compares with " RELATIVE_TEXT);
    else if (!b->has_min && !b->has_max)
        strbuf_adds(line, ", and the Canary has no bound for it");
    json_free(check);
}

/* Print a metric's verdict. A server's text is escaped, so that it cannot control the terminal. */
static void print_verdict(struct arena *arena, const struct asked *q, int name_columns)
{
    static const char *const lacks[] = {[ASKED_NO_VALUE] = "has no value: ",
                                        [ASKED_FAILED] = "cannot be read: ",
                                        [ASKED_NOBODY] = "cannot be queried: "};
    const bool passes = q->verdict == ASKED_PASSES, has_color = color_wanted(stdout);
    const char *color = passes ? STATUS_GREEN : STATUS_RED;
    struct strbuf result = STRBUF_INIT;

    if (q->verdict <= ASKED_FAILS) {
        add_value(&result, q);
    } else {
        strbuf_adds(&result, lacks[q->verdict]);
        quote_line(&result, prometheus_without_query(arena, q->text));
    }
    printf("%s%s %-*s  %s%s\n", has_color ? color : "", passes ? "✓" : "✗", name_columns,
           q->metric->name, strbuf_str(&result), has_color ? STATUS_PLAIN : "");
    strbuf_release(&result);
}

/*
 * Check whether the answer covers less time than the metric's interval. Some sources use windows of
 * their own.
 */
static bool is_shorter(const struct asked *q)
{
    int64_t wanted_ns;

    return duration_parse(q->metric->interval, strlen(q->metric->interval), &wanted_ns, NULL,
                          NULL) == DURATION_OK &&
           (q->to_ms - q->from_ms) * NS_PER_MS < wanted_ns;
}

/* Print the time that the value covers, and how many data points the source returned. */
static void print_window(const struct asked *q)
{
    char from[KUBE_TIME_MAX], to[KUBE_TIME_MAX];

    kube_time_format(from, q->from_ms);
    kube_time_format(to, q->to_ms);
    if (q->to_ms == q->from_ms)
        printf("  window   the moment of %s\n", to);
    else
        printf("  window   %s, from %s until %s%s\n", duration_text(q->to_ms - q->from_ms).text,
               from, to, is_shorter(q) ? ", which is shorter than the metric's interval" : "");
    if (q->points == 1)
        printf("  points   1\n");
    else
        printf("  points   %u, and those in that window count\n", q->points);
}

static const char *one_line(const struct metric_job *j, struct arena *arena, const struct asked *q)
{
    const char *line =
        metric_type_is_promql(q->source)
            ? promql_as_sent(arena, q->query, !deviates(j->asking.spec, REFUSE_BAD_QUERY))
            : go_fold_space(arena, q->query);

    return line + strspn(line, " ");
}

/* What a metric cannot see. */
struct warnings {
    const char *texts[UNSEEN_WARNINGS_MAX + STORE_WARNINGS_MAX + 2];
    size_t count;
};

static bool counts_errors(const struct metric_spec *m)
{
    return m->judge.is_success_rate || m->judge.is_error_rate;
}

/* Add the two warnings about the count of requests. */
static void warn_of_counts(struct arena *arena, const struct asked *q, struct warnings *w)
{
    const char *text = NULL;

    if (q->has_refused_counts)
        w->texts[w->count++] = BUILTIN_COUNTS_REFUSED;
    if (q->few_requests > 0)
        text = arena_printf(arena,
                            counts_errors(q->metric)
                                ? "one of %llu requests has failed, and that alone fails no check"
                                : "there were only %llu requests, and one slow one fails no check",
                            (unsigned long long)q->few_requests);
    if (text)
        w->texts[w->count++] = text;
}

struct metric_result {
    struct asked asked;
    struct warnings warnings;
};

/* Print the Canary's name, and the time that the values cover together. */
static void print_heading(const struct metric_job *j, const struct metric_result *results)
{
    enum { DATE_COLUMNS = sizeof "2026-05-01" };
    int64_t from_ms = INT64_MAX, to_ms = 0;
    char from[KUBE_TIME_MAX], to[KUBE_TIME_MAX];

    for (size_t i = 0; i < j->count; i++) {
        const struct asked *q = &results[i].asked;
        const int64_t begin_ms = q->verdict <= ASKED_FAILS ? q->from_ms : q->at_ms;
        const int64_t end_ms = q->verdict <= ASKED_FAILS ? q->to_ms : q->at_ms;

        from_ms = begin_ms < from_ms ? begin_ms : from_ms;
        to_ms = end_ms > to_ms ? end_ms : to_ms;
    }
    kube_time_format(from, from_ms);
    kube_time_format(to, to_ms);
    printf("%s%s/%s, ", j->checks > 0 ? "\n" : "", j->canary.spec.ns, j->canary.spec.name);
    if (strncmp(from, to, DATE_COLUMNS) != 0)
        printf("%s to %s\n\n", from, to);
    else if (strcmp(from, to) != 0)
        printf("%.8s to %.8s UTC\n\n", from + DATE_COLUMNS, to + DATE_COLUMNS);
    else
        printf("at %.8s UTC\n\n", to + DATE_COLUMNS);
}

static bool shows_query(const struct metric_job *j, const struct asked *q)
{
    return j->is_named || q->verdict > ASKED_FAILS;
}

/* Print the lines below a metric's verdict. */
static void print_details(const struct metric_job *j, struct arena *arena,
                          const struct metric_result *r)
{
    const struct asked *q = &r->asked;

    if (q->unanswered > 0)
        printf("  errors   include %u unanswered requests, which the query alone lets pass\n",
               q->unanswered);
    for (size_t i = 0; i < r->warnings.count; i++)
        printf("  warning  %s\n", r->warnings.texts[i]);
    if (q->verdict <= ASKED_FAILS && (j->is_named || (q->to_ms > q->from_ms && is_shorter(q))))
        print_window(q);
    if (!shows_query(j, q))
        return;
    if (q->has_requests)
        printf("  requests %llu\n", (unsigned long long)q->requests);
    if (q->metric->template_name)
        printf("  template %s/%s\n", q->metric->template_namespace, q->metric->template_name);
    printf("  source   %s%s%s\n", q->source, *q->address ? " " : "", q->address);
    if (q->query)
        printf("  query    %s\n", one_line(j, arena, q));
}

/* Is the Canary in the namespace `default` only because nothing names another one? */
static bool lacks_namespace(const struct metric_job *j)
{
    return !args_has(j->args, "namespace") && strcmp(j->canary.spec.ns, "default") == 0 &&
           !node_at(j->files.from->root, "metadata", "namespace", NULL);
}

static void print_text(const struct metric_job *j, struct arena *arena,
                       const struct metric_result *results)
{
    bool hides_query = false, lacks_value = false;
    size_t longest = 0;

    for (size_t i = 0; i < j->count; i++)
        if (strlen(j->metrics[i]->name) > longest)
            longest = strlen(j->metrics[i]->name);
    print_heading(j, results);
    for (size_t i = 0; i < j->count; i++) {
        print_verdict(arena, &results[i].asked, (int)longest);
        print_details(j, arena, &results[i]);
        hides_query |= !shows_query(j, &results[i].asked);
        lacks_value |= results[i].asked.verdict == ASKED_NO_VALUE;
    }
    if (args_has(j->args, "watch"))
        printf("\nFailed checks: %lld of the %d that roll back.\n", (long long)j->failed,
               j->canary.spec.analysis.threshold);
    if (j->checks == 0 && lacks_value && lacks_namespace(j))
        puts("\nhint: the Canary names no namespace, so `default` was queried; add -n NAMESPACE");
    else if (j->checks == 0 && hides_query)
        puts("\nName a metric to see its query.");
}

/* Print the result of one metric as a JSON object on one line. */
static void print_json(const struct asked *q, const struct warnings *w)
{
    bool valued = q->verdict <= ASKED_FAILS;
    const struct threshold_range *b = &q->bounds;
    char time[KUBE_TIME_MAX], from[KUBE_TIME_MAX], to[KUBE_TIME_MAX], *text;
    cJSON *line;

    kube_time_format(time, q->at_ms);
    kube_time_format(from, q->from_ms);
    kube_time_format(to, q->to_ms);
    line = build_object(
        "metric", build_str(q->metric->name), "source", build_str(q->source), "address",
        build_str(q->address), "query", q->query ? build_str(q->query) : cJSON_CreateNull(),
        "window", build_str(q->metric->interval), "at", build_str(time), "from",
        valued ? build_str(from) : cJSON_CreateNull(), "until",
        valued ? build_str(to) : cJSON_CreateNull(), "points", build_int(q->points), "value",
        valued ? cJSON_CreateNumber(q->value) : cJSON_CreateNull(), "min",
        b->has_min ? cJSON_CreateNumber(b->min) : cJSON_CreateNull(), "max",
        b->has_max ? cJSON_CreateNumber(b->max) : cJSON_CreateNull(), "verdict",
        build_str(asked_verdict_name(q->verdict)), "text", build_str(valued ? "" : q->text), NULL);
    if (q->has_requests)
        build_set(line, "requests", build_int((int64_t)q->requests));
    if (q->metric->judge.is_relative)
        build_set(line, "relative", build_bool(true));
    if (q->unanswered > 0)
        build_set(line, "unanswered", build_int(q->unanswered));
    if (w->count > 0)
        build_set(line, "warnings", cJSON_CreateStringArray(w->texts, (int)w->count));
    text = json_print(line);
    puts(text ? text : "");
    free(text);
    json_free(line);
}

/* ---- the checks ---- */

/* Query and print each chosen metric once. Returns the exit code of the worst answer. */
static int check_once(struct metric_job *j)
{
    static const int codes[] = {[ASKED_PASSES] = EXIT_YES,
                                [ASKED_FAILS] = EXIT_NO,
                                [ASKED_NO_VALUE] = EXIT_NO,
                                [ASKED_FAILED] = EXIT_WORLD,
                                [ASKED_NOBODY] = EXIT_INPUT};
    bool json = strcmp(args_get(j->args, "output", "text"), "json") == 0;
    enum asked_verdict first = ASKED_PASSES; /* of the first metric that fails: it ends a check */
    struct arena *arena = or_abort(arena_new(0));
    struct metric_result *results = or_abort(arena_alloc(arena, j->count * sizeof *results));
    int code = EXIT_YES;

    j->asking.arena = arena;
    for (size_t i = 0; i < j->count; i++) {
        struct asked q;
        struct warnings warnings;

        metric_ask(&j->asking, j->metrics[i], &q);
        warnings.count = unseen_warnings(&j->asking, &q, warnings.texts);
        if (j->checks == 0) /* these queries may read much */
            warnings.count += store_warnings(&j->asking, &q, warnings.texts + warnings.count);
        warn_of_counts(arena, &q, &warnings);
        if (codes[q.verdict] > code)
            code = codes[q.verdict];
        if (first == ASKED_PASSES && !(q.few_requests > 0 && counts_errors(q.metric)))
            first = q.verdict;
        if (i + 1 == j->count && (first == ASKED_FAILS || first == ASKED_NO_VALUE))
            j->failed++; /* what cannot be read counts for nothing */
        if (json)
            print_json(&q, &warnings);
        results[i] = (struct metric_result){q, warnings};
    }
    if (!json)
        print_text(j, arena, results);
    j->checks++;
    (void)fflush(stdout);
    arena_free(arena);
    return code;
}

static int watch(struct metric_job *j, int64_t checks)
{
    const struct clock *clock = clock_real();
    int code = check_once(j);

    while (j->checks < checks) {
        clock->sleep_ms(clock->self, j->canary.spec.analysis.interval_ms);
        code = check_once(j);
    }
    return code;
}

/*
 * Return the server address for metrics without a template: the Canary's own, or that of
 * --prometheus. Returns NULL after a usage error.
 */
static const char *find_server(const struct metric_job *j)
{
    const char *server = j->canary.spec.metrics_server;

    if (server && *server)
        return server;
    return asking_address(j->args, "prometheus", "http://prometheus:9090", j->arena);
}

static int choose_version(struct metric_job *j)
{
    const char *hash = args_get(j->args, "hash", NULL);

    if (hash && !j->canary.spec.in_place)
        return usage_error(j->args, "--hash is for a release in place, and %s has a -primary copy",
                           j->canary.spec.name);
    if (hash && (!*hash || hash[strspn(hash, "0123456789abcdefghijklmnopqrstuvwxyz")]))
        return usage_error(j->args, "--hash: '%s' is not a pod-template-hash, such as 7d9f8b6c5",
                           hash);
    if (!hash && j->canary.spec.in_place)
        fprintf(stderr, "coalmine metric: note: {{ pods }} and {{ hash }} are patterns for all "
                        "versions here; choose one with --hash\n");
    j->asking.hash = hash;
    return EXIT_YES;
}

static int ask_all(struct metric_job *j)
{
    struct http_options options = proxies_of_environment();
    int64_t checks = 1;
    int code;

    if (args_has(j->args, "watch"))
        checks = INT64_MAX;
    if (!args_int(j->args, "checks", 1, INT32_MAX, checks, &checks) ||
        !flight_args_time(j->args, "at", &j->asking.at_ms))
        return EXIT_USAGE;
    if (j->asking.at_ms && args_has(j->args, "watch"))
        return usage_error(j->args, "--at and --watch cannot be used together");
    j->asking.metrics_server = find_server(j);
    if (!j->asking.metrics_server)
        return EXIT_USAGE;
    code = login_of(j->args, j->arena, &j->asking.login);
    if (code != 0)
        return code;
    if (j->canary.spec.metrics_server) /* a file's address does not get the user's credentials */
        j->asking.login = (struct server_login){0};
    options.reach =
        args_has(j->args, "allow-link-local") ? HTTP_REACH_ANYWHERE : HTTP_REACH_NO_LINK_LOCAL;
    j->asking.args = j->args;
    j->asking.counts_requests = true;
    j->asking.files = &j->files;
    j->asking.spec = &j->canary.spec;
    j->asking.clock = clock_real();
    j->asking.http = http_client_curl_new_with(&options);
    j->asking.tokens = tokens_new();
    code = j->asking.http ? watch(j, checks) : EXIT_WORLD;
    asking_release(&j->asking);
    tokens_free(j->asking.tokens);
    if (j->asking.http)
        http_client_curl_free(j->asking.http);
    return code;
}

static int run(const struct args *args)
{
    struct metric_job j = {.args = args, .arena = arena_new(0)};
    int code = EXIT_WORLD;

    if (!args_get(args, "canary", NULL)) {
        arena_free(j.arena);
        return usage_error(args, "--canary=FILE is needed: a query is made for a Canary");
    }
    if (j.arena)
        code = read_files(&j);
    if (code == EXIT_YES)
        code = read_canary(&j);
    if (code == EXIT_YES)
        code = choose_metrics(&j);
    if (code == EXIT_YES)
        code = choose_version(&j);
    if (code == EXIT_YES)
        code = ask_all(&j);
    manifests_release(&j.files);
    arena_free(j.arena);
    return code;
}

const struct verb verb_metric = {
    .name = "metric",
    .usage = "--canary=FILE [OPTION]... [FILE|NAME]...",
    .options =
        (const struct option_spec[]){
            {.name = "canary", .value = "FILE"},
            NAME_OPTIONS,
            {.name = "hash", .value = "HASH"},
            {.name = "at", .value = "TIME"},
            {.name = "watch"},
            {.name = "checks", .value = "N"},
            {.name = "prometheus", .value = "URL", .fallback = "http://prometheus:9090"},
            OLD_NAME("metrics-server", "prometheus", "URL", "http://prometheus:9090"),
            LOGIN_OPTIONS(NULL),
            MESH_PROVIDER_OPTION,
            {.name = "allow-link-local"},
            {.name = "kubeconfig", .value = "FILE"},
            {.name = "context", .value = "NAME"},
            OUTPUT_OPTION("text|json"),
            PROFILE_OPTIONS,
            {.name = NULL},
        },
    .values_min = 0,
    .values_max = SIZE_MAX,
    .prints = PRINTS_PROSE,
    .run = run,
};
