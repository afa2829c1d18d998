/* A release moves a port, and what served before still serves. */
#include <stdlib.h>

#include "tests/support/serving_world.h"
#include "tests/support/suite.h"

/* "80>8080 9000>grpc"; borrowed until the next call. */
static const char *ports_of(const char *name)
{
    static char text[200];
    const cJSON *ports = json_at(get(&RESOURCE_SERVICE, name), "spec", "ports", NULL);
    size_t len = 0;

    text[0] = '\0';
    for (const cJSON *p = ports ? ports->child : NULL; p != NULL; p = p->next) {
        const cJSON *target = json_get(p, "targetPort");

        len += (size_t)snprintf(text + len, sizeof text - len, "%s%d>%s", len ? " " : "",
                                (int)json_int(p, "port", 0),
                                cJSON_IsString(target) ? target->valuestring : shown(target));
    }
    return text;
}

static void expect_ports(const char *primary, const char *of_canary)
{
    ck_assert_str_eq(ports_of("podinfo"), primary);
    ck_assert_str_eq(ports_of("podinfo-primary"), primary);
    ck_assert_str_eq(ports_of("podinfo-canary"), of_canary);
}

static struct strbuf course; /* each value that the ports of the apex Service had, with commas */

static void watch_ports(struct opworld *v)
{
    char last[200] = "";

    for (int i = 0; i < 1700; i++) {
        if (strcmp(last, ports_of("podinfo")) != 0) {
            snprintf(last, sizeof last, "%s", ports_of("podinfo"));
            strbuf_addf(&course, "%s%s", course.len ? ", " : "", last);
        }
        v->clock.sleep_ms(v->clock.self, 100);
    }
}

#define GRPC(number) "{name: grpc, containerPort: " #number "}"

static const struct move {
    const char *name, *old_ports, *old_service, *new_ports, *new_service;
    const char *before, *after, *course;
} moves[] = {
    {"named", HTTP(8080), "targetPort: 8080", HTTP(9090), "targetPort: 9090", "80>8080", "80>9090",
     "80>8080, 80>http, 80>9090"},
    {"unnamed", "{containerPort: 8080}", "targetPort: 8080", "{containerPort: 9090}",
     "targetPort: 9090", "80>8080", "80>9090", "80>8080, 80>port-80, 80>9090"},
    {"not listed", "", "targetPort: 8080", "", "targetPort: 9090", "80>8080", "80>9090",
     "80>8080, 80>port-80, 80>9090"},
    {"name removed", HTTP(8080), "targetPort: 8080", "{containerPort: 9090}", "targetPort: 9090",
     "80>8080", "80>9090", "80>8080, 80>http, 80>9090"},
    {"name added", "{containerPort: 8080}", "targetPort: 8080", HTTP(9090), "targetPort: http",
     "80>8080", "80>http", "80>8080, 80>http"},
    {"another name", HTTP(8080), "targetPort: http", "{name: web, containerPort: 9090}",
     "targetPort: web", "80>http", "80>web", "80>http, 80>web"},
    {"name taken", HTTP(8080), "targetPort: 8080", HTTP(8081) ", {containerPort: 9090}",
     "targetPort: 9090", "80>8080", "80>9090", "80>8080, 80>port-80, 80>9090"},
    {"old port stays", "{containerPort: 8080}", "targetPort: 8080",
     "{containerPort: 8080}, {containerPort: 9090}", "targetPort: 9090", "80>8080", "80>9090",
     "80>8080, 80>port-80, 80>9090"},
    {"swapped", HTTP(8080) ", " GRPC(9090), "targetPort: 8080", HTTP(9090) ", " GRPC(8080),
     "targetPort: 9090", "80>8080", "80>9090", "80>8080, 80>http, 80>9090"},
    {"renamed", HTTP(8080), "targetPort: http", "{name: web, containerPort: 8080}",
     "targetPort: web", "80>http", "80>web", "80>http, 80>8080, 80>web"},
    {"discovered", HTTP(8080) ", " GRPC(9000), "targetPort: 8080, portDiscovery: true",
     HTTP(8080) ", " GRPC(9001), "targetPort: 8080, portDiscovery: true", "80>8080 9000>9000",
     "80>8080 9001>9001", "80>8080 9000>9000, 80>8080 9000>grpc, 80>8080 9001>9001"},
    {"beside discovery", "{name: web, containerPort: 8080}, " GRPC(9000),
     "targetPort: 8080, portDiscovery: true", "{name: web, containerPort: 9090}, " GRPC(9000),
     "targetPort: 9090, portDiscovery: true", "80>8080 9000>9000", "80>9090 9000>9000",
     "80>8080 9000>9000, 80>web 9000>9000, 80>9090 9000>9000"},
};

