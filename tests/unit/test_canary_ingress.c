/* The canary Ingress follows the user's Ingress, and takes nothing away from it. */
#include <errno.h>

#include "adapters/router/router.h"
#include "adapters/router/skipper_rank.h"
#include "tests/support/canary.h"
#include "tests/support/serving_world.h"
#include "tests/support/suite.h"

#define INGRESSES "/apis/networking.k8s.io/v1/namespaces/test/ingresses/"
#define NGINX "nginx.ingress.kubernetes.io/"
#define DEFAULT_BACKEND                                                                            \
    "\"defaultBackend\": {\"service\": {\"name\": \"docs\", \"port\": {\"number\": 80}}}"

static void ingress(const char *name, const char *annotations, const char *more)
{
    apply("{apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: {name: %s, namespace: test, "
          "annotations: {%s}}, spec: {rules: [{host: shop.test, http: {paths: [{path: /, pathType: "
          "Prefix, backend: {service: {name: podinfo, port: {number: 80}}}}]}}], %s}}",
          name, annotations, more);
}

static void install(const char *provider, const char *annotations, const char *more)
{
    deploy(1, HTTP(80));
    ingress("web", annotations, more);
    canary(provider, "",
           "ingressRef: {apiVersion: networking.k8s.io/v1, kind: Ingress, name: web},");
    run_until("Initialized");
}

static const char *default_backend_of(const char *name)
{
    return shown(json_at(get(&RESOURCE_INGRESS, name), "spec", "defaultBackend", NULL));
}

START_TEST(the_canary_ingress_has_no_default_backend)
{
    install("nginx", "", DEFAULT_BACKEND);
    ck_assert_ptr_nonnull(get(&RESOURCE_INGRESS, "web-canary"));
    ck_assert_str_eq(default_backend_of("web-canary"), "");
    ck_assert_str_ne(default_backend_of("web"), "");
}
END_TEST

START_TEST(the_default_backend_of_an_earlier_version_goes_at_the_first_tick)
{
    install("nginx", "", DEFAULT_BACKEND);
    opworld_patch(&w, INGRESSES "web-canary", "{\"spec\": {" DEFAULT_BACKEND "}}");
    opworld_run_for(&w, 15000);
    ck_assert_str_eq(default_backend_of("web-canary"), "");
    expect_no_writes();
}
END_TEST

/* ---- reads that fail ---- */

struct failing_read {
    const char *name; /* all other objects are absent */
    int count;
};

static int fail_one_name(void *self, const struct resource *r, const char *ns, const char *name,
                         cJSON **ret_object, struct strbuf *reterr_text)
{
    struct failing_read *f = self;

    (void)r;
    (void)ns;
    *ret_object = NULL;
    if (strcmp(name, f->name) != 0)
        return -ENOENT;
    f->count++;
    strbuf_adds(reterr_text, "timed out");
    return -EIO;
}

static const char *const unreadable[] = {"web-canary", "web"};

START_TEST(a_failed_read_is_named_and_not_repeated)
{
    static const char text[] =
        "{\"metadata\": {\"name\": \"app\", \"namespace\": \"test\"}, \"spec\": {\"provider\": "
        "\"nginx\", \"targetRef\": {\"apiVersion\": \"apps/v1\", \"kind\": \"Deployment\", "
        "\"name\": \"app\"}, \"ingressRef\": {\"name\": \"web\"}, \"service\": {\"port\": 80}}}";
    struct failing_read failing = {unreadable[_i], 0};
    const struct object_reader world = {&failing, fail_one_name};
    const struct router_options options = {.deviations = PROFILE_DEFAULT};
    struct arena *arena = arena_new(0);
    cJSON *object = json_parse(text, strlen(text), NULL);
    const struct router_request q = {canary_of(arena, object), object, &options, &world};
    struct object_plan plan;
    struct routing unused;

    ck_assert_int_eq(router_get(&q, &unused, &plan), -EIO);
    ck_assert_int_eq(failing.count, 1);
    ck_assert_str_eq(
        strbuf_str(&plan.error),
        arena_printf(arena, "ingress %s.test get query error: timed out", failing.name));
    plan_release(&plan);
    json_free(object);
    arena_free(arena);
}
END_TEST

/* ---- annotations ---- */

#define CLASS "kubernetes.io/ingress.class"
#define ISSUER "cert-manager.io/issuer"
#define PREDICATE "zalando.org/skipper-predicate"

