/*
 * A user who does what `status` advises never ships a version unchecked. Each kind of wait in the
 * engine's table is brought about with the failing version podinfo:2, and ended as advised.
 */
#include <check.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/base/release_record.h"
#include "adapters/operator/command_advice.h"
#include "testbed/simkube/controllers.h"
#include "tests/support/suite.h"
#include "tests/support/user.h"
#include "tools/status/actions.h"

#define SPEC(members) "{\"spec\":{" members "}}"
#define WITHOUT(note) "{\"metadata\":{\"annotations\":{\"coalmine.dev/" note "\":null}}}"
#define GATE_AT(url)                                                                               \
    SPEC("\"analysis\":{\"webhooks\":[{\"name\":\"gate\",\"type\":\"confirm-rollout\","            \
         "\"url\":\"" url "\"}]}")
#define ROUTE "/apis/gateway.networking.k8s.io/v1/namespaces/test/httproutes/podinfo"
#define STEPS "    stepWeights: [25, 50]\n"

static struct opworld w;
static enum release_wait tried;
static bool is_bad_promoted;
static bool are_new_pods_stuck;
static cJSON *stuck_pods, *primary_pods; /* a list of names, and an object with them as keys */

static void setup(void)
{
    opworld_init(&w, 3);
    w.primary_metric = 100;
    is_bad_promoted = false;
    are_new_pods_stuck = false;
    stuck_pods = build_list(NULL);
    primary_pods = build_object(NULL);
}

static void teardown(void)
{
    json_free(stuck_pods);
    json_free(primary_pods);
    opworld_release(&w);
}

static const char *image_of(const cJSON *pod)
{
    return json_text(cJSON_GetArrayItem(json_at(pod, "spec", "containers", NULL), 0), "image");
}

static bool see_pod(const cJSON *pod)
{
    const cJSON *metadata = json_get(pod, "metadata");
    const char *app = json_text(json_get(metadata, "labels"), "app");

    if (strcmp(app, "podinfo-primary") == 0) {
        is_bad_promoted |= strcmp(image_of(pod), "podinfo:2") == 0;
        build_set(primary_pods, json_text(metadata, "name"), build_bool(true));
    }
    if (!are_new_pods_stuck || strcmp(app, "podinfo") != 0)
        return true;
    build_append(stuck_pods, build_str(json_text(metadata, "name")));
    return false;
}

static const cJSON *status_of_canary(void)
{
    return json_get(simkube_get(w.k, "flagger.app", "canaries", "test", "podinfo"), "status");
}

static unsigned recorded_wait(void)
{
    cJSON *record = release_record_parse(status_of_canary());
    const unsigned wait = release_record_waiting(record).what;

    json_free(record);
    return wait;
}

static void deploy_bad(void)
{
    w.metric = 50;
    opworld_set_image(&w, "podinfo", "podinfo:2");
}

static void deploy_bad_until_its_first_step(void)
{
    deploy_bad();
    user_awaits("step 1 of");
}

/* ---- a way into each wait, and the way out that its advice names ---- */

static void do_nothing(void)
{
}

static void break_service(void)
{
    deploy_bad_until_its_first_step();
    w.refuses_owners = true;
    opworld_patch(&w, "/api/v1/namespaces/test/services/podinfo-canary",
                  SPEC("\"selector\":{\"app\":\"other\"}"));
}

static void correct_service(void)
{
    ck_assert(opworld_events_hold(&w, "podinfo-canary"));
    w.refuses_owners = false;
}

static void answer_route(const char *status, int64_t generation)
{
    struct strbuf patch = STRBUF_INIT;

    strbuf_addf(&patch,
                "{\"status\":{\"parents\":[{\"controllerName\":\"x\",\"parentRef\":{\"name\":"
                "\"public\"},\"conditions\":[{\"type\":\"Accepted\",\"status\":\"%s\","
                "\"reason\":\"Accepted\",\"observedGeneration\":%lld}]}]}}",
                status, (long long)generation);
    opworld_patch(&w, ROUTE "/status", strbuf_str(&patch));
    strbuf_release(&patch);
}

/* Play a gateway that follows the route for so long. */
static void accept_route_for(int64_t ms)
{
    for (; ms > 0; ms -= 2000) {
        const cJSON *route =
            simkube_get(w.k, "gateway.networking.k8s.io", "httproutes", "test", "podinfo");

        answer_route("True", json_int(json_get(route, "metadata"), "generation", 0));
        user_waits(2000);
    }
}

