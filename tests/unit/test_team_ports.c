/* The ports of the team's Service, after the Canary has stopped naming their fields. */
#include "tests/support/serving_world.h"
#include "tests/support/suite.h"

#define REPEATED "portName: grpc, appProtocol: grpc, targetPort: 8080"
#define REMOVED "portName: null, appProtocol: null, targetPort: null"
#define GRPC(target) "{name: grpc, appProtocol: grpc, port: 80, targetPort: " #target "}"

static void team_writes(const char *ports)
{
    apply("{apiVersion: v1, kind: Service, metadata: {name: podinfo, namespace: test}, spec: "
          "{ports: [%s]}}",
          ports);
}

static void edit_canary(const char *fields)
{
    canary("istio", fields, "revertOnDeletion: true,");
    opworld_run_for(&w, 5000);
}

static void install(const char *declared, const char *ports, const char *fields)
{
    deploy(1, declared);
    service("podinfo", "app: podinfo", ports);
    edit_canary(fields);
    run_until("Initialized");
}

static const char *field_of(const char *name, int index, const char *field)
{
    const cJSON *ports = json_at(get(&RESOURCE_SERVICE, name), "spec", "ports", NULL);

    return shown(json_get(cJSON_GetArrayItem(ports, index), field));
}

static void expect_field(const char *field, const char *value)
{
    ck_assert_str_eq(field_of("podinfo", 0, field), value);
    ck_assert_str_eq(field_of("podinfo-primary", 0, field), value);
}

static void expect_grpc(void)
{
    expect_field("name", "\"grpc\"");
    expect_field("appProtocol", "\"grpc\"");
    expect_field("targetPort", "8080");
}

static const char *const declared[] = {"", HTTP(8080), HTTP(8080) ", {containerPort: 80}"};

START_TEST(removing_a_repetition_changes_nothing)
{
    install(declared[_i], GRPC(8080), REPEATED);
    edit_canary(REMOVED);
    expect_grpc();
    ck_assert(opworld_events_hold(&w, "Service podinfo.test keeps targetPort 8080. To move it"));
    ck_assert(opworld_events_hold(&w, "Service podinfo.test keeps name grpc."));
    ck_assert(opworld_events_hold(&w, "Service podinfo.test keeps appProtocol grpc."));
    expect_no_writes();
    deploy(2, declared[_i]);
    run_until("Succeeded");
    expect_grpc();
}
END_TEST

START_TEST(a_reverted_edit_returns_the_teams_values)
{
    install("", "{name: web, port: 80, targetPort: 9090}", "");
    edit_canary(REPEATED);
    expect_grpc();
    edit_canary(REMOVED);
    expect_field("name", "\"web\"");
    expect_field("appProtocol", "");
    expect_field("targetPort", "9090");
}
END_TEST

START_TEST(a_revert_after_two_edits_returns_the_teams_values)
{
    install("", "{name: web, port: 80, targetPort: 9090}", "");
    edit_canary("portName: h2, appProtocol: h2c, targetPort: 8081");
    edit_canary(REPEATED);
    expect_grpc();
    edit_canary(REMOVED);
    expect_field("name", "\"web\"");
    expect_field("appProtocol", "");
    expect_field("targetPort", "9090");
    ck_assert(!opworld_events_hold(&w, "no longer sets"));
}
END_TEST

START_TEST(an_edit_of_the_service_changes_a_kept_name_and_protocol)
{
    install("", GRPC(8080), REPEATED);
    edit_canary(REMOVED);
    team_writes("{name: web, port: 80, targetPort: 8080}");
    opworld_run_for(&w, MINUTE);
    expect_field("name", "\"web\"");
    expect_field("appProtocol", "");
}
END_TEST

START_TEST(a_kept_default_name_gets_no_event)
{
    install("", "{name: http, port: 80, targetPort: 8080}", "portName: http");
    edit_canary(REMOVED);
    expect_field("name", "\"http\"");
    ck_assert(!opworld_events_hold(&w, "no longer sets"));
}
END_TEST

/* The team's write changes only kubectl's record, because the operator was first. */
START_TEST(values_that_move_from_the_canary_to_the_service_stay)
{
    install("", "{name: web, port: 80, targetPort: 9090}", REPEATED);
    apply(
        "{apiVersion: v1, kind: Service, metadata: {name: podinfo, namespace: test, annotations: "
        "{kubectl.kubernetes.io/last-applied-configuration: '{\"spec\": {\"ports\": %s}}'}}, spec: {ports: [" GRPC(
            8080) "]}}",
        shown(json_at(get(&RESOURCE_SERVICE, "podinfo"), "spec", "ports", NULL)));
    edit_canary(REMOVED);
    expect_grpc();
}
END_TEST

