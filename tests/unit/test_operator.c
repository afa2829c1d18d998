/* The operator in the simulated cluster: releases, commands, crashes and a lost API server. */
#include <check.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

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

#define AB "    iterations: 2\n    match: [{headers: {x-canary: {exact: insider}}}]\n"

static const char *phase(void)
{
    return opworld_status(&w, "podinfo", "phase");
}

static const char *image_of(const char *name)
{
    const cJSON *d = simkube_get(w.k, "apps", "deployments", "test", name);
    const cJSON *containers = json_at(d, "spec", "template", "spec", "containers", NULL);

    return json_str_or(cJSON_GetArrayItem(containers, 0), "image", "(none)");
}

static int64_t replicas_of(const char *name)
{
    const cJSON *d = simkube_get(w.k, "apps", "deployments", "test", name);

    return json_int(json_get(d, "spec"), "replicas", -1);
}

START_TEST(first_install_ends_initialized)
{
    opworld_install(&w, "istio", OPWORLD_STEPS);
    opworld_run_for(&w, 60000);
    ck_assert_str_eq(phase(), "Initialized");
    ck_assert_str_eq(image_of("podinfo-primary"), "podinfo:1");
    ck_assert_int_eq(replicas_of("podinfo-primary"), 2);
    ck_assert_int_eq(replicas_of("podinfo"), 0);
    ck_assert(opworld_has(&w, "", "services", "podinfo"));
    ck_assert(opworld_has(&w, "", "services", "podinfo-canary"));
    ck_assert(opworld_has(&w, "", "services", "podinfo-primary"));
    ck_assert(opworld_has(&w, "", "configmaps", "settings-primary"));
    ck_assert(opworld_has(&w, "networking.istio.io", "virtualservices", "podinfo"));
    ck_assert(opworld_said(&w, "Initialization done! podinfo.test"));
}
END_TEST

/* The primary exists, and is not ready yet. */
static void run_into_the_installation(void)
{
    while (!opworld_has(&w, "apps", "deployments", "podinfo-primary")) {
        ck_assert_int_lt(w.now_ms, 60000);
        opworld_run_for(&w, 500);
    }
    ck_assert_str_eq(phase(), "Initializing");
}

static void push_image(struct opworld *world)
{
    opworld_set_image(world, "podinfo", "podinfo:2");
}

static void push_config(struct opworld *world)
{
    opworld_patch(world, "/api/v1/namespaces/test/configmaps/settings",
                  "{\"data\":{\"color\":\"blue\"}}");
}

START_TEST(a_primary_that_is_still_starting_takes_a_push)
{
    opworld_install(&w, "istio", OPWORLD_STEPS);
    run_into_the_installation();
    push_image(&w);
    opworld_run_for(&w, 250000);
    ck_assert(!opworld_said(&w, "New revision detected"));
    ck_assert_str_eq(phase(), "Initialized");
    ck_assert_str_eq(image_of("podinfo-primary"), "podinfo:2");
}
END_TEST

START_TEST(a_release_during_the_first_installation_is_rolled_out)
{
    opworld_install(&w, "istio", OPWORLD_STEPS);
    w.later = _i == 0 ? push_image : push_config;
    w.later_ms = 8000; /* the primary is ready, and the tick that sees it has not come yet */
    opworld_run_for(&w, 250000);
    ck_assert(opworld_said(&w, "Initialization done! podinfo.test"));
    ck_assert(opworld_said(&w, "Advance podinfo.test canary weight 40"));
    ck_assert_str_eq(phase(), "Succeeded");
    ck_assert_str_eq(image_of("podinfo-primary"), _i == 0 ? "podinfo:2" : "podinfo:1");
}
END_TEST

START_TEST(as_flagger_a_release_during_the_first_installation_is_lost)
{
    w.options.deviations = PROFILE_FLAGGER_1_44;
    opworld_install(&w, "istio", OPWORLD_STEPS);
    opworld_run_for(&w, 11000); /* its first tick comes after ten seconds */
    ck_assert(opworld_has(&w, "apps", "deployments", "podinfo-primary"));
    ck_assert_str_eq(phase(), "Initializing");
    opworld_set_image(&w, "podinfo", "podinfo:2");
    opworld_run_for(&w, 250000);
    ck_assert_str_eq(phase(), "Initialized");
    ck_assert_str_eq(image_of("podinfo-primary"), "podinfo:1");
}
END_TEST

