/*
 * Deletion ends: with every provider, whatever else goes before the Canary or with it, and whatever
 * its annotations say.
 */
#include <check.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/base/resource.h"
#include "tests/support/opworld.h"
#include "tests/support/suite.h"

#define IN_TEST "/namespaces/test/"
#define CANARY "/apis/flagger.app/v1beta1" IN_TEST "canaries/podinfo"

static struct opworld w;

#define INGRESS                                                                                    \
    "apiVersion: networking.k8s.io/v1\n"                                                           \
    "kind: Ingress\n"                                                                              \
    "metadata: {name: podinfo, namespace: test}\n"                                                 \
    "spec: {rules: [{host: a.example, http: {paths: [{path: /, pathType: Prefix, backend: "        \
    "{service: {name: podinfo, port: {number: 80}}}}]}}]}\n"
#define INGRESS_REF                                                                                \
    "  ingressRef: {apiVersion: networking.k8s.io/v1, kind: Ingress, name: podinfo}\n"
#define APISIX                                                                                     \
    "apiVersion: apisix.apache.org/v2\n"                                                           \
    "kind: ApisixRoute\n"                                                                          \
    "metadata: {name: podinfo, namespace: test}\n"                                                 \
    "spec: {http: [{name: podinfo, match: {paths: [/*]}, backends: [{serviceName: podinfo, "       \
    "servicePort: 80}]}]}\n"
#define KNATIVE                                                                                    \
    "apiVersion: serving.knative.dev/v1\n"                                                         \
    "kind: Service\n"                                                                              \
    "metadata: {name: podinfo, namespace: test}\n"                                                 \
    "spec: {template: {spec: {containers: [{image: \"podinfo:1\"}]}}}\n"                           \
    "status: {latestCreatedRevisionName: podinfo-1}\n"                                             \
    "---\n"                                                                                        \
    "apiVersion: serving.knative.dev/v1\n"                                                         \
    "kind: Revision\n"                                                                             \
    "metadata: {name: podinfo-1, namespace: test}\n"                                               \
    "status: {observedGeneration: 1, conditions: [{type: Ready, status: \"True\"}]}\n"

/* One for each router, and what its Canaries need; the object that routes. */
static const struct provider {
    const char *name, *spec, *service, *objects, *routes;
} providers[] = {
    {"kubernetes", "", "", "", "/api/v1" IN_TEST "services/podinfo-canary"},
    {"istio", "", "", "", "/apis/networking.istio.io/v1beta1" IN_TEST "virtualservices/podinfo"},
    {"gatewayapi:v1", "", ", gatewayRefs: [{name: g}]", "",
     "/apis/gateway.networking.k8s.io/v1" IN_TEST "httproutes/podinfo"},
    {"contour", "", "", "", "/apis/projectcontour.io/v1" IN_TEST "httpproxies/podinfo"},
    {"traefik", "", "", "", "/apis/traefik.io/v1alpha1" IN_TEST "traefikservices/podinfo"},
    {"nginx", INGRESS_REF, "", INGRESS, "/apis/networking.k8s.io/v1" IN_TEST "ingresses/podinfo"},
    {"skipper", INGRESS_REF, "", INGRESS, "/apis/networking.k8s.io/v1" IN_TEST "ingresses/podinfo"},
    {"gloo", "", "", "", "/apis/gateway.solo.io/v1" IN_TEST "routetables/podinfo"},
    {"appmesh:v1beta2", "", ", meshName: m", "",
     "/apis/appmesh.k8s.aws/v1beta2" IN_TEST "virtualservices/podinfo"},
    {"smi:v1alpha2", "", "", "", "/apis/split.smi-spec.io/v1alpha2" IN_TEST "trafficsplits/podinfo"},
    {"kuma", "", "", "", "/apis/kuma.io/v1alpha1" IN_TEST "meshhttproutes/podinfo"},
    {"apisix", "  routeRef: {apiVersion: apisix.apache.org/v2, kind: ApisixRoute, name: podinfo}\n",
     "", APISIX, "/apis/apisix.apache.org/v2" IN_TEST "apisixroutes/podinfo"},
    {"knative", "", "", KNATIVE, "/apis/serving.knative.dev/v1" IN_TEST "services/podinfo"},
};
enum { PROVIDER_COUNT = sizeof(providers) / sizeof(*providers) };