static void push_move(const struct move *m)
{
    deploy(1, m->old_ports);
    canary("istio", m->old_service, "");
    run_until("Initialized");
    deploy(2, m->new_ports);
    canary("istio", m->new_service, "");
}

START_TEST(a_moved_port_that_is_rolled_back_never_reaches_the_primary)
{
    push_move(&moves[_i]);
    w.metric = 10;
    run_until("Failed");
    expect_ports(moves[_i].before, moves[_i].after);
}
END_TEST

START_TEST(a_moved_port_follows_the_promotion)
{
    push_move(&moves[_i]);
    w.later = watch_ports;
    w.later_ms = 1;
    run_until("Succeeded");
    expect_ports(moves[_i].after, moves[_i].after);
    ck_assert_str_eq(strbuf_str(&course), moves[_i].course);
    ck_assert_ptr_null(routed());
    strbuf_release(&course);
}
END_TEST

static int pods_cut_off; /* looks at a ready pod that the apex Service did not lead to its port */

/* Version 1 listens on 8080, and version 2 on 9090, whatever they list. */
static bool look_at_pod(void *target, const cJSON *pod)
{
    const cJSON *app = json_at(pod, "spec", "containers", NULL)->child, *port;
    int64_t number = 0, listens = strcmp(json_text(app, "image"), "podinfo:1") == 0 ? 8080 : 9090;

    if (strcmp(json_text(json_at(pod, "metadata", "labels", NULL), "app"), "podinfo-primary") !=
            0 ||
        json_at(pod, "metadata", "deletionTimestamp", NULL))
        return true;
    (void)json_as_int(target, &number);
    cJSON_ArrayForEach(port, json_get(app, "ports"))
    {
        if (json_equal(json_get(port, "name"), target))
            number = json_int(port, "containerPort", 0);
    }
    pods_cut_off += number != listens;
    return true;
}

static void watch_pods(struct opworld *v)
{
    for (int i = 0; i < 1700; i++) {
        const cJSON *ports = json_at(get(&RESOURCE_SERVICE, "podinfo"), "spec", "ports", NULL);

        simkube_each(v->k, "", "pods", NULL, look_at_pod, json_get(ports->child, "targetPort"));
        v->clock.sleep_ms(v->clock.self, 100);
    }
}

#define MOVES_TO_9090 9 /* the first ones of `moves` */

START_TEST(the_service_reaches_every_pod_of_the_primary_while_its_port_moves)
{
    const struct move *m = &moves[_i % MOVES_TO_9090];
    const char *provider = _i < MOVES_TO_9090 ? "kubernetes" : "istio";

    deploy(1, m->old_ports);
    canary(provider, m->old_service, "");
    run_until("Initialized");
    deploy(2, m->new_ports);
    canary(provider, m->new_service, "");
    if (_i >= MOVES_TO_9090)
        opworld_patch(
            &w, CANARY,
            "{\"spec\":{\"analysis\":{\"match\":[{\"headers\":{\"x\":{\"exact\":\"y\"}}}]}}}");
    pods_cut_off = 0;
    w.later = watch_pods;
    w.later_ms = 1;
    run_until("Succeeded");
    ck_assert_msg(pods_cut_off == 0, "%s: %d", m->name, pods_cut_off);
    expect_no_writes();
}
END_TEST

static long rolls_of_primary(void)
{
    const cJSON *primary = get(&RESOURCE_DEPLOYMENT, "podinfo-primary");

    return strtol(json_text(json_at(primary, "metadata", "annotations", NULL),
                            "deployment.kubernetes.io/revision"),
                  NULL, 10);
}

START_TEST(a_port_moves_again_without_a_second_roll_of_the_primary)
{
    long rolls;

    push_move(&moves[1]);
    run_until("Succeeded");
    rolls = rolls_of_primary();
    deploy(3, "{containerPort: 7070}");
    canary("istio", "targetPort: 7070", "");
    run_until("Succeeded");
    expect_ports("80>7070", "80>7070");
    ck_assert_int_eq(rolls_of_primary(), rolls + 1);
}
END_TEST

/* Each route as "gateway:port>port of its destinations", with * for any; borrowed. */
static const char *istio_ports(void)
{
    static char text[200];
    const cJSON *http =
        json_at(get(&RESOURCE_ISTIO_VIRTUAL_SERVICE, "podinfo"), "spec", "http", NULL);
    size_t len = 0;

    for (const cJSON *r = http->child; r != NULL; r = r->next) {
        const cJSON *match = cJSON_GetArrayItem(json_get(r, "match"), 0);
        const cJSON *gateway = cJSON_GetArrayItem(json_get(match, "gateways"), 0);
        const cJSON *port = json_at(json_get(r, "route")->child, "destination", "port", NULL);

        len += (size_t)snprintf(text + len, sizeof text - len, "%s:%d>%d ",
                                gateway ? gateway->valuestring : "*",
                                (int)json_int(match, "port", 0), (int)json_int(port, "number", 0));
    }
    return text;
}