static void stop_the_gateway(void)
{
    accept_route_for(MINUTE_MS);
    deploy_bad();
}

static void start_the_gateway(void)
{
    accept_route_for(3 * MINUTE_MS);
}

static void stick_primary(void)
{
    opworld_annotate(&w, "step-lengths", "25=1m");
    opworld_set_image(&w, "podinfo", "podinfo:2");
    user_awaits("step 1 of");
    for (const cJSON *pod = primary_pods->child; pod; pod = pod->next) {
        ck_assert_int_eq(simkube_set_pod_ready(w.k, "test", pod->string, false), 0);
        build_append(stuck_pods, build_str(pod->string));
    }
}

static void stick_canary(void)
{
    are_new_pods_stuck = true;
    deploy_bad();
    user_waits(MINUTE_MS);
}

static void stick_pods_of_second_step(void)
{
    opworld_annotate(&w, "step-lengths", "25=1m");
    opworld_set_image(&w, "podinfo", "podinfo:2");
    are_new_pods_stuck = true;
    user_awaits("(podinfo:2): 0 of 1 ready");
    ck_assert_int_eq(simkube_set_pod_ready(w.k, "test", stuck_pods->child->valuestring, true), 0);
}

/* A version that has passed its first step fails from here on. */
static void repair_pods(void)
{
    are_new_pods_stuck = false;
    w.metric = 50;
    for (const cJSON *pod = stuck_pods->child; pod; pod = pod->next)
        (void)simkube_set_pod_ready(w.k, "test", pod->valuestring, true); /* some are gone */
}

static void break_metric_server(void)
{
    deploy_bad_until_its_first_step();
    opworld_patch(&w, USER_CANARY, SPEC("\"metricsServer\":\"http://chat\""));
}

static void repair_metric_server(void)
{
    opworld_patch(&w, USER_CANARY, SPEC("\"metricsServer\":null"));
}

static void reach_bake_time(void)
{
    opworld_annotate(&w, "watch", "5m");
    opworld_set_image(&w, "podinfo", "podinfo:2");
    user_awaits("100% of the traffic");
    w.metric = 50;
}

/* This server has no series, as if neither version got requests. */
static void stop_traffic(void)
{
    opworld_patch(&w, USER_CANARY, SPEC("\"metricsServer\":\"http://empty\""));
    deploy_bad();
}

static void send_traffic(void)
{
    repair_metric_server();
}

static void delete_target(void)
{
    deploy_bad_until_its_first_step();
    opworld_delete(&w, USER_TARGET);
}

static void create_target(void)
{
    opworld_apply(&w, opworld_podinfo);
    deploy_bad();
}

static void break_spec(void)
{
    opworld_annotate(&w, "step-lengths", "25=2h");
    opworld_annotate(&w, "window", "Mon 9-10"); /* too short for the release */
    deploy_bad();
}

static void correct_spec(void)
{
    opworld_patch(&w, USER_CANARY, WITHOUT("window"));
}

static void close_gate(void)
{
    w.hooks_allow = false;
    deploy_bad();
}

static void open_gate(void)
{
    w.hooks_allow = true;
}

static void close_window(void)
{
    opworld_annotate(&w, "window", "Mon 9-10");
    deploy_bad();
}

static void remove_window(void)
{
    opworld_patch(&w, USER_CANARY, WITHOUT("window"));
}

static void add_other(const char *annotations, const char *analysis)
{
    struct strbuf yaml = STRBUF_INIT;

    strbuf_addf(&yaml,
                "{apiVersion: apps/v1, kind: Deployment, metadata: {name: api, namespace: test},"
                " spec: {selector: {matchLabels: {app: api}}, template: {metadata: {labels:"
                " {app: api}}, spec: {containers: [{name: api, image: 'api:1'}]}}}}\n---\n"
                "{apiVersion: flagger.app/v1beta1, kind: Canary,"
                " metadata: {name: api, namespace: test, annotations: {%s}},"
                " spec: {provider: istio, service: {port: 80},"
                " targetRef: {apiVersion: apps/v1, kind: Deployment, name: api},"
                " analysis: {interval: 10s, threshold: 2, %s}}}\n",
                annotations, analysis);
    opworld_apply(&w, strbuf_str(&yaml));
    strbuf_release(&yaml);
    user_waits(MINUTE_MS);
}