/* ---- a cluster with a Canary ---- */

static const char target[] =
    "apiVersion: apps/v1\n"
    "kind: %s\n"
    "metadata: {name: podinfo, namespace: test}\n"
    "spec:\n"
    "  selector: {matchLabels: {app: podinfo}}\n"
    "  template:\n"
    "    metadata: {labels: {app: podinfo}}\n"
    "    spec: {containers: [{name: podinfo, image: \"podinfo:1\"}]}\n"
    "---\n"
    "apiVersion: autoscaling/v2\n"
    "kind: HorizontalPodAutoscaler\n"
    "metadata: {name: podinfo, namespace: test}\n"
    "spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}, minReplicas: "
    "1, maxReplicas: 2}\n";

static const char canary[] = "apiVersion: flagger.app/v1beta1\n"
                             "kind: Canary\n"
                             "metadata: {name: podinfo, namespace: test}\n"
                             "spec:\n"
                             "  provider: \"%s\"\n"
                             "  targetRef: {apiVersion: %s, kind: %s, name: podinfo}\n"
                             "%s%s"
                             "  service: {port: 80%s}\n"
                             "  revertOnDeletion: true\n"
                             "  analysis: {interval: 10s, threshold: 2, %s}\n";

#define AUTOSCALER                                                                                 \
    "  autoscalerRef: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, name: "          \
    "podinfo}\n"

/* By this kind a Kuma is known that takes routes in all namespaces. */
static const struct resource multi_zone_service = {
    .group = "kuma.io",
    .version = "v1alpha1",
    .plural = "meshmultizoneservices",
    .kind = "MeshMultiZoneService",
};

static void install(const struct provider *p, const char *kind)
{
    bool knative = strcmp(p->name, "knative") == 0, pods = strcmp(kind, "Deployment") == 0;
    char text[3000];

    opworld_init(&w, 11);
    opworld_add_kind(&w, &RESOURCE_GATEWAY_V1_HTTPROUTE);
    opworld_add_kind(&w, &RESOURCE_CONTOUR_HTTPPROXY);
    opworld_add_kind(&w, &RESOURCE_TRAEFIK_SERVICE);
    opworld_add_kind(&w, &RESOURCE_GLOO_UPSTREAM);
    opworld_add_kind(&w, &RESOURCE_GLOO_ROUTE_TABLE);
    opworld_add_kind(&w, &RESOURCE_APPMESH_V1BETA2_NODE);
    opworld_add_kind(&w, &RESOURCE_APPMESH_V1BETA2_ROUTER);
    opworld_add_kind(&w, &RESOURCE_APPMESH_V1BETA2_SERVICE);
    opworld_add_kind(&w, &RESOURCE_SMI_V1ALPHA2);
    opworld_add_kind(&w, &RESOURCE_KUMA_TRAFFIC_ROUTE);
    opworld_add_kind(&w, &multi_zone_service);
    opworld_add_kind(&w, &RESOURCE_KUMA_MESH_HTTP_ROUTE);
    opworld_add_kind(&w, &RESOURCE_KUMA_MESH_TCP_ROUTE);
    opworld_add_kind(&w, &RESOURCE_APISIX_ROUTE);
    opworld_add_kind(&w, &RESOURCE_APISIX_UPSTREAM);
    opworld_add_kind(&w, &RESOURCE_KNATIVE_SERVICE);
    opworld_add_kind(&w, &RESOURCE_KNATIVE_REVISION);
    if (*p->objects)
        opworld_apply(&w, p->objects);
    if (!knative) {
        snprintf(text, sizeof(text), target, kind);
        opworld_apply(&w, text);
    }
    snprintf(text, sizeof(text), canary, p->name, knative ? "serving.knative.dev/v1" : "apps/v1",
             knative ? "Service" : kind, p->spec, pods && !knative ? AUTOSCALER : "", p->service,
             strcmp(p->name, "kubernetes") == 0 ? "iterations: 5"
                                                : "maxWeight: 50, stepWeight: 10");
    opworld_apply(&w, text);
}

/* ---- what goes, and when ---- */