START_TEST(a_canary_walks_its_steps_and_is_promoted)
{
    opworld_install(&w, "istio", OPWORLD_STEPS);
    opworld_run_for(&w, 60000);
    opworld_set_image(&w, "podinfo", "podinfo:2");
    opworld_run_for(&w, 200000);
    ck_assert_str_eq(phase(), "Succeeded");
    ck_assert_str_eq(image_of("podinfo-primary"), "podinfo:2");
    ck_assert_int_eq(replicas_of("podinfo"), 0);
    ck_assert(opworld_said(&w, "Advance podinfo.test canary weight 20"));
    ck_assert(opworld_said(&w, "Advance podinfo.test canary weight 40"));
    ck_assert(opworld_said(&w, "Promotion completed! Scaling down podinfo.test"));
    ck_assert_str_eq(opworld_status(&w, "podinfo", "lastAppliedSpec"),
                     opworld_status(&w, "podinfo", "lastPromotedSpec"));
}
END_TEST

START_TEST(bad_metrics_roll_back)
{
    opworld_install(&w, "istio", OPWORLD_STEPS);
    opworld_run_for(&w, 60000);
    w.metric = 50;
    opworld_set_image(&w, "podinfo", "podinfo:2");
    opworld_run_for(&w, 200000);
    ck_assert_str_eq(phase(), "Failed");
    ck_assert_str_eq(image_of("podinfo-primary"), "podinfo:1");
    ck_assert_int_eq(replicas_of("podinfo"), 0);
    ck_assert(opworld_said(&w, "Rolling back podinfo.test failed checks threshold reached 2"));
}
END_TEST

START_TEST(blue_green_and_ab_are_promoted)
{
    opworld_install(&w, _i == 0 ? "kubernetes" : "istio", _i == 0 ? OPWORLD_BLUE_GREEN : AB);
    opworld_run_for(&w, 60000);
    opworld_set_image(&w, "podinfo", "podinfo:2");
    opworld_run_for(&w, 200000);
    ck_assert_str_eq(phase(), "Succeeded");
    ck_assert_str_eq(image_of("podinfo-primary"), "podinfo:2");
    ck_assert(opworld_said(&w, _i == 0 ? "canary iteration 3/3" : "canary iteration 2/2"));
}
END_TEST

START_TEST(a_changed_config_is_a_release)
{
    opworld_install(&w, "istio", OPWORLD_STEPS);
    opworld_run_for(&w, 60000);
    opworld_patch(&w, "/api/v1/namespaces/test/configmaps/settings",
                  "{\"data\":{\"color\":\"blue\"}}");
    opworld_run_for(&w, 200000);
    ck_assert_str_eq(phase(), "Succeeded");
    ck_assert_str_eq(
        json_str_or(
            json_get(simkube_get(w.k, "", "configmaps", "test", "settings-primary"), "data"),
            "color", ""),
        "blue");
}
END_TEST

