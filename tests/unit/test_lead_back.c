/* The way back of a rollback: weights alone, for every router that writes them into a spec. */
#include <check.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/router/destination.h"
#include "adapters/router/objectmap.h"
#include "adapters/router/router.h"
#include "adapters/router/service.h"
#include "tests/support/canary.h"
#include "tests/support/suite.h"

#define AFFINITY "\"analysis\":{\"sessionAffinity\":{\"cookieName\":\"c\"}},"
#define GATEWAY "\"gatewayRefs\":[{\"name\":\"g\"}],"
#define MESH "\"meshName\":\"m\","
#define ROUTE_REF                                                                                  \
    "\"routeRef\":{\"apiVersion\":\"apisix.apache.org/v2\",\"kind\":\"ApisixRoute\","              \
    "\"name\":\"app\"},"
#define MATCH                                                                                      \
    "\"analysis\":{\"iterations\":5,\"match\":[{\"headers\":{\"x\":{\"exact\":\"y\"}}}]},"

static const struct way {
    const char *provider, *more, *service; /* what is added to the spec, and to its service */
} ways[] = {
    {"istio", "", ""},
    {"istio", AFFINITY, ""},
    {"istio", MATCH, ""},
    {"gatewayapi:v1", "", GATEWAY},
    {"gatewayapi:v1", AFFINITY, GATEWAY},
    {"contour", "", ""},
    {"contour", MATCH, ""},
    {"traefik", "", ""},
    {"gloo", "", ""},
    {"kuma", "", ""},
    {"appmesh", "", MESH},
    {"appmesh:v1beta2", "", MESH},
    {"smi:v1alpha1", "", ""},
    {"smi:v1alpha2", "", ""},
    {"smi:v1alpha3", "", ""},
    {"linkerd", "", ""},
    {"osm", "", ""},
    {"gatewayapi:v1beta1", "", GATEWAY},
    {"apisix", ROUTE_REF, ""},
};

static const char *const namespaces[] = {"test", "app-canary", "myapp-canary", "app-primary"};

static uint64_t zeros(void *self)
{
    (void)self;
    return 0;
}

static struct router_options options = {.random = zeros};
static struct objectmap map;

typedef int plan_one(const struct router_request *q, struct object_plan *ret_plan);

static int split(const struct router_request *q, struct object_plan *ret_plan)
{
    return router_set(q, &(struct routing){60, 40, false}, ret_plan);
}

static int lead_back(const struct router_request *q, struct object_plan *ret_plan)
{
    return router_set_weight(q, 0, ret_plan);
}

static int services(const struct router_request *q, struct object_plan *ret_plan)
{
    return service_initialize(q, NULL, ret_plan);
}

static void apply(const cJSON *canary, plan_one *plan)
{
    struct object_reader world = objectmap_world(&map);
    struct object_writer writer = objectmap_writer(&map);
    struct arena *arena = arena_new(0);
    struct router_request q = {canary_of(arena, canary), canary, &options, &world};
    struct strbuf error = STRBUF_INIT;
    struct object_plan p;

    (void)plan(&q, &p);
    ck_assert_msg(plan_apply(&p, &writer, &error) == 0, "%s", strbuf_str(&error));
    plan_release(&p);
    strbuf_release(&error);
    arena_free(arena);
}

static struct routing routes(const cJSON *canary)
{
    struct object_reader world = objectmap_world(&map);
    struct arena *arena = arena_new(0);
    struct router_request q = {canary_of(arena, canary), canary, &options, &world};
    struct routing r = {-1, -1, false};
    struct object_plan p;

    ck_assert_int_eq(router_get(&q, &r, &p), 0);
    plan_release(&p);
    arena_free(arena);
    return r;
}

static cJSON *canary_with(const struct way *way, const char *ns, const char *timeout)
{
    struct strbuf text = STRBUF_INIT;
    cJSON *canary;

    strbuf_addf(&text,
                "{\"metadata\":{\"name\":\"app\",\"namespace\":\"%s\"},\"spec\":{\"provider\":"
                "\"%s\",\"targetRef\":{\"apiVersion\":\"apps/v1\",\"kind\":\"Deployment\",\"name\":"
                "\"app\"},%s\"service\":{%s\"port\":80,\"timeout\":\"%s\"}}}",
                ns, way->provider, way->more, way->service, timeout);
    canary = json_parse(strbuf_str(&text), text.len, NULL);
    ck_assert_ptr_nonnull(canary);
    strbuf_release(&text);
    return canary;
}

/* Store an object named "app". */
static void put(const struct resource *r, const char *ns, const char *spec)
{
    cJSON *metadata = build_object("name", build_str("app"), "namespace", build_str(ns), NULL);

    objectmap_put(
        &map, r, ns, "app",
        build_object("metadata", metadata, "spec", json_parse(spec, strlen(spec), NULL), NULL));
}

