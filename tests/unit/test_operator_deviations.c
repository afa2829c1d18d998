/*
 * What the operator does differently from Flagger (engine/deviation.h, IN_CLUSTER). Each test runs
 * in the simulated cluster twice: with the deviation, and with Flagger's behaviour in its place.
 */
#include <check.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/base/last_check.h"
#include "adapters/workload/workload.h"
#include "tests/support/operator_deviations.h"
#include "tests/support/opworld.h"
#include "tests/support/suite.h"

static struct opworld w;

static void setup(void)
{
    opworld_init(&w, 11);
}

static void teardown(void)
{
    opworld_release(&w);
}

/* _i 0: the default profile; 1: Flagger's behaviour. */
static void choose(int flagger, enum deviation deviation)
{
    w.options.deviations = DEVIATIONS_ALL;
    if (flagger)
        w.options.deviations = deviations_without(DEVIATIONS_ALL, deviation);
}

#define CANARY_OBJECT                                                                              \
    "apiVersion: flagger.app/v1beta1\n"                                                            \
    "kind: Canary\n"                                                                               \
    "metadata: {name: podinfo, namespace: test}\n"                                                 \
    "spec:\n"                                                                                      \
    "  provider: kubernetes\n"                                                                     \
    "  targetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}\n"                        \
    "  service: {port: 80}\n"                                                                      \
    "  analysis:\n"                                                                                \
    "    interval: 10s\n"                                                                          \
    "    threshold: 2\n"                                                                           \
    "    iterations: 2\n"

static void install(const char *more)
{
    char text[3000];

    opworld_apply(&w, opworld_podinfo);
    snprintf(text, sizeof(text), CANARY_OBJECT "%s", more);
    opworld_apply(&w, text);
}

static void patch_canary(const char *json)
{
    opworld_patch(&w, "/apis/flagger.app/v1beta1/namespaces/test/canaries/podinfo", json);
}

START_TEST(refusal_event)
{
    static const char refused[] = "can't access metric template m.other, cross-namespace";

    choose(_i, DEV_REFUSAL_EVENT);
    install("    metrics: [{name: m, templateRef: {name: m, namespace: other}}]\n");
    opworld_run_for(&w, 5000);
    ck_assert(opworld_said(&w, refused));
    ck_assert_int_eq(opworld_events_hold(&w, refused), _i == 0);
}
END_TEST

START_TEST(say_limits)
{
    choose(_i, DEV_SAY_LIMITS);
    install("    match: [{headers: {x-user: {exact: insider}}}]\n"
            "    sessionAffinity: {cookieName: c}\n");
    opworld_run_for(&w, 5000);
    ck_assert_int_eq(opworld_events_hold(&w, "provider kubernetes has no session affinity"),
                     _i == 0);
    ck_assert_int_eq(opworld_events_hold(&w, "provider kubernetes cannot do A/B testing: match is "
                                             "dropped"),
                     _i == 0);
}
END_TEST

START_TEST(name_mesh)
{
    choose(_i, DEV_NAME_MESH);
    install("");
    patch_canary("{\"spec\":{\"provider\":\"contour\"}}");
    opworld_run_for(&w, 60000);
    ck_assert_int_eq(opworld_events_hold(&w, "the API server does not know HTTPProxy"), _i == 0);
}
END_TEST

START_TEST(first_tick_at_once)
{
    choose(_i, DEV_FIRST_TICK_AT_ONCE);
    install("");
    opworld_run_for(&w, 5000);
    ck_assert_int_eq(opworld_said(&w, "podinfo-primary.test not ready"), _i == 0);
    opworld_run_for(&w, 12000);
    ck_assert(opworld_said(&w, "podinfo-primary.test not ready"));
}
END_TEST

static bool has_state(void)
{
    const cJSON *canary = simkube_get(w.k, "flagger.app", "canaries", "test", "podinfo");

    return json_at(canary, "metadata", "annotations", STATE_ANNOTATION, NULL) != NULL;
}

