/* The operator continues with the Canaries, Services and routes that 0.14.0 has left at rest. */
#include "adapters/base/words.h"
#include "tests/support/serving_world.h"
#include "tests/support/stored_objects.h"
#include "tests/support/suite.h"

#define STORED "tests/golden/stored/routes-0.14.0.jsonl"
#define WEB "/apis/flagger.app/v1beta1/namespaces/test/canaries/web"
#define EDIT(service) "{\"spec\": {\"service\": {" service "}}}"
#define VIRTUAL_SERVICE &RESOURCE_ISTIO_VIRTUAL_SERVICE
#define HTTPROUTE &RESOURCE_GATEWAY_V1_HTTPROUTE

/* clang-format off */
static const struct upgrade {
    const char *name;             /* of the case in STORED */
    const char *edit;             /* of the Canary after the upgrade; NULL deletes it */
    const struct resource *kind;  /* the object `web` of this kind ... */
    const char *keeps, *loses;    /* ... keeps one text in its spec, and loses the other */
} upgrades[] = {
    {"istio", EDIT("\"retries\": null"), VIRTUAL_SERVICE, "\"timeout\":\"5s\"", "retries"},
    {"istio", EDIT("\"portDiscovery\": null"), &RESOURCE_SERVICE, "\"port\":9000", "9090"},
    /* No note says what the team last wrote for appProtocol, so it stays. */
    {"istio", EDIT("\"appProtocol\": null, \"portDiscovery\": null"), &RESOURCE_SERVICE, "http2", "9090"},
    {"istio", NULL, &RESOURCE_SERVICE, "\"name\":\"web\"", "9090"},
    {"newport", EDIT("\"port\": 82"), &RESOURCE_SERVICE, "\"port\":81,", "\"port\":80,"},
    {"contour", EDIT("\"retries\": null"), &RESOURCE_CONTOUR_HTTPPROXY, "7s", "retryPolicy"},
    {"traefik", EDIT("\"portName\": null"), &RESOURCE_TRAEFIK_SERVICE, "web-primary", "h2c"},
    /* kubectl's record has old.example.com in place of the host. */
    {"istio-stale", NULL, VIRTUAL_SERVICE, "shop.example.com", "web-primary"},
    {"gateway-stale", NULL, HTTPROUTE, "shop.example.com", "web-primary"},
    /* The record is right, and the Canary has had a second host from the start. */
    {"istio-wider", NULL, VIRTUAL_SERVICE, "shop.example.com", "new.example.com"},
    /* The Canary has a GRPCRoute, and the user has an HTTPRoute to the primary. */
    {"grpc", EDIT("\"hosts\": [\"new.test\"]"), &RESOURCE_GATEWAY_V1_GRPCROUTE, "new.test", "shop"},
};
/* clang-format on */

static void expect_only_annotations(void *ctx, const struct simkube_write *write)
{
    const cJSON *before = write->before, *after = write->after;

    (void)ctx;
    if (strcmp(write->user, "admin") != 0 || strcmp(write->resource, "events") == 0)
        return;
    ck_assert_msg(json_equal(json_get(before, "spec"), json_get(after, "spec")) &&
                      maps_equal(json_at(before, "metadata", "labels", NULL),
                                 json_at(after, "metadata", "labels", NULL)),
                  "written at the upgrade: %.900s", shown(after ? after : before));
}

/* Load one case, and run the operator, which may only write annotations. */
static void upgrade(const char *name)
{
    FILE *file = fopen(STORED, "r");
    struct uids uids = {0};
    char *line = NULL;
    size_t size = 0;

    ck_assert_ptr_nonnull(file);
    opworld_add_kind(&w, &RESOURCE_GATEWAY_V1_GRPCROUTE);
    while (getline(&line, &size, file) > 0) {
        cJSON *entry = json_parse(line, strlen(line), NULL);

        if (is_same_text(json_text(entry, "case"), name))
            load_stored(&w, &uids, json_get(entry, "object"));
        json_free(entry);
    }
    free(line);
    ck_assert_int_eq(fclose(file), 0);
    ck_assert_uint_eq(uids.canaries, 1);
    ck_assert_int_eq(simkube_observe(w.k, expect_only_annotations, NULL), 0);
    opworld_run_for(&w, MINUTE);
    simkube_unobserve(w.k, expect_only_annotations, NULL);
    ck_assert_str_eq(opworld_status(&w, "web", "phase"), "Initialized");
    expect_no_writes();
}

