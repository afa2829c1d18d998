/* APISIX's canary route leaves the other rules of the user's ApisixRoute their requests. */
#include "tests/support/serving_world.h"
#include "tests/support/suite.h"

#define TO(service) "backends: [{serviceName: " service ", servicePort: 80}]"

static void route(const char *other)
{
    apply("{apiVersion: apisix.apache.org/v2, kind: ApisixRoute, metadata: {name: web, namespace: "
          "test}, spec: {http: [{name: all, priority: 1, match: {hosts: [a.test], paths: [/*]}, "
          TO("podinfo") "}, {name: other, %s}]}}", other);
}

static void install(const char *other)
{
    opworld_add_kind(&w, &RESOURCE_APISIX_ROUTE);
    opworld_add_kind(&w, &RESOURCE_APISIX_UPSTREAM);
    deploy(1, HTTP(80));
    route(other);
    canary("apisix", "",
           "routeRef: {apiVersion: apisix.apache.org/v2, kind: ApisixRoute, name: web},");
    run_until("Initialized");
}

static const cJSON *copied_rule(int index)
{
    const cJSON *copy = get(&RESOURCE_APISIX_ROUTE, "web-podinfo-canary");

    ck_assert_ptr_nonnull(copy);
    return cJSON_GetArrayItem(json_at(copy, "spec", "http", NULL), index);
}

START_TEST(a_rule_with_a_higher_priority_stays_in_front)
{
    install("priority: 2, match: {hosts: [a.test, b.test], paths: [/*, /x], methods: [POST]}, "
            "authentication: {enable: true, type: keyAuth}, " TO("podinfo"));
    ck_assert_int_eq(json_int(copied_rule(0), "priority", 0), 10001);
    ck_assert_int_eq(json_int(copied_rule(1), "priority", 0), 10002);
    ck_assert_str_eq(json_text(json_get(copied_rule(1), "authentication"), "type"), "keyAuth");
    ck_assert_str_eq(shown(json_get(copied_rule(1), "match")),
                     "{\"hosts\":[\"a.test\"],\"methods\":[\"POST\"],\"paths\":[\"/*\"]}");
    expect_no_writes();
}
END_TEST

#define WEIGHED(weight)                                                                            \
    "priority: 2, match: {hosts: [a.test], paths: [/*], methods: [POST]}, backends: "              \
    "[{serviceName: old, servicePort: 80, weight: " weight "}, {serviceName: new, servicePort: 80}]"

START_TEST(the_weights_of_that_rule_follow_the_source)
{
    install(WEIGHED("100"));
    route(WEIGHED("0"));
    opworld_run_for(&w, 15000);
    ck_assert_int_eq(json_int(json_get(copied_rule(1), "backends")->child, "weight", -1), 0);
}
END_TEST

static const char *const no_rivals[] = {
    "priority: 0, match: {hosts: [a.test], paths: [/*]}, " TO("docs"),
    "priority: 2, match: {hosts: [b.test], paths: [/*]}, " TO("docs"),
    "priority: 2, match: {hosts: [a.test], paths: [/docs/*]}, " TO("docs"),
    "priority: 20000, match: {hosts: [a.test], paths: [/*], methods: [POST]}, " TO("docs"),
    "priority: 2, match: {hosts: [a.test], paths: [/*], methods: [POST]}, " TO("pay"),
};

START_TEST(a_rule_that_loses_nothing_is_not_copied)
{
    apply("{apiVersion: v1, kind: Service, metadata: {name: pay-canary, namespace: test}, spec: "
          "{ports: [{port: 80}]}}");
    install(no_rivals[_i]);
    ck_assert_ptr_null(copied_rule(1));
}
END_TEST

static const struct test tests[] = {
    GROUP("rules", .setup = setup, .teardown = teardown),
    TEST(a_rule_with_a_higher_priority_stays_in_front),
    TEST(the_weights_of_that_rule_follow_the_source),
    TEST_EACH(a_rule_that_loses_nothing_is_not_copied, no_rivals),
};

int main(void)
{
    return suite_run("APISIX's rules", tests, COUNT(tests));
}