static void expect_rollback(const struct way *way, const char *ns)
{
    cJSON *canary = canary_with(way, ns, "15s"), *edited = canary_with(way, ns, "77s");
    struct routing r;
    char *text;

    objectmap_init(&map);
    put(&RESOURCE_APISIX_ROUTE, ns,
        "{\"http\":[{\"backends\":[{\"serviceName\":\"app\",\"servicePort\":80}]}]}");
    apply(canary, services);
    apply(canary, router_reconcile);
    apply(canary, split);
    ck_assert_int_gt(routes(canary).canary, 0);
    apply(edited, lead_back);
    r = routes(edited);
    ck_assert_msg(r.primary == 100 && r.canary == 0, "%s %s in %s: %d and %d", way->provider,
                  way->more, ns, (int)r.primary, (int)r.canary);
    text = json_print(map.objects);
    ck_assert_msg(strstr(text, "77") == NULL, "%s: the edit was written: %s", way->provider, text);
    free(text);
    objectmap_release(&map);
    json_free(canary);
    json_free(edited);
}

START_TEST(everybody_is_led_back_by_weights_alone)
{
    for (int i = 0; i < COUNT(namespaces); i++)
        expect_rollback(&ways[_i], namespaces[i]);
}
END_TEST

START_TEST(the_mesh_routes_of_kuma_are_led_back)
{
    options.deviations = PROFILE_DEFAULT;
    expect_rollback(&(struct way){"kuma", "", ""}, namespaces[_i]);
    options.deviations = (struct deviations){0};
}
END_TEST

START_TEST(a_rule_for_a_service_with_a_similar_name_stays)
{
    cJSON *canary = canary_with(&ways[0], "test", "15s");
    char *text;

    objectmap_init(&map);
    put(&RESOURCE_ISTIO_VIRTUAL_SERVICE, "test",
        "{\"http\":[{\"route\":[{\"destination\":{\"host\":\"myapp-canary\"},\"weight\":100}]},"
        "{\"route\":[{\"destination\":{\"host\":\"app-primary\"},\"weight\":60},"
        "{\"destination\":{\"host\":\"app-canary.test.svc\"},\"weight\":40}]}]}");
    apply(canary, lead_back);
    text = json_print(map.objects);
    ck_assert_msg(strstr(text, "\"myapp-canary\"},\"weight\":100"), "%s", text);
    ck_assert_msg(strstr(text, "\"app-canary.test.svc\"},\"weight\":0"), "%s", text);
    free(text);
    objectmap_release(&map);
    json_free(canary);
}
END_TEST

static const struct {
    const char *host;
    bool is_saved;
} found_hosts[] = {
    {"app", true},          {"myapp-primary", true},         {"app.app-primary.svc", true},
    {"app-primary", false}, {"app-primary.test.svc", false},
};

START_TEST(a_found_route_is_saved_unless_it_leads_to_the_primary)
{
    cJSON *canary = canary_with(&ways[0], "test", "15s");
    char *text, *spec = build_text("{\"http\":[{\"route\":[{\"destination\":{\"host\":\"%s\"}}]}]}",
                                   found_hosts[_i].host);

    options.deviations = PROFILE_DEFAULT;
    objectmap_init(&map);
    put(&RESOURCE_ISTIO_VIRTUAL_SERVICE, "test", spec);
    apply(canary, router_reconcile);
    text = json_print(map.objects);
    ck_assert_msg((strstr(text, "coalmine.dev/found") != NULL) == found_hosts[_i].is_saved, "%s",
                  found_hosts[_i].host);
    options.deviations = (struct deviations){0};
    free(text);
    free(spec);
    objectmap_release(&map);
    json_free(canary);
}
END_TEST

static const struct {
    const char *json;
    bool is_canary;
} gloo_destinations[] = {
    {"{\"upstream\":{\"name\":\"test-app-canaryupstream-80\"}}", true},
    {"{\"upstream\":{\"name\":\"test-app-canary-80\"}}", true},
    {"{\"kube\":{\"ref\":{\"name\":\"app-canary\"},\"port\":80}}", true},
    {"{\"upstream\":{\"name\":\"test-app-canary-2-80\"}}", false},
    {"{\"upstream\":{\"name\":\"test-myapp-canary-80\"}}", false},
};

START_TEST(every_kind_of_gloo_destination_is_recognised)
{
    const char *text = gloo_destinations[_i].json;
    cJSON *d = build_object("destination", json_parse(text, strlen(text), NULL), NULL);

    ck_assert_int_eq(destination_is_service(destination_name(d), "test", "app-canary"),
                     gloo_destinations[_i].is_canary);
    json_free(d);
}
END_TEST

static const struct test tests[] = {
    TEST_EACH(everybody_is_led_back_by_weights_alone, ways),
    TEST_EACH(the_mesh_routes_of_kuma_are_led_back, namespaces),
    TEST(a_rule_for_a_service_with_a_similar_name_stays),
    TEST_EACH(a_found_route_is_saved_unless_it_leads_to_the_primary, found_hosts),
    TEST_EACH(every_kind_of_gloo_destination_is_recognised, gloo_destinations),
};

int main(void)
{
    return suite_run("lead back", tests, COUNT(tests));
}