enum { CANARY_ITSELF, ITS_TARGET, ITS_SCALER, ITS_ROUTES, PART_COUNT };
static const char *parts[PART_COUNT];
static int order[PART_COUNT];
static int64_t pause_ms;

/* The n-th order of the parts, of 24. */
static void set_order(int n)
{
    int left[PART_COUNT] = {0, 1, 2, 3};

    for (int i = 0, size = 24; i < PART_COUNT; i++) {
        int at;

        size /= PART_COUNT - i;
        at = n / size;
        n %= size;
        order[i] = left[at];
        memmove(&left[at], &left[at + 1], (size_t)(PART_COUNT - 1 - at) * sizeof(left[0]));
    }
}

static void delete_parts(struct opworld *v)
{
    for (int i = 0; i < PART_COUNT; i++) {
        (void)opworld_try(v, "DELETE", parts[order[i]], NULL); /* some are collected by then */
        if (pause_ms > 0)
            task_sleep(v->tasks, pause_ms);
    }
}

static void delete_namespace(struct opworld *v)
{
    (void)opworld_try(v, "DELETE", "/api/v1/namespaces/test", NULL);
}

static bool is_there(const char *path)
{
    return opworld_try(&w, "GET", path, NULL) == 200;
}

/* From here on once more, with something deleted two seconds into it. */
static void live_on(const char *what, void (*deletion)(struct opworld *v), bool running)
{
    struct simkube *before = w.k;
    int64_t now_ms = w.now_ms;

    w.k = simkube_fork(before, 11);
    w.later = deletion;
    w.later_ms = running ? 2000 : 0;
    opworld_run_for(&w, 150000);
    ck_assert_msg(!is_there(CANARY), "%s, order %d%d%d%d, %lld ms apart: the Canary stays", what,
                  order[0], order[1], order[2], order[3], (long long)pause_ms);
    ck_assert_msg(deletion != delete_namespace || !is_there("/api/v1/namespaces/test"),
                  "%s: the namespace stays", what);
    strbuf_clear(&w.log);
    simkube_free(w.k);
    w.k = before;
    w.now_ms = now_ms;
}

START_TEST(a_canary_goes_in_every_order_of_its_objects)
{
    const struct provider *p = &providers[_i % PROVIDER_COUNT];
    bool daemons = _i >= PROVIDER_COUNT, knative = strcmp(p->name, "knative") == 0;

    install(p, daemons ? "DaemonSet" : "Deployment");
    parts[CANARY_ITSELF] = CANARY;
    parts[ITS_TARGET] = knative   ? "/apis/serving.knative.dev/v1" IN_TEST "services/podinfo"
                        : daemons ? "/apis/apps/v1" IN_TEST "daemonsets/podinfo"
                                  : "/apis/apps/v1" IN_TEST "deployments/podinfo";
    parts[ITS_SCALER] = "/apis/autoscaling/v2" IN_TEST "horizontalpodautoscalers/podinfo";
    parts[ITS_ROUTES] = p->routes;
    live_on(p->name, delete_parts, true); /* before it is installed */
    opworld_run_for(&w, 60000);
    ck_assert_msg(strcmp(opworld_status(&w, "podinfo", "phase"), "Initialized") == 0,
                  "%s: phase %s\n%.3000s", p->name, opworld_status(&w, "podinfo", "phase"),
                  strbuf_str(&w.log));
    ck_assert_msg(is_there(p->routes), "%s: there is no %s", p->name, p->routes);
    if (_i % 2 && !daemons && !knative) { /* some in the middle of a release */
        opworld_set_image(&w, "podinfo", "podinfo:2");
        opworld_run_for(&w, 25000);
        ck_assert_str_eq(opworld_status(&w, "podinfo", "phase"), "Progressing");
    }
    for (int n = 0; n < 24; n++) {
        set_order(n);
        pause_ms = n % 3 == 0 ? 0 : n % 3 == 1 ? 300 : 4000;
        live_on(p->name, delete_parts, true);
    }
    live_on(p->name, delete_namespace, true);
    opworld_release(&w);
}
END_TEST

