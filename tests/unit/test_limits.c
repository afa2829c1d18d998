/*
 * The sizes and counts of docs/reference/limits.md, each at its value and one beyond. The numbers
 * are the manual's, and not the constants of the code, so that a changed constant fails too.
 */
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "adapters/base/json_build.h"
#include "adapters/base/pattern.h"
#include "adapters/flight/release.h"
#include "adapters/hook/hook.h"
#include "adapters/http/server.h"
#include "adapters/kube/events.h"
#include "adapters/kube/exec.h"
#include "adapters/manifest/salvage.h"
#include "adapters/metrics/providers/provider.h"
#include "adapters/metrics/template/template.h"
#include "adapters/operator/loop/loop.h"
#include "adapters/yaml/node.h"
#include "tests/support/opworld.h"
#include "tests/support/script.h"
#include "tests/support/suite.h"
#include "tools/check/check.h"
#include "tools/scenario/data/series.h"

#define TEXT(...) arena_printf(arena, __VA_ARGS__)
enum { KIB = 1 << 10, MIB = 1 << 20 };

static struct arena *arena;
static struct diags diags;
static struct script script;
static struct server *server;
static struct http_client *curl;
static struct kube_config *config;
static struct kube_client *kube;
static const char *url, *served;

/* Answer with `served`, after N redirects for the path /N. */
static void serve(void *ctx, struct server_call *call)
{
    const int redirects = atoi(call_path(call) + 1);
    char *next = build_text("/%d", redirects - 1);

    (void)ctx;
    call_add_header(call, "Location", next);
    call_answer(call, redirects > 0 ? 307 : 200, "application/json", served, strlen(served));
    free(next);
}

static void setup(void)
{
    const struct server_options listen = {.address = "127.0.0.1", .handler = serve};

    arena = arena_new(0);
    diags_init(&diags, arena);
    script_init(&script, NULL, 0);
    ck_assert_int_eq(server_start_thread(&listen, &server), 0);
    url = TEXT("http://127.0.0.1:%u", server_port(server));
    served = "{}";
    curl = http_client_curl_new();
    config = kube_config_plain(url, NULL);
    kube = kube_client_new(config, curl, &script.clock, NULL);
}

static void teardown(void)
{
    kube_client_free(kube);
    kube_config_free(config);
    http_client_curl_free(curl);
    server_stop(server);
    diags_release(&diags);
    arena_free(arena);
}

static const char *repeat(const char *text, int times)
{
    const size_t len = strlen(text);
    char *all = arena_alloc(arena, len * (size_t)times + 1);

    for (size_t i = 0; i < (size_t)times; i++)
        memcpy(all + i * len, text, len);
    return all;
}

/* Each function of the table tries one size. It returns NULL, or the text of the refusal. */

/* ---- the API server ---- */

static const char *api_answer_bytes(int n)
{
    struct kube_error error;

    served = TEXT("%-*s", n, "{\"kind\":\"Pod\"}");
    return kube_get(kube, &RESOURCE_POD, "a", "b", NULL, &error) ? TEXT("%s", error.message) : NULL;
}

static bool drop_item(void *ctx, cJSON *item)
{
    (void)ctx;
    json_free(item);
    return true;
}

/* Beside `more`, the page has six commas and opening brackets. */
static const char *read_page(int bytes, const char *more)
{
    const uint64_t before = kube_client_counts(kube)->requests[KUBE_LIST];
    struct kube_error error;
    char *version = NULL;

    served = TEXT("%-*s", bytes,
                  TEXT("{\"kind\":\"PodList\",\"metadata\":{\"resourceVersion\":\"1\"},"
                       "\"items\":[0,0%s]}",
                       more));
    ck_assert_int_eq(kube_list(kube, &RESOURCE_POD, "a", NULL, drop_item, NULL, &version, &error),
                     0);
    free(version);
    return kube_client_counts(kube)->requests[KUBE_LIST] - before > 1 ? "smaller pages" : NULL;
}

static const char *page_bytes(int n)
{
    return read_page(n, "");
}

static const char *page_values(int n)
{
    return read_page(0, repeat(",0", n - 6));
}

