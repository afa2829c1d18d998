/* {{ pods }} and {{ hash }}; which versions a query selects in place; what the operator does then.
 */
#include <string.h>

#include "adapters/metrics/queries/builtin.h"
#include "adapters/metrics/template/model.h"
#include "adapters/base/json_build.h"
#include "adapters/metrics/queries/query_in_place.h"
#include "adapters/yaml/node.h"
#include "tests/support/opworld.h"
#include "tests/support/suite.h"

static struct arena *arena;
static struct opworld w;

static void begin(void)
{
    arena = arena_new(0);
}

static void end(void)
{
    arena_free(arena);
}

/* ---- the words ---- */

/* The pod's name is cut as Kubernetes cuts it. */
static bool matches_pod(const struct metric_model *model, const char *owner, const char *hash)
{
    const char *why = "", *pattern = metric_render(arena, "{{ pods }}", model, &why);

    ck_assert_msg(pattern != NULL, "%s", why);
    return promql_lets_through(
        &(struct promql_matcher){"pod", "=~", pattern, NULL},
        arena_printf(arena, "%.58sx2k4j", arena_printf(arena, "%s-%s", owner, hash)));
}

START_TEST(pods_tell_a_target_from_its_copy_at_any_length_of_name)
{
    for (int len = 1; len <= 56; len++) {
        for (int per_node = 0; per_node < 2; per_node++) {
            const char *name = arena_printf(arena, "%0*d", len, 0),
                       *hash = per_node ? "" : "7d9f8b6c5d-";
            const struct spec spec = {.target_name = name, .runs_per_node = per_node};
            const struct metric_model canary =
                metric_model_of(arena, &spec, &(struct metric_spec){0});
            const struct metric_model primary = metric_model_of_side(arena, &canary, true);
            const char *copy = arena_printf(arena, "%s-primary", name);

            ck_assert_msg(matches_pod(&canary, name, hash) && !matches_pod(&canary, copy, hash),
                          "%d", len);
            ck_assert_msg(matches_pod(&primary, copy, hash) && !matches_pod(&primary, name, hash),
                          "%d", len);
        }
    }
}
END_TEST

START_TEST(pods_in_place_are_those_of_one_hash)
{
    const struct metric_model model = {.target = "web", .pods = {PODS_OF_HASH, "7d9f8b6c5"}};
    const char *why = "";

    ck_assert(matches_pod(&model, "web", "7d9f8b6c5-"));
    ck_assert(!matches_pod(&model, "web", "7d9f8b6c5d-"));
    ck_assert_pstr_eq(metric_render(arena, "{{ hash }}", &model, &why), "7d9f8b6c5");
    ck_assert_str_eq(metric_model_of_side(arena, &model, true).target, "web");
}
END_TEST

static const struct {
    struct metric_pods pods;
    const char *text, *why;
} lacking[] = {
    {{PODS_OF_HASH, NULL}, "{{ pods }}", "is not known"},
    {{PODS_OF_HASH, ""}, "{{ hash }}", "is not known"},
    {{PODS_OF_DEPLOYMENT, NULL}, "{{ hash }}", "only a release in place"},
    {{PODS_OF_NOBODY, NULL}, "{{ pods }}", "only a Deployment or a DaemonSet"},
};

START_TEST(a_word_without_a_value_gives_no_query)
{
    const struct metric_model model = {.target = "web", .pods = lacking[_i].pods};
    const char *why = "";

    ck_assert_ptr_null(metric_render(arena, lacking[_i].text, &model, &why));
    ck_assert_msg(strstr(why, lacking[_i].why) != NULL, "%s", why);
}
END_TEST

static const char *const families[] = {"kubernetes", "linkerd"};

