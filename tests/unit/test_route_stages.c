/* A route that is taken over or given back moves its users in stages, so that no proxy lags. */
#include <check.h>
#include <stdio.h>
#include <string.h>

#include "adapters/base/json_build.h"
#include "tests/support/opworld.h"
#include "tests/support/suite.h"

#define CANARY "/apis/flagger.app/v1beta1/namespaces/test/canaries/podinfo"
#define MINUTE 60000
#define PROXY_LAG_MS 5000

#define NAMED "metadata: {name: podinfo, namespace: test}, spec: "
#define PROXY(services)                                                                            \
    "{apiVersion: projectcontour.io/v1, kind: HTTPProxy, " NAMED                                   \
    "{virtualhost: {fqdn: shop.test}, routes: [{services: [" services "]}]}}"
#define ROUTE(backends)                                                                            \
    "{apiVersion: gateway.networking.k8s.io/v1, kind: HTTPRoute, " NAMED                           \
    "{parentRefs: [{name: public}], rules: [{backendRefs: [" backends "]}]}}"
#define CONTOUR "contour", &RESOURCE_CONTOUR_HTTPPROXY, "routes", "services"
#define GATEWAY "gatewayapi:v1", &RESOURCE_GATEWAY_V1_HTTPROUTE, "rules", "backendRefs"
#define STEPS "stepWeights: [30, 60]"
#define AB_TEST "iterations: 2, match: [{headers: {x-beta: {exact: a}}}]"

static const struct way {
    const char *provider;
    const struct resource *kind;
    const char *rules, *backends, *route, *strategy;
    const char *taken, *given; /* the course of its first rule */
} ways[] = {
    {CONTOUR, PROXY("{name: podinfo, port: 80}"), STEPS,
     "app=100 primary=0, primary=100 canary app=0, primary=100 canary",
     "primary=100 canary app=0, app=100 primary=0, app"},
    {CONTOUR, PROXY("{name: podinfo, port: 80, weight: 7}"), AB_TEST,
     "app=100 primary=0, primary=100 canary app=0, primary=100 canary",
     "primary=100 canary app=0, app=100 primary=0, app=7"},
    {GATEWAY, ROUTE("{name: podinfo, port: 80}"), STEPS,
     "app=100 primary=0, primary=100 canary=0 app=0, primary=100 canary=0",
     "primary=100 canary=0 app=0, app=100 primary=0, app"},
    {GATEWAY, ROUTE("{name: podinfo, port: 80, weight: 1}"), AB_TEST,
     "app=100 primary=0, primary=100 canary=0 app=0, primary=100 canary=0",
     "primary=100 canary=0 app=0, app=100 primary=0, app=1"},
};

static struct opworld w;
static const struct way *way;
static struct strbuf course;        /* "SERVICE=WEIGHT ..." after each change, with commas */
static int64_t changed_ms, gone_ms; /* of the route; of the primary's Service */
static int64_t shortest_ms;         /* between two changes of the route */

static void add_first_rule(const cJSON *route)
{
    const cJSON *rule = json_at(route, "spec", way->rules, NULL)->child, *b;
    const char *gap = course.len > 0 ? ", " : "";

    cJSON_ArrayForEach(b, json_get(rule, way->backends))
    {
        const char *side = strchr(json_text(b, "name"), '-');

        strbuf_addf(&course, "%s%s", gap, side ? side + 1 : "app");
        if (json_get(b, "weight") != NULL)
            strbuf_addf(&course, "=%d", (int)json_int(b, "weight", 0));
        gap = " ";
    }
}

static void observe(void *ctx, const struct simkube_write *write)
{
    (void)ctx;
    if (write->verb == SIMKUBE_DELETED && strcmp(write->name, "podinfo-primary") == 0 &&
        strcmp(write->resource, "services") == 0)
        gone_ms = write->at_ms;
    if (write->verb != SIMKUBE_UPDATED || strcmp(write->resource, way->kind->plural) != 0 ||
        json_equal(json_get(write->before, "spec"), json_get(write->after, "spec")))
        return;
    if (course.len > 0 && write->at_ms - changed_ms < shortest_ms)
        shortest_ms = write->at_ms - changed_ms;
    changed_ms = write->at_ms;
    if (way->rules != NULL)
        add_first_rule(write->after);
}

static const cJSON *live_route(void)
{
    return simkube_get(w.k, way->kind->group, way->kind->plural, "test", "podinfo");
}

static void begin(const struct way *which)
{
    char canary[600];

    way = which;
    strbuf_clear(&course);
    shortest_ms = INT64_MAX;
    opworld_init(&w, 5);
    opworld_add_kind(&w, &RESOURCE_CONTOUR_HTTPPROXY);
    opworld_add_kind(&w, &RESOURCE_GATEWAY_V1_HTTPROUTE);
    opworld_apply(&w, opworld_podinfo);
    opworld_apply(&w, "{apiVersion: v1, kind: Service, " NAMED
                      "{selector: {app: podinfo}, ports: [{name: http, port: 80}]}}");
    opworld_apply(&w, way->route);
    snprintf(canary, sizeof canary,
             "{apiVersion: flagger.app/v1beta1, kind: Canary, " NAMED
             "{provider: '%s', revertOnDeletion: true, targetRef: {apiVersion: apps/v1, kind: "
             "Deployment, name: podinfo}, service: {port: 80, gatewayRefs: [{name: public}]}, "
             "analysis: {interval: 10s, threshold: 2, %s}}}",
             way->provider, way->strategy);
    opworld_apply(&w, canary);
    ck_assert_int_eq(simkube_observe(w.k, observe, NULL), 0);
}

