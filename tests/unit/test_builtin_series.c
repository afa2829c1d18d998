/*
 * The built-in queries against a real Prometheus, with series named as the current release of each
 * mesh or ingress names them: of 100 requests 97 succeed, and all take between a quarter and half
 * of a second. Beside them stand the primary's, which all fail. The dashboard that shows both
 * sides is held against the same series.
 */
#include <check.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "adapters/base/json.h"
#include "adapters/metrics/queries/builtin.h"
#include "adapters/metrics/template/model.h"
#include "adapters/yaml/node.h"
#include "tests/support/prometheus.h"
#include "tests/support/suite.h"

enum times { BUCKETS_MS, BUCKETS_S, MEAN_S };

/* clang-format off */
static const struct series {
    const char *what, *provider;
    enum target_kind kind;
    const char *target, *service; /* each case has names of its own */
    const char *counter, *timer;  /* metrics; the timer without _bucket, _sum and _count */
    enum times times;
    const char *canary, *primary; /* labels of all their requests */
    const char *good, *bad;       /* labels of those that succeed, and of those that fail */
} cases[] = {
    {"a sidecar of Istio", "istio", TARGET_DEPLOYMENT, "a", "a", "istio_requests_total", "istio_request_duration_milliseconds", BUCKETS_MS,
     "reporter=\"destination\",destination_workload_namespace=\"prod\",destination_workload=\"a\"",
     "reporter=\"destination\",destination_workload_namespace=\"prod\",destination_workload=\"a-primary\"",
     "response_code=\"200\"", "response_code=\"503\""},
    {"gRPC through Istio", "istio", TARGET_DEPLOYMENT, "b", "b", "istio_requests_total", "istio_request_duration_milliseconds", BUCKETS_MS,
     "reporter=\"destination\",destination_workload_namespace=\"prod\",destination_workload=\"b\",response_code=\"200\"",
     "reporter=\"destination\",destination_workload_namespace=\"prod\",destination_workload=\"b-primary\",response_code=\"200\"",
     "grpc_response_status=\"5\"", "grpc_response_status=\"14\""},
    {"a waypoint of Istio's ambient mode", "istio", TARGET_DEPLOYMENT, "c", "c", "istio_requests_total", "istio_request_duration_milliseconds", BUCKETS_MS,
     "reporter=\"waypoint\",destination_workload_namespace=\"prod\",destination_workload=\"c\"",
     "reporter=\"waypoint\",destination_workload_namespace=\"prod\",destination_workload=\"c-primary\"",
     "response_code=\"200\"", "response_code=\"500\""},
    {"Traefik, with another name of the Service", "traefik", TARGET_DEPLOYMENT, "d", "shop-d", "traefik_service_request_duration_seconds_count", "traefik_service_request_duration_seconds", BUCKETS_S,
     "service=\"prod-shop-d-canary-80@kubernetescrd\"", "service=\"prod-shop-d-primary-80@kubernetescrd\"",
     "code=\"200\"", "code=\"502\""},
    {"Traefik with safeNaming", "traefik", TARGET_DEPLOYMENT, "safe", "safe", "traefik_service_request_duration_seconds_count", "traefik_service_request_duration_seconds", BUCKETS_S,
     "service=\"prod_safe_wrr_1_prod_safe-canary_80@kubernetescrd\"", "service=\"prod_safe_wrr_0_prod_safe-primary_80@kubernetescrd\"",
     "code=\"200\"", "code=\"502\""},
    {"gRPC through Traefik", "traefik", TARGET_DEPLOYMENT, "e", "e", "traefik_service_request_duration_seconds_count", "traefik_service_request_duration_seconds", BUCKETS_S,
     "service=\"prod-e-canary-80@kubernetescrd\"", "service=\"prod-e-primary-80@kubernetescrd\"",
     "code=\"2\"", "code=\"13\""},
    {"Gloo, with another name of the Service", "gloo", TARGET_DEPLOYMENT, "f", "shop-f", "envoy_cluster_upstream_rq", "envoy_cluster_upstream_rq_time", BUCKETS_MS,
     "envoy_cluster_name=\"prod-shop-f-canaryupstream-80_prod\"", "envoy_cluster_name=\"prod-shop-f-primaryupstream-80_prod\"",
     "envoy_response_code=\"200\"", "envoy_response_code=\"503\""},
    {"Gloo with kubeGateway", "gloo", TARGET_DEPLOYMENT, "g", "g", "envoy_cluster_upstream_rq", "envoy_cluster_upstream_rq_time", BUCKETS_MS,
     "envoy_cluster_name=\"kube-upstream_prod-g-canaryupstream-80_prod_prod_g-canary_80\"",
     "envoy_cluster_name=\"kube-upstream_prod-g-primaryupstream-80_prod_prod_g-primary_80\"",
     "envoy_response_code=\"200\"", "envoy_response_code=\"503\""},
    {"Kuma, with another name of the Service", "kuma", TARGET_DEPLOYMENT, "h", "shop-h", "envoy_cluster_upstream_rq", "envoy_cluster_upstream_rq_time", BUCKETS_MS,
     "kuma_io_service=\"headless_prod_svc_80\",kuma_io_services=\",headless_prod_svc_80,shop-h-canary_prod_svc_80,\"",
     "kuma_io_service=\"shop-h-primary_prod_svc_80\",kuma_io_services=\",shop-h-primary_prod_svc_80,\"",
     "envoy_response_code=\"200\"", "envoy_response_code=\"503\""},
    {"Kuma, with outgoing calls", "kuma", TARGET_DEPLOYMENT, "ho", "ho", "envoy_cluster_upstream_rq", "envoy_cluster_upstream_rq_time", BUCKETS_MS,
     "envoy_cluster_name=\"localhost_8080\",kuma_io_services=\",ho-canary_prod_svc_80,\"",
     "envoy_cluster_name=\"localhost_8080\",kuma_io_services=\",ho-primary_prod_svc_80,\"",
     "envoy_response_code=\"200\"", "envoy_response_code=\"503\""},
    {"Kuma, with unified names", "kuma", TARGET_DEPLOYMENT, "hu", "hu", "envoy_cluster_upstream_rq", "envoy_cluster_upstream_rq_time", BUCKETS_MS,
     "envoy_cluster_name=\"self_inbound_dp_http\",kuma_io_services=\",hu-canary_prod_svc_80,\"",
     "envoy_cluster_name=\"self_inbound_dp_http\",kuma_io_services=\",hu-primary_prod_svc_80,\"",
     "envoy_response_code=\"200\"", "envoy_response_code=\"503\""},
    {"APISIX, with another name of the Service", "apisix", TARGET_DEPLOYMENT, "i", "shop-i", "apisix_http_status", "apisix_http_latency", BUCKETS_MS,
     "route=\"prod_rt-shop-i-canary_all\",type=\"request\"", "route=\"prod_rt_all\",type=\"request\"", "code=\"200\"", "code=\"502\""},
    {"Linkerd", "linkerd", TARGET_DEPLOYMENT, "j", "j", "response_total", "response_latency_ms", BUCKETS_MS,
     "namespace=\"prod\",deployment=\"j\",direction=\"inbound\"", "namespace=\"prod\",deployment=\"j-primary\",direction=\"inbound\"",
     "classification=\"success\"", "classification=\"failure\""},
    {"Linkerd, a DaemonSet", "linkerd", TARGET_DAEMONSET, "k", "k", "response_total", "response_latency_ms", BUCKETS_MS,
     "namespace=\"prod\",daemonset=\"k\",direction=\"inbound\"", "namespace=\"prod\",daemonset=\"k-primary\",direction=\"inbound\"",
     "classification=\"success\"", "classification=\"failure\""},
    {"an application's own metrics", "kubernetes", TARGET_DEPLOYMENT, "l", "l", "http_request_duration_seconds_count", "http_request_duration_seconds", BUCKETS_S,
     "kubernetes_namespace=\"prod\",kubernetes_pod_name=\"l-5f4c9d7b8-x7zkp\"", "kubernetes_namespace=\"prod\",kubernetes_pod_name=\"l-primary-5f4c9d7b8-x7zkp\"",
     "status=\"200\"", "status=\"500\""},
    {"the same, a DaemonSet", "gatewayapi:v1", TARGET_DAEMONSET, "m", "m", "http_request_duration_seconds_count", "http_request_duration_seconds", BUCKETS_S,
     "kubernetes_namespace=\"prod\",kubernetes_pod_name=\"m-x7zkp\"", "kubernetes_namespace=\"prod\",kubernetes_pod_name=\"m-primary-x7zkp\"",
     "status=\"200\"", "status=\"500\""},
    {"App Mesh", "appmesh:v1beta2", TARGET_DEPLOYMENT, "n", "n", "envoy_cluster_upstream_rq", "envoy_cluster_upstream_rq_time", BUCKETS_MS,
     "kubernetes_namespace=\"prod\",kubernetes_pod_name=\"n-5f4c9d7b8-x7zkp\"", "kubernetes_namespace=\"prod\",kubernetes_pod_name=\"n-primary-5f4c9d7b8-x7zkp\"",
     "envoy_response_code=\"200\"", "envoy_response_code=\"503\""},
    {"App Mesh, a DaemonSet", "appmesh:v1beta2", TARGET_DAEMONSET, "o", "o", "envoy_cluster_upstream_rq", "envoy_cluster_upstream_rq_time", BUCKETS_MS,
     "kubernetes_namespace=\"prod\",kubernetes_pod_name=\"o-x7zkp\"", "kubernetes_namespace=\"prod\",kubernetes_pod_name=\"o-primary-x7zkp\"",
     "envoy_response_code=\"200\"", "envoy_response_code=\"503\""},
    {"Contour", "contour", TARGET_DEPLOYMENT, "p", "shop-p", "envoy_cluster_upstream_rq", "envoy_cluster_upstream_rq_time", BUCKETS_MS,
     "envoy_cluster_name=\"prod_shop-p-canary_80\"", "envoy_cluster_name=\"prod_shop-p-primary_80\"",
     "envoy_response_code=\"200\"", "envoy_response_code=\"503\""},
    {"ingress-nginx", "nginx", TARGET_DEPLOYMENT, "q", "q", "nginx_ingress_controller_requests", "nginx_ingress_controller_response_duration_seconds", MEAN_S,
     "namespace=\"prod\",ingress=\"in-q\",canary=\"prod-q-canary-80\"", "namespace=\"prod\",ingress=\"in-q\",canary=\"\"",
     "status=\"200\"", "status=\"503\""},
    {"Skipper", "skipper", TARGET_DEPLOYMENT, "s", "s", "skipper_response_duration_seconds_bucket", "skipper_serve_route_duration_seconds", MEAN_S,
     "route=\"kube_prod__in_s_canary__s_example_com____s_canary\"", "route=\"kube_prod__in_s_canary__s_example_com____s_primary\"",
     "code=\"200\",le=\"+Inf\"", "code=\"503\",le=\"+Inf\""},
    {"Skipper, as the second Canary of an Ingress", "skipper", TARGET_DEPLOYMENT, "u", "u", "skipper_response_duration_seconds_bucket", "skipper_serve_route_duration_seconds", MEAN_S,
     "route=\"kube_prod__in_u_u_canary__u_example_com____u_canary\"", "route=\"kube_prod__in_u_u_canary__u_example_com____u_primary\"",
     "code=\"200\",le=\"+Inf\"", "code=\"503\",le=\"+Inf\""},
    {"Open Service Mesh", "osm", TARGET_DEPLOYMENT, "t", "t", "osm_request_total", "osm_request_duration_ms", BUCKETS_MS,
     "destination_namespace=\"prod\",destination_kind=\"Deployment\",destination_name=\"t\"",
     "destination_namespace=\"prod\",destination_kind=\"Deployment\",destination_name=\"t-primary\"",
     "response_code=\"200\"", "response_code=\"503\""},
    {"Knative", "knative", TARGET_KNATIVE, "r", "r", "envoy_cluster_upstream_rq", "envoy_cluster_upstream_rq_time", BUCKETS_MS,
     "envoy_cluster_name=\"prod/rt\"", "envoy_cluster_name=\"prod/r-00001\"",
     "envoy_response_code=\"200\"", "envoy_response_code=\"503\""},
};
/* clang-format on */
enum { CASE_COUNT = sizeof cases / sizeof *cases };

