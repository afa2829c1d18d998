/*
 * What the dashboard shows and offers during an incident: its values belong to the newest release,
 * its revert starts no release, and a tenant's text reaches neither a shell nor a path of the API.
 */
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/base/time.h"
#include "adapters/kube/events.h"
#include "tests/support/opworld.h"
#include "tests/support/suite.h"
#include "tools/status/actions.h"
#include "tools/status/detail.h"
#include "tools/status/pods.h"
#include "tools/ui/revert.h"

#define TARGET "/apis/apps/v1/namespaces/test/deployments/podinfo"
#define CANARY "/apis/flagger.app/v1beta1/namespaces/test/canaries/podinfo"
#define TEMPLATE(members) "{\"spec\":{\"template\":{" members "}}}"
#define NOTED(key, value) TEMPLATE("\"metadata\":{\"annotations\":{\"" key "\":\"" value "\"}}")
#define CONTAINER(image, more)                                                                     \
    TEMPLATE("\"spec\":{\"containers\":[{\"name\":\"podinfo\",\"image\":\"" image "\","            \
             "\"envFrom\":[{\"configMapRef\":{\"name\":\"settings\"}}]" more "}]}")

static struct opworld w;
static cJSON *detail;           /* of the last look */
static struct strbuf requested; /* the paths of its requests, one a line */
static bool have_events_expired;

static void setup(void)
{
    opworld_init(&w, 11);
    w.metric = 100;
    have_events_expired = false;
}

static void teardown(void)
{
    opworld_release(&w);
    json_free(detail);
    detail = NULL;
    strbuf_release(&requested);
}

/* ---- looking ---- */

static int call_cluster(const char *method, const char *path, const char *body,
                        struct http_response *ret)
{
    const struct simkube_request request = {.user = "admin",
                                            .method = method,
                                            .target = path,
                                            .content_type =
                                                "application/strategic-merge-patch+json",
                                            .body = body,
                                            .body_len = body ? strlen(body) : 0};
    struct simkube_reply reply;
    int rc;

    simkube_call(w.k, simkube_now(w.k), &request, &reply);
    rc = http_response_fill(ret, reply.status, NULL, 0, strbuf_str(&reply.body), reply.body.len);
    simkube_reply_release(&reply);
    return rc;
}

static int perform(void *self, const struct http_request *request, struct http_response *ret)
{
    (void)self;
    strbuf_addf(&requested, "%s\n", request->url);
    return call_cluster("GET", request->url + strlen("http://api"), NULL, ret);
}

static bool add_event(void *ctx, const cJSON *event)
{
    const struct watch_sink *sink = ctx;
    cJSON *copy = build_own(build_copy(event));

    sink->list_item(sink->ctx, copy);
    return true;
}

static void look(void)
{
    const struct outlook_options options = {.canary = {.deviations = PROFILE_DEFAULT},
                                            .now_ms = w.start_ms + w.now_ms};
    const struct kube_cache_options events = {.watch = {.resource = &RESOURCE_EVENT},
                                              .keep = canary_events_trim};
    struct http_client http = {.perform = perform};
    struct kube_config *config = kube_config_plain("http://api", NULL);
    struct kube_client *kube = kube_client_new(config, &http, clock_real(), NULL);
    struct kube_cache *cache = kube_cache_new(kube, &events);
    struct watch_sink sink = *kube_cache_sink(cache);
    cJSON *canary =
        build_own(build_copy(simkube_get(w.k, "flagger.app", "canaries", "test", "podinfo")));
    struct outlook o;
    cJSON *pods;

    sink.list_begin(sink.ctx);
    if (!have_events_expired)
        simkube_each(w.k, "", "events", "test", add_event, &sink);
    sink.list_end(sink.ctx, "1");
    ck_assert_int_eq(outlook_read(&o, &options, canary, cache), 0);
    json_free(detail);
    detail = detail_build(&o, kube, NULL);
    pods = pods_build(&o, kube);
    detail_add_pods(detail, &o, pods);
    revert_add(detail, &o, kube);
    json_free(pods);
    outlook_release(&o);
    json_free(canary);
    kube_cache_free(cache);
    kube_client_free(kube);
    kube_config_free(config);
}