static const struct controller_case {
    const char *provider, *first, *second; /* two annotations of its controller */
} controllers[] = {
    {"nginx", NGINX "configuration-snippet", NGINX "load-balance"},
    {"skipper", "zalando.org/skipper-filter", "zalando.org/skipper-loadbalancer"},
};

/* Set an annotation of an Ingress, or remove it if `value` is NULL. */
static void annotate(const char *name, const char *key, const char *value)
{
    cJSON *patch = build_object(NULL);
    char *path = build_join(INGRESSES, name);

    build_set(build_child(build_child(patch, "metadata"), "annotations"), key,
              value ? build_str(value) : cJSON_CreateNull());
    opworld_patch(&w, path, shown(patch));
    json_free(patch);
    free(path);
}

static void expect_annotation(const char *key, const char *value)
{
    const cJSON *metadata = json_get(get(&RESOURCE_INGRESS, "web-canary"), "metadata");

    ck_assert_str_eq(json_text(json_get(metadata, "annotations"), key), value);
}

START_TEST(only_the_class_and_the_controllers_annotations_are_followed)
{
    const struct controller_case *c = &controllers[_i];

    install(c->provider, CLASS ": inside, " ISSUER ": old", "");
    annotate("web-canary", c->second, "by hand");
    annotate("web", CLASS, "outside");
    annotate("web", ISSUER, "new");
    annotate("web", c->first, "a");
    run_until("Initialized");
    expect_annotation(CLASS, "outside");
    expect_annotation(ISSUER, "old");
    expect_annotation(c->first, "a");
    annotate("web", CLASS, NULL);
    annotate("web", c->first, NULL);
    run_until("Initialized");
    expect_annotation(CLASS, "");
    expect_annotation(c->first, "");
    expect_annotation(c->second, "by hand");
    expect_no_writes();
}
END_TEST

START_TEST(an_upgrade_records_what_equals_the_source_and_leaves_the_rest)
{
    const struct controller_case *c = &controllers[_i];

    install(c->provider, "", "");
    annotate("web", c->first, "a");
    annotate("web-canary", c->first, "a");
    annotate("web", c->second, "b");
    annotate("web-canary", c->second, "by hand");
    run_until("Initialized");
    expect_no_writes();
    annotate("web", c->first, NULL);
    run_until("Initialized");
    expect_annotation(c->first, "");
    expect_annotation(c->second, "by hand");
    annotate("web", c->second, "c");
    run_until("Initialized");
    expect_annotation(c->second, "c");
}
END_TEST

START_TEST(a_new_predicate_does_not_turn_the_canary_ingress_on)
{
    install("skipper", "", "");
    deploy(2, HTTP(80));
    run_until("Succeeded");
    annotate("web", PREDICATE, "Method(\"GET\")");
    run_until("Succeeded");
    expect_annotation(PREDICATE, "False() && Method(\"GET\")");
    annotate("web", PREDICATE, NULL);
    run_until("Succeeded");
    expect_annotation(PREDICATE, "False()");
}
END_TEST

static void expect_weight(void *ctx, const struct simkube_write *write)
{
    const cJSON *metadata = json_get(get(&RESOURCE_INGRESS, "web-canary"), "metadata");

    (void)ctx;
    (void)write;
    ck_assert_str_ne(json_str_or(json_get(metadata, "annotations"), NGINX "canary-weight", "0"),
                     "0");
}

static void begin_release(void)
{
    opworld_patch(&w, CANARY,
                  "{\"spec\": {\"analysis\": {\"iterations\": null, \"stepWeight\": 1, "
                  "\"maxWeight\": 30}}}");
    deploy(2, HTTP(80));
    run_until("Progressing");
}

START_TEST(an_edit_of_the_ingress_keeps_the_weight_of_a_release)
{
    install("nginx", "", "");
    begin_release();
    ck_assert_int_eq(simkube_observe(w.k, expect_weight, NULL), 0);
    annotate("web", NGINX "service-upstream", "true");
    opworld_run_for(&w, 30000);
    expect_annotation(NGINX "service-upstream", "true");
}
END_TEST

#define WEIGHTS "zalando.org/backend-weights"

START_TEST(other_services_keep_their_weights)
{
    install("skipper", WEIGHTS ": '{\"api-1\": 100, \"api-2\": 0}'", "");
    expect_annotation(WEIGHTS,
                      "{\"podinfo-canary\":0,\"podinfo-primary\":100,\"api-1\":100,\"api-2\":0}");
    annotate("web", WEIGHTS, "{\"podinfo\": 80, \"old\": 20}");
    run_until("Initialized");
    expect_annotation(WEIGHTS, "{\"podinfo-canary\":0,\"podinfo-primary\":100,\"old\":25}");
    expect_no_writes();
}
END_TEST