static const char *api_burst(int n)
{
    script.mono_ms += 60000;
    for (int i = 0; i < n; i++)
        api_answer_bytes(0);
    return script.slept_ms > 0 ? TEXT("waited %d ms", (int)script.slept_ms) : NULL;
}

/* Send `count` equal Events, the last one after a pause. Returns how many reached the server. */
static int send_events(int count, const char *message, int pause_ms)
{
    static const struct event_object canary = {
        "v1", "Canary", "a", "web", "u", "1", NULL, NULL, NULL, false};
    static struct script_step steps[30];
    struct kube_client *client;
    struct events *events;

    for (int i = 0; i < COUNT(steps); i++)
        steps[i] = (struct script_step){.status = 200, .body = "{}"};
    script_init(&script, steps, COUNT(steps));
    client = kube_client_new(config, &script.client, &script.clock, NULL);
    events = events_new(client, NULL);
    for (int i = 1; i <= count; i++) {
        script.clock.sleep_ms(script.clock.self, i == count ? pause_ms : 0);
        ck_assert_int_eq(events_record(events, &canary, false, message), 0);
        ck_assert_int_eq(events_flush(events), 0);
    }
    events_free(events);
    kube_client_free(client);
    return (int)script.next;
}

static const char *event_bytes(int n)
{
    send_events(1, repeat("x", n), 0);
    return strstr(script.log, repeat("x", n)) ? NULL : script.log;
}

static const char *events_at_once(int n)
{
    return send_events(n, "x", 299000) == n ? NULL : "dropped";
}

static const char *events_in_five_minutes(int n)
{
    const int sent = send_events(n, "x", 300000);

    return sent == n ? NULL : TEXT("sent %d", sent);
}

static const char *run_plugin(char *command, const struct clock *clock)
{
    char *argv[] = {TEXT("sh"), TEXT("-c"), command, NULL}, *envp[] = {NULL}, error[300];
    const struct exec_plugin plugin = {
        .api_version = "v", .command = "/bin/sh", .argv = argv, .envp = envp};
    struct exec_credential credential;

    if (exec_plugin_run(&plugin, clock, &credential, error, sizeof error) != 0)
        return TEXT("%s", error);
    exec_credential_release(&credential);
    return NULL;
}

static const char *plugin_bytes(int n)
{
    return run_plugin(TEXT("printf %%%ds '{\"kind\":\"ExecCredential\",\"apiVersion\":\"v\","
                           "\"status\":{\"token\":\"t\"}}'",
                           n),
                      clock_real());
}

/* ---- metric servers, webhooks, and our own servers ---- */

static const char *query_metric(int bytes, const char *more)
{
    const struct metric_provider_spec spec = {.type = "prometheus", .address = url};
    struct metric_answer answer;
    const char *why;

    served = TEXT("%-*s", bytes,
                  TEXT("{\"data\":{\"result\":[{\"value\":[1,\"1\"]}]},\"more\":[0%s]}", more));
    metric_provider_query(metric_provider_new(arena, &spec, &why), curl, &script.clock, "up", arena,
                          &answer);
    return answer.outcome == ANSWER_VALUE ? NULL : answer.text;
}

static const char *metric_answer_bytes(int n)
{
    return query_metric(n, "");
}

static const char *hook_redirects(int n)
{
    struct hook_answer answer;

    hook_perform(&(struct hook_call){.url = TEXT("%s/%d", url, n), .body = ""}, curl, &script.clock,
                 arena, &answer);
    return answer.ok ? NULL : answer.text;
}

static int perform_as_refusal(void *self, const struct http_request *req, struct http_response *ret)
{
    const int code = curl->perform(self, req, ret);

    ret->status = 403;
    return code;
}

static const char *hook_answer_bytes(int n)
{
    const struct http_client refusing = {curl->self, perform_as_refusal, NULL};
    struct hook_answer answer;

    served = repeat("x", n);
    hook_perform(&(struct hook_call){.url = url, .body = ""}, &refusing, &script.clock, arena,
                 &answer);
    return strcmp(answer.text, served) == 0 ? NULL : answer.text;
}