static const cJSON *success_rate(void)
{
    return cJSON_GetArrayItem(json_get(detail, "checks"), 0);
}

static void install(bool in_place)
{
    opworld_install(&w, in_place ? "kubernetes" : "istio", "    stepWeights: [25, 50]\n");
    opworld_patch(&w, TARGET, "{\"spec\":{\"replicas\":4}}");
    if (in_place)
        opworld_annotate(&w, "in-place", "true");
    opworld_run_for(&w, 40000);
}

static void run_until(const char *phase)
{
    opworld_run_for(&w, 300000);
    ck_assert_str_eq(opworld_status(&w, "podinfo", "phase"), phase);
    look();
}

/* ---- values ---- */

static void deploy_and_promote(struct opworld *v)
{
    opworld_set_image(v, "podinfo", "podinfo:3");
    opworld_command(v, "promote");
}

static bool has_no_newer_values(void *ctx, const cJSON *event)
{
    ck_assert(json_time(event, "lastTimestamp") < *(const int64_t *)ctx ||
              !json_at(event, "metadata", "annotations", EVENT_VALUES, NULL));
    return true;
}

/* One operator sees both releases, so that their Events are counted as one. */
START_TEST(a_version_promoted_by_a_person_shows_no_earlier_check)
{
    int64_t deployed_ms;

    install(_i);
    opworld_set_image(&w, "podinfo", "podinfo:2");
    w.later = deploy_and_promote;
    w.later_ms = 200000;
    deployed_ms = w.start_ms + w.now_ms + w.later_ms;
    run_until("Succeeded");
    simkube_each(w.k, "", "events", "test", has_no_newer_values, &deployed_ms);
    ck_assert_pstr_eq(json_str(detail, "change"), "podinfo:2 → podinfo:3");
    ck_assert_ptr_null(json_str(success_rate(), "verdict"));
    ck_assert(json_bool(detail, "byPerson", false));
    ck_assert(json_list_holds(json_get(detail, "serving"),
                              "a person promoted this release without checks"));

    opworld_set_image(&w, "podinfo", "podinfo:4");
    run_until("Succeeded");
    ck_assert_pstr_eq(json_str(success_rate(), "verdict"), "pass");
    ck_assert_int_eq(json_int(success_rate(), "value", 0), 100);
    ck_assert(!json_bool(detail, "byPerson", false));
    ck_assert(json_bool(json_get(detail, "earlier")->child, "byPerson", false));
}
END_TEST

START_TEST(a_person_who_promotes_after_a_check_has_skipped_only_the_rest)
{
    install(false);
    opworld_annotate(&w, "step-lengths", "25=1h");
    opworld_set_image(&w, "podinfo", "podinfo:2");
    run_until("Progressing");
    opworld_command(&w, "promote");
    run_until("Succeeded");
    ck_assert_pstr_eq(json_str(success_rate(), "verdict"), "pass");
    ck_assert(json_list_holds(json_get(detail, "serving"),
                              "a person promoted this release, and skipped the rest of its "
                              "analysis"));
}
END_TEST

START_TEST(a_release_that_waits_for_its_start_shows_no_check)
{
    install(false);
    w.metric = 90;
    opworld_set_image(&w, "podinfo", "podinfo:2");
    run_until("Failed");
    ck_assert_pstr_eq(json_str(success_rate(), "verdict"), "fail");
    w.hooks_allow = false;
    opworld_set_image(&w, "podinfo", "podinfo:3");
    run_until("Waiting");
    ck_assert_ptr_null(json_str(success_rate(), "verdict"));
}
END_TEST

START_TEST(a_metric_that_failed_its_test_does_not_pass_once_the_events_expire)
{
    install(false);
    opworld_annotate(&w, "judge.request-success-rate", "consecutive k=2");
    w.metric = 80;
    have_events_expired = true;
    opworld_set_image(&w, "podinfo", "podinfo:2");
    run_until("Failed");
    ck_assert_int_eq(json_int(success_rate(), "value", 0), 80);
    ck_assert_pstr_eq(json_str(success_rate(), "verdict"), "fail");
}
END_TEST