/* Names and labels as Flagger 1.44 has them (pkg/metrics/recorder.go). */
START_TEST(metrics_have_flaggers_names_and_labels)
{
    static const char *const samples[] = {
        /* NOLINTNEXTLINE(bugprone-suspicious-missing-comma): the version stands within a text */
        "flagger_info{version=\"" COALMINE_VERSION "\",mesh_provider=\"istio\"} 1\n",
        "flagger_canary_total{namespace=\"test\"} 1\n",
        "flagger_canary_status{name=\"podinfo\",namespace=\"test\"} 1\n",
        "flagger_canary_weight{workload=\"podinfo-primary\",namespace=\"test\"} 100\n",
        "flagger_canary_weight{workload=\"podinfo\",namespace=\"test\"} 0\n",
        "flagger_canary_metric_analysis{name=\"podinfo\",namespace=\"test\","
        "metric=\"request-success-rate\"} 100\n",
        "flagger_canary_duration_seconds_bucket{name=\"podinfo\",namespace=\"test\",le=\"0.005\"} ",
        "flagger_canary_duration_seconds_bucket{name=\"podinfo\",namespace=\"test\",le=\"+Inf\"} ",
        "flagger_canary_duration_seconds_sum{name=\"podinfo\",namespace=\"test\"} ",
        "flagger_canary_duration_seconds_count{name=\"podinfo\",namespace=\"test\"} ",
        "flagger_canary_successes_total{name=\"podinfo\",namespace=\"test\",deployment_strategy="
        "\"canary\",analysis_status=\"completed\"} 1\n",
        "# TYPE flagger_canary_successes_total counter\n",
        "# TYPE flagger_canary_duration_seconds histogram\n",
        "coalmine_asks_total{ask=\"metric\"} ",
        "coalmine_api_requests_total{verb=\"patch\"} ",
    };

    opworld_install(&w, "istio", OPWORLD_STEPS);
    opworld_run_for(&w, 60000);
    opworld_set_image(&w, "podinfo", "podinfo:2");
    opworld_run_for(&w, 100000);
    for (size_t i = 0; i < sizeof(samples) / sizeof(samples[0]); i++)
        ck_assert_msg(strstr(strbuf_str(&w.metrics), samples[i]) != NULL, "no %s in\n%.3000s",
                      samples[i], strbuf_str(&w.metrics));
    w.metric = 50;
    opworld_set_image(&w, "podinfo", "podinfo:3");
    opworld_run_for(&w, 100000);
    ck_assert_ptr_nonnull(
        strstr(strbuf_str(&w.metrics),
               "flagger_canary_failures_total{name=\"podinfo\",namespace=\"test\","
               "deployment_strategy=\"canary\",analysis_status=\"completed\"} 1\n"));
    ck_assert_ptr_nonnull(strstr(strbuf_str(&w.metrics),
                                 "flagger_canary_status{name=\"podinfo\",namespace=\"test\"} 2\n"));
}
END_TEST

START_TEST(release_counters_begin_at_zero)
{
    static const char *const counters[][2] = {
        {"successes", "completed"}, {"successes", "skipped"}, {"failures", "completed"}};
    char sample[160];

    opworld_install(&w, "istio", OPWORLD_STEPS);
    opworld_run_for(&w, 60000);
    for (size_t i = 0; i < sizeof(counters) / sizeof(counters[0]); i++) {
        (void)snprintf(sample, sizeof(sample),
                       "flagger_canary_%s_total{name=\"podinfo\",namespace=\"test\","
                       "deployment_strategy=\"canary\",analysis_status=\"%s\"} 0\n",
                       counters[i][0], counters[i][1]);
        ck_assert_msg(strstr(strbuf_str(&w.metrics), sample) != NULL, "no %s", sample);
    }
}
END_TEST

/* ConfigMaps and Secrets: as metadata, and only beside Canaries. */
START_TEST(configs_are_watched_only_where_canaries_are)
{
    static const char begun[] = "\n/api/v1/namespaces/test/configmaps?watch=true",
                      ended[] = "\n- /api/v1/namespaces/test/configmaps?watch=true";

    opworld_apply(&w,
                  "apiVersion: v1\nkind: Namespace\nmetadata: {name: elsewhere}\n---\n"
                  "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a, namespace: elsewhere}\n");
    opworld_install(&w, "istio", OPWORLD_STEPS);
    opworld_delete_later(&w, "/apis/flagger.app/v1beta1/namespaces/test/canaries/podinfo", 60000);
    opworld_run_for(&w, 90000);
    ck_assert_msg(strstr(strbuf_str(&w.watches), begun) != NULL, "%.2000s", strbuf_str(&w.watches));
    ck_assert_ptr_null(strstr(strbuf_str(&w.watches), "\n/api/v1/configmaps"));
    ck_assert_ptr_null(strstr(strbuf_str(&w.watches), "elsewhere"));
    /* ended with its last Canary, half a minute before the operator ended and the others with it */
    ck_assert_ptr_nonnull(strstr(strbuf_str(&w.watches), ended));
    ck_assert(strstr(strbuf_str(&w.watches), ended) <
              strstr(strbuf_str(&w.watches), "\n- /apis/flagger.app"));
}
END_TEST

START_TEST(a_closed_gate_holds_the_release_until_it_opens)
{
    opworld_install(&w, "istio", OPWORLD_STEPS);
    opworld_run_for(&w, 60000);
    w.hooks_allow = false;
    opworld_set_image(&w, "podinfo", "podinfo:2");
    opworld_run_for(&w, 60000);
    ck_assert_str_eq(phase(), "Waiting");
    w.hooks_allow = true;
    opworld_run_for(&w, 200000);
    ck_assert_str_eq(phase(), "Succeeded");
}
END_TEST