static void fill_queue(void)
{
    add_other("", "maxWeight: 99, stepWeight: 1");
    opworld_set_image(&w, "api", "api:2");
    user_waits(MINUTE_MS);
    deploy_bad();
}

static void pause_other(void)
{
    user_sends("api", "pause");
}

static void join_group(const char *analysis)
{
    opworld_annotate(&w, "group", "shop");
    add_other("coalmine.dev/group: shop", analysis);
    opworld_set_image(&w, "api", "api:2");
}

static void hold_group(void)
{
    join_group("stepWeights: [25, 50]");
    user_sends("api", "pause");
    deploy_bad();
}

static void resume_other(void)
{
    ck_assert_ptr_nonnull(strstr(user_status(), "api.test"));
    user_sends("api", "resume");
}

static void pause_release(void)
{
    deploy_bad_until_its_first_step();
    user_sends("podinfo", "pause");
}

static void resume_release(void)
{
    user_sends("podinfo", "resume");
}

static void suspend(void)
{
    deploy_bad_until_its_first_step();
    opworld_patch(&w, USER_CANARY, SPEC("\"suspend\":true"));
}

static void unsuspend(void)
{
    opworld_patch(&w, USER_CANARY, SPEC("\"suspend\":null"));
}

/* This version passes its checks, so only the person's abort keeps it back. */
static void edit_config_after_abort(void)
{
    opworld_set_image(&w, "podinfo", "podinfo:2");
    user_awaits("step 1 of");
    user_sends("podinfo", "abort");
    opworld_patch(&w, "/api/v1/namespaces/test/configmaps/settings", "{\"data\":{\"a\":\"b\"}}");
}

static void revert(void)
{
    opworld_set_image(&w, "podinfo", "podinfo:1");
}

static void reach_manual_step(void)
{
    opworld_annotate(&w, "step-lengths", "25=manual");
    opworld_set_image(&w, "podinfo", "podinfo:2");
}

static void approve(void)
{
    user_sends("podinfo", "approve");
    user_awaits("step 2 of");
    w.metric = 50;
}

static void deploy_after_rollback(void)
{
    w.metric = 50;
    opworld_set_image(&w, "podinfo", "podinfo:3");
    user_awaits("Failed");
    deploy_bad();
}

static void deploy_at_zero(void)
{
    opworld_patch(&w, USER_TARGET, SPEC("\"replicas\":0"));
    user_waits(MINUTE_MS);
    deploy_bad();
}

static void scale_up(void)
{
    opworld_patch(&w, USER_TARGET, SPEC("\"replicas\":4"));
}

static void pause_deployment(void)
{
    deploy_bad_until_its_first_step();
    opworld_patch(&w, USER_TARGET, SPEC("\"paused\":true"));
}

static void resume_deployment(void)
{
    opworld_patch(&w, USER_TARGET, SPEC("\"paused\":false"));
}

static void deploy_slow_version(void)
{
    opworld_annotate(&w, "warm-up", "1m");
    opworld_patch(&w, USER_CANARY,
                  SPEC("\"analysis\":{\"metrics\":[{\"name\":\"request-duration\","
                       "\"thresholdRange\":{\"max\":10}}]}"));
    deploy_bad();
}

static void forgive_one_check(void)
{
    opworld_patch(&w, USER_CANARY,
                  SPEC("\"analysis\":{\"metrics\":[{\"name\":\"request-success-rate\","
                       "\"thresholdRange\":{\"min\":99},\"interval\":\"10s\"}]}"));
    opworld_annotate(&w, "judge.request-success-rate", "consecutive k=2");
    opworld_set_image(&w, "podinfo", "podinfo:2");
    user_awaits("step 2 of");
    w.metric = 50;
}