START_TEST(state_annotation)
{
    choose(_i, DEV_STATE_ANNOTATION);
    install("");
    opworld_run_for(&w, 30000);
    opworld_set_image(&w, "podinfo", "podinfo:2");
    opworld_run_for(&w, 15000);
    patch_canary("{\"metadata\":{\"annotations\":{\"coalmine.dev/command\":\"{\\\"command\\\":"
                 "\\\"pause\\\"}\"}}}");
    opworld_run_for(&w, 15000);
    ck_assert_int_eq(has_state(), _i == 0);
    opworld_run_for(&w, 200000); /* another process: does it know that the rollout is paused? */
    ck_assert_str_eq(opworld_status(&w, "podinfo", "phase"), _i == 0 ? "Progressing" : "Succeeded");
}
END_TEST

START_TEST(tell_values)
{
    choose(_i, DEV_TELL_VALUES);
    w.metric = 99.5;
    install("    metrics: [{name: request-success-rate, thresholdRange: {min: 99}}]\n");
    opworld_run_for(&w, 30000);
    opworld_set_image(&w, "podinfo", "podinfo:2");
    opworld_run_for(&w, 90000);
    ck_assert_str_eq(opworld_status(&w, "podinfo", "phase"), "Succeeded"); /* no check failed */
    ck_assert_int_eq(
        opworld_events_hold(&w, "\"coalmine.dev/values\":\"{\\\"request-success-rate\\\":99.5}\""),
        _i == 0);
}
END_TEST

START_TEST(last_check)
{
    struct arena *arena = arena_new(0);
    struct last_check c;

    choose(_i, DEV_LAST_CHECK);
    w.metric = 90;
    install("    metrics: [{name: request-success-rate, thresholdRange: {min: 99}}]\n");
    opworld_run_for(&w, 30000);
    opworld_set_image(&w, "podinfo", "podinfo:2");
    opworld_run_for(&w, 25000);
    ck_assert_str_eq(opworld_status(&w, "podinfo", "phase"), "Progressing");
    last_check_read(&c, arena, simkube_get(w.k, "flagger.app", "canaries", "test", "podinfo"));
    ck_assert_int_eq(c.message != NULL, _i == 0);
    if (c.message)
        ck_assert_str_eq(c.message, "Halt podinfo.test advancement success rate 90.00% < 99%");
    last_check_release(&c);
    arena_free(arena);
}
END_TEST

START_TEST(tell_the_end)
{
    unsigned silent = 0;

    for (uint64_t n = 1; n < 75; n++) {
        opworld_release(&w);
        opworld_init(&w, n);
        choose(_i, DEV_TELL_THE_END);
        install("");
        opworld_run_for(&w, 30000);
        opworld_set_image(&w, "podinfo", "podinfo:2");
        w.requests = 0;
        w.kill_at = n;
        w.kill_after = true;
        if (opworld_run(&w, w.now_ms + 200000)) {
            w.kill_at = 0;
            opworld_run_for(&w, 200000);
        }
        ck_assert_str_eq(opworld_status(&w, "podinfo", "phase"), "Succeeded");
        silent += !opworld_said(&w, "Promotion completed!");
    }
    ck_assert_int_eq(silent > 0, _i == 1);
}
END_TEST

START_TEST(adopt_at_rest)
{
    choose(_i, DEV_ADOPT_AT_REST);
    install("");
    opworld_run_for(&w, 30000);
    opworld_set_status(&w, "lastAppliedSpec", "6b8c9d4f57");
    opworld_set_status(&w, "lastPromotedSpec", "6b8c9d4f57");
    opworld_run_for(&w, 25000);
    ck_assert_int_eq(opworld_said(&w, "New revision detected!"), _i == 1);
    ck_assert_int_eq(workload_revision_is_ours(opworld_status(&w, "podinfo", "lastPromotedSpec")),
                     _i == 0);
}
END_TEST