enum order { SERVICE_FIRST, TOGETHER, CANARY_FIRST, ORDERS };

START_TEST(one_commit_moves_the_port_in_any_order)
{
    const bool declares = _i >= ORDERS;
    const enum order order = (enum order)(_i % ORDERS);

    install(declares ? HTTP(8080) : "", GRPC(8080), REPEATED);
    deploy(2, declares ? HTTP(9090) : "");
    if (order == CANARY_FIRST)
        edit_canary(REMOVED);
    team_writes(GRPC(9090));
    if (order != TOGETHER)
        opworld_run_for(&w, 6000);
    edit_canary(REMOVED);
    if (declares || order == SERVICE_FIRST)
        expect_field("targetPort", "8080");
    run_until("Succeeded");
    expect_field("targetPort", "9090");
    expect_no_writes();
}
END_TEST

START_TEST(pods_that_declare_only_the_port_get_it_unless_they_fail)
{
    install(HTTP(8080), GRPC(8080), REPEATED);
    w.metric = _i ? 100 : 50;
    deploy(2, HTTP(80));
    edit_canary(REMOVED);
    expect_field("targetPort", "8080");
    ck_assert_str_eq(field_of("podinfo-canary", 0, "targetPort"), "80");
    run_until(_i ? "Succeeded" : "Failed");
    expect_field("targetPort", _i ? "80" : "8080");
    ck_assert(!opworld_events_hold(&w, "no longer names"));
}
END_TEST

/* In the second case, the Canary is edited before the new version has had a tick. */
START_TEST(a_note_of_version_0_15_is_not_trusted)
{
    install("", GRPC(8080), REPEATED);
    apply("{apiVersion: v1, kind: Service, metadata: {name: podinfo, namespace: test, annotations: "
          "{coalmine.dev/given: '{\"ports\":{\"80/TCP\":{\"fields\":[\"appProtocol\",\"name\","
          "\"targetPort\"],\"was\":{\"name\":\"web\"}}}}'}}, spec: {ports: [" GRPC(8080) "]}}");
    if (_i == 0)
        run_until("Initialized");
    edit_canary(REMOVED);
    expect_grpc();
}
END_TEST

/* The advice of upgrade.md and of the Event. */
START_TEST(naming_the_fields_again_repairs_a_service)
{
    install("", "{name: http, port: 80, targetPort: 80}", "");
    edit_canary(REPEATED);
    expect_grpc();
    ck_assert_uint_eq(
        simkube_ready_pods(w.k, "test",
                           json_at(get(&RESOURCE_SERVICE, "podinfo"), "spec", "selector", NULL)),
        4);
}
END_TEST

START_TEST(a_discovered_port_that_the_team_declares_is_theirs)
{
    install(HTTP(8080) ", {containerPort: 9090}", GRPC(8080),
            "targetPort: 8080, portDiscovery: true");
    ck_assert_str_eq(field_of("podinfo", 1, "name"), "\"tcp-app-1\"");
    team_writes(GRPC(8080) ", {name: metrics, port: 9090, targetPort: 9090}");
    run_until("Initialized");
    ck_assert_str_eq(field_of("podinfo-primary", 1, "name"), "\"metrics\"");
    if (_i == 0)
        edit_canary("portDiscovery: null");
    else
        opworld_delete(&w, CANARY);
    opworld_run_for(&w, MINUTE);
    ck_assert_str_eq(field_of("podinfo", 1, "name"), "\"metrics\"");
}
END_TEST

static const struct test tests[] = {
    GROUP("ports", .setup = setup, .teardown = teardown),
    TEST_EACH(removing_a_repetition_changes_nothing, declared),
    TEST(a_reverted_edit_returns_the_teams_values),
    TEST(a_revert_after_two_edits_returns_the_teams_values),
    TEST(an_edit_of_the_service_changes_a_kept_name_and_protocol),
    TEST(a_kept_default_name_gets_no_event),
    TEST(values_that_move_from_the_canary_to_the_service_stay),
    TEST_TIMES(one_commit_moves_the_port_in_any_order, 2 * ORDERS),
    TEST_TIMES(pods_that_declare_only_the_port_get_it_unless_they_fail, 2),
    TEST_TIMES(a_note_of_version_0_15_is_not_trusted, 2),
    TEST(naming_the_fields_again_repairs_a_service),
    TEST_TIMES(a_discovered_port_that_the_team_declares_is_theirs, 2),
};

int main(void)
{
    return suite_run("team ports", tests, COUNT(tests));
}