/* Each is refused or cannot be read, and none is a reason to stay. */
static const struct broken {
    const char *path, *patch;
} broken[] = {
    {CANARY, "{\"metadata\":{\"annotations\":{\"coalmine.dev/judge.request-success-rate\":"
             "\"consecutiv k=3\"}}}"},
    {CANARY, "{\"metadata\":{\"annotations\":{\"coalmine.dev/state\":\"{\\\"v\\\":1,\"}}}"},
    {CANARY, "{\"metadata\":{\"annotations\":{\"coalmine.dev/command\":\"{\"}}}"},
    {CANARY,
     "{\"spec\":{\"analysis\":{\"metrics\":[{\"name\":\"m\",\"templateRef\":{\"name\":\"m\","
     "\"namespace\":\"other\"}}]}}}"},
    {"/apis/networking.istio.io/v1beta1" IN_TEST "virtualservices/podinfo",
     "{\"metadata\":{\"annotations\":{\"kubectl.kubernetes.io/"
     "last-applied-configuration\":\"{\"}}}"},
    {"/api/v1" IN_TEST "services/podinfo",
     "{\"metadata\":{\"ownerReferences\":null,\"annotations\":{"
     "\"kubectl.kubernetes.io/last-applied-configuration\":\"{\"}}}"},
    {CANARY, "{\"spec\":{\"targetRef\":null}}"},
};

START_TEST(a_canary_goes_whatever_annotations_say)
{
    const struct broken *b = &broken[_i];
    bool has_target = strstr(b->patch, "targetRef") == NULL;

    install(&providers[1], "Deployment");
    opworld_run_for(&w, 60000);
    if (!has_target) /* as with a CRD that asks for less */
        opworld_patch(
            &w, "/apis/apiextensions.k8s.io/v1/customresourcedefinitions/canaries.flagger.app",
            "{\"spec\":{\"versions\":[{\"name\":\"v1beta1\",\"served\":true,\"storage\":true,"
            "\"subresources\":{\"status\":{}},\"schema\":{\"openAPIV3Schema\":{\"type\":\"object\","
            "\"x-kubernetes-preserve-unknown-fields\":true}}}]}}");
    opworld_patch(&w, b->path, b->patch);
    opworld_run_for(&w, 15000);
    parts[CANARY_ITSELF] = parts[ITS_TARGET] = parts[ITS_SCALER] = parts[ITS_ROUTES] = CANARY;
    live_on(b->patch, delete_parts, true);
    opworld_delete(&w, CANARY); /* while no process runs */
    opworld_run_for(&w, 60000);
    ck_assert(!is_there(CANARY));
    ck_assert_int_ge(
        json_int(json_get(simkube_get(w.k, "apps", "deployments", "test", "podinfo"), "spec"),
                 "replicas", 0),
        has_target);
    opworld_release(&w);
}
END_TEST

/* ---- another one with its name ---- */

static char first_uid[40];
static bool installed;

static void make_again(struct opworld *v)
{
    char *text;
    cJSON *again = json_copy(simkube_get(v->k, "flagger.app", "canaries", "test", "podinfo"));

    snprintf(first_uid, sizeof(first_uid), "%s", json_str(json_get(again, "metadata"), "uid"));
    json_remove(again, "status");
    json_remove(again, "metadata");
    json_set_str(json_child_object(again, "metadata"), "name", "podinfo");
    text = json_print(again);
    opworld_delete(v, CANARY);
    ck_assert_int_eq(opworld_try(v, "POST", "/apis/flagger.app/v1beta1" IN_TEST "canaries", text),
                     201);
    free(text);
    json_free(again);
}

/* Its first phases are those of an installation. */
static void on_write(void *ctx, const struct simkube_write *write)
{
    const char *phase = json_str_or(json_get(write->after, "status"), "phase", "");

    (void)ctx;
    if (strcmp(write->resource, "canaries") != 0 || write->after == NULL || !*first_uid ||
        strcmp(json_str_or(json_get(write->after, "metadata"), "uid", ""), first_uid) == 0)
        return;
    installed = installed || strcmp(phase, "Initialized") == 0;
    ck_assert_msg(installed || !*phase || strcmp(phase, "Initializing") == 0,
                  "at call %llu: phase %s", (unsigned long long)w.act_at, phase);
}