static const char *hook_retry_after_s(int n)
{
    const int seconds = (int)(hook_pause_ms(0, 429, TEXT("%d", n), 0) / 1000);

    return seconds == n ? NULL : TEXT("after %d s", seconds);
}

static const char *request_bytes(int n)
{
    const struct http_request req = {
        .method = "POST", .url = url, .body = TEXT("%*s", n, ""), .body_len = (size_t)n};
    struct http_response response;
    int status;

    ck_assert_int_eq(curl->perform(curl->self, &req, &response), 0);
    status = response.status;
    http_response_release(&response);
    return status == 200 ? NULL : TEXT("%d", status);
}

/* ---- files ---- */

static struct documents documents;

static const char *parse(const char *yaml)
{
    const int rc = node_parse_all(arena, &diags, "", yaml, strlen(yaml), NULL, &documents);

    return rc == 0 ? NULL : diags.items[0].what;
}

static const char *file_bytes(int n)
{
    char path[] = "/tmp/coalmine-limits-XXXXXX";
    const int fd = mkstemp(path);
    const char *bytes;
    size_t len;
    int rc;

    ck_assert_int_eq(ftruncate(fd, n), 0);
    rc = file_read(arena, path, 0, &bytes, &len);
    close(fd);
    unlink(path);
    return rc == 0 ? NULL : file_problem(rc);
}

static const char *stream_bytes(int n)
{
    struct check *check = check_new(&(struct check_options){0});
    FILE *zeros = tmpfile();
    const char *what;

    ck_assert_ptr_nonnull(zeros);
    ck_assert_int_eq(ftruncate(fileno(zeros), n), 0);
    ck_assert_int_eq(check_add_stream(check, "-", zeros), 0);
    ck_assert(!check_was_empty(check));
    check_finish(check);
    what = TEXT("%s", check_findings(check)->items[0].what);
    check_free(check);
    fclose(zeros);
    return strstr(what, "MiB") ? what : NULL; /* the parser refuses the zeros in other words */
}

/* A list that has a list of 999 numbers 999 times makes 999,001 values. */
static const char *yaml_values(int n)
{
    return parse(TEXT("[&a [%s], %s%s]", repeat("0, ", 999), repeat("*a, ", 998),
                      repeat("0, ", n - 999001)));
}

static const char *yaml_levels(int n)
{
    return parse(TEXT("%s%s", repeat("[", n), repeat("]", n)));
}

static const char *yaml_levels_by_alias(int n)
{
    return parse(TEXT("[&a %s%s, [*a]]", repeat("[", n - 2), repeat("]", n - 2)));
}

static const char *yaml_string_bytes(int n)
{
    return parse(repeat("x", n));
}

static const char *trace_samples(int n)
{
    const char *text = TEXT("1x%d", n - 1);
    struct series_values values;
    struct series_error error;

    return series_parse(arena, text, strlen(text), TABLE_NO_UNIT, &values, &error) ? error.what
                                                                                   : NULL;
}

/* ---- Canaries ---- */

/* It has six values, and two names of one letter. The operator also counts the three outer names.
 */
static const struct node *large_canary(int bytes)
{
    ck_assert_ptr_null(
        parse(TEXT("{metadata: {labels: {a: ''}, ownerReferences: ['']}, spec: {b: %s}}",
                   repeat("x", bytes - 6 * 32 - 2))));
    return documents.items[0].root;
}

static const char *canary_bytes(int n)
{
    cJSON *canary = node_to_json(large_canary(n - (int)strlen("labelsownerReferencesspec")));
    const char *why;

    canary_cut_down(canary);
    why = canary_too_large(canary);
    json_free(canary);
    return why;
}

static const char *canary_bytes_in_a_file(int n)
{
    return canary_document_is_too_large(large_canary(n)) ? "too large" : NULL;
}

