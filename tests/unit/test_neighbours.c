/*
 * A version's queries select no neighbour. Each provider and mode has the same two versions in two
 * namespaces of a real Prometheus: once alone, and once beside workloads with similar names.
 */
#include <check.h>
#include <math.h>
#include <string.h>
#include <time.h>

#include "adapters/base/json.h"
#include "adapters/base/words.h"
#include "adapters/metrics/queries/builtin.h"
#include "adapters/metrics/promql/exporters.h"
#include "adapters/metrics/template/model.h"
#include "adapters/metrics/promql/promql_tree.h"
#include "tests/support/canary.h"
#include "tests/support/prometheus.h"
#include "tests/support/suite.h"

#define NEW_HASH "6d5f8c7b9d"
#define OLD_HASH "7c9b5d4f86"
#define LONG_NAME "payments-reconciliation-gateway-eu-central-blue" /* 47 characters */
#define SERIES(words) "\"coalmine.dev/series\": \"" words "\""
#define IN_PLACE "\"coalmine.dev/in-place\": \"true\""

static struct arena *arena;

/* ---- the patterns alone ---- */

static const char *pod_of(const char *owner)
{
    return arena_printf(arena, "%.58sx2k4q", arena_printf(arena, "%s-", owner));
}

static bool selects(const char *pattern, const char *pod)
{
    return promql_lets_through(&(struct promql_matcher){"pod", "=~", pattern, NULL}, pod);
}

static void expect_only_own_pods(const struct spec *spec, bool primary)
{
    static const char *const hashes[] = {"5f7cb", "57b67d85", "999b4c98c", NEW_HASH};
    static const char *const words[] = {"migrate",  "mysql",         "rsync",
                                        "29012345", "api-" OLD_HASH, "mysql-" OLD_HASH};
    const char *name = spec->target_name, *copy = arena_printf(arena, "%s-primary", name);
    const char *pattern = metric_pods_pattern(arena, spec, primary);

    ck_assert_ptr_nonnull(pattern);
    for (size_t i = 0; i < COUNT(hashes); i++) {
        const char *hash = spec->runs_per_node ? "" : arena_printf(arena, "-%s", hashes[i]);
        const char *new = pod_of(arena_printf(arena, "%s%s", name, hash));
        const char *old = pod_of(arena_printf(arena, "%s%s", copy, hash));

        ck_assert_msg(selects(pattern, new) == !primary, "%s: %s", pattern, new);
        ck_assert_msg(selects(pattern, old) == primary, "%s: %s", pattern, old);
    }
    for (size_t i = 0; i < COUNT(words); i++) {
        const char *owner = arena_printf(arena, "%s-%s", name, words[i]);

        ck_assert_msg(!selects(pattern, pod_of(owner)), "%s: %s", pattern, owner);
        ck_assert_msg(!selects(pattern, arena_printf(arena, "%s-0", owner)), "%s", pattern);
    }
}

START_TEST(a_pattern_selects_one_version_or_does_not_exist)
{
    const size_t len = (size_t)_i + 1;

    arena = arena_new(0);
    for (int per_node = 0; per_node < 2; per_node++) {
        const struct spec spec = {.target_name = arena_printf(arena, "%0*d", (int)len, 0),
                                  .runs_per_node = per_node};

        for (int primary = 0; primary < 2; primary++) {
            if (len > 56)
                ck_assert_ptr_null(metric_pods_pattern(arena, &spec, primary));
            else
                expect_only_own_pods(&spec, primary);
        }
    }
    arena_free(arena);
}
END_TEST

/* Kubernetes 1.34 gave these names to the pods of NAME and of NAME-primary. */
static const struct {
    int len;
    const char *new, *old;
} real_pods[] = {
    {38, "6d6bb5cf54-8jq94", "primary-666b4df85c-trrqt"},
    {39, "5499bf7d46-d5nln", "primary-64c796ddf72h5qq"},
    {44, "94d5cd8ff-9srzv", "primary-66766b669w"},
    {47, "57b67d854-kc625", "primary-79vsvk5"},
    {48, "56774c8d8sbvp6", "primary-6sv6d2"},
    {49, "6cb6d4c4jm8vj", "primary-4vmqf"},
    {50, "7b64df58tkz4", "primarysgtph"},
    {55, "57rpcr8", "pr6lbd8"},
};