START_TEST(a_canary_made_again_has_no_past)
{
    struct simkube *before;
    int64_t now_ms;
    uint64_t count = 1;

    install(&providers[_i], "Deployment");
    opworld_patch(&w, CANARY, "{\"spec\":{\"revertOnDeletion\":false}}");
    opworld_run_for(&w, 60000);
    opworld_set_image(&w, "podinfo", "podinfo:2");
    opworld_run_for(&w, 15000);
    ck_assert_str_eq(opworld_status(&w, "podinfo", "phase"), "Progressing");
    before = w.k;
    now_ms = w.now_ms;
    w.act = make_again;
    for (w.act_at = 0; w.act_at <= count; w.act_at++) {
        w.k = simkube_fork(before, 11);
        w.now_ms = now_ms;
        w.calls = 0;
        installed = false;
        first_uid[0] = '\0';
        simkube_observe(w.k, on_write, NULL);
        opworld_run_for(&w, 120000);
        if (w.act_at == 0)
            count = w.calls;
        else
            ck_assert_msg(installed, "at call %llu: phase %s", (unsigned long long)w.act_at,
                          opworld_status(&w, "podinfo", "phase"));
        simkube_free(w.k);
    }
    ck_assert_uint_gt(count, 20);
    w.k = before;
    opworld_release(&w);
}
END_TEST

static uint64_t reads_at_rest;

/* Count the watches that the API server has ended, which it does after 300 to 600 seconds. */
static uint64_t ended_watches(const struct opworld *v)
{
    uint64_t count = 0;

    for (const char *at = strbuf_str(&v->watches); (at = strstr(at, "\n- ")) != NULL; at++)
        count++;
    return count;
}

static void delete_and_make_again(struct opworld *v)
{
    uint64_t ended;

    opworld_delete(v, CANARY);
    task_sleep(v->tasks, 15000);
    opworld_install(v, "istio", OPWORLD_STEPS);
    task_sleep(v->tasks, 75000);
    reads_at_rest = v->reads;
    task_sleep(v->tasks, 145000);
    ended = ended_watches(v); /* from 300 s on, each watch that ends may be renewed */
    task_sleep(v->tasks, 55000);
    reads_at_rest = v->reads - reads_at_rest - (ended_watches(v) - ended);
}

/* The watch of a namespace's configs ends with its last Canary, and begins again with the next. */
START_TEST(the_next_canary_of_a_namespace_is_watched_as_the_first_was)
{
    opworld_init(&w, 11);
    opworld_install(&w, "istio", OPWORLD_STEPS);
    w.later = delete_and_make_again;
    w.later_ms = 60000;
    opworld_run_for(&w, 400000);
    ck_assert_str_eq(opworld_status(&w, "podinfo", "phase"), "Initialized");
    ck_assert_uint_eq(reads_at_rest, 0);
    opworld_release(&w);
}
END_TEST

/* ---- without a finalizer ---- */

#define DEPLOYMENT "/apis/apps/v1" IN_TEST "deployments/podinfo"
#define SERVICE "/api/v1" IN_TEST "services/podinfo"

static uint64_t writes; /* to the target, by the operator, since its Canary has gone */

static void count_write(void *ctx, const struct simkube_write *write)
{
    const char *name = json_str_or(json_get(write->after, "metadata"), "name", "");

    (void)ctx;
    if (strcmp(write->user, "admin") == 0 && strcmp(name, "podinfo") == 0 &&
        strcmp(write->resource, "deployments") == 0 && !is_there(CANARY))
        writes++;
}

static int64_t target_replicas(void)
{
    return json_int(json_get(simkube_get(w.k, "apps", "deployments", "test", "podinfo"), "spec"),
                    "replicas", 1);
}

/* A Service that was there, three pods, and no revertOnDeletion. */
static void install_plain(const char *provider)
{
    opworld_init(&w, 11);
    opworld_apply(&w, opworld_podinfo);
    opworld_patch(&w, DEPLOYMENT, "{\"spec\":{\"replicas\":3}}");
    opworld_apply(&w, "apiVersion: v1\n"
                      "kind: Service\n"
                      "metadata: {name: podinfo, namespace: test}\n"
                      "spec: {selector: {app: podinfo}, ports: [{name: web, port: 80}]}\n");
    opworld_install(&w, provider, OPWORLD_STEPS);
    opworld_patch(&w, DEPLOYMENT, "{\"spec\":{\"replicas\":3}}");
    opworld_run_for(&w, 60000);
    ck_assert_str_eq(opworld_status(&w, "podinfo", "phase"), "Initialized");
    ck_assert_int_eq(target_replicas(), 0);
}