static const char *read_canary(const char *annotations, const char *metrics)
{
    const struct canary_options options = {.deviations = PROFILE_DEFAULT};
    struct canary canary;

    ck_assert_ptr_null(parse(TEXT(
        "{apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: web, annotations: {%s}},\n"
        " spec: {targetRef: {apiVersion: apps/v1, kind: Deployment, name: web}, service: {port: 80},\n"
        "  analysis: {interval: 1m, threshold: 1, iterations: 2,\n"
        "   metrics: [%s {name: request-success-rate, thresholdRange: {min: 99}}]}}}",
        annotations, metrics)));
    if (canary_read(arena, &diags, &documents.items[0], &options, &canary) == 0)
        return NULL;
    return canary_first_mistake(arena, &diags);
}

static const char *annotation_bytes(int n)
{
    return read_canary(TEXT("coalmine.dev/watch: '%-*s'", n, "10m"), "");
}

static const char *metrics_of_series(int n)
{
    return read_canary("coalmine.dev/series: http_requests_total",
                       repeat("{name: request-success-rate, threshold: 99},", n - 1));
}

static const char *place_of_a_tested_metric(int n)
{
    return read_canary("coalmine.dev/judge.request-success-rate: threshold gather=100",
                       repeat("{name: request-duration, threshold: 500},", n - 1));
}

/* ---- queries ---- */

static const char *render(const char *text)
{
    struct template_error error;
    const struct template *parsed = template_parse(arena, text, strlen(text), &error);
    struct strbuf out = STRBUF_INIT;
    const bool ok =
        parsed && template_render(parsed, &(struct metric_model){0}, arena, &out, &error) == 0;

    strbuf_release(&out);
    return ok ? NULL : error.what;
}

static const char *template_bytes(int n)
{
    return render(repeat("x", n));
}

static const char *template_levels(int n)
{
    return render(TEXT("{{ %s1%s }}", repeat("(", n), repeat(")", n)));
}

static const char *template_fields(int n)
{
    return render(TEXT("{{ if 0 }}{{ $%s }}{{ end }}", repeat(".a", n)));
}

static const char *rendered_bytes(int n)
{
    return render(
        TEXT("{{ range %d }}%s{{ end }}%s", n / KIB, repeat("x", KIB), repeat("x", n % KIB)));
}

static const char *built_text_bytes(int n)
{
    return render(TEXT("{{ $a := `%s` }}{{ $b := print%s `%s` }}", repeat("x", n / 8),
                       repeat(" $a", 8), repeat("x", n % 8)));
}

/* The range itself takes four steps. */
static const char *template_steps(int n)
{
    return render(TEXT("{{ range %d }}{{ end }}", n - 4));
}

static const char *compile(const char *re2)
{
    const char *why = NULL;

    pattern_free(pattern_compile(re2, &why));
    return why;
}

static const char *pattern_bytes(int n)
{
    return compile(repeat("x", n));
}

/* Each copy of a letter adds two steps. */
static const char *pattern_copies(int n)
{
    return compile(repeat("x{2}", n));
}

/* ---- ticks ---- */

static const char *store_alike_ticks(int n, struct waiting waiting)
{
    static const struct spec spec;
    const struct rollout rollout = {.release.waiting = waiting};
    struct release *release = release_new(0);
    int stored;

    release_begin(release, &rollout);
    for (int i = 0; i <= n; i++) /* a tick is merged when the next one begins */
        release_add_tick_merging(release, &spec, TICK_ANALYSIS, i, &rollout);
    stored = (int)release->tick_count - 1;
    release_free(release);
    return stored == n ? NULL : TEXT("stored %d", stored);
}

static const char *ticks_at_a_gate(int n)
{
    return store_alike_ticks(n, (struct waiting){.what = FOR_GATE});
}

static const char *ticks_before_a_deadline(int n)
{
    return store_alike_ticks(n, (struct waiting){.what = FOR_CANARY});
}

static const char *ticks_after_a_deadline(int n)
{
    return store_alike_ticks(n, (struct waiting){.what = FOR_CANARY, .alerted = true});
}

static struct opworld w;

static void install(const char *metrics)
{
    opworld_init(&w, 1);
    opworld_install(&w, "kubernetes", "    iterations: 1\n");
    opworld_patch(&w, "/apis/flagger.app/v1beta1/namespaces/test/canaries/podinfo",
                  TEXT("{\"spec\":{\"analysis\":{\"metrics\":[%s]}}}", metrics));
}