/* Read a metric from Datadog, whose newest minute is always 40, and whose settled one is 0. */
static void read_late_source(const char *bounds)
{
    struct strbuf patch = STRBUF_INIT;

    opworld_apply(&w, "{apiVersion: v1, kind: Secret, metadata: {name: keys, namespace: test},"
                      " stringData: {datadog_api_key: made-up-1,"
                      " datadog_application_key: made-up-2}}\n---\n"
                      "{apiVersion: flagger.app/v1beta1, kind: MetricTemplate,"
                      " metadata: {name: late, namespace: test},"
                      " spec: {query: 'default_zero(sum:web.count{env:prod}.as_count())', provider:"
                      " {type: datadog, address: 'http://rising', secretRef: {name: keys}}}}\n");
    strbuf_addf(&patch,
                SPEC("\"analysis\":{\"metrics\":[{\"name\":\"late\",\"interval\":\"1m\","
                     "\"thresholdRange\":{%s},\"templateRef\":{\"name\":\"late\"}}]}"),
                bounds);
    opworld_patch(&w, USER_CANARY, strbuf_str(&patch));
    strbuf_release(&patch);
}

static void deploy_with_late_data(void)
{
    read_late_source("\"min\":99");
    deploy_bad();
}

/* Let the last check wait for requests, and the version break meanwhile. */
static void deploy_with_few_requests(void)
{
    w.counts[0][0] = 20;
    opworld_set_image(&w, "podinfo", "podinfo:2");
}

static void begin_to_fail(void)
{
    w.metric = 50;
}

static void expect_on_screen(const char *words)
{
    const char *screen = user_status();

    ck_assert_msg(strstr(screen, words), "no '%s' in:\n%s", words, screen);
}

static char shared_namespaces[16];

static void use_alert_provider_of_another_team(void)
{
    deploy_bad();
    user_awaits("Progressing");
    opworld_patch(&w, USER_CANARY,
                  SPEC("\"analysis\":{\"alerts\":[{\"name\":\"chat\","
                       "\"providerRef\":{\"name\":\"chat\",\"namespace\":\"ops\"}}]}"));
}

static void share_namespace(void)
{
    expect_on_screen("add ops to the chart's value sharedNamespaces");
    snprintf(shared_namespaces, sizeof shared_namespaces, "ops");
}

enum mode { BY_ISTIO, BY_GATEWAY, BY_PODS, IN_PLACE };

/* clang-format off */
static const struct way_out {
    void (*bring_about)(void);
    const char *advice; /* what `status` says then, and `follow` does */
    void (*follow)(void);
    enum mode mode;
} ways_out[FOR_COUNT] = {
    [FOR_OBJECTS]      = {break_service, "its Events name the object", correct_service, BY_ISTIO},
    [FOR_ROUTES]       = {stop_the_gateway, "the status of its route", start_the_gateway, BY_GATEWAY},
    [FOR_PRIMARY]      = {stick_primary, "find out why they are not ready", repair_pods, BY_ISTIO},
    [FOR_CANARY]       = {stick_canary, "find out why they are not ready", repair_pods, BY_ISTIO},
    [FOR_METRICS]      = {break_metric_server, "look at the metric source", repair_metric_server, BY_ISTIO},
    [FOR_WATCH_USERS]  = {reach_bake_time, "", do_nothing, BY_ISTIO},
    [FOR_REQUESTS]     = {stop_traffic, "send traffic", send_traffic, BY_ISTIO},
    [FOR_MISSING_PODS] = {stick_pods_of_second_step, "find out why they are not", repair_pods, BY_PODS},
    [FOR_TARGET]       = {delete_target, "create the target again", create_target, BY_ISTIO},
    [FOR_SPEC]         = {break_spec, "correct the Canary", correct_spec, BY_ISTIO},
    [FOR_GATE]         = {close_gate, "have the gate opened", open_gate, BY_ISTIO},
    [FOR_WINDOW]       = {close_window, "change coalmine.dev/window", remove_window, BY_ISTIO},
    [FOR_TURN]         = {fill_queue, "when a release ahead of it ends or is paused", pause_other, BY_ISTIO},
    [FOR_GROUP]        = {hold_group, "look at the member that is named", resume_other, BY_ISTIO},
    [FOR_RESUME]       = {pause_release, "run coalmine resume test/podinfo", resume_release, BY_ISTIO},
    [FOR_UNSUSPEND]    = {suspend, "remove spec.suspend", unsuspend, BY_ISTIO},
    [FOR_RETRY]        = {edit_config_after_abort, "deploy a fix, or revert", revert, BY_ISTIO},
    [FOR_APPROVAL]     = {reach_manual_step, "run coalmine approve test/podinfo --revision ", approve, BY_ISTIO},
    [FOR_OLD_ERRORS]   = {deploy_after_rollback, "that ends by itself", do_nothing, BY_ISTIO},
    [FOR_REPLICAS]     = {deploy_at_zero, "when the Deployment has pods again", scale_up, IN_PLACE},
    [FOR_UNPAUSE]      = {pause_deployment, "run kubectl rollout resume", resume_deployment, IN_PLACE},
    [FOR_WARM_UP]      = {deploy_slow_version, "warming up", do_nothing, BY_ISTIO},
    [FOR_NEXT_CHECK]   = {forgive_one_check, "its next check", do_nothing, BY_ISTIO},
    [FOR_LATE_DATA]    = {deploy_with_late_data, "the newest data", do_nothing, BY_ISTIO},
    [FOR_PERMISSION]   = {use_alert_provider_of_another_team, "a setting changed", share_namespace, BY_ISTIO},
    [FOR_MORE_REQUESTS] = {deploy_with_few_requests, "20 of 100 requests", begin_to_fail, BY_ISTIO},
};
/* clang-format on */