/* For the templates in docs/guides/gateway-metrics; `provider` names the file. */
/* clang-format off */
static const struct series gateways[] = {
    {"Contour", "contour", TARGET_DEPLOYMENT, "v", "shop-v", "envoy_cluster_upstream_rq", "envoy_cluster_upstream_rq_time", BUCKETS_MS,
     "envoy_cluster_name=\"prod_shop-v-canary_80\"", "envoy_cluster_name=\"prod_shop-v-primary_80\"",
     "envoy_response_code=\"200\"", "envoy_response_code=\"503\""},
    {"a gateway of Istio", "istio", TARGET_DEPLOYMENT, "w", "shop-w", "istio_requests_total", "istio_request_duration_milliseconds", BUCKETS_MS,
     "reporter=\"source\",destination_service_namespace=\"prod\",destination_service_name=\"shop-w-canary\"",
     "reporter=\"source\",destination_service_namespace=\"prod\",destination_service_name=\"shop-w-primary\"",
     "response_code=\"200\"", "response_code=\"503\""},
    {"Linkerd", "linkerd", TARGET_DEPLOYMENT, "x", "shop-x", "response_total", "response_latency_ms", BUCKETS_MS,
     "namespace=\"prod\",deployment=\"x\",direction=\"inbound\"", "namespace=\"prod\",deployment=\"x-primary\",direction=\"inbound\"",
     "classification=\"success\"", "classification=\"failure\""},
    {"Traefik", "traefik", TARGET_DEPLOYMENT, "y", "shop-y", "traefik_service_request_duration_seconds_count", "traefik_service_request_duration_seconds", BUCKETS_S,
     "service=\"prod-shop-y-canary-http-80@kubernetesgateway\"", "service=\"prod-shop-y-primary-http-80@kubernetesgateway\"",
     "code=\"200\"", "code=\"502\""},
    {"Traefik, where it names the route too", "traefik", TARGET_DEPLOYMENT, "z", "z", "traefik_service_request_duration_seconds_count", "traefik_service_request_duration_seconds", BUCKETS_S,
     "service=\"httproute-prod-z-gw-infra-web-ep-web-0-c64af9e9-svc-prod-z-canary-1@kubernetesgateway\"",
     "service=\"httproute-prod-z-gw-infra-web-ep-web-0-c64af9e9-svc-prod-z-primary-0@kubernetesgateway\"",
     "code=\"200\"", "code=\"502\""},
};
/* clang-format on */