START_TEST(built_in_queries_in_place_select_by_hash)
{
    const struct spec spec = {
        .target_name = "web", .metrics_provider = families[_i], .in_place = true};
    const struct metric_model model = metric_model_of(arena, &spec, &(struct metric_spec){0});

    for (enum builtin_part part = BUILTIN_RATE; part <= BUILTIN_SUCCEEDED; part++) {
        const char *query = "", *why = "";

        ck_assert_int_eq(
            builtin_render_part(builtin_of(&spec), part, true, &model, arena, &query, &why), 0);
        ck_assert_msg(strstr(query, "=~\"web-HASH-") && !strstr(query, "primary"), "%s", query);
    }
}
END_TEST

/* ---- which versions ---- */

/* clang-format off */
static const struct {
    enum query_versions versions;
    const char *text;
} selections[] = {
    {QUERY_OF_CANARY, "a{app='web', pod=~'{{ pods }}'}"},
    {QUERY_OF_CANARY, "a{pod_template_hash='{{ hash }}'}"},
    {QUERY_OF_CANARY, "a{instance=~'{{ target }}-{{ hash }}-.*'}"},
    {QUERY_OF_CANARY, "a{service='{{ service }}-canary'}"},
    {QUERY_OF_CANARY, "a{app='web'} * on(pod) kube_pod_labels{label_pod_template_hash='{{ hash }}'}"},
    {QUERY_OF_CANARY, "sum(a{pod=~'{{ pods }}'}) / sum(a{app='web', pod!~'{{ pods }}'})"},
    {QUERY_OF_CANARY, "avg:errors{kube_replica_set:{{ target }}-{{ hash }}}"},
    {QUERY_OF_BOTH, "a{pod=~'{{ target }}-[0-9a-zA-Z]+(-[0-9a-zA-Z]+)'}"},
    {QUERY_OF_BOTH, "a{pod=~'{{ target }}-.*', pod!~'.*primary.*', image!=''}"},
    {QUERY_OF_BOTH, "a{pod=~'{{ pods }}|web-.*'}"},
    {QUERY_OF_BOTH, "a{destination_workload='{{ target }}'} or vector(0)"},
    {QUERY_OF_BOTH, "a{job='prod/web'}"},
    {QUERY_OF_BOTH, "a{service=~'{{ service }}(-canary)?'}"},
    {QUERY_OF_BOTH, "a{app_kubernetes_io_name='store'}"},
    {QUERY_OF_BOTH, "a{version='v1'}"},
    {QUERY_OF_BOTH, "http_requests_total{namespace='{{ namespace }}', code='500'}"},
    {QUERY_OF_BOTH, "avg:errors{kube_deployment:{{ target }}}"},
    {QUERY_OF_PRIMARY, "a{pod!~'{{ pods }}'}"},
    {QUERY_OF_UNKNOWN, "a{pod='{{ pods }}'}"},
    {QUERY_OF_UNKNOWN, "sum(a{pod=~'{{ pods }}'}) / sum(a{app='web'})"},
    {QUERY_OF_UNKNOWN, "a{pod=~'{{ pods }}'} / on(path) b{app='web'}"},
    {QUERY_OF_UNKNOWN, "a{app='web', build='17'}"},
    {QUERY_OF_UNKNOWN, "a{app='web', track='canary'}"},
    {QUERY_OF_UNKNOWN, "http_requests_total{app='web-db'}"},
    {QUERY_OF_UNKNOWN, "pg_up{namespace='{{ namespace }}'}"},
    {QUERY_OF_UNKNOWN, "vector(1)"},
    {QUERY_OF_UNKNOWN, "a{app='{{ variables.missing }}'}"},
    {QUERY_OF_UNKNOWN, "avg:errors{service:{{ target }},version:2}"},
};
/* clang-format on */

START_TEST(a_query_selects_these_versions)
{
    cJSON *labels = build_object("app.kubernetes.io/name", build_str("store"), "version",
                                 build_str("v1"), NULL);
    const struct in_place_query q = {selections[_i].text,
                                     strncmp(selections[_i].text, "avg:", 4) != 0,
                                     {.name_space = "prod", .target = "web", .service = "front"},
                                     node_from_json(arena, arena, labels)};
    const enum query_versions got = query_in_place(arena, &q);

    json_free(labels);
    ck_assert_msg(got == selections[_i].versions, "%s: %d", q.text, (int)got);
}
END_TEST