static void command(const char *name)
{
    char patch[300];

    snprintf(
        patch, sizeof(patch),
        "{\"metadata\":{\"annotations\":{\"coalmine.dev/command\":\"{\\\"command\\\":\\\"%s\\\","
        "\\\"who\\\":\\\"ann\\\",\\\"why\\\":\\\"seen it\\\"}\"}}}",
        name);
    opworld_patch(&w, "/apis/flagger.app/v1beta1/namespaces/test/canaries/podinfo", patch);
}

START_TEST(a_person_aborts_and_retries)
{
    opworld_install(&w, "istio", OPWORLD_STEPS);
    opworld_run_for(&w, 60000);
    opworld_set_image(&w, "podinfo", "podinfo:2");
    opworld_run_for(&w, 25000);
    ck_assert_str_eq(phase(), "Progressing");
    command("abort");
    opworld_run_for(&w, 30000);
    ck_assert_str_eq(phase(), "Failed");
    ck_assert(opworld_said(&w, "abort asked for by ann: seen it"));
    ck_assert_ptr_null(json_at(simkube_get(w.k, "flagger.app", "canaries", "test", "podinfo"),
                               "metadata", "annotations", "coalmine.dev/command", NULL));
    command("retry");
    opworld_run_for(&w, 200000);
    ck_assert_str_eq(phase(), "Succeeded");
}
END_TEST

static bool told(const char *text)
{
    return opworld_events_hold(&w, text);
}

START_TEST(a_person_promotes_pauses_and_resumes)
{
    opworld_install(&w, "istio", OPWORLD_STEPS);
    opworld_run_for(&w, 60000);
    w.hooks_allow = false; /* the gate stays closed for this release */
    opworld_set_image(&w, "podinfo", "podinfo:2");
    opworld_run_for(&w, 25000);
    ck_assert_str_eq(phase(), "Waiting");
    command("promote");
    opworld_run_for(&w, 100000);
    ck_assert_str_eq(phase(), "Succeeded");
    ck_assert_str_eq(image_of("podinfo-primary"), "podinfo:2");
    ck_assert(told("promote asked for by ann: seen it"));
    w.hooks_allow = true;
    opworld_set_image(&w, "podinfo", "podinfo:3");
    opworld_run_for(&w, 25000);
    ck_assert_str_eq(phase(), "Progressing");
    command("pause");
    opworld_run_for(&w, 300000);
    ck_assert_str_eq(phase(), "Progressing");
    ck_assert(told("pause asked for by ann: seen it"));
    command("resume");
    opworld_run_for(&w, 200000);
    ck_assert_str_eq(phase(), "Succeeded");
    ck_assert_str_eq(image_of("podinfo-primary"), "podinfo:3");
    ck_assert(told("resume asked for by ann: seen it"));
}
END_TEST

START_TEST(a_command_that_is_none_is_said_and_taken_away)
{
    opworld_install(&w, "istio", OPWORLD_STEPS);
    opworld_run_for(&w, 60000);
    command("explode");
    opworld_run_for(&w, 20000);
    ck_assert_str_eq(phase(), "Initialized");
    ck_assert(told("unknown command in annotation coalmine.dev/command"));
    ck_assert_ptr_null(json_at(simkube_get(w.k, "flagger.app", "canaries", "test", "podinfo"),
                               "metadata", "annotations", "coalmine.dev/command", NULL));
}
END_TEST

/* Canaries of their own targets, each with a gate at its own address. */
static void install_gated(const char *name, const char *hook)
{
    char text[2000];

    snprintf(
        text, sizeof(text),
        "apiVersion: apps/v1\n"
        "kind: Deployment\n"
        "metadata: {name: %s, namespace: test}\n"
        "spec:\n"
        "  selector: {matchLabels: {app: %s}}\n"
        "  template:\n"
        "    metadata: {labels: {app: %s}}\n"
        "    spec: {containers: [{name: c, image: \"i:1\"}]}\n"
        "---\n"
        "apiVersion: flagger.app/v1beta1\n"
        "kind: Canary\n"
        "metadata: {name: %s, namespace: test}\n"
        "spec:\n"
        "  provider: kubernetes\n"
        "  targetRef: {apiVersion: apps/v1, kind: Deployment, name: %s}\n"
        "  service: {port: 80}\n"
        "  analysis:\n"
        "    interval: 10s\n"
        "    threshold: 2\n"
        "    iterations: 2\n"
        "    webhooks: [{name: gate, type: confirm-rollout, timeout: 1h, url: \"http://%s/\"}]\n",
        name, name, name, name, name, hook);
    opworld_apply(&w, text);
}

