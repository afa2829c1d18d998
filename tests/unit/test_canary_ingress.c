/* The canary Ingress follows the user's Ingress, and takes nothing away from it. */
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
    canary(provider, "", "ingressRef: {apiVersion: networking.k8s.io/v1, kind: Ingress, name: web},");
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

static const struct test tests[] = {
    GROUP("ingress", .setup = setup, .teardown = teardown),
    TEST(the_canary_ingress_has_no_default_backend),
    TEST(the_default_backend_of_an_earlier_version_goes_at_the_first_tick),
};

int main(void)
{
    return suite_run("the canary Ingress", tests, COUNT(tests));
}