/* Release a version, and end the world. Returns NULL if it is promoted, or else the log. */
static const char *release_version(void)
{
    const char *log;

    opworld_run_for(&w, 30000);
    opworld_set_image(&w, "podinfo", "podinfo:2");
    opworld_run_for(&w, 90000);
    log = opworld_said(&w, "Promotion completed") ? NULL : TEXT("%s", strbuf_str(&w.log));
    opworld_release(&w);
    return log;
}

static unsigned other_ticks;
static bool has_started;

/* Deploy while the scheduler counts other ticks that wait. Real ones would take seconds. */
static void deploy_among_other_ticks(struct opworld *world)
{
    struct controller *o = world->op;

    o->loop->queue.running_count += other_ticks;
    o->waiting += other_ticks;
    opworld_set_image(world, "podinfo", "podinfo:2");
    cond_notify(world->tasks, &world->moved);
    task_sleep(world->tasks, 30000);
    has_started = opworld_said(world, "New revision detected");
    o->loop->queue.running_count -= other_ticks;
    o->waiting -= other_ticks;
    cond_notify(world->tasks, &o->wake);
}

static const char *ticks_under_way(int n)
{
    install("");
    other_ticks = (unsigned)n - 1;
    w.later = deploy_among_other_ticks;
    w.later_ms = 35000;
    opworld_run_for(&w, 90000);
    ck_assert(opworld_said(&w, "New revision detected"));
    opworld_release(&w);
    return has_started ? NULL : "waited";
}

static const char *queries_of_256_kib(int n)
{
    const char *metric =
        TEXT(",{\"name\":\"m\",\"threshold\":100,\"query\":\"{{ range 256 }}%s{{ end }}\"}",
             repeat("1", KIB));

    install(repeat(metric, n) + 1);
    return release_version();
}

/* ---- the tests ---- */

static const struct limit {
    const char *(*refusal_of)(int n);
    int value;
    const char *beyond;
} limits[] = {
    {ticks_under_way, 2048, "waited"},
    {ticks_at_a_gate, 32, "stored 32"},
    {ticks_before_a_deadline, 256, "stored 256"},
    {ticks_after_a_deadline, 32, "stored 32"},
    {queries_of_256_kib, 4 * MIB / (256 * KIB), "too large together"},
    {api_burst, 250, "waited 10 ms"},
    {api_answer_bytes, 32 * MIB, "answer is too large"},
    {page_bytes, 4 * MIB, "smaller pages"},
    {page_values, 200000, "smaller pages"},
    {canary_bytes, 256 * KIB, "larger than 256 KiB"},
    {canary_bytes_in_a_file, 256 * KIB, "too large"},
    {metric_answer_bytes, 4 * MIB, "larger than 4 MiB"},
    {hook_answer_bytes, 64 * KIB, "[cut at 64 KiB]"},
    {hook_retry_after_s, 600, "after 600 s"},
    {hook_redirects, 10, "redirects"},
    {event_bytes, 1024, "[cut; the log has it all]"},
    {events_at_once, 25, "dropped"},
    {events_in_five_minutes, 26, "sent 26"},
    {annotation_bytes, 4096, "longer than 4096 bytes"},
    {metrics_of_series, 12, "more than 12 metrics"},
    {place_of_a_tested_metric, 8, "8"},
    {template_bytes, 64 * KIB, "longer than 64 KiB"},
    {template_levels, 24, "nested too deeply"},
    {template_fields, 24, "nested too deeply"},
    {rendered_bytes, 256 * KIB, "does too much"},
    {built_text_bytes, 256 * KIB, "does too much"},
    {template_steps, 100000, "does too much"},
    {pattern_bytes, 256 * KIB, "longer than 256 KiB"},
    {pattern_copies, 4000 / 2, "too large"},
    {plugin_bytes, MIB, "wrote more than 1 MiB"},
    {request_bytes, 4 * MIB, "413"},
    {file_bytes, 128 * MIB, "larger than 128 MiB"},
    {stream_bytes, 128 * MIB, "more than 128 MiB"},
    {yaml_values, 1000000, "more than 1000000 values"},
    {yaml_levels, 64, "deeper than 64 levels"},
    {yaml_levels_by_alias, 64, "deeper than 64 levels"},
    {yaml_string_bytes, MIB, "longer than 1048576"},
    {trace_samples, 1000000, "samples"},
};