START_TEST(the_patterns_fit_the_pods_of_a_real_cluster)
{
    struct spec spec = {0};

    arena = arena_new(0);
    spec.target_name = arena_printf(arena, "%0*d", real_pods[_i].len, 0);
    for (int primary = 0; primary < 2; primary++) {
        const char *pattern = metric_pods_pattern(arena, &spec, primary);

        ck_assert(selects(pattern, arena_printf(arena, "%s-%s", spec.target_name,
                                                real_pods[_i].new)) == !primary);
        ck_assert(selects(pattern, arena_printf(arena, "%s-%s", spec.target_name,
                                                real_pods[_i].old)) == primary);
    }
    arena_free(arena);
}
END_TEST

/* ---- the queries, on a real Prometheus ---- */

/* In labels, SPACE stands for the namespace, and WHO for each name of a `struct crowd`. */
struct crowd {
    const char *canary, *primary, *others[8];
};

/* clang-format off */
#define OTHER_PODS "web-postgresql-0", "web-migrate-x2k4q", "web-mysql-x2k4q", "web-29012345-x2k4q", "web-api-7d5f8c7b9d-x2k4q", \
                   "web-primary-db-0", "web-primary-rsync-x2k4q"
static const struct crowd
    pods = {"web-" NEW_HASH "-x2k4q", "web-primary-" OLD_HASH "-zq8wn", {OTHER_PODS}},
    pods_in_place = {"web-" NEW_HASH "-x2k4q", "web-" OLD_HASH "-zq8wn", {OTHER_PODS}},
    node_pods = {"web-x2k4q", "web-primary-zq8wn", {OTHER_PODS}},
    cut_pods = {LONG_NAME "-" NEW_HASH "x2k4q", LONG_NAME "-primary-7czq8wn", {LONG_NAME "-search-0", LONG_NAME "-migrate-x2k4q"}},
    workloads = {"web", "web-primary", {"web-api", "api-web", "web-api-primary", "web-primary-db"}},
    services = {"web-canary", "web-primary", {"web-api", "web-api-canary", "web-api-primary", "api-web-canary", "web-canary-db", "web-primary-db"}},
    upstreams = {"web-canaryupstream", "web-primaryupstream", {"web-api-canaryupstream", "web-api-primaryupstream"}},
    routes = {"web_canary", "web_primary", {"web_api_canary", "api_web_canary", "api_web_primary"}},
    backends = {"service=\"web\",canary=\"SPACE-web-canary-80\"", "service=\"web\"",
                {"service=\"api\"", "service=\"web-api\"", "service=\"web-api\",canary=\"SPACE-web-api-canary-80\""}};

#define LIBRARY  LIBRARY_REQUESTS, LIBRARY_DURATION, "status"
#define ENVOY    ENVOY_REQUESTS, ENVOY_DURATION, ENVOY_STATUS
#define ISTIO    ISTIO_REQUESTS, ISTIO_DURATION, ISTIO_STATUS
#define LINKERD  LINKERD_REQUESTS, LINKERD_DURATION, "classification"
#define NGINX    NGINX_REQUESTS, NGINX_DURATION, "status"
#define TRAEFIK  TRAEFIK_REQUESTS, TRAEFIK_DURATION, "code"
#define OF_POD   "kubernetes_namespace=\"SPACE\",kubernetes_pod_name=\"WHO\""
#define OF_ISTIO(reporter) "reporter=\"" reporter "\",destination_workload_namespace=\"SPACE\",destination_workload="
#define INBOUND  "namespace=\"SPACE\",direction=\"inbound\","
#define PROBES_OF(name) "route_name=\"probe\",deployment=\"" name "\""
#define MONITORED "namespace=\"ingress\",exported_namespace=\"SPACE\",ingress=\"site\","