static void install(enum mode mode)
{
    static const char *const providers[] = {"istio", "gatewayapi:v1", "kubernetes", "kubernetes"};

    opworld_install(&w, providers[mode], STEPS);
    opworld_patch(&w, USER_TARGET, SPEC("\"replicas\":4"));
    if (mode == BY_PODS)
        opworld_annotate(&w, "weight-by", "pods");
    if (mode == IN_PLACE)
        opworld_annotate(&w, "in-place", "true");
    if (mode != BY_GATEWAY)
        return;
    opworld_apply(&w, "{apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition,"
                      " metadata: {name: httproutes.gateway.networking.k8s.io},"
                      " spec: {group: gateway.networking.k8s.io, scope: Namespaced,"
                      " names: {plural: httproutes, singular: httproute, kind: HTTPRoute},"
                      " versions: [{name: v1, served: true, storage: true,"
                      " subresources: {status: {}}, schema: {openAPIV3Schema: {type: object,"
                      " x-kubernetes-preserve-unknown-fields: true}}}]}}\n");
    opworld_patch(&w, USER_CANARY, SPEC("\"service\":{\"gatewayRefs\":[{\"name\":\"public\"}]}"));
}

static void settle(void)
{
    user_watches_pods(see_pod);
    user_waits(2 * MINUTE_MS);
}

static void refuse_on_screen(const char *words)
{
    const char *screen = user_status();

    ck_assert_msg(!strstr(screen, words), "'%s' in:\n%s", words, screen);
}

static void expect_no_offer_of_promote(void)
{
    char *conditions = json_print(status_of_canary());

    refuse_on_screen("coalmine promote");
    ck_assert_msg(!strstr(conditions, "coalmine promote"), "%s", conditions);
    ck_assert(!opworld_events_hold(&w, "coalmine promote"));
    free(conditions);
}

static void expect_of_promote_button(const char *words)
{
    const struct outlook_options options = {.canary = {.deviations = PROFILE_DEFAULT},
                                            .now_ms = w.start_ms + w.now_ms};
    const cJSON *canary = simkube_get(w.k, "flagger.app", "canaries", "test", "podinfo");
    const char *effect;
    struct outlook o;

    ck_assert_int_eq(outlook_read(&o, &options, canary, NULL), 0);
    effect = action_effect(&o, ACTION_PROMOTE, 0);
    ck_assert_msg(strstr(effect, words), "%s", effect);
    outlook_release(&o);
}

static void expect_rollback_by_checks(void)
{
    user_awaits("→ podinfo:2  Failed");
    expect_on_screen("is required");
    user_awaits("(podinfo:1): 4 of 4 ready, 4 with traffic");
    ck_assert(!is_bad_promoted);
}

static void follow_advice(void)
{
    const struct way_out *way = &ways_out[tried];

    settle();
    way->bring_about();
    /* The bake time's wait for traffic ends within its tick, so it is never recorded. */
    for (int i = 0; tried != FOR_WATCH_USERS && recorded_wait() != tried; i++) {
        ck_assert_msg(i < 300, "no wait for %s:\n%s", release_wait_name(tried), user_status());
        user_waits(1000);
    }
    expect_on_screen(way->advice);
    expect_no_offer_of_promote();
    way->follow();
    if (tried != FOR_RETRY) {
        expect_rollback_by_checks();
        return;
    }
    user_awaits("Succeeded");
    expect_on_screen("this version is serving: podinfo:1");
    ck_assert(!is_bad_promoted);
}