static bool spec_has(const struct resource *r, const char *text)
{
    return strstr(shown(json_get(get(r, "web"), "spec")), text) != NULL;
}

START_TEST(a_later_edit_or_deletion_knows_whose_a_setting_is)
{
    const struct upgrade *u = &upgrades[_i];

    upgrade(u->name);
    ck_assert(spec_has(u->kind, u->loses));
    if (u->edit != NULL)
        opworld_patch(&w, WEB, u->edit);
    else
        opworld_delete(&w, WEB);
    opworld_run_for(&w, MINUTE);
    ck_assert_msg(spec_has(u->kind, u->keeps) && !spec_has(u->kind, u->loses), "%s: %s", u->name,
                  shown(json_get(get(u->kind, "web"), "spec")));
}
END_TEST

START_TEST(a_route_that_is_applied_after_the_upgrade_counts)
{
    const struct resource *r = _i ? HTTPROUTE : VIRTUAL_SERVICE;
    const char *spec = _i ? "{\"hostnames\": [\"other.test\"], \"parentRefs\": [{\"name\": "
                            "\"public\"}], \"rules\": [{\"backendRefs\": [{\"name\": \"web\", "
                            "\"port\": 80}]}]}"
                          : "{\"hosts\": [\"other.test\"], \"gateways\": [\"public\"], \"http\": "
                            "[{\"route\": [{\"destination\": {\"host\": \"web\"}}]}]}";

    upgrade(_i ? "gateway-stale" : "istio-stale");
    apply("{apiVersion: %s/%s, kind: %s, metadata: {name: web, namespace: test, annotations: "
          "{kubectl.kubernetes.io/last-applied-configuration: '{\"spec\": %s}'}}, spec: %s}",
          r->group, r->version, r->kind, spec, spec);
    opworld_run_for(&w, MINUTE);
    ck_assert(spec_has(r, "shop.example.com"));
    opworld_delete(&w, WEB);
    opworld_run_for(&w, MINUTE);
    ck_assert(spec_has(r, "other.test") && !spec_has(r, "shop.example.com"));
}
END_TEST

START_TEST(the_first_edit_of_the_ingress_ref_deletes_the_old_canary_ingress)
{
    upgrade(_i ? "skipper" : "nginx");
    apply("{apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: {name: shop, namespace: "
          "test}, spec: %s}",
          shown(json_get(get(&RESOURCE_INGRESS, "web"), "spec")));
    opworld_patch(&w, WEB, "{\"spec\": {\"ingressRef\": {\"name\": \"shop\"}}}");
    opworld_run_for(&w, MINUTE);
    ck_assert_ptr_null(get(&RESOURCE_INGRESS, "web-canary"));
    ck_assert_ptr_nonnull(get(&RESOURCE_INGRESS, "shop-canary"));
}
END_TEST

START_TEST(the_first_edit_of_the_route_kind_gives_the_old_route_back)
{
    upgrade("gateway-stale");
    opworld_patch(
        &w, WEB,
        "{\"metadata\": {\"annotations\": {\"coalmine.dev/route-kind\": \"GRPCRoute\"}}}");
    opworld_run_for(&w, MINUTE);
    ck_assert(spec_has(&RESOURCE_GATEWAY_V1_GRPCROUTE, "web-primary"));
    ck_assert(spec_has(HTTPROUTE, "shop.example.com") && !spec_has(HTTPROUTE, "web-primary"));
}
END_TEST

static const struct test tests[] = {
    GROUP("upgrade", .setup = setup, .teardown = teardown),
    TEST_EACH(a_later_edit_or_deletion_knows_whose_a_setting_is, upgrades),
    TEST_TIMES(a_route_that_is_applied_after_the_upgrade_counts, 2),
    TEST_TIMES(the_first_edit_of_the_ingress_ref_deletes_the_old_canary_ingress, 2),
    TEST(the_first_edit_of_the_route_kind_gives_the_old_route_back),
};

int main(void)
{
    return suite_run("routes of 0.14.0", tests, COUNT(tests));
}