/* ---- ten minutes of them, up to now ---- */

static int64_t written_ms;

static void write_sample(FILE *f, const char *metric, const char *suffix, const char *labels,
                         const char *more, double value, long long at)
{
    fprintf(f, "%s%s{%s%s%s} %.17g %lld\n", metric, suffix, labels, *more ? "," : "", more, value,
            at);
}

/* `n` requests until then, half of them below 375 ms. */
static void write_times(FILE *f, const struct series *s, const char *labels, double n, long long at)
{
    bool seconds = s->times != BUCKETS_MS;

    if (s->times != MEAN_S) {
        write_sample(f, s->timer, "_bucket", labels, seconds ? "le=\"0.25\"" : "le=\"250\"", 0, at);
        write_sample(f, s->timer, "_bucket", labels, seconds ? "le=\"0.5\"" : "le=\"500\"", n, at);
        write_sample(f, s->timer, "_bucket", labels, "le=\"+Inf\"", n, at);
    }
    write_sample(f, s->timer, "_sum", labels, "", n * (seconds ? 0.375 : 375), at);
    if (strncmp(s->counter, s->timer, strlen(s->timer)) != 0)
        write_sample(f, s->timer, "_count", labels, "", n, at);
}

static void write_side(FILE *f, const struct series *s, const char *labels, double good, double bad)
{
    long long now = (long long)time(NULL);

    for (int i = 0; i <= 120; i++) {
        long long at = now - 600 + (long long)i * 5;

        if (good > 0) /* no proxy has a series for a code that it has never seen */
            write_sample(f, s->counter, "", labels, s->good, good * i, at);
        write_sample(f, s->counter, "", labels, s->bad, bad * i, at);
        write_times(f, s, labels, (good + bad) * i, at);
    }
}