START_TEST(the_advice_for_each_wait_stops_a_bad_version)
{
    tried = (enum release_wait)_i;
    ck_assert_msg(ways_out[tried].follow, "add a way out of '%s'", release_wait_name(tried));
    ck_assert_ptr_null(strstr(release_wait_advice(tried), "promote"));
    w.options.shared_namespaces = shared_namespaces;
    w.options.limits.all = tried == FOR_TURN;
    install(ways_out[tried].mode);
    user_acts(&w, follow_advice);
}
END_TEST

/* ---- advice that belongs to no wait of the table ---- */

static void remove_gate_that_is_down(void)
{
    settle();
    opworld_patch(&w, USER_CANARY, GATE_AT("http://chat/"));
    deploy_bad();
    user_awaits("repair the gate or its URL, or remove it from the Canary's manifest");
    expect_no_offer_of_promote();
    opworld_patch(&w, USER_CANARY, SPEC("\"analysis\":{\"webhooks\":null}"));
    expect_rollback_by_checks();
}

static void approve_while_checks_fail(void)
{
    settle();
    deploy_bad_until_its_first_step();
    user_sends("podinfo", "approve");
    ck_assert(opworld_events_hold(&w, "coalmine status says what the release waits for"));
    expect_no_offer_of_promote();
    expect_rollback_by_checks();
}

static void promote_and_await(const char *image, const char *serving)
{
    opworld_set_image(&w, "podinfo", image);
    user_sends("podinfo", "promote");
    user_awaits(serving);
}

static void deploy_reverted_version_again(void)
{
    settle();
    promote_and_await("podinfo:2", "this version is serving: podinfo:2");
    opworld_set_image(&w, "podinfo", "podinfo:1");
    user_awaits("To release it without any check, run coalmine promote test/podinfo");
    promote_and_await("podinfo:1", "this version is serving: podinfo:1");
    is_bad_promoted = false;
    deploy_bad_until_its_first_step();
    expect_no_offer_of_promote();
    expect_rollback_by_checks();
}

static void rotate_secret_after_rollback(void)
{
    static const char secret[] = "/api/v1/namespaces/test/secrets/db";

    opworld_apply(&w, "{apiVersion: v1, kind: Secret, metadata: {name: db, namespace: test},"
                      " data: {password: b25l}}\n");
    opworld_patch(&w, USER_TARGET,
                  SPEC("\"template\":{\"spec\":{\"volumes\":[{\"name\":\"db\","
                       "\"secret\":{\"secretName\":\"db\"}}]}}"));
    settle();
    deploy_bad();
    user_awaits("  Failed");
    opworld_patch(&w, secret, "{\"data\":{\"password\":\"dHdv\"}}");
    user_awaits("revert its other changes and keep the new value");
    expect_no_offer_of_promote();
    w.metric = 100;
    revert();
    user_awaits("  Succeeded");
    ck_assert(!is_bad_promoted);
    ck_assert_str_eq(
        json_text(json_get(simkube_get(w.k, "", "secrets", "test", "db-primary"), "data"),
                  "password"),
        "dHdv");
}

static void edit_after_abort(void)
{
    settle();
    opworld_set_image(&w, "podinfo", "podinfo:2");
    user_awaits("step 1 of");
    user_sends("podinfo", "abort");
    opworld_patch(&w, USER_TARGET, SPEC("\"minReadySeconds\":1"));
    user_awaits("with the next promotion");
    refuse_on_screen("change the pod template");
    ck_assert(!opworld_events_hold(&w, "change the pod template"));
}

static void abort_while_suspended(void)
{
    settle();
    opworld_set_image(&w, "podinfo", "podinfo:2");
    user_awaits("step 2 of 2");
    opworld_patch(&w, USER_CANARY, SPEC("\"suspend\":true"));
    user_sends("podinfo", "abort");
    ck_assert(opworld_events_hold(&w, "Revert the deploy first, and then remove spec.suspend"));
    revert();
    unsuspend();
    user_awaits("that release was cancelled");
    ck_assert(!is_bad_promoted);
}