static void expect_refusal(const char *why, const char *words)
{
    ck_assert_msg(why && strstr(why, words), "expected '%s', got: %.300s", words,
                  why ? why : "no refusal");
}

START_TEST(a_limit_allows_its_value_and_no_more)
{
    const struct limit *l = &limits[_i];
    const char *why = l->refusal_of(l->value);

    ck_assert_msg(why == NULL, "%d is refused: %.300s", l->value, why);
    expect_refusal(l->refusal_of(l->value + 1), l->beyond);
}
END_TEST

/* Memory has no exact edge, because it depends on the size of a pointer. */
START_TEST(parsing_and_rendering_have_limited_memory)
{
    const char *copies = "{{ $b := print $a }}{{ end }}", *text = repeat("x", 32 * KIB);

    ck_assert_ptr_null(query_metric(0, repeat(",0", 200000)));
    expect_refusal(query_metric(0, repeat(",0", 2000000)), "too large to read");
    ck_assert_ptr_null(render(TEXT("{{ $a := `%s` }}{{ range 96 }}%s", text, copies)));
    expect_refusal(render(TEXT("{{ $a := `%s` }}{{ range 160 }}%s", text, copies)),
                   "does too much");
}
END_TEST

/* Reading so many rows takes seconds, so test_read_spreadsheet tries the edge of a small limit. */
START_TEST(a_table_is_refused_after_ten_million_rows)
{
    static const char *const keys[] = {"key", NULL}, *const values[] = {"value", NULL};
    const struct table_form form = {.keys = keys, .values = values, .expected = "key,value"};
    const char *text = TEXT("key,value\n%s", repeat(repeat("1\n", 1000), 10001));
    struct table_error error;
    struct table table;

    ck_assert_int_ne(table_read(&table, arena, &form, text, strlen(text), &error), 0);
    ck_assert_str_eq(error.what, "more than 10000000 rows");
    ck_assert_uint_eq(error.line, 1 + 10000001);
}
END_TEST

START_TEST(only_flaggers_profile_releases_a_canary_above_256_kib)
{
    install(TEXT("{\"name\":\"m\",\"threshold\":100,\"query\":\"1\","
                 "\"templateVariables\":{\"a\":\"%s\"}}",
                 repeat("x", 256 * KIB)));
    w.options.deviations = _i ? PROFILE_FLAGGER_1_44 : PROFILE_DEFAULT;
    if (_i)
        ck_assert_pstr_eq(release_version(), NULL);
    else
        expect_refusal(release_version(), "larger than 256 KiB");
}
END_TEST

START_TEST(a_credential_plugin_gets_a_minute)
{
    ck_assert_ptr_nonnull(run_plugin(TEXT("exec sleep 100"), &script.clock));
    ck_assert_int_eq(script.slept_ms / 1000, 60);
}
END_TEST

START_TEST(a_template_cannot_call_itself_for_ever)
{
    expect_refusal(render("{{ define `a` }}{{ template `a` }}{{ end }}{{ template `a` }}"),
                   "nested too deeply");
}
END_TEST

static const struct test tests[] = {
    GROUP("limits", .setup = setup, .teardown = teardown),
    TEST_EACH(a_limit_allows_its_value_and_no_more, limits),
    TEST(parsing_and_rendering_have_limited_memory),
    TEST(a_table_is_refused_after_ten_million_rows),
    TEST_TIMES(only_flaggers_profile_releases_a_canary_above_256_kib, 2),
    TEST(a_credential_plugin_gets_a_minute),
    TEST(a_template_cannot_call_itself_for_ever),
};

int main(void)
{
    return suite_run("limits", tests, COUNT(tests));
}