/* ---- Skipper's precedence ---- */

#define ROUTES "zalando.org/skipper-routes"
#define BLOCK "PathRegexp(\"^/internal\") -> status(403) -> <shunt>"
#define POST "Method(\"POST\")"

static void expect_off(void)
{
    expect_annotation(PREDICATE, "False()");
    expect_annotation(ROUTES, "");
}

static void expect_routes_only_with_a_share(void *ctx, const struct simkube_write *write)
{
    const cJSON *own =
        json_at(get(&RESOURCE_INGRESS, "web-canary"), "metadata", "annotations", NULL);

    (void)write;
    if (own == NULL)
        return;
    if (strstr(json_text(own, WEIGHTS), "\"podinfo-canary\":0")) {
        expect_off();
    } else {
        expect_annotation(PREDICATE, "Weight(100)");
        expect_annotation(ROUTES, "Weight(110) && " BLOCK);
        *(bool *)ctx = true;
    }
}

START_TEST(the_canary_ingress_is_on_only_while_it_has_a_share)
{
    static bool was_on;

    ck_assert_int_eq(simkube_observe(w.k, expect_routes_only_with_a_share, &was_on), 0);
    install("skipper", ROUTES ": '" BLOCK "'", "");
    begin_release();
    run_until("Succeeded");
    ck_assert(was_on);
    expect_off();
    expect_no_writes();
}
END_TEST

/* Give the canary Ingress the annotations that 0.15 wrote, and run one tick. */
static void upgrade_skipper(void)
{
    annotate("web-canary", PREDICATE, "Weight(100)");
    annotate("web-canary", ROUTES, BLOCK);
    annotate("web-canary", "coalmine.dev/given", "{\"annotations\":[\"" ROUTES "\"]}");
    opworld_run_for(&w, 11000);
}

START_TEST(the_first_tick_corrects_the_canary_ingress_of_an_earlier_version)
{
    install("skipper", ROUTES ": '" BLOCK "'", "");
    upgrade_skipper();
    expect_off();
    begin_release();
    upgrade_skipper();
    expect_annotation(PREDICATE, "Weight(100)");
    expect_annotation(ROUTES, "Weight(110) && " BLOCK);
    run_until("Succeeded"); /* a release that began again would need longer */
}
END_TEST

START_TEST(a_suspended_canary_is_corrected_when_it_is_resumed)
{
    install("skipper", ROUTES ": '" BLOCK "'", "");
    opworld_patch(&w, CANARY, "{\"spec\": {\"suspend\": true}}");
    upgrade_skipper();
    expect_annotation(PREDICATE, "Weight(100)");
    opworld_patch(&w, CANARY, "{\"spec\": {\"suspend\": false}}");
    opworld_run_for(&w, 11000);
    expect_off();
}
END_TEST

/* clang-format off */
static const struct { const char *predicate, *routes, *raised; } raises[] = {
    {"", "a: A() -> <shunt>;; b :* -> \"http://b\";",
         "a: Weight(110) && A() -> <shunt>;; b :Weight(110) && * -> \"http://b\";"},
    {"", "// a: b;\na: A(/[/;]\\/;/) -> f(\"\\\"; x:\", `;`) -> <shunt>; // c",
         "// a: b;\na: Weight(110) && A(/[/;]\\/;/) -> f(\"\\\"; x:\", `;`) -> <shunt>; // c"},
    {POST, "rest: * -> <shunt>; a: Weight(2) -> <shunt>",
           "rest: * -> <shunt>; a: Weight(110) && Weight(2) -> <shunt>"},
    {"", "a: Header(\"\\", "a: Weight(110) && Header(\"\\"},
};
/* clang-format on */

START_TEST(only_routes_ahead_of_the_source_are_raised)
{
    struct strbuf out = STRBUF_INIT;

    skipper_raise_routes(raises[_i].routes, raises[_i].predicate, &out);
    ck_assert_str_eq(strbuf_str(&out), raises[_i].raised);
    strbuf_release(&out);
}
END_TEST

static void count_key(void *ctx, const char *key)
{
    (void)key;
    ++*(size_t *)ctx;
}