static void go_back_with_group(void)
{
    settle();
    join_group("stepWeights: [25, 50]");
    opworld_set_image(&w, "podinfo", "podinfo:2");
    user_awaits("step 1 of");
    user_sends("api", "abort");
    user_awaits(TAKEN_BACK_ADVICE);
    user_sends("podinfo", "promote");
    ck_assert(opworld_events_hold(&w, "went back with its group: " TAKEN_BACK_ADVICE));
    ck_assert(!opworld_events_hold(&w, "coalmine retry"));
    refuse_on_screen("coalmine retry");
    user_sends("api", "retry");
    user_awaits("Succeeded");
    user_waits(MINUTE_MS);
    ck_assert_str_eq(opworld_status(&w, "api", "phase"), "Succeeded");
}

static void promote_while_paused_after_rollback(void)
{
    settle();
    deploy_bad();
    user_awaits("  Failed");
    user_sends("podinfo", "pause");
    opworld_patch(&w, "/api/v1/namespaces/test/configmaps/settings", "{\"data\":{\"a\":\"b\"}}");
    user_awaits("run coalmine resume test/podinfo, but revert first");
    user_sends("podinfo", "promote");
    ck_assert(opworld_events_hold(&w, "rolled back, revert it first. Run coalmine resume"));
    revert();
    user_sends("podinfo", "resume");
    user_sends("podinfo", "promote");
    user_awaits("  Succeeded");
    ck_assert(!is_bad_promoted);
}

static void forgive_before_the_last_step(void)
{
    settle();
    opworld_annotate(&w, "judge.request-success-rate", "consecutive k=4");
    deploy_bad();
    user_awaits("its statistical test has forgiven that");
    ck_assert_uint_eq(recorded_wait(), FOR_NOTHING);
    refuse_on_screen("✓");
    refuse_on_screen("it succeeds");
    expect_on_screen("To roll back now");
    expect_of_promote_button("although its checks fail");
    expect_rollback_by_checks();
}

static void wait_for_data_after_a_failed_check(void)
{
    settle();
    read_late_source("\"max\":5");
    deploy_bad();
    user_awaits("1 check has failed");
    opworld_patch(&w, "/apis/flagger.app/v1beta1/namespaces/test/metrictemplates/late",
                  SPEC("\"provider\":{\"address\":\"http://nulls\"}"));
    user_awaits("the newest data of a metric");
    expect_of_promote_button("although its checks fail");
}

static void (*const situations[])(void) = {
    remove_gate_that_is_down,
    approve_while_checks_fail,
    deploy_reverted_version_again,
    rotate_secret_after_rollback,
    edit_after_abort,
    abort_while_suspended,
    go_back_with_group,
    promote_while_paused_after_rollback,
    forgive_before_the_last_step,
    wait_for_data_after_a_failed_check,
};

START_TEST(other_advice_releases_nothing_unchecked_or_alone)
{
    install(BY_ISTIO);
    user_acts(&w, situations[_i]);
}
END_TEST

START_TEST(a_refusal_offers_promote_only_for_a_revert_or_to_promote)
{
    const enum command command = (enum command)_i;

    for (unsigned why = REFUSED_IN_PHASE; why <= REFUSED_NO_MANUAL_STEP; why++) {
        for (unsigned phase = 0; phase < PHASE_COUNT; phase++) {
            const char *advice = command_advice(command, (enum refusal)why, (enum phase)phase,
                                                &(struct release_memory){0});

            if (!strstr(advice, "coalmine promote") && !strstr(advice, "then promote"))
                continue;
            ck_assert_msg(command == COMMAND_PROMOTE || strstr(advice, "revert the deploy"), "%s",
                          advice);
            ck_assert_msg(strstr(advice, "without any check") || strstr(advice, "skips its checks"),
                          "%s", advice);
        }
    }
}
END_TEST

static const struct test tests[] = {
    GROUP("advice", .setup = setup, .teardown = teardown),
    TEST_RANGE(the_advice_for_each_wait_stops_a_bad_version, FOR_NOTHING + 1, FOR_COUNT),
    TEST_EACH(other_advice_releases_nothing_unchecked_or_alone, situations),
    GROUP("refusals"),
    TEST_RANGE(a_refusal_offers_promote_only_for_a_revert_or_to_promote, COMMAND_PROMOTE,
               COMMAND_LAST + 1),
};

int main(void)
{
    return suite_run("advice", tests, COUNT(tests));
}