static const struct setup {
    const char *provider, *kind, *annotations;
    const char *counter, *timer, *status, *labels;
    const struct crowd *crowd;
} setups[] = {
    {"kubernetes",      "Deployment", "", LIBRARY, OF_POD, &pods},
    {"kubernetes",      "Deployment", "", LIBRARY, OF_POD, &cut_pods},
    {"kubernetes",      "DaemonSet",  "", LIBRARY, OF_POD, &node_pods},
    {"kubernetes",      "Deployment", IN_PLACE, LIBRARY, OF_POD, &pods_in_place},
    {"gatewayapi:v1",   "Deployment", "", LIBRARY, OF_POD, &pods},
    {"gatewayapi:v1",   "Deployment", "", LIBRARY, OF_POD, &cut_pods},
    {"gatewayapi:v1",   "Service",    "", LIBRARY, OF_POD, &pods},
    {"appmesh:v1beta2", "Deployment", "", ENVOY, OF_POD, &pods},
    {"appmesh:v1beta2", "DaemonSet",  "", ENVOY, OF_POD, &node_pods},
    {"kubernetes",      "Deployment", SERIES(LIBRARY_REQUESTS), LIBRARY, "namespace=\"SPACE\",pod=\"WHO\"", &pods},
    {"kubernetes",      "Deployment", SERIES(LIBRARY_REQUESTS), LIBRARY, "namespace=\"SPACE\",pod=\"WHO\"", &cut_pods},
    {"kubernetes",      "DaemonSet",  SERIES(LIBRARY_REQUESTS), LIBRARY, "namespace=\"SPACE\",pod=\"WHO\"", &node_pods},
    {"kubernetes",      "Deployment", IN_PLACE "," SERIES(LIBRARY_REQUESTS), LIBRARY, "namespace=\"SPACE\",pod=\"WHO\"", &pods_in_place},
    {"istio",           "Deployment", "", ISTIO, OF_ISTIO("destination") "\"WHO\"", &workloads},
    {"istio",           "Deployment", SERIES("istio"), ISTIO, OF_ISTIO("destination") "\"WHO\"", &workloads},
    {"istio",           "Deployment", SERIES("istio-caller"), ISTIO, OF_ISTIO("source") "\"WHO\"", &workloads},
    {"kubernetes",      "Deployment", IN_PLACE "," SERIES("istio"), ISTIO, OF_ISTIO("destination") "\"web\",pod=\"WHO\"", &pods_in_place},
    {"linkerd",         "Deployment", "", LINKERD, INBOUND "deployment=\"WHO\"", &workloads},
    {"linkerd",         "DaemonSet",  "", LINKERD, INBOUND "daemonset=\"WHO\"", &workloads},
    {"linkerd",         "Deployment", SERIES("linkerd"), LINKERD, INBOUND "deployment=\"WHO\"", &workloads},
    {"kubernetes",      "Deployment", IN_PLACE "," SERIES("linkerd"), LINKERD, INBOUND "deployment=\"web\",pod=\"WHO\"", &pods_in_place},
    {"linkerd",         "Deployment", SERIES("linkerd-root"), LINKERD, INBOUND "deployment=\"WHO\"", &workloads},
    /* Probes are too few to count, also where a judge asks for numbers of requests. */
    {"linkerd",         "Deployment", "", LINKERD, INBOUND "WHO",
     &(const struct crowd){"deployment=\"web\"", "deployment=\"web-primary\"", {PROBES_OF("web"), PROBES_OF("web-primary")}}},
    {"osm",             "Deployment", "", OSM_REQUESTS, OSM_DURATION, "response_code",
     "destination_namespace=\"SPACE\",destination_kind=\"Deployment\",destination_name=\"WHO\"", &workloads},
    {"kuma",            "Deployment", "", ENVOY, "kuma_io_services=\",WHO_SPACE_svc_80,\"", &services},
    {"gloo",            "Deployment", "", ENVOY, "envoy_cluster_name=\"SPACE-WHO-80_SPACE\"", &upstreams},
    {"contour",         "Deployment", "", ENVOY, "envoy_cluster_name=\"SPACE_WHO_80\"", &services},
    {"contour",         "Deployment", SERIES("contour"), ENVOY, "envoy_cluster_name=\"SPACE_WHO_80\"", &services},
    {"traefik",         "Deployment", "", TRAEFIK, "service=\"SPACE-WHO-80@kubernetescrd\"", &services},
    {"traefik",         "Deployment", SERIES("traefik"), TRAEFIK, "service=\"SPACE-WHO-80@kubernetescrd\"", &services},
    {"traefik",         "Deployment", "", TRAEFIK, "service=\"SPACE_web_wrr_1_SPACE_WHO_80@kubernetescrd\"", &services},
    {"traefik",         "Deployment", SERIES("traefik"), TRAEFIK, "service=\"a_web_wrr_1_WHO_80@kubernetescrd\"",
     &(const struct crowd){"SPACE_web-canary", "SPACE_web-primary", {"my-SPACE_web-canary", "SPACE-web_canary", "a_SPACE-web-canary", "a_SPACE-web-primary"}}},
    {"gatewayapi:v1",   "Deployment", SERIES("traefik-gateway"), TRAEFIK, "service=\"SPACE-WHO-http-80@kubernetesgateway\"", &services},
    {"gatewayapi:v1",   "Deployment", SERIES("traefik-gateway"), TRAEFIK,
     "service=\"httproute-SPACE-web-gw-infra-web-ep-web-0-c64af9e9-svc-SPACE-WHO-1@kubernetesgateway\"", &services},
    {"nginx",           "Deployment", "", NGINX, "namespace=\"SPACE\",ingress=\"site\",WHO", &backends},
    {"nginx",           "Deployment", SERIES("nginx"), NGINX, "namespace=\"SPACE\",ingress=\"site\",WHO", &backends},
    /* A PodMonitor renames the namespace, and a ServiceMonitor the backend too. */
    {"nginx",           "Deployment", SERIES("nginx prefix=exported_"), NGINX, MONITORED "WHO", &backends},
    {"nginx",           "Deployment", SERIES("nginx prefix=exported_"), NGINX, MONITORED "service=\"ingress-nginx-controller-metrics\",exported_WHO", &backends},
    {"skipper",         "Deployment", "", SKIPPER_REQUESTS, SKIPPER_DURATION, "le=\"+Inf\",code", "route=\"kube_SPACE__site_canary__example_com____WHO\"", &routes},
    {"apisix",          "Deployment", "", APISIX_REQUESTS, APISIX_DURATION, "code", "type=\"request\",route=\"SPACE_site-WHO_all\"", &services},
    {"knative",         "Deployment", "", ENVOY, "envoy_cluster_name=\"SPACE/WHO\"",
     &(const struct crowd){"site", "web-00001", {"site-api", "api-site"}}},
};
/* clang-format on */