START_TEST(a_metric_that_failed_within_its_bounds_does_not_pass_once_the_events_expire)
{
    install(false);
    opworld_patch(&w, CANARY,
                  "{\"spec\":{\"analysis\":{\"metrics\":[{\"name\":\"request-success-rate\","
                  "\"thresholdRange\":{\"min\":99},\"interval\":\"10s\"}]}}}");
    opworld_annotate(&w, "judge.request-success-rate", "anytime");
    w.metric = 99.1;
    w.counts[0][0] = 10000;
    w.counts[0][1] = 90;
    w.counts[1][0] = 90000;
    w.counts[1][1] = 9;
    have_events_expired = true;
    opworld_set_image(&w, "podinfo", "podinfo:2");
    run_until("Failed");
    ck_assert(json_get(success_rate(), "value")->valuedouble > 99);
    ck_assert_pstr_eq(json_str(success_rate(), "verdict"), "fail");
}
END_TEST

/* ---- gates ---- */

/* An API server that allows everything and reaches no load tester. `self` sums up the waits. */
static int perform_without_gates(void *self, const struct http_request *request,
                                 struct http_response *ret)
{
    static const char allowed[] = "{\"status\":{\"allowed\":true}}";

    if (!strstr(request->url, "/proxy/gate/"))
        return http_response_fill(ret, 201, NULL, 0, allowed, strlen(allowed));
    *(int64_t *)self += request->timeout_ms;
    return -ETIMEDOUT;
}

#define GATE(type)                                                                                 \
    "{\"name\":\"" type "\",\"type\":\"confirm-" type "\",\"url\":\"http://t.test/gate/check\"}"

START_TEST(a_silent_load_tester_delays_the_view_once_and_leaves_the_buttons)
{
    static const char gates[] = "{\"spec\":{\"analysis\":{\"webhooks\":[" GATE("rollout") ","
        GATE("traffic-increase") "," GATE("promotion") "]}}}";
    const struct outlook_options options = {.canary = {.deviations = PROFILE_DEFAULT}};
    int64_t waited_ms = 0;
    struct http_client http = {.perform = perform_without_gates, .self = &waited_ms};
    struct kube_config *config = kube_config_plain("http://api", NULL);
    struct kube_client *kube = kube_client_new(config, &http, clock_real(), NULL);
    struct access_memory *rights = access_new(kube);
    const cJSON *canary;
    struct outlook o;
    int buttons = 0;

    install(false);
    opworld_patch(&w, CANARY, gates);
    canary = simkube_get(w.k, "flagger.app", "canaries", "test", "podinfo");
    ck_assert_int_eq(outlook_read(&o, &options, canary, NULL), 0);
    detail = detail_build(&o, kube, rights);
    for (const cJSON *a = json_get(detail, "actions")->child; a; a = a->next)
        buttons +=
            json_bool(a, "allowed", false) && strstr(json_text(a, "warning"), "does not answer");
    ck_assert_int_eq(waited_ms, 3000);
    ck_assert_int_eq(buttons, 6); /* each gate can be opened and closed */
    outlook_release(&o);
    access_free(rights);
    kube_client_free(kube);
    kube_config_free(config);
}
END_TEST

/* ---- reverts ---- */

static const struct {
    const char *path, *patch; /* what the deploy changes besides the image */
    const char *differs;      /* NULL = a command is offered */
} deploys[] = {
    {TARGET, "{}", NULL},
    {TARGET, NOTED("test/error-rate", "8%"), NULL},
    {TARGET, NOTED("checksum/config", "1"), "metadata.annotations[checksum/config]"},
    {TARGET, TEMPLATE("\"metadata\":{\"labels\":{\"version\":\"2\"}}"), "metadata.labels.version"},
    {TARGET, CONTAINER("podinfo:2", ",\"env\":[{\"name\":\"MODE\",\"value\":\"b\"}]"),
     "spec.containers[podinfo].env[MODE]"},
    {TARGET, TEMPLATE("\"spec\":{\"initContainers\":[{\"name\":\"wait\",\"image\":\"wait:1\"}]}"),
     "spec.initContainers[wait]"},
    {"/api/v1/namespaces/test/configmaps/settings", "{\"data\":{\"color\":\"blue\"}}",
     "configmap/settings"},
};