static void release_of(const char *name)
{
    char path[200];

    snprintf(path, sizeof(path), "/apis/apps/v1/namespaces/test/deployments/%s", name);
    opworld_patch(&w, path,
                  "{\"spec\":{\"template\":{\"spec\":{\"containers\":[{\"name\":\"c\",\"image\":"
                  "\"i:2\"}]}}}}");
}

/* More canaries wait for a slow hook than ticks may be at work; the others do not wait for them. */
START_TEST(a_slow_hook_of_one_canary_delays_no_other)
{
    static const char *const slow[] = {"slow-1", "slow-2", "slow-3", "slow-4"};

    w.options.ticks_max = 2;
    w.slow_hook = "hook-slow";
    for (size_t i = 0; i < 4; i++)
        install_gated(slow[i], "hook-slow");
    install_gated("quick", "hook-quick");
    opworld_run_for(&w, 60000);
    w.hook_ms = 3000000;
    for (size_t i = 0; i < 4; i++)
        release_of(slow[i]);
    release_of("quick");
    opworld_run_for(&w, 100000);
    ck_assert_str_eq(opworld_status(&w, "quick", "phase"), "Succeeded");
    for (size_t i = 0; i < 4; i++)
        ck_assert_str_eq(opworld_status(&w, slow[i], "phase"), "Initialized");
}
END_TEST

START_TEST(revert_on_deletion_brings_the_target_back)
{
    opworld_install(&w, "istio", OPWORLD_STEPS);
    opworld_patch(&w, "/apis/flagger.app/v1beta1/namespaces/test/canaries/podinfo",
                  "{\"spec\":{\"revertOnDeletion\":true}}");
    opworld_run_for(&w, 60000);
    ck_assert_int_eq(replicas_of("podinfo"), 0);
    opworld_delete(&w, "/apis/flagger.app/v1beta1/namespaces/test/canaries/podinfo");
    opworld_run_for(&w, 120000);
    ck_assert(!opworld_has(&w, "flagger.app", "canaries", "podinfo"));
    ck_assert_int_eq(replicas_of("podinfo"), 2);
}
END_TEST

/* Flagger tells of it when the finalizer is off, and the watch may have said so before the answer.
 */
START_TEST(as_flagger_the_end_of_a_deletion_is_told_after_it)
{
    w.options.deviations = PROFILE_FLAGGER_1_44;
    opworld_install(&w, "istio", OPWORLD_STEPS);
    opworld_patch(&w, "/apis/flagger.app/v1beta1/namespaces/test/canaries/podinfo",
                  "{\"spec\":{\"revertOnDeletion\":true}}");
    opworld_run_for(&w, 60000);
    opworld_delete(&w, "/apis/flagger.app/v1beta1/namespaces/test/canaries/podinfo");
    w.late_list = "/namespaces/test/canaries/podinfo";
    w.late_ms = 50;
    opworld_run_for(&w, 120000);
    ck_assert(!opworld_has(&w, "flagger.app", "canaries", "podinfo"));
    ck_assert(opworld_events_hold(&w, "Terminated canary podinfo.test"));
}
END_TEST

START_TEST(a_broken_canary_leaves_the_others_alone)
{
    opworld_install(&w, "istio", OPWORLD_STEPS);
    opworld_apply(&w, "apiVersion: flagger.app/v1beta1\n"
                      "kind: Canary\n"
                      "metadata: {name: poison, namespace: test}\n"
                      "spec:\n"
                      "  targetRef: {apiVersion: apps/v1, kind: Deployment, name: nobody}\n"
                      "  analysis: {interval: 10s, threshold: 1, iterations: 1, "
                      "sessionAffinity: {cookieName: a, primaryCookieName: a}}\n");
    opworld_run_for(&w, 60000);
    ck_assert_str_eq(phase(), "Initialized");
    ck_assert(opworld_said(&w, "can't use the same cookie name"));
}
END_TEST