START_TEST(own_namespace)
{
    choose(_i, DEV_OWN_NAMESPACE);
    install("    metrics: [{name: m, templateRef: {name: m, namespace: other}}]\n");
    opworld_run_for(&w, 5000);
    ck_assert_int_eq(opworld_said(&w, "cross-namespace references are blocked by "
                                      "-no-cross-namespace-refs"),
                     _i == 0);
}
END_TEST

START_TEST(service_queries)
{
    choose(_i, DEV_SERVICE_QUERIES);
    opworld_apply(&w,
                  "apiVersion: apiextensions.k8s.io/v1\n"
                  "kind: CustomResourceDefinition\n"
                  "metadata: {name: trafficsplits.split.smi-spec.io}\n"
                  "spec:\n"
                  "  group: split.smi-spec.io\n"
                  "  scope: Namespaced\n"
                  "  names: {plural: trafficsplits, singular: trafficsplit, kind: TrafficSplit}\n"
                  "  versions: [{name: v1alpha1, served: true, storage: true, schema: {"
                  "openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: "
                  "true}}}]\n"
                  "---\n"
                  "apiVersion: v1\n"
                  "kind: Service\n"
                  "metadata: {name: backend, namespace: test}\n"
                  "spec: {selector: {app: a}, ports: [{port: 80}]}\n"
                  "---\n"
                  "apiVersion: flagger.app/v1beta1\n"
                  "kind: Canary\n"
                  "metadata: {name: podinfo, namespace: test}\n"
                  "spec:\n"
                  "  provider: linkerd\n"
                  "  targetRef: {apiVersion: v1, kind: Service, name: backend}\n"
                  "  service: {port: 80}\n"
                  "  analysis:\n"
                  "    interval: 10s\n"
                  "    threshold: 2\n"
                  "    stepWeight: 50\n"
                  "    maxWeight: 50\n"
                  "    metrics: [{name: request-success-rate, thresholdRange: {min: 99}, "
                  "interval: 1m}]\n");
    opworld_run_for(&w, 30000);
    opworld_patch(&w, "/api/v1/namespaces/test/services/backend",
                  "{\"spec\":{\"selector\":{\"app\":\"b\"}}}");
    opworld_run_for(&w, 60000);
    ck_assert_int_eq(strstr(strbuf_str(&w.queries), "istio_requests_total") != NULL, _i == 1);
    ck_assert_int_eq(strstr(strbuf_str(&w.queries), "response_total") != NULL, _i == 0);
}
END_TEST

START_TEST(current_series)
{
    choose(_i, DEV_CURRENT_SERIES);
    install("    metrics: [{name: request-success-rate, thresholdRange: {min: 99}, interval: "
            "1m}]\n");
    patch_canary("{\"spec\":{\"provider\":\"istio\"}}");
    opworld_run_for(&w, 30000);
    opworld_set_image(&w, "podinfo", "podinfo:2");
    opworld_run_for(&w, 60000);
    ck_assert(strstr(strbuf_str(&w.queries), "istio_requests_total"));
    ck_assert_int_eq(strstr(strbuf_str(&w.queries), "grpc_response_status") != NULL, _i == 0);
}
END_TEST

START_TEST(refuse_bad_query)
{
    choose(_i, DEV_REFUSE_BAD_QUERY);
    install(
        "    metrics: [{name: m, query: \"{{ nonsense }}\", thresholdRange: {max: 1}, interval: "
        "1m}]\n");
    opworld_run_for(&w, 30000);
    opworld_set_image(&w, "podinfo", "podinfo:2");
    w.metric = 0;
    opworld_run_for(&w, 100000);
    ck_assert_str_eq(opworld_status(&w, "podinfo", "phase"), _i == 0 ? "Progressing" : "Succeeded");
    ck_assert_int_eq(opworld_said(&w, "nonsense"), _i == 0);
}
END_TEST

