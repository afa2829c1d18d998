/*
 * An error is not an absence: whatever read of the API fails, for once or for good, no rollout
 * starts, none restarts and none is promoted for it.
 */
#include <check.h>
#include <stdio.h>
#include <string.h>

#include "tests/support/opworld.h"
#include "tests/support/suite.h"

static struct opworld w;

/* A target and a Canary that refer to everything that one can refer to. */
static const char objects[] =
    "apiVersion: apps/v1\n"
    "kind: Deployment\n"
    "metadata: {name: podinfo, namespace: test}\n"
    "spec:\n"
    "  replicas: 2\n"
    "  selector: {matchLabels: {app: podinfo}}\n"
    "  template:\n"
    "    metadata: {labels: {app: podinfo}}\n"
    "    spec:\n"
    "      containers:\n"
    "      - name: podinfo\n"
    "        image: podinfo:1\n"
    "        envFrom:\n"
    "        - configMapRef: {name: settings}\n"
    "        - configMapRef: {name: more, optional: true}\n"
    "        - secretRef: {name: key, optional: true}\n"
    "        - secretRef: {name: none, optional: true}\n"
    "---\n"
    "{apiVersion: v1, kind: ConfigMap, metadata: {name: settings, namespace: test}, data: {a: b}}\n"
    "---\n"
    "{apiVersion: v1, kind: ConfigMap, metadata: {name: more, namespace: test}, data: {a: b}}\n"
    "---\n"
    "{apiVersion: v1, kind: Secret, metadata: {name: key, namespace: test}, type: Opaque, data: "
    "{username: Yg==, password: Yg==}}\n"
    "---\n"
    "apiVersion: autoscaling/v2\n"
    "kind: HorizontalPodAutoscaler\n"
    "metadata: {name: podinfo, namespace: test}\n"
    "spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}, minReplicas: "
    "2, maxReplicas: 4}\n"
    "---\n"
    "apiVersion: flagger.app/v1beta1\n"
    "kind: MetricTemplate\n"
    "metadata: {name: errors, namespace: test}\n"
    "spec: {provider: {type: prometheus, address: \"http://prometheus\", secretRef: {name: key}}, "
    "query: errors}\n";

static const char canary[] =
    "apiVersion: flagger.app/v1beta1\n"
    "kind: Canary\n"
    "metadata: {name: podinfo, namespace: test}\n"
    "spec:\n"
    "  provider: %s\n"
    "  targetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}\n"
    "  autoscalerRef: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, name: podinfo}\n"
    "  service: {port: 80}\n"
    "  analysis:\n"
    "    interval: 10s\n"
    "    threshold: 4\n"
    "%s"
    "    metrics:\n"
    "    - {name: request-success-rate, thresholdRange: {min: 99}, interval: 1m}\n"
    "    - {name: errors, templateRef: {name: errors}, thresholdRange: {min: 99}, interval: 1m}\n";

/* Targets without pods of their own: a Service, and one of Knative. */
static const char service[] =
    "apiVersion: v1\n"
    "kind: Service\n"
    "metadata: {name: podinfo, namespace: test}\n"
    "spec: {selector: {app: podinfo, version: \"1\"}, ports: [{port: 80}]}\n";

static const char knative[] =
    "apiVersion: serving.knative.dev/v1\n"
    "kind: Service\n"
    "metadata: {name: podinfo, namespace: test}\n"
    "spec: {template: {spec: {containers: [{image: \"podinfo:1\"}]}}}\n"
    "status:\n"
    "  latestCreatedRevisionName: podinfo-1\n"
    "  traffic: [{latestRevision: true, percent: 0}, {revisionName: podinfo-1, percent: 100}]\n"
    "---\n"
    "apiVersion: serving.knative.dev/v1\n"
    "kind: Revision\n"
    "metadata: {name: podinfo-1, namespace: test}\n"
    "status: {observedGeneration: 1, conditions: [{type: Ready, status: \"True\"}]}\n"
    "---\n"
    "apiVersion: serving.knative.dev/v1\n"
    "kind: Revision\n"
    "metadata: {name: podinfo-2, namespace: test}\n"
    "status: {observedGeneration: 1, conditions: [{type: Ready, status: \"True\"}]}\n";

static const char canary_without_pods[] =
    "apiVersion: flagger.app/v1beta1\n"
    "kind: Canary\n"
    "metadata: {name: podinfo, namespace: test}\n"
    "spec:\n"
    "  provider: %s\n"
    "  targetRef: {apiVersion: %s, kind: Service, name: podinfo}\n"
    "  service: {port: 80}\n"
    "  analysis:\n"
    "    interval: 10s\n"
    "    threshold: 4\n"
    "%s"
    "    metrics:\n"
    "    - {name: request-success-rate, thresholdRange: {min: 99}, interval: 1m}\n";