static const char *namespace_of(const struct setup *s, bool is_crowded)
{
    return arena_printf(arena, "%s%d", is_crowded ? "crowded" : "alone", (int)(s - setups));
}

struct traffic {
    int good, bad; /* requests in each scrape */
    int bucket;    /* they take up to 10 to this power, in the series' unit */
};

static void write_traffic(FILE *f, const struct setup *s, const char *ns, const char *who,
                          struct traffic t)
{
    const bool has_words = strcmp(s->counter, LINKERD_REQUESTS) == 0;
    const char *labels =
        text_replaced(arena, text_replaced(arena, s->labels, "WHO", who), "SPACE", ns);
    const long long start = (long long)time(NULL) - 180;

    for (int n = 1; n <= 30; n++) {
        const long long at = start + 15LL * n;
        const int all = n * (t.good + t.bad);

        fprintf(f, "%s{%s,%s=\"%s\"} %d %lld\n", s->counter, labels, s->status,
                has_words ? "success" : "200", n * t.good, at);
        fprintf(f, "%s{%s,%s=\"%s\"} %d %lld\n", s->counter, labels, s->status,
                has_words ? "failure" : "500", n * t.bad, at);
        for (int i = 0, edge = 1; i < 3; i++, edge *= 10)
            fprintf(f, "%s_bucket{%s,le=\"%d\"} %d %lld\n", s->timer, labels, edge,
                    i >= t.bucket ? all : 0, at);
        fprintf(f, "%s_bucket{%s,le=\"+Inf\"} %d %lld\n", s->timer, labels, all, at);
        fprintf(f, "%s_sum{%s} %g %lld\n", s->timer, labels, all * pow(10, t.bucket), at);
        if (!starts_with(s->counter, s->timer))
            fprintf(f, "%s_count{%s} %d %lld\n", s->timer, labels, all, at);
    }
}