START_TEST(no_value_is_none)
{
    choose(_i, DEV_NO_VALUE_IS_NONE);
    opworld_apply(&w, "apiVersion: v1\n"
                      "kind: Secret\n"
                      "metadata: {name: datadog, namespace: test}\n"
                      "data: {datadog_api_key: YQ==, datadog_application_key: Yg==}\n"
                      "---\n"
                      "apiVersion: flagger.app/v1beta1\n"
                      "kind: MetricTemplate\n"
                      "metadata: {name: errors, namespace: test}\n"
                      "spec:\n"
                      "  provider: {type: datadog, address: \"http://nulls\", secretRef: {name: "
                      "datadog}}\n"
                      "  query: errors\n");
    install("    metrics: [{name: errors, templateRef: {name: errors}, thresholdRange: {max: 1}, "
            "interval: 1m}]\n");
    opworld_run_for(&w, 30000);
    opworld_set_image(&w, "podinfo", "podinfo:2");
    opworld_run_for(&w, 100000);
    ck_assert_str_eq(opworld_status(&w, "podinfo", "phase"), _i == 0 ? "Failed" : "Succeeded");
    ck_assert_int_eq(opworld_said(&w, "no values found"), _i == 0);
}
END_TEST

START_TEST(post_stays_post)
{
    choose(_i, DEV_POST_STAYS_POST);
    install("    webhooks: [{name: own, type: confirm-rollout, url: \"http://hook/moved\"}]\n");
    opworld_run_for(&w, 30000);
    opworld_set_image(&w, "podinfo", "podinfo:2");
    opworld_run_for(&w, 100000);
    ck_assert_str_eq(opworld_status(&w, "podinfo", "phase"), _i == 0 ? "Waiting" : "Succeeded");
}
END_TEST

static int chat_calls;

static int fail_once(struct opworld *world, const struct http_request *req,
                     struct http_response *ret)
{
    (void)world;
    (void)req;
    return http_response_fill(ret, chat_calls++ == 0 ? 502 : 200, NULL, 0, "ok", 2);
}

START_TEST(deliver_alerts)
{
    choose(_i, DEV_DELIVER_ALERTS);
    chat_calls = 0;
    w.on_chat = fail_once;
    opworld_apply(&w, "apiVersion: flagger.app/v1beta1\n"
                      "kind: AlertProvider\n"
                      "metadata: {name: chat, namespace: test}\n"
                      "spec: {type: slack, channel: c, address: \"http://chat/hook\"}\n");
    install("    alerts: [{name: a, severity: info, providerRef: {name: chat}}]\n");
    opworld_run_for(&w, 60000);
    ck_assert_int_eq(chat_calls, _i == 0 ? 2 : 1);
}
END_TEST

/* A release is judged by what this source says, which may be no more than 1. */
static void release_under(const char *provider)
{
    char template[512];

    opworld_apply(&w, "apiVersion: v1\n"
                      "kind: Secret\n"
                      "metadata: {name: datadog, namespace: test}\n"
                      "data: {datadog_api_key: YQ==, datadog_application_key: Yg==}\n");
    snprintf(template, sizeof(template),
             "apiVersion: flagger.app/v1beta1\n"
             "kind: MetricTemplate\n"
             "metadata: {name: errors, namespace: test}\n"
             "spec: {provider: {%s}, query: errors}\n",
             provider);
    opworld_apply(&w, template);
    install("    metrics: [{name: errors, templateRef: {name: errors}, thresholdRange: {max: 1}, "
            "interval: 1m}]\n");
    opworld_run_for(&w, 30000);
    opworld_set_image(&w, "podinfo", "podinfo:2");
    opworld_run_for(&w, 100000);
}