/* ---- the operator ---- */

#define OWN "sum(orders{pod=~'{{ pods }}'})"
#define MIXED "sum(orders{app='{{ target }}'})"
#define BOUND "thresholdRange: {min: 1}, interval: 10s"
#define BY_TEMPLATE "name: orders, templateRef: {name: orders}"

static void begin_world(void)
{
    begin();
    opworld_init(&w, 11);
}

static void end_world(void)
{
    opworld_release(&w);
    end();
}

static const char *phase(void)
{
    return opworld_status(&w, "podinfo", "phase");
}

static void set_template(const char *query)
{
    opworld_apply(&w,
                  arena_printf(arena,
                               "apiVersion: flagger.app/v1beta1\n"
                               "kind: MetricTemplate\n"
                               "metadata: {name: orders, namespace: test}\n"
                               "spec:\n"
                               "  provider: {type: prometheus, address: \"http://prometheus\"}\n"
                               "  query: \"%s\"\n",
                               query));
}

static void install(const char *annotations, const char *metric)
{
    opworld_apply(&w, opworld_podinfo);
    set_template(OWN);
    opworld_apply(
        &w, arena_printf(arena,
                         "apiVersion: flagger.app/v1beta1\n"
                         "kind: Canary\n"
                         "metadata:\n"
                         "  name: podinfo\n"
                         "  namespace: test\n"
                         "  annotations: {coalmine.dev/in-place: 'true', %s}\n"
                         "spec:\n"
                         "  provider: kubernetes\n"
                         "  targetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}\n"
                         "  service: {port: 80}\n"
                         "  analysis:\n"
                         "    interval: 10s\n"
                         "    threshold: 2\n"
                         "    stepWeights: [10, 20, 30, 40, 50]\n"
                         "    metrics: [{%s, " BOUND "}]\n",
                         annotations, metric));
    opworld_run_for(&w, 60000);
}

static void release(const char *image, int64_t ms)
{
    strbuf_clear(&w.queries);
    opworld_set_image(&w, "podinfo", image);
    opworld_run_for(&w, ms);
}

/* How the names of the stable pods begin. */
static const char *stable_pods(void)
{
    const cJSON *deployment = simkube_get(w.k, "apps", "deployments", "test", "podinfo");
    const char *hash =
        json_str(json_at(deployment, "metadata", "annotations", NULL), "coalmine.dev/stable");

    ck_assert_ptr_nonnull(hash);
    return arena_printf(arena, "podinfo-%s-", hash);
}

static bool asked(const char *text)
{
    return strstr(strbuf_str(&w.queries), text) != NULL;
}

static const char *second_pods;

static void push_again(struct opworld *world)
{
    second_pods = stable_pods();
    strbuf_clear(&world->queries);
    opworld_set_image(world, "podinfo", "podinfo:3");
}

START_TEST(each_release_of_one_process_asks_about_its_own_pods)
{
    install("", "name: request-success-rate");
    w.later = push_again;
    w.later_ms = 200000;
    release("podinfo:2", 400000);
    ck_assert_str_eq(phase(), "Succeeded");
    ck_assert(asked(stable_pods()));
    ck_assert(!asked(second_pods));
}
END_TEST

START_TEST(a_judge_compares_the_pods_of_two_hashes)
{
    const char *old_pods;

    install("coalmine.dev/judge.request-success-rate: anytime", "name: request-success-rate");
    old_pods = stable_pods();
    w.counts[0][0] = 1000;
    release("podinfo:2", 300000);
    ck_assert_str_ne(old_pods, stable_pods());
    ck_assert(asked(old_pods) && asked(stable_pods()) && !asked("primary"));
}
END_TEST