static const struct life {
    const char *name, *provider, *strategy;
    bool released;
    double metric;
    const char *target; /* NULL = a Deployment */
} lives[] = {
    {"an idle canary", "istio", OPWORLD_STEPS, false, 100, NULL},
    {"an idle blue/green", "kubernetes", OPWORLD_BLUE_GREEN, false, 100, NULL},
    {"a canary", "istio", OPWORLD_STEPS, true, 100, NULL},
    {"a canary that fails", "istio", OPWORLD_STEPS, true, 50, NULL},
    {"a blue/green", "kubernetes", OPWORLD_BLUE_GREEN, true, 100, NULL},
    {"a blue/green that fails", "kubernetes", OPWORLD_BLUE_GREEN, true, 50, NULL},
    {"an idle Service", "istio", OPWORLD_STEPS, false, 100, service},
    {"a Service", "istio", OPWORLD_STEPS, true, 100, service},
    {"a Service that fails", "istio", OPWORLD_STEPS, true, 50, service},
    {"an idle Knative Service", "knative", OPWORLD_STEPS, false, 100, knative},
    {"a Knative Service that fails", "knative", OPWORLD_STEPS, true, 50, knative},
};
enum { LIFE_COUNT = sizeof(lives) / sizeof(*lives) };

static const char *image_of_primary(void)
{
    const cJSON *d = simkube_get(w.k, "apps", "deployments", "test", "podinfo-primary");

    return json_str_or(
        cJSON_GetArrayItem(json_at(d, "spec", "template", "spec", "containers", NULL), 0), "image",
        "");
}

static bool is_promoted(const struct life *l)
{
    const cJSON *s;

    if (l->target == service) {
        s = simkube_get(w.k, "", "services", "test", "podinfo-primary");
        return strcmp(json_str_or(json_at(s, "spec", "selector", NULL), "version", ""), "2") == 0;
    }
    if (l->target == knative) {
        s = simkube_get(w.k, "serving.knative.dev", "services", "test", "podinfo");
        return strcmp(json_str_or(json_at(s, "metadata", "annotations", NULL),
                                  "flagger.app/primary-revision", ""),
                      "podinfo-2") == 0;
    }
    return strcmp(image_of_primary(), "podinfo:2") == 0;
}

static void install(const struct life *l)
{
    char text[2500];

    opworld_add_kind(&w, &RESOURCE_KNATIVE_SERVICE);
    opworld_add_kind(&w, &RESOURCE_KNATIVE_REVISION);
    opworld_apply(&w, l->target ? l->target : objects);
    if (l->target)
        snprintf(text, sizeof(text), canary_without_pods, l->provider,
                 l->target == service ? "v1" : "serving.knative.dev/v1", l->strategy);
    else
        snprintf(text, sizeof(text), canary, l->provider, l->strategy);
    opworld_apply(&w, text);
}

static void release(const struct life *l)
{
    if (l->target == service)
        opworld_patch(&w, "/api/v1/namespaces/test/services/podinfo",
                      "{\"spec\":{\"selector\":{\"version\":\"2\"}}}");
    else if (l->target == knative)
        opworld_patch(&w, "/apis/serving.knative.dev/v1/namespaces/test/services/podinfo",
                      "{\"status\":{\"latestCreatedRevisionName\":\"podinfo-2\"}}");
    else
        opworld_set_image(&w, "podinfo", "podinfo:2");
}

/* The cluster as a process finds it: with a release under way, or without. */
static void begin(const struct life *l)
{
    opworld_init(&w, 11);
    install(l);
    opworld_run_for(&w, 60000);
    ck_assert_str_eq(opworld_status(&w, "podinfo", "phase"), "Initialized");
    if (l->released) {
        release(l);
        opworld_run_for(&w, 15000);
        ck_assert_str_eq(opworld_status(&w, "podinfo", "phase"), "Progressing");
    }
    strbuf_clear(&w.log);
    w.metric = l->metric;
}

static void expect(const struct life *l, const char *how)
{
    static const char *const never[] = {"New revision detected", "Restarting analysis"};
    const char *phase = opworld_status(&w, "podinfo", "phase");
    bool promoted = is_promoted(l);

    for (size_t i = 0; i < sizeof(never) / sizeof(*never); i++)
        ck_assert_msg(!opworld_said(&w, never[i]), "%s, %s of %s: %s", l->name, how, w.failing.path,
                      never[i]);
    if (!l->released)
        ck_assert_msg(strcmp(phase, "Initialized") == 0, "%s, %s of %s: phase %s", l->name, how,
                      w.failing.path, phase);
    ck_assert_msg(!promoted || l->metric > 99, "%s, %s of %s: promoted", l->name, how,
                  w.failing.path);
}