START_TEST(newest_window)
{
    choose(_i, DEV_NEWEST_WINDOW);
    release_under("type: datadog, address: \"http://rising\", secretRef: {name: datadog}");
    ck_assert_str_eq(opworld_status(&w, "podinfo", "phase"), _i == 0 ? "Failed" : "Succeeded");
}
END_TEST

START_TEST(whole_answers)
{
    choose(_i, DEV_WHOLE_ANSWERS);
    release_under("type: prometheus, address: \"http://parts\"");
    ck_assert_str_eq(opworld_status(&w, "podinfo", "phase"), _i == 0 ? "Progressing" : "Succeeded");
    ck_assert_int_eq(opworld_said(&w, "only a part of the data was read"), _i == 0);
}
END_TEST

START_TEST(hold_unaskable)
{
    choose(_i, DEV_HOLD_UNASKABLE);
    opworld_apply(&w, "apiVersion: flagger.app/v1beta1\n"
                      "kind: MetricTemplate\n"
                      "metadata: {name: errors, namespace: test}\n"
                      "spec: {provider: {type: prometheus, address: \"http://p\"}, query: up}\n");
    install("    metrics: [{name: errors, templateRef: {name: errors}, thresholdRange: {min: 1}, "
            "interval: 1m}]\n");
    opworld_run_for(&w, 30000);
    opworld_patch(&w, "/apis/flagger.app/v1beta1/namespaces/test/metrictemplates/errors",
                  "{\"spec\":{\"provider\":{\"address\":null}}}");
    opworld_set_image(&w, "podinfo", "podinfo:2");
    opworld_run_for(&w, 100000);
    ck_assert_str_eq(opworld_status(&w, "podinfo", "phase"),
                     _i == 0 ? "Initialized" : "Progressing");
}
END_TEST

START_TEST(page_is_no_yes)
{
    choose(_i, DEV_PAGE_IS_NO_YES);
    install("    webhooks:\n"
            "    - {name: own, type: confirm-rollout, url: \"http://hook/page\"}\n"
            "    - {name: approve, type: confirm-promotion, url: \"http://hook/login\"}\n"
            "    - {name: smoke, type: pre-rollout, url: \"http://hook/login\"}\n");
    opworld_run_for(&w, 30000);
    opworld_set_image(&w, "podinfo", "podinfo:2");
    opworld_run_for(&w, 200000);
    ck_assert_str_eq(opworld_status(&w, "podinfo", "phase"),
                     _i == 0 ? "WaitingPromotion" : "Succeeded");
}
END_TEST

START_TEST(hide_chat_url)
{
    choose(_i, DEV_HIDE_CHAT_URL);
    opworld_apply(&w, "apiVersion: flagger.app/v1beta1\n"
                      "kind: AlertProvider\n"
                      "metadata: {name: chat, namespace: test}\n"
                      "spec: {type: slack, channel: c, address: \"http://chat/hook/s3cr3t\"}\n");
    install("    alerts: [{name: a, severity: info, providerRef: {name: chat}}]\n");
    opworld_run_for(&w, 30000);
    ck_assert(opworld_said(&w, "alert provider chat.test send error"));
    ck_assert_int_eq(opworld_said(&w, "s3cr3t"), _i == 1);
}
END_TEST

static int say_no(struct opworld *world, const struct http_request *req, struct http_response *ret)
{
    static const char no[] = "{\"ok\":false,\"error\":\"channel_not_found\"}";

    (void)world;
    (void)req;
    return http_response_fill(ret, 200, NULL, 0, no, sizeof no - 1);
}

START_TEST(current_chats)
{
    choose(_i, DEV_CURRENT_CHATS);
    w.on_chat = say_no;
    opworld_apply(&w, "apiVersion: flagger.app/v1beta1\n"
                      "kind: AlertProvider\n"
                      "metadata: {name: chat, namespace: test}\n"
                      "spec: {type: slack, channel: c, address: \"http://chat/hook\"}\n");
    install("    alerts: [{name: a, severity: info, providerRef: {name: chat}}]\n");
    opworld_run_for(&w, 30000);
    ck_assert_int_eq(opworld_said(&w, "the chat refused the message: channel_not_found"), _i == 0);
}
END_TEST