static const struct {
    const char *annotations, *metric, *event;
} mixed[] = {
    {"", "name: orders, query: \"" MIXED "\"", "the query of metric orders selects both versions"},
    {"coalmine.dev/judge.orders: consecutive k=2 min-samples=9, "
     "coalmine.dev/judge-requests.orders: \"" MIXED "\"",
     BY_TEMPLATE, "judge-requests of metric orders selects both versions"},
};

START_TEST(a_canary_with_a_mixed_query_is_refused)
{
    install(mixed[_i].annotations, mixed[_i].metric);
    ck_assert(opworld_events_hold(&w, mixed[_i].event));
    ck_assert_str_ne(phase(), "Initialized");
}
END_TEST

START_TEST(a_push_waits_until_its_template_tells_the_versions_apart)
{
    install("", BY_TEMPLATE);
    set_template(MIXED);
    release("podinfo:2", 300000);
    ck_assert_str_eq(phase(), "Initialized");
    ck_assert(opworld_events_hold(
        &w, "metric template orders.test: the query of metric orders selects both"));
    set_template(OWN);
    opworld_run_for(&w, 300000);
    ck_assert_str_eq(phase(), "Succeeded");
}
END_TEST

START_TEST(a_template_that_is_edited_under_way_passes_no_check)
{
    install("", BY_TEMPLATE);
    release("podinfo:2", 30000);
    ck_assert_str_eq(phase(), "Progressing");
    set_template(MIXED);
    opworld_run_for(&w, 1800000);
    ck_assert_str_eq(phase(), "Failed");
    ck_assert(opworld_events_hold(&w, "selects both versions"));
    ck_assert(!asked("app%3D"));
}
END_TEST

START_TEST(an_unclear_query_decides_after_a_warning)
{
    install("", "name: database, query: min(pg_up)");
    release("podinfo:2", 300000);
    ck_assert_str_eq(phase(), "Succeeded");
    ck_assert(opworld_events_hold(&w, "metric database may select both versions"));
}
END_TEST

START_TEST(a_query_that_decides_nothing_may_select_both)
{
    install("coalmine.dev/observe-only: orders", mixed[0].metric);
    release("podinfo:2", 300000);
    ck_assert_str_eq(phase(), "Succeeded");
    ck_assert(asked("app%3D") && !opworld_events_hold(&w, "both versions"));
}
END_TEST

START_TEST(a_query_that_does_not_fit_in_memory_has_a_reason)
{
    struct arena *small = arena_new_small(1024);
    const char *text = arena_printf(arena, "%9000s", "up"), *why = NULL;

    ck_assert_ptr_null(metric_render(small, text, &(struct metric_model){0}, &why));
    ck_assert_pstr_eq(why, "out of memory");
    arena_free(small);
}
END_TEST

static const struct test tests[] = {
    GROUP("queries", .setup = begin, .teardown = end),
    TEST(pods_tell_a_target_from_its_copy_at_any_length_of_name),
    TEST(pods_in_place_are_those_of_one_hash),
    TEST_EACH(a_word_without_a_value_gives_no_query, lacking),
    TEST_EACH(built_in_queries_in_place_select_by_hash, families),
    TEST_EACH(a_query_selects_these_versions, selections),
    TEST(a_query_that_does_not_fit_in_memory_has_a_reason),
    GROUP("operator", .setup = begin_world, .teardown = end_world),
    TEST(each_release_of_one_process_asks_about_its_own_pods),
    TEST(a_judge_compares_the_pods_of_two_hashes),
    TEST_EACH(a_canary_with_a_mixed_query_is_refused, mixed),
    TEST(a_push_waits_until_its_template_tells_the_versions_apart),
    TEST(a_template_that_is_edited_under_way_passes_no_check),
    TEST(an_unclear_query_decides_after_a_warning),
    TEST(a_query_that_decides_nothing_may_select_both),
};

int main(void)
{
    return suite_run("queries in place", tests, COUNT(tests));
}