START_TEST(dry_run_changes_nothing)
{
    opworld_install(&w, "istio", OPWORLD_STEPS);
    w.options.dry_run = true;
    opworld_run_for(&w, 60000);
    ck_assert_str_eq(phase(), "");
    ck_assert(!opworld_has(&w, "apps", "deployments", "podinfo-primary"));
    ck_assert(!opworld_has(&w, "", "services", "podinfo"));
    ck_assert_int_eq(replicas_of("podinfo"), 2);
}
END_TEST

/* ---- crash safety ---- */

/* A release during which the process dies at its n-th request, and is started again at once. */
static void run_killed_at(uint64_t n, bool after, const char *provider, const char *strategy,
                          double metric)
{
    opworld_init(&w, n);
    opworld_install(&w, provider, strategy);
    opworld_run_for(&w, 60000);
    w.metric = metric;
    opworld_set_image(&w, "podinfo", "podinfo:2");
    w.requests = 0;
    w.kill_at = n;
    w.kill_after = after;
    if (opworld_run(&w, w.now_ms + 250000)) {
        w.kill_at = 0;
        opworld_run_for(&w, 250000);
    }
}

static const struct life {
    const char *name, *provider, *strategy;
    double metric;
    const char *phase, *image, *last_words;
} lives[] = {
    {"canary", "istio", OPWORLD_STEPS, 100, "Succeeded", "podinfo:2",
     "Promotion completed! Scaling down podinfo.test"},
    {"blue/green", "kubernetes", OPWORLD_BLUE_GREEN, 100, "Succeeded", "podinfo:2",
     "Promotion completed! Scaling down podinfo.test"},
    {"rollback", "istio", OPWORLD_STEPS, 50, "Failed", "podinfo:1",
     "Canary failed! Scaling down podinfo.test"},
};

START_TEST(killed_at_any_request_a_release_ends_as_if_nothing_had_happened)
{
    const struct life *l = &lives[_i % 3];

    for (uint64_t n = 1; n < 50; n++) {
        run_killed_at(n, _i >= 3, l->provider, l->strategy, l->metric);
        ck_assert_msg(strcmp(phase(), l->phase) == 0, "%s killed at request %llu ends %s", l->name,
                      (unsigned long long)n, phase());
        ck_assert_msg(strcmp(image_of("podinfo-primary"), l->image) == 0,
                      "%s killed at request %llu leaves %s", l->name, (unsigned long long)n,
                      image_of("podinfo-primary"));
        ck_assert_int_eq(replicas_of("podinfo"), 0);
        ck_assert_msg(opworld_said(&w, l->last_words), "%s killed at request %llu never says so",
                      l->name, (unsigned long long)n);
        opworld_release(&w);
    }
}
END_TEST

/* ---- without sight ---- */

static struct http_client real_api;
static const char *closed;  /* requests with this in their URL are refused ... */
static int64_t closed_ms;   /* ... from then on, ... */
static int64_t opened_ms;   /* ... until then */
static struct strbuf ready; /* at each of them and after: y or n */

static bool is_closed(const char *path)
{
    return strstr(path, closed) && w.now_ms >= closed_ms && w.now_ms < opened_ms;
}

static int refuse(struct http_response *r)
{
    static const char body[] = "{\"kind\":\"Status\",\"reason\":\"Forbidden\",\"code\":403,"
                               "\"message\":\"no right to this\"}";

    strbuf_addc(&ready, operator_is_ready(w.op) ? 'y' : 'n');
    return http_response_fill(r, 403, NULL, 0, body, sizeof(body) - 1);
}

static int guarded_perform(void *self, const struct http_request *req, struct http_response *r)
{
    return is_closed(req->url) ? refuse(r) : real_api.perform(self, req, r);
}

struct reader {
    http_on_data *on_data;
    void *ctx;
    const char *url;
};

/* What is closed lets nothing through: the stream ends there. */
static bool read_while_open(void *ctx, const char *bytes, size_t len)
{
    const struct reader *r = ctx;

    return !is_closed(r->url) && r->on_data(r->ctx, bytes, len);
}

static int guarded_stream(void *self, const struct http_request *req, http_on_data *on_data,
                          void *ctx, struct http_response *r)
{
    struct reader reader = {on_data, ctx, req->url};

    return is_closed(req->url) ? refuse(r)
                               : real_api.stream(self, req, read_while_open, &reader, r);
}

static void guard_api(const char *path, int64_t from_ms, int64_t until_ms)
{
    real_api = w.api;
    w.api.perform = guarded_perform;
    w.api.stream = guarded_stream;
    closed = path;
    closed_ms = from_ms;
    opened_ms = until_ms;
}