START_TEST(forget_series)
{
    static const char series[] = "flagger_canary_status{name=\"podinfo\"";

    choose(_i, DEV_FORGET_SERIES);
    install("");
    opworld_run_for(&w, 30000);
    ck_assert_ptr_nonnull(strstr(strbuf_str(&w.metrics), series));
    opworld_delete_later(&w, "/apis/flagger.app/v1beta1/namespaces/test/canaries/podinfo", 20000);
    opworld_run_for(&w, 30000);
    ck_assert_int_eq(strstr(strbuf_str(&w.metrics), series) != NULL, _i == 1);
}
END_TEST

static void push_second_image(struct opworld *world)
{
    opworld_set_image(world, "podinfo", "podinfo:2");
}

START_TEST(made_of)
{
    choose(_i, DEV_MADE_OF);
    install("");
    w.later = push_second_image;
    w.later_ms = 8000; /* the primary is ready, and the tick that sees it has not come yet */
    opworld_run_for(&w, 200000);
    ck_assert_str_eq(opworld_status(&w, "podinfo", "phase"), _i == 0 ? "Succeeded" : "Initialized");
    ck_assert_int_eq(opworld_said(&w, "New revision detected!"), _i == 0);
}
END_TEST

static void read_from(const char *map)
{
    struct strbuf text = STRBUF_INIT;

    strbuf_addf(&text, "{apiVersion: v1, kind: ConfigMap, metadata: {name: %s, namespace: test}}",
                map);
    opworld_apply(&w, strbuf_str(&text));
    strbuf_clear(&text);
    strbuf_addf(&text,
                "{\"spec\":{\"template\":{\"spec\":{\"containers\":[{\"name\":\"podinfo\","
                "\"image\":\"podinfo:1\",\"envFrom\":[{\"configMapRef\":{\"name\":\"%s\"}}]}]}}}}",
                map);
    opworld_patch(&w, "/apis/apps/v1/namespaces/test/deployments/podinfo", strbuf_str(&text));
    strbuf_release(&text);
    opworld_run_for(&w, 200000);
    ck_assert_str_eq(opworld_status(&w, "podinfo", "phase"), "Succeeded");
}

START_TEST(drop_copies)
{
    choose(_i, DEV_DROP_COPIES);
    install("");
    opworld_run_for(&w, 30000);
    read_from("a");
    read_from("b");
    read_from("c");
    ck_assert_int_eq(opworld_has(&w, "", "configmaps", "a-primary"), _i == 1);
    ck_assert(opworld_has(&w, "", "configmaps", "c-primary"));
}
END_TEST

static void release_again(struct opworld *world)
{
    if (++world->hook_calls != 3)
        return; /* not yet the tick that promotes */
    opworld_patch(world, "/apis/apps/v1/namespaces/test/deployments/podinfo",
                  "{\"spec\":{\"template\":{\"spec\":{\"containers\":[{\"name\":\"podinfo\","
                  "\"image\":\"podinfo:3\"}]}}}}");
    task_sleep(world->tasks, 100); /* the operator hears of it while the hook is asked */
}

START_TEST(promote_checked)
{
    choose(_i, DEV_PROMOTE_CHECKED);
    install("    webhooks: [{name: gate, type: rollout, url: \"http://hook/\"}]\n");
    opworld_run_for(&w, 30000);
    opworld_set_image(&w, "podinfo", "podinfo:2");
    w.on_hook = release_again;
    opworld_run_for(&w, 200000);
    ck_assert_str_eq(opworld_status(&w, "podinfo", "phase"), "Succeeded");
    ck_assert_int_eq(opworld_said(&w, "podinfo.test has changed since it was analysed"), _i == 0);
    ck_assert_int_eq(opworld_said(&w, "Restarting analysis for podinfo.test"), _i == 0);
}
END_TEST