/* A container as the kubelet reports it, and the sum for its pod, which must not count twice. */
static void write_pod(FILE *f, const struct series *s, const char *suffix, double size)
{
    long long now = (long long)time(NULL);
    char pod[100];

    snprintf(pod, sizeof pod, "namespace=\"prod\",pod=\"%s%s%s-x7zkp\"", s->target, suffix,
             s->kind == TARGET_DAEMONSET ? "" : "-5f4c9d7b8");
    for (int second = 0; second <= 600; second += 20) {
        for (int sum = 0; sum < 2; sum++) {
            const char *container = sum ? "" : "container=\"app\"";

            write_sample(f, "container_cpu_usage_seconds_total", "", pod, container, size * second,
                         now - 600 + second);
            write_sample(f, "container_memory_working_set_bytes", "", pod, container, size * 1e6,
                         now - 600 + second);
        }
    }
}

#define OUTGOING "envoy_cluster_name=\"db_prod_svc_80\",kuma_io_services=\",ho-canary_prod_svc_80,\""
#define OTHER_BACKEND "namespace=\"prod\",ingress=\"in-q\",service=\"api\""

static void write_history(FILE *f)
{
    written_ms = (int64_t)time(NULL) * 1000;
    for (size_t i = 0; i < CASE_COUNT; i++) {
        write_side(f, &cases[i], cases[i].canary, 97, 3);
        write_side(f, &cases[i], cases[i].primary, 0, 1000);
        write_pod(f, &cases[i], "", 1);
        write_pod(f, &cases[i], "-primary", 2);
        write_pod(f, &cases[i], "-db", 5);
        if (strcmp(cases[i].target, "ho") == 0)
            write_side(f, &cases[i], OUTGOING, 400, 0);
        if (strcmp(cases[i].provider, "nginx") == 0) { /* another backend of the Ingress */
            write_side(f, &cases[i], OTHER_BACKEND, 500, 500);
            write_side(f, &cases[i], OTHER_BACKEND ",canary=\"prod-api-canary-80\"", 500, 500);
        }
    }
    for (size_t i = 0; i < COUNT(gateways); i++) {
        write_side(f, &gateways[i], gateways[i].canary, 97, 3);
        write_side(f, &gateways[i], gateways[i].primary, 0, 1000);
    }
}