/* Do what kubectl does with one of the two commands. */
static void paste(const char *command)
{
    static const char set_image[] = "kubectl -n test set image deployment/podinfo podinfo=";
    static const char patch[] = "kubectl -n test patch deployment/podinfo -p '";
    struct http_response response;
    char *body;

    ck_assert_ptr_nonnull(command);
    if (strncmp(command, set_image, strlen(set_image)) == 0) {
        opworld_set_image(&w, "podinfo", command + strlen(set_image));
        return;
    }
    ck_assert_msg(strncmp(command, patch, strlen(patch)) == 0, "%s", command);
    body = build_text("%.*s", (int)(strlen(command) - strlen(patch) - 1), command + strlen(patch));
    ck_assert_int_eq(call_cluster("PATCH", TARGET, body, &response), 0);
    ck_assert_int_eq(response.status, 200);
    http_response_release(&response);
    free(body);
}

START_TEST(a_revert_is_offered_only_if_it_starts_no_release)
{
    const char *differs = deploys[_i / 2].differs;

    install(_i % 2);
    w.metric = 90;
    opworld_set_image(&w, "podinfo", "podinfo:2");
    opworld_patch(&w, deploys[_i / 2].path, deploys[_i / 2].patch);
    run_until("Failed");
    ck_assert_pstr_eq(json_str(json_get(detail, "revert"), "differs"), differs);
    ck_assert_ptr_null(json_get(detail, "wayBack"));
    if (differs) {
        ck_assert_ptr_null(json_at(detail, "revert", "command", NULL));
        return;
    }
    paste(json_str(json_get(detail, "revert"), "command"));
    run_until("Failed");
    ck_assert(json_bool(detail, "inSync", false));
    ck_assert_uint_eq(json_count(json_get(detail, "earlier")), 0);
    ck_assert_ptr_null(json_get(detail, "revert"));
}
END_TEST

START_TEST(the_way_back_is_offered_only_if_it_restores_the_older_revision)
{
    const bool is_known_whole = _i == 0; /* in place, its config may have changed */

    install(_i % 2);
    opworld_set_image(&w, "podinfo", "podinfo:2");
    opworld_patch(&w, deploys[_i / 2].path, deploys[_i / 2].patch);
    run_until("Succeeded");
    ck_assert_ptr_nonnull(json_get(detail, "wayBack"));
    ck_assert_pstr_eq(
        json_str(json_get(detail, "wayBack"), "command"),
        is_known_whole ? "kubectl -n test set image deployment/podinfo podinfo=podinfo:1" : NULL);
}
END_TEST

/* ---- a tenant's text ---- */

static const char *const tenants_words[] = {
    "x$(MARK)", "x;MARK", "x`MARK`", "x MARK", "x'MARK", "x|MARK", "--MARK",
};

/* The version that serves has the word as its image. */
START_TEST(an_image_with_shell_syntax_is_in_no_command)
{
    opworld_install(&w, "istio", OPWORLD_STEPS);
    opworld_set_image(&w, "podinfo", tenants_words[_i]);
    opworld_run_for(&w, 40000);
    w.metric = 90;
    opworld_set_image(&w, "podinfo", "podinfo:2");
    run_until("Failed");
    ck_assert_ptr_null(json_at(detail, "revert", "command", NULL));
    w.metric = 100;
    opworld_set_image(&w, "podinfo", "podinfo:3");
    run_until("Succeeded");
    ck_assert_ptr_null(json_at(detail, "wayBack", "command", NULL));
}
END_TEST