START_TEST(who_does_not_see_the_canaries_is_not_ready)
{
    opworld_install(&w, "istio", OPWORLD_STEPS);
    guard_api("/canaries?", 10000, 60000);
    opworld_run_for(&w, 40000);
    /* A watch that breaks is taken up again at once: only what lasts is told. */
    ck_assert_msg(strncmp(strbuf_str(&ready), "yy", 2) == 0 && strstr(strbuf_str(&ready), "nn"),
                  "%s", strbuf_str(&ready));
    ck_assert_ptr_nonnull(strstr(strbuf_str(&w.metrics), "coalmine_blind_since_seconds 17672256"));
    opworld_run_for(&w, 60000);
    ck_assert_ptr_nonnull(strstr(strbuf_str(&w.metrics), "coalmine_blind_since_seconds 0\n"));
    strbuf_release(&ready);
}
END_TEST

START_TEST(a_refused_lease_is_an_error_of_the_log)
{
    w.options.leader_election = true;
    w.options.lease_ns = "system";
    guard_api("/leases", 0, INT64_MAX);
    opworld_run_for(&w, 60000);
    ck_assert(opworld_said(&w, "\"level\":\"error\""));
    ck_assert(opworld_said(&w, "leader election: lease system/flagger-leader-election: "));
    ck_assert_ptr_eq(strstr(strstr(strbuf_str(&w.log), "no right") + 1, "no right"), NULL);
    strbuf_release(&ready);
}
END_TEST

static int mesh_write;

static void write_to_mesh(struct opworld *v)
{
    struct kube_error error = {0};
    cJSON *body = cJSON_CreateObject();

    (void)kube_patch(v->options.mesh_kube, &RESOURCE_SERVICE, "test", "podinfo", NULL,
                     KUBE_PATCH_MERGE, body, NULL, &error);
    mesh_write = (int)error.reason;
    json_free(body);
}

START_TEST(without_the_lease_nothing_is_written_to_the_mesh_cluster)
{
    struct kube_config *config = kube_config_plain("https://mesh", NULL);

    w.options.mesh_kube = kube_client_new(config, &w.api, &w.clock, NULL);
    w.options.leader_election = true;
    guard_api("/leases", 0, INT64_MAX);
    w.later = write_to_mesh;
    w.later_ms = 5000;
    opworld_run_for(&w, 10000);
    ck_assert_int_eq(mesh_write, KUBE_REFUSED);
    kube_client_free(w.options.mesh_kube);
    kube_config_free(config);
    strbuf_release(&ready);
}
END_TEST

static const struct test tests[] = {
    GROUP("releases", .setup = setup, .teardown = teardown),
    TEST(first_install_ends_initialized),
    TEST(a_primary_that_is_still_starting_takes_a_push),
    TEST_TIMES(a_release_during_the_first_installation_is_rolled_out, 2),
    TEST(as_flagger_a_release_during_the_first_installation_is_lost),
    TEST(a_canary_walks_its_steps_and_is_promoted),
    TEST(bad_metrics_roll_back),
    TEST_TIMES(blue_green_and_ab_are_promoted, 2),
    TEST(a_changed_config_is_a_release),
    TEST(metrics_have_flaggers_names_and_labels),
    TEST(release_counters_begin_at_zero),
    TEST(configs_are_watched_only_where_canaries_are),
    TEST(a_closed_gate_holds_the_release_until_it_opens),
    TEST(a_person_aborts_and_retries),
    TEST(a_person_promotes_pauses_and_resumes),
    TEST(a_command_that_is_none_is_said_and_taken_away),
    TEST(a_slow_hook_of_one_canary_delays_no_other),
    TEST(revert_on_deletion_brings_the_target_back),
    TEST(as_flagger_the_end_of_a_deletion_is_told_after_it),
    TEST(who_does_not_see_the_canaries_is_not_ready),
    TEST(a_refused_lease_is_an_error_of_the_log),
    TEST(without_the_lease_nothing_is_written_to_the_mesh_cluster),
    TEST(a_broken_canary_leaves_the_others_alone),
    TEST(dry_run_changes_nothing),
    GROUP("crashes"),
    TEST_TIMES(killed_at_any_request_a_release_ends_as_if_nothing_had_happened, 6),
};

int main(void)
{
    return suite_run("operator", tests, COUNT(tests));
}