/* ---- asking ---- */

static struct http_client *http;
static struct arena *arena;

static double ask(struct metric_provider *p, const struct series *s, const struct builtin *b,
                  const char *query)
{
    struct metric_answer a;

    metric_provider_query(p, http, clock_real(), query, arena, &a);
    ck_assert_msg(a.outcome == ANSWER_VALUE, "%s: %s: %s: %s", s->what, builtin_name(b), query,
                  a.text);
    return a.value;
}

START_TEST(each_builtin_query_sees_the_canary_and_nobody_else)
{
    const struct series *s = &cases[_i];
    struct metric_provider *p;
    struct spec spec = {.metrics_provider = s->provider,
                        .runs_per_node = s->kind == TARGET_DAEMONSET,
                        .deviations = PROFILE_DEFAULT};
    char ingress[16];
    struct metric_model m = {s->target, "prod", s->target, s->service, ingress, "rt",
                             "1m",      NULL,   0,         {0},        false};
    const struct builtin *b = builtin_of(&spec);
    const char *query = "", *why = "";
    double rate, duration;

    snprintf(ingress, sizeof ingress, "in-%s", s->target);
    m.pods = metric_pods_of(&spec);
    arena = arena_new(0);
    http = http_client_curl_new();
    ck_assert_ptr_nonnull(http);
    p = prometheus_wait(arena, http);
    ck_assert_int_eq(builtin_render(b, false, &m, arena, &query, &why), 0);
    rate = ask(p, s, b, query);
    ck_assert_msg(fabs(rate - 97) < 0.01, "%s: %g %%: %s", s->what, rate, query);
    ck_assert_int_eq(builtin_render(b, true, &m, arena, &query, &why), 0);
    duration = (double)builtin_duration_ms(b, ask(p, s, b, query));
    /* 99 of 100 are below 497.5 ms where buckets say so; else it is the mean */
    ck_assert_msg(fabs(duration - (s->times == MEAN_S ? 375 : 497)) < 2, "%s: %g ms: %s", s->what,
                  duration, query);
    if (builtin_render_part(b, BUILTIN_RATE, true, &m, arena, &query, &why) == 0)
        ck_assert_msg(ask(p, s, b, query) == 0, "%s: all requests fail: %s", s->what, query);
    http_client_curl_free(http);
    arena_free(arena);
}
END_TEST