static void write_history(FILE *f)
{
    for (const struct setup *s = setups; s < setups + COUNT(setups); s++) {
        arena = arena_new(0);
        for (int is_crowded = 0; is_crowded < 2; is_crowded++) {
            const char *ns = namespace_of(s, is_crowded);

            write_traffic(f, s, ns, s->crowd->canary, (struct traffic){8, 2, 1});
            write_traffic(f, s, ns, s->crowd->primary, (struct traffic){99, 1, 0});
            for (const char *const *who = s->crowd->others; is_crowded && *who; who++)
                write_traffic(f, s, ns, *who,
                              strstr(*who, "probe") ? (struct traffic){3, 0, 2}
                                                    : (struct traffic){900, 100, 2});
        }
        arena_free(arena);
    }
}

static const struct spec *spec_of(const struct setup *s, const char *ns)
{
    const char *text = arena_printf(
        arena,
        "{\"apiVersion\": \"flagger.app/v1beta1\", \"kind\": \"Canary\", \"metadata\": "
        "{\"name\": \"web\", \"namespace\": \"%s\", \"annotations\": {%s}}, \"spec\": "
        "{\"provider\": \"%s\", \"targetRef\": {\"apiVersion\": \"%s\", \"kind\": \"%s\", "
        "\"name\": \"%s\"}, \"ingressRef\": {\"name\": \"site\"}, \"routeRef\": {\"name\": "
        "\"site\"}, \"service\": {\"port\": 80}, \"analysis\": {\"interval\": \"1m\", "
        "\"threshold\": 3, \"stepWeights\": [25, 50], \"metrics\": [{\"name\": "
        "\"request-success-rate\", \"interval\": \"1m\", \"thresholdRange\": {\"min\": 99}}]}}}",
        ns, s->annotations, s->provider, strcmp(s->kind, "Service") == 0 ? "v1" : "apps/v1",
        s->kind, s->crowd == &cut_pods ? LONG_NAME : "web");
    cJSON *object = json_parse(text, strlen(text), NULL);
    const struct canary *canary = canary_of(arena, object);

    json_free(object);
    return &canary->spec;
}

/* Query one part of one side. Returns NaN if the provider has no query for the primary. */
static double value_of(struct http_client *http, const struct setup *s, bool is_crowded,
                       enum builtin_part part, bool primary)
{
    const struct spec *spec = spec_of(s, namespace_of(s, is_crowded));
    struct metric_model model = metric_model_of(arena, spec, &spec->analysis.metrics[0]);
    const char *query = "", *why = "";
    struct metric_answer got;

    ck_assert(spec->in_place == (s->crowd == &pods_in_place));
    model.pods.hash = primary ? OLD_HASH : NEW_HASH;
    if (builtin_render_part(builtin_of(spec), part, primary, &model, arena, &query, &why) != 0) {
        ck_assert_msg(primary && part_is_listed(s->provider, strlen(s->provider), "apisix knative"),
                      "%s", why);
        return (double)NAN;
    }
    metric_provider_query(prometheus_wait(arena, http), http, clock_real(), query, arena, &got);
    ck_assert_msg(got.outcome == ANSWER_VALUE, "%s: %s", query, got.text);
    return got.value;
}

START_TEST(neighbours_change_no_value)
{
    const struct setup *s = &setups[_i];
    struct http_client *http = http_client_curl_new();

    arena = arena_new(0);
    for (int primary = 0; primary < 2; primary++) {
        const double rate = value_of(http, s, false, BUILTIN_RATE, primary);

        if (isnan(rate))
            continue;
        ck_assert_double_eq_tol(rate, primary ? 99 : 80, 0.01);
        for (enum builtin_part part = BUILTIN_RATE; part <= BUILTIN_SUCCEEDED; part++)
            ck_assert_double_eq_tol(value_of(http, s, true, part, primary),
                                    value_of(http, s, false, part, primary), 0.01);
    }
    http_client_curl_free(http);
    arena_free(arena);
}
END_TEST

static void start(void)
{
    prometheus_start(write_history);
}

static const struct test tests[] = {
    GROUP("patterns"),
    TEST_TIMES(a_pattern_selects_one_version_or_does_not_exist, 63),
    TEST_EACH(the_patterns_fit_the_pods_of_a_real_cluster, real_pods),
    GROUP("prometheus", .missing = prometheus_missing, .setup_all = start,
          .teardown_all = prometheus_stop),
    TEST_EACH(neighbours_change_no_value, setups),
};

int main(void)
{
    return suite_run("neighbours", tests, COUNT(tests));
}