static const char *selected(void)
{
    return json_str_or(
        json_at(simkube_get(w.k, "", "services", "test", "podinfo"), "spec", "selector", NULL),
        "app", "");
}

START_TEST(a_target_serves_when_its_canary_has_gone)
{
    install_plain("istio");
    ck_assert_str_eq(selected(), "podinfo-primary");
    if (_i == 1) { /* in the middle of a release */
        opworld_set_image(&w, "podinfo", "podinfo:2");
        opworld_run_for(&w, 15000);
        ck_assert_str_eq(opworld_status(&w, "podinfo", "phase"), "Progressing");
    }
    opworld_delete_later(&w, CANARY, 5000);
    opworld_run_for(&w, 60000);
    ck_assert(!is_there(DEPLOYMENT "-primary"));
    ck_assert_int_eq(target_replicas(), 3);
    ck_assert_str_eq(selected(), "podinfo");
    ck_assert(opworld_said(&w, "Canary podinfo.test is gone: podinfo serves again"));
    opworld_release(&w);
}
END_TEST

/* What else happens around the deletion; none of it lets the operator touch the target. */

static void delete_with_target(struct opworld *v)
{
    opworld_delete(v, CANARY);
    task_sleep(v->tasks, 400);
    opworld_delete(v, DEPLOYMENT);
}

static void delete_and_rename(struct opworld *v)
{
    cJSON *heir = json_copy(simkube_get(v->k, "flagger.app", "canaries", "test", "podinfo"));
    char *text;

    json_remove(heir, "status");
    json_remove(heir, "metadata");
    json_set_str(json_child_object(heir, "metadata"), "name", "heir");
    text = json_print(heir);
    opworld_delete(v, CANARY);
    ck_assert_int_eq(opworld_try(v, "POST", "/apis/flagger.app/v1beta1" IN_TEST "canaries", text),
                     201);
    free(text);
    json_free(heir);
}

static void delete_as_orphan(struct opworld *v)
{
    (void)opworld_try(v, "DELETE", CANARY, "{\"propagationPolicy\":\"Orphan\"}");
}

static void delete_alone(struct opworld *v)
{
    opworld_delete(v, CANARY);
}

static const struct {
    const char *name;
    void (*act)(struct opworld *v);
    bool flagger;
} untouched[] = {
    {"deleted with its target", delete_with_target, false},
    {"made again", make_again, false},
    {"deleted as an orphan", delete_as_orphan, false},
    {"profile flagger-1.44", delete_alone, true},
};

START_TEST(a_target_is_left_alone)
{
    install_plain("istio");
    if (untouched[_i].flagger)
        w.options.deviations = PROFILE_FLAGGER_1_44;
    writes = 0;
    ck_assert_int_eq(simkube_observe(w.k, count_write, NULL), 0);
    w.later = untouched[_i].act;
    w.later_ms = 5000;
    opworld_run_for(&w, 7500); /* a new Canary has not got to its target yet */
    ck_assert_msg(writes == 0, "%s: %llu writes", untouched[_i].name, (unsigned long long)writes);
    ck_assert(!opworld_said(&w, "serves again"));
    opworld_release(&w);
}
END_TEST

static size_t pods_behind_service(void)
{
    const cJSON *service = simkube_get(w.k, "", "services", "test", "podinfo");

    return simkube_ready_pods(w.k, "test", json_at(service, "spec", "selector", NULL));
}

/*
 * What the first Canary owned is there for a moment yet when the next one looks, and is collected
 * then. So nothing is built on it, and the next primary has as many pods as the first.
 */
START_TEST(the_next_canary_of_a_target_serves_at_once)
{
    const cJSON *primary;

    install_plain("istio");
    w.later = _i == 0 ? make_again : delete_and_rename;
    w.later_ms = 5000;
    opworld_run_for(&w, 9000);
    ck_assert_uint_eq(pods_behind_service(), 3);
    opworld_run_for(&w, 30000);
    primary = simkube_get(w.k, "apps", "deployments", "test", "podinfo-primary");
    ck_assert_int_eq(json_int(json_get(primary, "spec"), "replicas", 0), 3);
    ck_assert_str_eq(selected(), "podinfo-primary");
    ck_assert_uint_eq(pods_behind_service(), 3);
    opworld_release(&w);
}
END_TEST

