/* A small Canary whose route would be huge is refused, and can still be rolled back and deleted. */
#include <sys/resource.h>

#include "adapters/base/asan.h"
#include "tests/support/serving_world.h"
#include "tests/support/suite.h"

#define GROWTH_KIB_MAX (48L << 10) /* with the simulated cluster; the chart allows 128 MiB */
#define REFUSAL "and the limit is 1024 KiB"

static const struct large_route {
    const char *provider;
    const struct resource *kind;
    int paths, conditions, headers, path_length, ports;
} routes[] = {
    {"istio", &RESOURCE_ISTIO_VIRTUAL_SERVICE, 500, 8, 200, 1, 0},
    {"istio", &RESOURCE_ISTIO_VIRTUAL_SERVICE, 500, 500, 1, 1, 0},
    {"istio", &RESOURCE_ISTIO_VIRTUAL_SERVICE, 500, 4, 1, 1, 100},
    {"gatewayapi:v1", &RESOURCE_GATEWAY_V1_HTTPROUTE, 500, 8, 200, 1, 0},
    {"contour", &RESOURCE_CONTOUR_HTTPPROXY, 1, 800, 1, 100000, 0},
};

static void set_matches(const struct large_route *r)
{
    cJSON *paths = build_list(NULL);
    cJSON *conditions = build_list(NULL);
    cJSON *patch =
        build_object("spec",
                     build_object("service", build_object("match", paths, NULL), "analysis",
                                  build_object("match", conditions, NULL), NULL),
                     NULL);
    char *text;

    for (int i = 0; i < r->paths; i++)
        build_append(
            paths,
            build_object(
                "uri", build_object("prefix", build_strf("/%0*d", r->path_length, i), NULL), NULL));
    for (int i = 0; i < r->conditions; i++) {
        cJSON *headers = build_object(NULL);

        for (int h = 0; h < r->headers; h++) {
            text = build_text("h%d", h);
            build_set(headers, text, build_object("exact", build_strf("%d", i), NULL));
            free(text);
        }
        build_append(conditions, build_object("headers", headers, NULL));
    }
    text = json_print(patch);
    opworld_patch(&w, CANARY, text);
    free(text);
    json_free(patch);
}

static void install(const struct large_route *r)
{
    struct strbuf ports = STRBUF_INIT;

    for (int i = 0; i <= r->ports; i++)
        strbuf_addf(&ports, "{name: http-%d, port: %d},", i, 80 + i);
    deploy(1, HTTP(80));
    service("podinfo", "app: podinfo", strbuf_str(&ports));
    canary(r->provider, "gateways: [web, mesh], gatewayRefs: [{name: web}]",
           "revertOnDeletion: true,");
    set_matches(&(struct large_route){.paths = 1, .conditions = 1, .headers = 1});
    run_until("Initialized");
    strbuf_release(&ports);
}

/* Add up the weights of the canary's Service below `v`. */
static int64_t canary_weights(const cJSON *v)
{
    int64_t sum = 0;

    if (json_get(v, "weight") != NULL)
        return strstr(shown(v), "podinfo-canary") ? json_int(v, "weight", 0) : 0;
    for (const cJSON *child = v->child; child != NULL; child = child->next)
        sum += canary_weights(child);
    return sum;
}

static long peak_kib(void)
{
    struct rusage usage;

    ck_assert_int_eq(getrusage(RUSAGE_SELF, &usage), 0);
    return usage.ru_maxrss;
}

/* Every second release is aborted, and the others fail at their deadline. */
START_TEST(a_release_whose_route_becomes_too_large_is_rolled_back)
{
    const struct large_route *r = &routes[_i / 2];
    const long before = peak_kib();

    install(r);
    opworld_patch(&w, CANARY,
                  "{\"spec\":{\"progressDeadlineSeconds\":60,\"analysis\":{\"iterations\":90}}}");
    deploy(2, HTTP(80));
    opworld_run_for(&w, 40000);
    ck_assert_int_gt(canary_weights(get(r->kind, "podinfo")), 0);
    set_matches(r);
    opworld_run_for(&w, 12000);
    ck_assert(opworld_events_hold(&w, REFUSAL));
    if (_i % 2)
        opworld_command(&w, "abort");
    opworld_run_for(&w, _i % 2 ? 12000 : 90000);
    ck_assert_str_eq(opworld_status(&w, "podinfo", "phase"), "Failed");
    ck_assert_int_eq(canary_weights(get(r->kind, "podinfo")), 0);
    opworld_delete(&w, CANARY);
    opworld_run_for(&w, MINUTE);
    ck_assert_ptr_null(get(&RESOURCE_CANARY, "podinfo"));
    ck_assert_uint_eq(
        simkube_ready_pods(w.k, "test",
                           json_at(get(&RESOURCE_SERVICE, "podinfo"), "spec", "selector", NULL)),
        4);
    ck_assert(HAS_ASAN || peak_kib() - before < GROWTH_KIB_MAX);
}
END_TEST

/* A path counts 109 bytes and a condition 143, so 500 paths fit with seven, and not with eight. */
START_TEST(a_route_is_written_up_to_the_limit)
{
    install(&routes[0]);
    set_matches(
        &(struct large_route){.paths = 500, .conditions = 7 + _i, .headers = 1, .path_length = 3});
    deploy(2, HTTP(80));
    run_until(_i ? "Initialized" : "Succeeded");
    ck_assert_str_eq(json_text(routed(), "reason"), _i ? "RouteInvalid" : "");
}
END_TEST

static const struct test tests[] = {
    GROUP("routes", .setup = setup, .teardown = teardown, .timeout_s = 300),
    TEST_TIMES(a_release_whose_route_becomes_too_large_is_rolled_back, 2 * COUNT(routes)),
    TEST_TIMES(a_route_is_written_up_to_the_limit, 2),
};

int main(void)
{
    return suite_run("large routes", tests, COUNT(tests));
}