static void end(void)
{
    opworld_release(&w);
    strbuf_release(&course);
}

static void install(void)
{
    opworld_run_restarting(&w, MINUTE);
    ck_assert_str_eq(opworld_status(&w, "podinfo", "phase"), "Initialized");
}

static void delete_canary(void)
{
    strbuf_clear(&course);
    opworld_delete(&w, CANARY);
    opworld_run_restarting(&w, 2 * MINUTE);
    ck_assert(!opworld_has(&w, "flagger.app", "canaries", "podinfo"));
}

START_TEST(a_service_is_in_the_route_before_and_after_it_has_users)
{
    cJSON *before;

    begin(&ways[_i]);
    before = build_copy(live_route());
    install();
    ck_assert_str_eq(strbuf_str(&course), way->taken);
    delete_canary();
    ck_assert_str_eq(strbuf_str(&course), way->given);
    ck_assert_int_ge(shortest_ms, PROXY_LAG_MS);
    ck_assert(json_equal(json_get(live_route(), "spec"), json_get(before, "spec")));
    ck_assert(json_is_empty(json_at(live_route(), "metadata", "annotations", NULL)));
    json_free(before);
    end();
}
END_TEST

static int writes_left;

static void kill_after_write(void *ctx, const struct simkube_write *write)
{
    (void)ctx;
    if (strcmp(write->resource, way->kind->plural) == 0 && --writes_left == 0)
        w.kill_at = w.requests + 1;
}

/* Each of the six writes of each way is once the operator's last. */
START_TEST(the_next_operator_goes_on_from_any_stage)
{
    begin(&ways[_i / 6]);
    writes_left = _i % 6 + 1;
    ck_assert_int_eq(simkube_observe(w.k, kill_after_write, NULL), 0);
    install();
    ck_assert_str_eq(strbuf_str(&course), way->taken);
    delete_canary();
    ck_assert_str_eq(strbuf_str(&course), way->given);
    ck_assert_uint_gt(w.requests, 0); /* they count only while a kill is due */
    end();
}
END_TEST

static void delete_at_first_step(struct opworld *v)
{
    while (strstr(strbuf_str(&course), "canary=30") == NULL)
        v->clock.sleep_ms(v->clock.self, 500);
    strbuf_clear(&course);
    opworld_delete(v, CANARY);
}

START_TEST(a_canary_that_has_users_stays_in_the_route_too)
{
    begin(&ways[0]);
    install();
    opworld_set_image(&w, "podinfo", "podinfo:2");
    w.later = delete_at_first_step;
    w.later_ms = 1;
    opworld_run_for(&w, 3 * MINUTE);
    ck_assert_str_eq(strbuf_str(&course),
                     "primary=70 canary=30 app=0, app=100 primary=0 canary=0, app");
    end();
}
END_TEST

START_TEST(users_do_not_wait_at_a_primary_that_is_gone)
{
    begin(&ways[_i * 2]);
    install();
    strbuf_clear(&course);
    (void)opworld_try(&w, "DELETE", CANARY, "{\"propagationPolicy\":\"Foreground\"}");
    opworld_delete(&w, "/apis/apps/v1/namespaces/test/deployments/podinfo-primary");
    opworld_run_for(&w, 2 * MINUTE);
    ck_assert_str_eq(strbuf_str(&course), "app");
    end();
}
END_TEST

/* Flagger keeps no note of the route that it took over. */
START_TEST(a_route_without_a_note_ends_with_one_service)
{
    begin(&ways[0]);
    install();
    opworld_patch(&w, "/apis/projectcontour.io/v1/namespaces/test/httpproxies/podinfo",
                  "{\"metadata\":{\"annotations\":{\"coalmine.dev/found\":null}}}");
    delete_canary();
    ck_assert_str_eq(strbuf_str(&course), "primary=100 canary app=0, app=100 primary=0, app=100");
    end();
}
END_TEST

START_TEST(flaggers_profile_writes_the_route_once)
{
    begin(&ways[0]);
    w.options.deviations = (struct deviations){0};
    install();
    ck_assert_str_eq(strbuf_str(&course), "primary=100 canary");
    end();
}
END_TEST

START_TEST(the_primary_outlives_the_route_that_led_to_it)
{
    static const struct way istio = {
        .provider = "istio",
        .kind = &RESOURCE_ISTIO_VIRTUAL_SERVICE,
        .route = "{apiVersion: networking.istio.io/v1beta1, kind: VirtualService, " NAMED
                 "{hosts: [podinfo], http: [{route: [{destination: {host: podinfo}}]}]}}",
        .strategy = STEPS};

    begin(&istio);
    install();
    delete_canary();
    ck_assert_int_ge(gone_ms - changed_ms, PROXY_LAG_MS);
    end();
}
END_TEST

static const struct test tests[] = {
    TEST_EACH(a_service_is_in_the_route_before_and_after_it_has_users, ways),
    TEST_TIMES(the_next_operator_goes_on_from_any_stage, 6 * COUNT(ways)),
    TEST(a_canary_that_has_users_stays_in_the_route_too),
    TEST_TIMES(users_do_not_wait_at_a_primary_that_is_gone, 2),
    TEST(a_route_without_a_note_ends_with_one_service),
    TEST(flaggers_profile_writes_the_route_once),
    TEST(the_primary_outlives_the_route_that_led_to_it),
};

int main(void)
{
    return suite_run("route stages", tests, COUNT(tests));
}