static const char *const tenants_names[] = {
    "x$(MARK)", "x/proxy/MARK", "x%2Fproxy%2FMARK", "..", "x?MARK", "x#MARK",
};
static const char *const named_fields[][2] = {
    {"{\"spec\":{\"targetRef\":{\"name\":\"", "\"}}}"},
    {"{\"spec\":{\"service\":{\"name\":\"", "\"}}}"},
    {"{\"spec\":{\"analysis\":{\"metrics\":[{\"name\":\"m\",\"threshold\":1,"
     "\"templateRef\":{\"name\":\"",
     "\"}}]}}}"},
    {"{\"spec\":{\"analysis\":{\"metrics\":[{\"name\":\"m\",\"threshold\":1,"
     "\"templateRef\":{\"name\":\"t\",\"namespace\":\"",
     "\"}}]}}}"},
};

START_TEST(a_name_in_a_canary_chooses_no_path_and_no_command)
{
    opworld_install(&w, "kubernetes", OPWORLD_BLUE_GREEN);
    opworld_run_for(&w, 40000);
    w.metric = 90;
    opworld_set_image(&w, "podinfo", "podinfo:2");
    run_until("Failed");
    for (int i = 0; i < COUNT(tenants_names); i++) {
        char *patch =
            build_text("%s%s%s", named_fields[_i][0], tenants_names[i], named_fields[_i][1]);

        opworld_patch(&w, CANARY, patch);
        free(patch);
        look();
        ck_assert_ptr_null(strstr(json_text(json_get(detail, "revert"), "command"), "MARK"));
    }
    for (const char *const *bad =
             (const char *const[]){"proxy", "/..\n", "/../", "?MARK", "#", NULL};
         *bad; bad++)
        ck_assert_msg(!strstr(strbuf_str(&requested), *bad), "%s", strbuf_str(&requested));
    ck_assert_ptr_nonnull(strstr(strbuf_str(&requested), "x%3FMARK"));
}
END_TEST

static const char *const gates[][2] = {
    {"http://tester.ci:8080/gate/check",
     "/api/v1/namespaces/ci/services/http:tester:8080/proxy/gate/list"},
    {"https://tester.ci.svc.cluster.local/gate/check",
     "/api/v1/namespaces/ci/services/https:tester:443/proxy/gate/list"},
    {"http://other.ci:80%2Fproxy%2Fany?x=/gate/check", NULL},
    {"http://other%2Fproxy%2Fany?x=.ci/gate/check", NULL},
    {"http://other.ci%2Fpods%2Fp%2Fproxy?x=/gate/check", NULL},
    {"http://other.ci#/gate/check", NULL},
    {"http://other.ci:80?/gate/check", NULL},
    {"http://other.ci:/gate/check", NULL},
    {"http://.ci/gate/check", NULL},
};

START_TEST(a_gate_chooses_only_a_service_and_its_port)
{
    const struct hook_spec hook = {.type = HOOK_CONFIRM_PROMOTION, .url = gates[_i][0]};
    struct arena *arena = arena_new(0);

    ck_assert_pstr_eq(gate_path(arena, &hook, "list"), gates[_i][1]);
    arena_free(arena);
}
END_TEST

static const struct test tests[] = {
    TEST_EACH(a_gate_chooses_only_a_service_and_its_port, gates),
    GROUP("releases", .setup = setup, .teardown = teardown),
    TEST_TIMES(a_version_promoted_by_a_person_shows_no_earlier_check, 2),
    TEST(a_person_who_promotes_after_a_check_has_skipped_only_the_rest),
    TEST(a_release_that_waits_for_its_start_shows_no_check),
    TEST(a_metric_that_failed_its_test_does_not_pass_once_the_events_expire),
    TEST(a_metric_that_failed_within_its_bounds_does_not_pass_once_the_events_expire),
    TEST(a_silent_load_tester_delays_the_view_once_and_leaves_the_buttons),
    TEST_TIMES(a_revert_is_offered_only_if_it_starts_no_release, 2 * COUNT(deploys)),
    TEST_TIMES(the_way_back_is_offered_only_if_it_restores_the_older_revision, 2 * COUNT(deploys)),
    TEST_EACH(an_image_with_shell_syntax_is_in_no_command, tenants_words),
    TEST_EACH(a_name_in_a_canary_chooses_no_path_and_no_command, named_fields),
};

int main(void)
{
    return suite_run("dashboard in an incident", tests, COUNT(tests));
}