static void leave_istio(struct opworld *world)
{
    (void)world;
    patch_canary("{\"spec\":{\"provider\":\"kubernetes\"}}");
}

/* The Service of the canary ends without pods: does anybody still go there? */
START_TEST(finish_in_place)
{
    static const struct opworld_act acts[] = {{75000, leave_istio}, {0, NULL}};
    const cJSON *route;

    choose(_i, DEV_FINISH_IN_PLACE);
    w.metric = 100;
    opworld_install(&w, "istio", OPWORLD_STEPS);
    opworld_run(&w, 40000);
    opworld_set_image(&w, "podinfo", "podinfo:2");
    w.acts = acts;
    opworld_run(&w, 400000);
    ck_assert_str_eq(opworld_status(&w, "podinfo", "phase"), "Succeeded");
    route = json_at(simkube_get(w.k, "networking.istio.io", "virtualservices", "test", "podinfo"),
                    "spec", "http", NULL);
    route = cJSON_GetArrayItem(json_get(cJSON_GetArrayItem(route, 0), "route"), 1);
    ck_assert_str_eq(json_text(json_get(route, "destination"), "host"), "podinfo-canary");
    ck_assert_int_eq(json_int(route, "weight", 0) > 0, _i == 1);
}
END_TEST

static void end_the_test(struct opworld *world)
{
    (void)world;
    patch_canary("{\"spec\":{\"analysis\":{\"match\":null,\"iterations\":null,\"maxWeight\":40,"
                 "\"stepWeight\":20}}}");
}

static bool everybody; /* went to the canary */

static void see_everybody(void *ctx, const struct simkube_write *write)
{
    const cJSON *rules = json_at(write->after, "spec", "http", NULL);
    const cJSON *last = cJSON_GetArrayItem(rules, cJSON_GetArraySize(rules) - 1);

    (void)ctx;
    if (strcmp(write->resource, "virtualservices") != 0)
        return;
    for (const cJSON *r = json_get(last, "route") ? json_get(last, "route")->child : NULL; r;
         r = r->next)
        everybody |= json_int(r, "weight", 0) == 100 &&
                     strcmp(json_text(json_get(r, "destination"), "host"), "podinfo-canary") == 0;
}

START_TEST(finish_in_place_of_a_test)
{
    static const struct opworld_act acts[] = {{75000, end_the_test}, {0, NULL}};

    choose(_i, DEV_FINISH_IN_PLACE);
    w.metric = 100;
    everybody = false;
    opworld_install(&w, "istio",
                    "    iterations: 6\n    match: [{headers: {x-user: {exact: insider}}}]\n");
    opworld_run(&w, 40000);
    opworld_set_image(&w, "podinfo", "podinfo:2");
    ck_assert_int_eq(simkube_observe(w.k, see_everybody, NULL), 0);
    w.acts = acts;
    opworld_run(&w, 90000);
    if (_i == 0) /* also when the process that began it has gone */
        ck_assert_str_eq(opworld_status(&w, "podinfo", "phase"), "Progressing");
    opworld_run(&w, 400000);
    ck_assert_str_eq(opworld_status(&w, "podinfo", "phase"), "Succeeded");
    ck_assert_int_eq(everybody, _i == 1);
    opworld_set_image(&w, "podinfo", "podinfo:3");
    opworld_run(&w, 415000);
    if (_i == 0)
        ck_assert_int_eq(
            json_int(
                json_get(simkube_get(w.k, "flagger.app", "canaries", "test", "podinfo"), "status"),
                "canaryWeight", 0),
            20); /* now the edit counts */
}
END_TEST