/* Routes that the user had before the Canary: their name tells them. */
#define OWN_ROUTES                                                                                 \
    "apiVersion: networking.istio.io/v1beta1\n"                                                    \
    "kind: VirtualService\n"                                                                       \
    "metadata: {name: podinfo, namespace: test}\n"                                                 \
    "spec: {hosts: [podinfo], http: [{name: own, route: [{destination: {host: podinfo}}]}]}\n"

static void leave_istio(struct opworld *v)
{
    opworld_patch(v, CANARY, "{\"spec\":{\"provider\":\"kubernetes\"}}");
}

static void leave_istio_and_delete(struct opworld *v)
{
    leave_istio(v);
    opworld_delete(v, CANARY);
}

/* A VirtualService of the user's would lead to the primary for ever, and to nobody once it goes. */
START_TEST(routes_of_a_provider_that_is_left_are_given_back)
{
    const cJSON *http;

    opworld_init(&w, 11);
    opworld_apply(&w, opworld_podinfo);
    opworld_apply(&w, OWN_ROUTES);
    opworld_install(&w, "istio", OPWORLD_STEPS);
    opworld_run_for(&w, 60000);
    ck_assert_str_eq(opworld_status(&w, "podinfo", "phase"), "Initialized");
    if (_i == 2)
        leave_istio(&w); /* while no operator runs */
    w.later = _i == 0 ? leave_istio : _i == 1 ? leave_istio_and_delete : NULL;
    w.later_ms = 5000;
    opworld_run_for(&w, 60000);
    http = json_at(simkube_get(w.k, "networking.istio.io", "virtualservices", "test", "podinfo"),
                   "spec", "http", NULL);
    ck_assert_str_eq(json_str_or(cJSON_GetArrayItem(http, 0), "name", ""), "own");
    opworld_release(&w);
}
END_TEST

static void rename_service(struct opworld *v)
{
    opworld_patch(v, CANARY, "{\"spec\":{\"service\":{\"name\":\"web\"}}}");
}

static void delete_canary(struct opworld *v)
{
    opworld_delete(v, CANARY);
}

/* Its users come to the primary by the old name, too, until the Canary goes: then both names lead
 * to the target. */
START_TEST(a_service_that_was_left_is_given_back_at_the_end)
{
    const cJSON *selector;

    opworld_init(&w, 12);
    opworld_apply(&w, opworld_podinfo);
    opworld_apply(&w, "apiVersion: v1\n"
                      "kind: Service\n"
                      "metadata: {name: podinfo, namespace: test}\n"
                      "spec: {selector: {app: podinfo}, ports: [{name: http, port: 80}]}\n"
                      "---\n" OWN_ROUTES);
    opworld_install(&w, "istio", OPWORLD_STEPS);
    if (_i == 1)
        opworld_patch(&w, CANARY, "{\"spec\":{\"revertOnDeletion\":true}}");
    opworld_run_for(&w, 60000);
    w.later = rename_service;
    w.later_ms = 5000;
    opworld_run_for(&w, 60000);
    selector =
        json_at(simkube_get(w.k, "", "services", "test", "podinfo"), "spec", "selector", NULL);
    ck_assert_str_eq(json_str_or(selector, "app", ""), "podinfo-primary");
    ck_assert_ptr_nonnull(simkube_get(w.k, "", "services", "test", "web"));
    if (_i == 2) {
        w.later = opworld_add_rival; /* it takes the name that is free now */
        opworld_run_for(&w, 120000);
    }
    w.later = delete_canary;
    opworld_run_for(&w, 60000);
    selector =
        json_at(simkube_get(w.k, "", "services", "test", "podinfo"), "spec", "selector", NULL);
    ck_assert_str_eq(json_str_or(selector, "app", ""), _i == 2 ? "other-primary" : "podinfo");
    if (_i == 2) {
        opworld_release(&w);
        return;
    }
    ck_assert_str_eq(
        json_str_or(cJSON_GetArrayItem(json_at(simkube_get(w.k, "networking.istio.io",
                                                           "virtualservices", "test", "podinfo"),
                                               "spec", "http", NULL),
                                       0),
                    "name", ""),
        "own");
    opworld_release(&w);
}
END_TEST