/* ---- the dashboard ---- */

static const char *with_variables(const char *query, const struct series *s)
{
    /* Users fill in the Service only if its name differs. */
    const char *service = strcmp(s->service, s->target) != 0 ? s->service : "";
    const char *variables[][2] = {{"${namespace}", "prod"},
                                  {"${name}", s->target},
                                  {"${service}", service},
                                  {"${ingress}", arena_printf(arena, "in-%s", s->target)},
                                  {"$__rate_interval", "1m"}};

    for (size_t i = 0; i < COUNT(variables); i++) {
        for (const char *at; (at = strstr(query, variables[i][0])) != NULL;)
            query = arena_printf(arena, "%.*s%s%s", (int)(at - query), query, variables[i][1],
                                 at + strlen(variables[i][0]));
    }
    return query;
}

/* The sum of all lines of a panel, or NaN if it has none. */
static double panel_value(const struct metric_provider *p, const cJSON *panel,
                          const struct series *s)
{
    const struct metric_range then = {written_ms, written_ms, 1000};
    double sum = (double)NAN;

    for (const cJSON *line = json_get(panel, "targets")->child; line; line = line->next) {
        const char *query =
            arena_printf(arena, "sum(%s)", with_variables(json_str(line, "expr"), s));
        struct metric_values got;

        metric_provider_range(p, http, clock_real(), query, &then, arena, &got);
        if (got.count > 0)
            sum = (isnan(sum) ? 0 : sum) + got.values[0];
    }
    return sum;
}