/* Routes are compared in pairs, so a long path must not be repeated for each of many routes. */
START_TEST(long_routes_count_as_several)
{
    struct arena *arena = arena_new(0);
    struct strbuf routes = STRBUF_INIT;
    size_t keys = 0;

    for (int i = 0; i < 100; i++)
        strbuf_addf(&routes, "r%d: * -> <shunt>;", i);
    apply("{apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: {name: web, namespace: "
          "test, annotations: {" ROUTES ": '%s'}}, spec: {rules: [{http: {paths: [{path: /%0*d, "
          "pathType: Prefix, backend: {service: {name: podinfo, port: {number: 80}}}}]}}]}}",
          strbuf_str(&routes), 99 * 512, 0);
    skipper_keys(
        skipper_routes_read(arena, node_from_json(arena, arena, get(&RESOURCE_INGRESS, "web"))),
        count_key, &keys);
    ck_assert_uint_eq(keys, 20); /* ten routes count as 100 each, and have two keys each */
    strbuf_release(&routes);
    arena_free(arena);
}
END_TEST

START_TEST(a_new_canary_waits_until_no_ingress_loses_requests)
{
    deploy(1, HTTP(80));
    ingress("web", "", "");
    ingress("m-writes", PREDICATE ": '" POST "'", "");
    for (int i = 0; i < 70; i++) { /* many harmless neighbours must not hide it */
        char *name = build_text("%c-%d", "az"[i % 2], i);

        ingress(name, "", "ingressClassName: skipper");
        free(name);
    }
    canary("skipper", "",
           "ingressRef: {apiVersion: networking.k8s.io/v1, kind: Ingress, name: web},");
    opworld_run_for(&w, MINUTE);
    ck_assert(opworld_events_hold(&w, "Ingress m-writes.test overlaps Ingress web"));
    ck_assert_ptr_null(get(&RESOURCE_INGRESS, "web-canary"));
    ck_assert_ptr_null(get(&RESOURCE_DEPLOYMENT, "podinfo-primary"));
    annotate("m-writes", PREDICATE, "Weight(200) && " POST);
    run_until("Initialized");
}
END_TEST

START_TEST(an_event_about_missing_values_keeps_its_earlier_words)
{
    deploy(1, HTTP(80));
    ingress("web", "", "");
    canary("skipper", "",
           "metricsServer: 'http://empty', "
           "ingressRef: {apiVersion: networking.k8s.io/v1, kind: Ingress, name: web},");
    run_until("Initialized");
    deploy(2, HTTP(80));
    opworld_run_for(&w, MINUTE);
    ck_assert(opworld_events_hold(
        &w, "needs the series skipper_response_duration_seconds_bucket{code, le, route} or "
            "skipper_serve_route_duration_seconds_count{code, route}"));
}
END_TEST

START_TEST(an_installed_canary_warns_of_such_an_ingress_and_continues)
{
    install("skipper", "", "");
    ingress("writes", PREDICATE ": '" POST "'", "");
    run_until("Initialized");
    ck_assert_str_eq(json_text(routed(), "reason"), "RouteUnprotected");
    ck_assert(!opworld_events_hold(&w, "never reach"));
    deploy(2, HTTP(80));
    run_until("Succeeded");
    annotate("writes", PREDICATE, "Weight(200) && " POST);
    run_until("Succeeded");
    ck_assert_str_eq(json_text(routed(), "reason"), "RouteBypassed");
}
END_TEST

static const struct test tests[] = {
    GROUP("ingress", .setup = setup, .teardown = teardown),
    TEST(the_canary_ingress_has_no_default_backend),
    TEST(the_default_backend_of_an_earlier_version_goes_at_the_first_tick),
    TEST_EACH(a_failed_read_is_named_and_not_repeated, unreadable),
    TEST_EACH(only_the_class_and_the_controllers_annotations_are_followed, controllers),
    TEST_EACH(an_upgrade_records_what_equals_the_source_and_leaves_the_rest, controllers),
    TEST(other_services_keep_their_weights),
    TEST(a_new_predicate_does_not_turn_the_canary_ingress_on),
    TEST(an_edit_of_the_ingress_keeps_the_weight_of_a_release),
    TEST(the_canary_ingress_is_on_only_while_it_has_a_share),
    TEST(the_first_tick_corrects_the_canary_ingress_of_an_earlier_version),
    TEST_EACH(only_routes_ahead_of_the_source_are_raised, raises),
    TEST(a_suspended_canary_is_corrected_when_it_is_resumed),
    TEST(long_routes_count_as_several),
    TEST(an_event_about_missing_values_keeps_its_earlier_words),
    TEST(a_new_canary_waits_until_no_ingress_loses_requests),
    TEST(an_installed_canary_warns_of_such_an_ingress_and_continues),
};

int main(void)
{
    return suite_run("the canary Ingress", tests, COUNT(tests));
}