static bool locked_for_good;

static void delete_while_reads_fail(struct opworld *v)
{
    opworld_delete(v, CANARY);
    v->failing.at = v->reads + 1;
    v->failing.for_good = locked_for_good;
    v->failing.how = FAIL_500;
    if (locked_for_good) {
        task_sleep(v->tasks, 300000);
        v->failing.for_good = false;
    }
}

/* _i 0: a read fails once; 1: for minutes, and then the log says so. */
START_TEST(bringing_back_is_tried_again)
{
    install_plain("istio");
    locked_for_good = _i == 1;
    w.later = delete_while_reads_fail;
    w.later_ms = 5000;
    opworld_run_for(&w, 400000);
    ck_assert_int_eq(target_replicas(), 3);
    ck_assert_int_eq(opworld_said(&w, "its target could not be brought back: "), _i == 1);
    opworld_release(&w);
}
END_TEST

/* Another finalizer keeps the Canary until the next process runs. */
START_TEST(a_finished_finalizer_is_not_repeated)
{
    install_plain("istio");
    opworld_patch(&w, CANARY,
                  "{\"metadata\":{\"finalizers\":[\"example.com/other\"]},"
                  "\"spec\":{\"revertOnDeletion\":true}}");
    opworld_delete_later(&w, CANARY, 5000);
    opworld_run_for(&w, 60000);
    ck_assert_int_eq(target_replicas(), 3);
    opworld_patch(&w, SERVICE, "{\"spec\":{\"selector\":{\"app\":\"successor\"}}}");
    opworld_patch(&w, DEPLOYMENT, "{\"spec\":{\"replicas\":0}}");
    opworld_delete_later(&w, CANARY, 5000);
    w.later_patch = "{\"metadata\":{\"finalizers\":null}}";
    opworld_run_for(&w, 60000);
    ck_assert(!is_there(CANARY));
    ck_assert_int_eq(target_replicas(), 0);
    ck_assert_str_eq(selected(), "successor");
    opworld_release(&w);
}
END_TEST

static bool was_noted;

/* The primary goes after the target has started, between two regular renewals of the Lease. */
static void delete_and_read_lease(struct opworld *world)
{
    const cJSON *lease;

    opworld_delete(world, CANARY);
    while (is_there(DEPLOYMENT "-primary"))
        task_sleep(world->tasks, 100);
    task_sleep(world->tasks, 100);
    lease =
        simkube_get(world->k, "coordination.k8s.io", "leases", "test", "flagger-leader-election");
    was_noted = json_at(lease, "metadata", "annotations", "coalmine.dev/finished", NULL) != NULL;
}

START_TEST(the_lease_gets_a_finished_deletion_at_once)
{
    install_plain("istio");
    w.options.leader_election = true;
    w.options.lease_ns = "test";
    w.later = delete_and_read_lease;
    w.later_ms = 6000;
    opworld_run_for(&w, 40000);
    ck_assert(was_noted);
    opworld_release(&w);
}
END_TEST

static const struct test tests[] = {
    GROUP("orders"),
    TEST_TIMES(a_canary_goes_in_every_order_of_its_objects, PROVIDER_COUNT + 2),
    TEST_EACH(a_canary_goes_whatever_annotations_say, broken),
    TEST_TIMES(a_canary_made_again_has_no_past, 2),
    TEST(the_next_canary_of_a_namespace_is_watched_as_the_first_was),
    GROUP("afterwards"),
    TEST(a_finished_finalizer_is_not_repeated),
    TEST(the_lease_gets_a_finished_deletion_at_once),
    TEST_TIMES(a_target_serves_when_its_canary_has_gone, 2),
    TEST_EACH(a_target_is_left_alone, untouched),
    TEST_TIMES(the_next_canary_of_a_target_serves_at_once, 2),
    TEST_TIMES(routes_of_a_provider_that_is_left_are_given_back, 3),
    TEST_TIMES(a_service_that_was_left_is_given_back_at_the_end, 3),
    TEST_TIMES(bringing_back_is_tried_again, 2),
};

int main(void)
{
    return suite_run("deletion", tests, COUNT(tests));
}