START_TEST(the_dashboard_tells_primary_from_canary)
{
    const struct series *s = &cases[_i];
    /* APISIX counts by route and Knative by revision, so only the pods' panels apply. */
    size_t first = strcmp(s->provider, "apisix") == 0 || s->kind == TARGET_KNATIVE ? 6 : 0, len;
    const double ms = s->times == MEAN_S ? 375 : 497.5;
    /* requests a second, success rate, latency, CPU and memory; the primary comes first */
    const double wanted[] = {200, 20, 0, 97, ms, ms, 2, 1, 2e6, 1e6};
    const struct metric_provider *p;
    const char *text;
    cJSON *board;

    arena = arena_new(0);
    http = http_client_curl_new();
    p = prometheus_wait(arena, http);
    ck_assert_int_eq(file_read(arena, "charts/coalmine/dashboards/sides.json", 0, &text, &len), 0);
    board = json_parse(text, len, NULL);
    /* The last two are a note and the operator's own values. */
    ck_assert_int_eq(cJSON_GetArraySize(json_get(board, "panels")), COUNT(wanted) + 2);
    for (size_t i = first; i < COUNT(wanted); i++) {
        const cJSON *panel = cJSON_GetArrayItem(json_get(board, "panels"), (int)i);
        double got = panel_value(p, panel, s);

        ck_assert_msg(fabs(got - wanted[i]) < 0.01, "%s: %s is %g, not %g", s->what,
                      json_str(panel, "title"), got, wanted[i]);
    }
    json_free(board);
    http_client_curl_free(http);
    arena_free(arena);
}
END_TEST

static double ask_template(struct metric_provider *p, const struct series *s, const char *side,
                           const struct node *object)
{
    struct metric_model m = {s->target, "prod", s->target, s->service, "",   "",
                             "1m",      NULL,   0,         {0},        false};
    const char *why = "", *query;
    struct metric_answer a;
    char text[2000], *at;

    snprintf(text, sizeof text, "%s", node_str(node_at(object, "spec", "query", NULL)));
    while (side != NULL && (at = strstr(text, "-canary")) != NULL) {
        memmove(at + 1, at, strlen(at) + 1);
        memcpy(at, side, strlen(side));
    }
    if (side != NULL)
        m.target = arena_printf(arena, "%s%s", s->target, side);
    query = metric_render(arena, text, &m, &why);
    ck_assert_msg(query != NULL, "%s: %s", s->what, why);
    metric_provider_query(p, http, clock_real(), query, arena, &a);
    ck_assert_msg(a.outcome == ANSWER_VALUE, "%s: %s: %s", s->what, query, a.text);
    return a.value;
}

START_TEST(each_gateway_template_sees_the_canary_and_nobody_else)
{
    const struct series *s = &gateways[_i];
    struct metric_provider *p;
    struct documents docs;
    struct diags diags;
    const char *path, *text;
    size_t len;

    arena = arena_new(0);
    path = arena_printf(arena, "docs/guides/gateway-metrics/%s.yaml", s->provider);
    ck_assert_int_eq(file_read(arena, path, 0, &text, &len), 0);
    http = http_client_curl_new();
    diags_init(&diags, arena);
    ck_assert_int_eq(node_parse_all(arena, &diags, path, text, len, NULL, &docs), 0);
    p = prometheus_wait(arena, http);
    ck_assert_double_eq_tol(ask_template(p, s, NULL, docs.items[0].root), 97, 0.01);
    ck_assert_double_eq_tol(ask_template(p, s, NULL, docs.items[1].root), 497.5, 2);
    ck_assert_double_eq(ask_template(p, s, "-primary", docs.items[0].root), 0);
    diags_release(&diags);
    http_client_curl_free(http);
    arena_free(arena);
}
END_TEST

static void setup(void)
{
    prometheus_start(write_history);
}

static const struct test tests[] = {
    GROUP("prometheus", .missing = prometheus_missing, .setup_all = setup,
          .teardown_all = prometheus_stop),
    TEST_TIMES(each_builtin_query_sees_the_canary_and_nobody_else, CASE_COUNT),
    TEST_EACH(each_gateway_template_sees_the_canary_and_nobody_else, gateways),
    TEST_TIMES(the_dashboard_tells_primary_from_canary, CASE_COUNT),
};

int main(void)
{
    return suite_run("builtin_series", tests, COUNT(tests));
}