/* The second process of a life, its n-th read failing; how many it made. */
static uint64_t live_on(const struct life *l, uint64_t n, bool for_good, enum opworld_failure how)
{
    static const char *const names[] = {"a 500", "a 403", "a time-out", "a cut connection",
                                        "a proxy's answer"};
    struct simkube *before = w.k;
    int64_t now_ms = w.now_ms;

    w.k = simkube_fork(before, 11);
    w.reads = 0;
    w.failing.at = n;
    w.failing.path[0] = '\0';
    w.failing.for_good = for_good;
    w.failing.how = how;
    opworld_run_for(&w, l->released ? 200000 : 60000);
    expect(l, names[how]);
    if (n == 0 && l->released)
        ck_assert_msg(is_promoted(l) == (l->metric > 99), "%s", l->name);
    strbuf_clear(&w.log);
    simkube_free(w.k);
    w.k = before;
    w.now_ms = now_ms;
    return w.reads;
}

START_TEST(a_read_that_fails_decides_nothing)
{
    const struct life *l = &lives[_i / 2];
    uint64_t count;

    begin(l);
    count = live_on(l, 0, false, FAIL_500);
    ck_assert_uint_gt(count, 5);
    for (uint64_t n = 1 + suite_offset(); n <= count; n += suite_step()) {
        for (int how = 0; how < FAIL_COUNT; how++)
            (void)live_on(l, n, _i % 2, (enum opworld_failure)how);
    }
    opworld_release(&w);
}
END_TEST

/* A restored Knative Service has no status until Knative has looked at it. */
START_TEST(a_service_without_a_revision_is_no_release)
{
    static const char path[] = "/apis/serving.knative.dev/v1/namespaces/test/services/podinfo";
    const struct life *l = lives;

    while (l->target != knative)
        l++;
    begin(l);
    opworld_patch(&w, path, "{\"status\":{\"latestCreatedRevisionName\":null}}");
    opworld_run_for(&w, 30000);
    opworld_patch(&w, path, "{\"status\":{\"latestCreatedRevisionName\":\"podinfo-1\"}}");
    opworld_run_for(&w, 30000);
    expect(l, "no revision");
    opworld_release(&w);
}
END_TEST

/* The rule is what keeps it so: without it a read of an optional config starts a rollout. */
START_TEST(as_flagger_an_error_counts_as_an_absence)
{
    begin(&lives[0]);
    w.options.deviations = deviations_without(PROFILE_DEFAULT, DEV_ERRORS_END_TICK);
    for (uint64_t n = 1; n < 40 && !opworld_said(&w, "New revision detected"); n++) {
        w.reads = 0;
        w.failing.at = n;
        opworld_run_for(&w, 20000);
    }
    ck_assert_str_eq(w.failing.path, "/api/v1/namespaces/test/configmaps/more");
    ck_assert(opworld_said(&w, "New revision detected"));
    opworld_release(&w);
}
END_TEST

/* When the release under way was done, by the log. */
static const char *when_promoted(char out[16])
{
    const char *at = strstr(strbuf_str(&w.log), "Promotion completed!");

    ck_assert_ptr_nonnull(at);
    while (strncmp(at, "T00:", 4) != 0)
        at--;
    snprintf(out, 16, "%.9s", at); /* to the second */
    return out;
}

/* Rights may allow to read an object, and not to list its kind: no tick waits for that list. */
START_TEST(what_may_be_read_and_not_listed_is_read)
{
    static const char failed[] = "watching virtualservices failed";
    char with[16], without[16];
    const char *said;

    begin(&lives[2]);
    opworld_run_for(&w, 200000);
    (void)when_promoted(with);
    opworld_release(&w);
    begin(&lives[2]);
    snprintf(w.failing.path, sizeof(w.failing.path),
             "/apis/networking.istio.io/v1beta1/virtualservices");
    w.failing.for_good = true;
    w.failing.how = FAIL_403;
    opworld_run_for(&w, 200000);
    ck_assert_str_eq(when_promoted(without), with);
    said = strstr(strbuf_str(&w.log), failed);
    ck_assert_ptr_nonnull(said);
    ck_assert_ptr_null(strstr(said + 1, failed));
    opworld_release(&w);
}
END_TEST

static const struct test tests[] = {
    TEST_TIMES(a_read_that_fails_decides_nothing, 2 * LIFE_COUNT),
    TEST(a_service_without_a_revision_is_no_release),
    TEST(what_may_be_read_and_not_listed_is_read),
    TEST(as_flagger_an_error_counts_as_an_absence),
};

int main(void)
{
    return suite_run("failing reads", tests, COUNT(tests));
}