static const struct parting {
    const char *service, *match, *want;
} partings[] = {
    {"delegation: true", "null", "mesh:9000>9000 *:0>80 "},
    {"gateways: [web, mesh], hosts: [a.test]", "null", "mesh:9000>9000 *:0>80 "},
    {"gateways: [web], hosts: [a.test]", "null", "*:0>80 "},
    {"gateways: [mesh]", "null", "*:0>0 "},
    /* With gateways in the same entry, Istio would take everybody for a tester. */
    {"gateways: [web, mesh], hosts: [a.test]", "[{\"sourceLabels\":{\"app\":\"tester\"}}]",
     "*:9000>9000 *:0>80 mesh:9000>9000 *:0>80 "},
};

START_TEST(calls_in_the_mesh_stay_on_their_port)
{
    char text[200];

    deploy(1, HTTP(80) ", " GRPC(9000));
    snprintf(text, sizeof text, "portDiscovery: true, %s", partings[_i].service);
    canary("istio", text, "");
    snprintf(text, sizeof text, "{\"spec\":{\"analysis\":{\"match\":%s}}}", partings[_i].match);
    opworld_patch(&w, CANARY, text);
    run_until("Initialized");
    ck_assert_str_eq(istio_ports(), partings[_i].want);
    deploy(2, HTTP(80) ", " GRPC(9000));
    run_until("Succeeded");
    ck_assert_str_eq(istio_ports(), partings[_i].want);
    expect_no_writes();
}
END_TEST

START_TEST(a_correction_that_fits_the_pods_applies_at_once)
{
    deploy(1, _i == 0 ? HTTP(8080) : "");
    canary("istio", "targetPort: 8081", "");
    run_until("Initialized");
    canary("istio", "targetPort: 8080", "");
    opworld_run_for(&w, 5000);
    expect_ports("80>8080", "80>8080");
}
END_TEST

START_TEST(a_port_that_no_pod_has_waits_and_is_reported)
{
    deploy(1, HTTP(8080));
    canary("istio", "targetPort: 8080", "");
    run_until("Initialized");
    canary("istio", "targetPort: 8081", "");
    run_until("Initialized");
    expect_ports("80>8080", "80>8080");
    ck_assert_str_eq(json_text(routed(), "reason"), "PortKept");
    ck_assert(opworld_events_hold(&w, "8081, which the target does not list"));
}
END_TEST

/* The user's own Service says where the port is, and is applied again with each commit. */
START_TEST(a_port_moved_in_an_adopted_service_waits_too)
{
    deploy(1, HTTP(8080));
    service("podinfo", "app: podinfo", "{name: http, port: 80, targetPort: 8080}");
    canary("istio", "", "");
    run_until("Initialized");
    deploy(2, HTTP(9090));
    service("podinfo", "app: podinfo", "{name: http, port: 80, targetPort: 9090}");
    w.metric = 10;
    run_until("Failed");
    expect_ports("80>8080", "80>9090");
    w.metric = 100;
    deploy(3, _i == 0 ? HTTP(9090) : HTTP(8080));
    run_until("Succeeded");
    expect_ports(_i == 0 ? "80>9090" : "80>8080", _i == 0 ? "80>9090" : "80>8080");
    ck_assert_ptr_null(strstr(shown(get(&RESOURCE_SERVICE, "podinfo")), "waiting-ports"));
}
END_TEST

static const struct test tests[] = {
    GROUP("ports", .setup = setup, .teardown = teardown),
    TEST_EACH(a_moved_port_that_is_rolled_back_never_reaches_the_primary, moves),
    TEST_EACH(a_moved_port_follows_the_promotion, moves),
    TEST_TIMES(the_service_reaches_every_pod_of_the_primary_while_its_port_moves,
               2 * MOVES_TO_9090),
    TEST(a_port_moves_again_without_a_second_roll_of_the_primary),
    TEST_EACH(calls_in_the_mesh_stay_on_their_port, partings),
    TEST_TIMES(a_correction_that_fits_the_pods_applies_at_once, 2),
    TEST(a_port_that_no_pod_has_waits_and_is_reported),
    TEST_TIMES(a_port_moved_in_an_adopted_service_waits_too, 2),
};

int main(void)
{
    return suite_run("moved ports", tests, COUNT(tests));
}