START_TEST(serve_afterwards)
{
    const cJSON *target;

    choose(_i, DEV_SERVE_AFTERWARDS);
    install("");
    opworld_run_for(&w, 30000);
    opworld_delete_later(&w, "/apis/flagger.app/v1beta1/namespaces/test/canaries/podinfo", 5000);
    opworld_run_for(&w, 60000);
    target = simkube_get(w.k, "apps", "deployments", "test", "podinfo");
    ck_assert_int_eq(json_int(json_get(target, "spec"), "replicas", -1) > 0, _i == 0);
}
END_TEST

START_TEST(keep_serving)
{
    choose(_i, DEV_KEEP_SERVING);
    opworld_apply(&w, "{apiVersion: v1, kind: Service, metadata: {name: public, namespace: test}, "
                      "spec: {selector: {app: podinfo}, ports: [{port: 80}]}}");
    install("");
    opworld_run_for(&w, 30000);
    ck_assert_str_eq(opworld_status(&w, "podinfo", "phase"), _i ? "Initialized" : "Initializing");
}
END_TEST

START_TEST(whole_promotion)
{
    choose(_i, DEV_WHOLE_PROMOTION);
    install("");
    opworld_patch(&w, "/apis/apps/v1/namespaces/test/deployments/podinfo",
                  "{\"metadata\":{\"annotations\":{\"reloader.stakater.com/auto\":\"true\"}}}");
    opworld_run_for(&w, 30000);
    opworld_set_image(&w, "podinfo", "podinfo:2");
    opworld_run_for(&w, 120000);
    ck_assert_str_eq(opworld_status(&w, "podinfo", "phase"), "Succeeded");
    ck_assert_int_eq(json_at(simkube_get(w.k, "apps", "deployments", "test", "podinfo-primary"),
                             "metadata", "annotations", "reloader.stakater.com/auto", NULL) != NULL,
                     _i == 0);
}
END_TEST

static bool chat_heard_why;

static int hear_why(struct opworld *world, const struct http_request *req,
                    struct http_response *ret)
{
    static const char why[] = "podinfo.test was rolled back: webhook smoke said no";

    (void)world;
    chat_heard_why = chat_heard_why || (strstr(req->body, "\"Why\"") && strstr(req->body, why));
    return http_response_fill(ret, 200, NULL, 0, "ok", 2);
}

START_TEST(explain_rollback)
{
    choose(_i, DEV_EXPLAIN_ROLLBACK);
    chat_heard_why = false;
    w.on_chat = hear_why;
    opworld_apply(&w, "apiVersion: flagger.app/v1beta1\n"
                      "kind: AlertProvider\n"
                      "metadata: {name: chat, namespace: test}\n"
                      "spec: {type: slack, channel: c, address: \"http://chat/hook\"}\n");
    install("    alerts: [{name: a, severity: info, providerRef: {name: chat}}]\n"
            "    webhooks: [{name: smoke, type: rollout, url: \"http://hook/x\"}]\n");
    opworld_run_for(&w, 30000);
    w.hooks_allow = false;
    opworld_set_image(&w, "podinfo", "podinfo:2");
    opworld_run_for(&w, 100000);
    ck_assert_str_eq(opworld_status(&w, "podinfo", "phase"), "Failed");
    ck_assert(opworld_events_hold(&w, "Canary failed! Scaling down podinfo.test"));
    ck_assert_int_eq(chat_heard_why, _i == 0);
    ck_assert_int_eq(opworld_events_hold(&w, "podinfo.test was rolled back: webhook smoke said no"),
                     _i == 0);
}
END_TEST

#define BOTH_WAYS(name, deviation) TEST_TIMES(name, 2),
/* clang-format off */
static const struct test tests[] = {
    GROUP("lives", .setup = setup, .teardown = teardown),
    TEST_TIMES(finish_in_place_of_a_test, 2),
    LIVED(BOTH_WAYS)
};
/* clang-format on */

int main(void)
{
    return suite_run("operator deviations", tests, COUNT(tests));
}
