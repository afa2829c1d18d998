/* Names that come back: another Canary under the same name, and what is left of the one before. */
#include <check.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "tests/support/opworld.h"
#include "tests/support/suite.h"

#define CANARY "/apis/flagger.app/v1beta1/namespaces/test/canaries/podinfo"
#define TWIN "/apis/flagger.app/v1beta1/namespaces/test/canaries/twin"

static struct opworld w;

static void setup(void)
{
    opworld_init(&w, 11);
}

static void teardown(void)
{
    opworld_release(&w);
}

static void release(struct opworld *v)
{
    opworld_set_image(v, "podinfo", "podinfo:2");
}

static void remove_canary(struct opworld *v)
{
    opworld_delete(v, CANARY);
}

static void install(struct opworld *v)
{
    opworld_install(v, "istio", OPWORLD_STEPS);
}

/* Deleted and made again while the first hook of its rollout is asked. */
static void replace(struct opworld *v)
{
    if (v->hook_calls++ > 0)
        return;
    remove_canary(v);
    install(v);
    cond_notify(v->tasks, &v->moved);
}

START_TEST(a_tick_for_a_canary_that_is_gone_changes_nothing_of_the_next)
{
    static const struct opworld_act acts[] = {{60000, release}, {0, NULL}};

    install(&w);
    w.acts = acts;
    w.hook_ms = 2000;
    w.on_hook = replace;
    w.hooks_allow = _i == 0;
    opworld_run_for(&w, 300000);
    /* the new one begins with what is there: nothing is rolled out */
    ck_assert_str_eq(opworld_status(&w, "podinfo", "phase"), "Initialized");
    ck_assert_int_eq(w.hook_calls, 1);
}
END_TEST

static uint64_t requests;

static void count(struct opworld *v)
{
    requests = v->requests;
}

static uint64_t requests_at_rest(const struct opworld_act *acts)
{
    w.acts = acts;
    w.requests = 0;
    w.kill_at = UINT64_MAX; /* count, and never die */
    opworld_run_for(&w, 590000);
    w.kill_at = 0;
    return w.requests - requests;
}

START_TEST(a_namespace_whose_canary_came_back_costs_no_request)
{
    static const struct opworld_act once[] = {{200000, count}, {0, NULL}},
                                    again[] = {{60000, remove_canary},
                                               {90000, install},
                                               {200000, count},
                                               {0, NULL}};
    uint64_t wanted;

    install(&w);
    wanted = requests_at_rest(once);
    opworld_release(&w);
    setup();
    install(&w);
    ck_assert_uint_eq(requests_at_rest(again), wanted);
}
END_TEST

START_TEST(nothing_is_said_of_a_canary_that_is_gone)
{
    static const struct opworld_act acts[] = {{60000, release}, {200000, remove_canary}, {0, NULL}};

    install(&w);
    w.acts = acts;
    opworld_run_for(&w, 300000);
    ck_assert_msg(strstr(strbuf_str(&w.metrics), "podinfo") == NULL, "%s", strbuf_str(&w.metrics));
}
END_TEST

static void judge_by(struct opworld *v, const char *text)
{
    char patch[200];

    snprintf(
        patch, sizeof(patch),
        "{\"metadata\":{\"annotations\":{\"coalmine.dev/judge.request-success-rate\":\"%s\"}}}",
        text);
    opworld_patch(v, CANARY, patch);
}

static void misspell(struct opworld *v)
{
    judge_by(v, "consecutiv k=3");
}

static void correct(struct opworld *v)
{
    judge_by(v, "consecutive k=3");
}

START_TEST(a_judge_that_was_misspelt_is_looked_at_again)
{
    static const struct opworld_act acts[] = {
        {60000, misspell}, {65000, release}, {120000, correct}, {0, NULL}};

    install(&w);
    w.acts = acts;
    opworld_run_for(&w, 100000);
    ck_assert(opworld_events_hold(&w, "invalid canary spec"));
    ck_assert_str_eq(opworld_status(&w, "podinfo", "phase"), "Initialized");
    opworld_run_for(&w, 200000);
    ck_assert_str_eq(opworld_status(&w, "podinfo", "phase"), "Succeeded");
}
END_TEST

START_TEST(a_canary_goes_whatever_its_judge_says)
{
    static const struct opworld_act acts[] = {{60000, misspell}, {85000, remove_canary}, {0, NULL}};

    install(&w);
    opworld_patch(&w, CANARY, "{\"spec\":{\"revertOnDeletion\":true}}");
    w.acts = acts;
    opworld_run_for(&w, 200000);
    ck_assert(!opworld_has(&w, "flagger.app", "canaries", "podinfo"));
}
END_TEST

/* Each release has a ConfigMap of its own name, as kustomize makes them. */
static int version;

static void release_with_config(struct opworld *v)
{
    char text[600];

    version++;
    snprintf(text, sizeof(text),
             "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: settings-%d, namespace: test}\n"
             "data: {color: \"%d\"}\n",
             version, version);
    opworld_apply(v, text);
    snprintf(text, sizeof(text),
             "{\"spec\":{\"template\":{\"spec\":{\"containers\":[{\"name\":\"podinfo\",\"image\":"
             "\"podinfo:1\",\"envFrom\":[{\"configMapRef\":{\"name\":\"settings-%d\"}}]}]}}}}",
             version);
    opworld_patch(v, "/apis/apps/v1/namespaces/test/deployments/podinfo", text);
}

static unsigned long configs_known(void)
{
    const char *line = strstr(strbuf_str(&w.metrics), "\ncoalmine_configs ");

    ck_assert_ptr_nonnull(line);
    return strtoul(line + strlen("\ncoalmine_configs "), NULL, 10);
}

START_TEST(configs_that_nobody_reads_are_forgotten)
{
    enum { RELEASES = 40 };
    static struct opworld_act acts[RELEASES + 1];
    unsigned long first;

    version = 0;
    for (int i = 0; i < RELEASES; i++)
        acts[i] = (struct opworld_act){(i + 1) * 600000, release_with_config};
    install(&w);
    opworld_run_for(&w, 60000);
    first = configs_known();
    ck_assert_uint_gt(first, 0);
    w.acts = acts;
    opworld_run_for(&w, (RELEASES + 2) * 600000);
    ck_assert_int_eq(version, RELEASES);
    /* what was read within the last hour, of the target and of its primary */
    ck_assert_uint_le(configs_known(), first + 2 * 7);
}
END_TEST

/* ---- two Canaries for one target ---- */

static void make_twin(struct opworld *v)
{
    opworld_apply(v, "apiVersion: flagger.app/v1beta1\n"
                     "kind: Canary\n"
                     "metadata: {name: twin, namespace: test}\n"
                     "spec:\n"
                     "  provider: istio\n"
                     "  targetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}\n"
                     "  service: {port: 80}\n"
                     "  analysis: {interval: 1m, threshold: 2, maxWeight: 40, stepWeight: 20}\n");
}

static void release_bad(struct opworld *v)
{
    v->metric = 10;
    opworld_set_image(v, "podinfo", "podinfo:2");
}

static void delete_first(struct opworld *v)
{
    opworld_delete(v, "/apis/flagger.app/v1beta1/namespaces/test/canaries/podinfo");
}

static bool primary_runs_bad(void)
{
    const cJSON *d = simkube_get(w.k, "apps", "deployments", "test", "podinfo-primary");
    char *text = json_print(d);
    bool bad = strstr(text, "podinfo:2") != NULL;

    free(text);
    return bad;
}

/* The second one has no metrics: it would promote what the first one rolls back. */
START_TEST(a_target_has_one_canary)
{
    static const struct opworld_act acts[] = {{60000, make_twin}, {70000, release_bad}, {0, NULL}};

    if (_i)
        w.options.deviations = deviations_without(
            deviations_without(PROFILE_DEFAULT, DEV_WHOLE_SELECTOR), DEV_USERS_FOLLOW_PODS);
    opworld_install(&w, "istio", OPWORLD_STEPS);
    w.acts = acts;
    opworld_run_for(&w, 500000);
    ck_assert_int_eq(primary_runs_bad(), _i);
    ck_assert_int_eq(opworld_events_hold(&w, "podinfo is released by Canary podinfo already"), !_i);
}
END_TEST

/* Else the canary's Service would lead to the pods of the one, and the primary's to the other's. */
START_TEST(a_service_has_one_canary)
{
    static const struct opworld_act acts[] = {{60000, opworld_add_rival}, {0, NULL}};
    const cJSON *service;

    if (_i)
        w.options.deviations = deviations_without(PROFILE_DEFAULT, DEV_WHOLE_SELECTOR);
    opworld_install(&w, "istio", OPWORLD_STEPS);
    w.acts = acts;
    opworld_run_for(&w, 200000);
    service = simkube_get(w.k, "", "services", "test", "podinfo-canary");
    if (_i == 0) /* else the one that came last */
        ck_assert_str_eq(json_str_or(json_at(service, "spec", "selector", NULL), "app", ""),
                         "podinfo");
    ck_assert_int_eq(opworld_events_hold(&w, "Service podinfo leads to the pods of Canary podinfo"),
                     !_i);
}
END_TEST

static void make_others(struct opworld *v)
{
    opworld_apply(v, "apiVersion: v1\n"
                     "kind: Service\n"
                     "metadata: {name: podinfo-canary, namespace: test}\n"
                     "spec: {selector: {app: other}, ports: [{name: http, port: 80}]}\n");
    opworld_apply(v, "apiVersion: apps/v1\n"
                     "kind: Deployment\n"
                     "metadata: {name: podinfo-primary, namespace: test}\n"
                     "spec:\n"
                     "  replicas: 4\n"
                     "  selector: {matchLabels: {app: other}}\n"
                     "  template:\n"
                     "    metadata: {labels: {app: other}}\n"
                     "    spec: {containers: [{name: c, image: 'other:1'}]}\n");
}

/* What was there before the Canary, and is only called like what it makes. */
START_TEST(others_are_left_alone)
{
    const cJSON *d;

    make_others(&w);
    opworld_install(&w, "istio", OPWORLD_STEPS);
    opworld_run_for(&w, 30000);
    ck_assert(opworld_events_hold(&w, "Service podinfo-canary.test is there"));
    opworld_delete(&w, "/api/v1/namespaces/test/services/podinfo-canary");
    opworld_run_for(&w, 30000);
    ck_assert(opworld_events_hold(&w, "Deployment podinfo-primary.test is there"));
    opworld_delete_later(&w, CANARY, 5000);
    opworld_run_for(&w, 30000);
    d = simkube_get(w.k, "apps", "deployments", "test", "podinfo-primary");
    ck_assert_int_eq(json_int(json_get(d, "spec"), "replicas", 0), 4);
    d = simkube_get(w.k, "apps", "deployments", "test", "podinfo");
    ck_assert_int_eq(json_int(json_get(d, "spec"), "replicas", 1), 2); /* as it was */
}
END_TEST

/* As when a Canary gets another name. The next one is a minute from its tick. */
START_TEST(the_primary_serves_until_the_next_canary_has_it)
{
    static const struct opworld_act acts[] = {{60000, make_twin}, {63000, delete_first}, {0, NULL}};

    opworld_install(&w, "istio", OPWORLD_STEPS);
    w.acts = acts;
    opworld_run_for(&w, 70000);
    ck_assert_uint_eq(
        simkube_ready_pods(
            w.k, "test",
            json_at(simkube_get(w.k, "", "services", "test", "podinfo"), "spec", "selector", NULL)),
        2);
    opworld_run_for(&w, 200000);
    ck_assert_str_eq(opworld_status(&w, "twin", "phase"), "Initialized");
}
END_TEST

static void suspend(struct opworld *v)
{
    opworld_patch(v, CANARY, "{\"spec\":{\"suspend\":true}}");
}

static int64_t ready(const char *deployment)
{
    const cJSON *d = simkube_get(w.k, "apps", "deployments", "test", deployment);

    return json_int(json_get(d, "status"), "readyReplicas", 0);
}

static int64_t unserved_ms;

static void look(struct opworld *v)
{
    if (ready("podinfo") + ready("podinfo-primary") == 0)
        unserved_ms = v->now_ms;
}

/* The primary belongs to the first one, also while that is suspended, and goes with it. */
START_TEST(a_suspended_canary_keeps_its_target)
{
    static const struct opworld_act acts[] = {
        {60000, suspend}, {65000, make_twin}, {150000, delete_first}, {153000, look},
        {160000, look},   {180000, look},     {240000, look},         {0, NULL}};

    unserved_ms = 0;
    opworld_install(&w, "istio", OPWORLD_STEPS);
    w.acts = acts;
    opworld_run_for(&w, 300000);
    ck_assert_int_eq(unserved_ms, 0);
    ck_assert_str_eq(opworld_status(&w, "twin", "phase"), "Initialized");
}
END_TEST

static void resume(struct opworld *v)
{
    opworld_patch(v, CANARY, "{\"spec\":{\"suspend\":false}}");
}

/* What was suspended from the first has made nothing of its target; once resumed, it waits. */
START_TEST(a_canary_that_never_ran_keeps_no_target)
{
    static const struct opworld_act acts[] = {{65000, make_twin}, {200000, resume}, {0, NULL}};

    opworld_apply(&w, opworld_podinfo);
    opworld_apply(&w, "apiVersion: flagger.app/v1beta1\n"
                      "kind: Canary\n"
                      "metadata: {name: podinfo, namespace: test}\n"
                      "spec:\n"
                      "  provider: istio\n"
                      "  suspend: true\n"
                      "  targetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}\n"
                      "  service: {port: 80}\n"
                      "  analysis: {interval: 10s, threshold: 2, maxWeight: 40, stepWeight: 20}\n");
    w.acts = acts;
    opworld_run_for(&w, 300000);
    ck_assert_str_eq(opworld_status(&w, "twin", "phase"), "Initialized");
    ck_assert_str_eq(opworld_status(&w, "podinfo", "phase"), "Initializing");
    ck_assert(opworld_events_hold(&w, "podinfo is released by Canary twin already"));
}
END_TEST

/* Where traffic goes, and the replicas of the target. */
static const char *what_serves(void)
{
    static char text[4096];
    const cJSON *v = simkube_get(w.k, "networking.istio.io", "virtualservices", "test", "podinfo"),
                *d = simkube_get(w.k, "apps", "deployments", "test", "podinfo"),
                *s = simkube_get(w.k, "", "services", "test", "podinfo");
    char *routes = json_print(json_get(v, "spec")), *service = json_print(json_get(s, "spec"));

    snprintf(text, sizeof text, "%s %s %d", routes, service,
             (int)json_int(json_get(d, "spec"), "replicas", 1));
    free(routes);
    free(service);
    return text;
}

static void make_reverting_twin(struct opworld *v)
{
    make_twin(v);
    opworld_patch(v, TWIN, "{\"spec\":{\"revertOnDeletion\":true}}");
}

static void delete_twin(struct opworld *v)
{
    opworld_delete(v, TWIN);
}

/* Deleted while the first one has 20 % of the traffic on its canary, or at rest. */
START_TEST(a_canary_that_waits_for_its_target_takes_nothing_back)
{
    static const struct opworld_act acts[][4] = {
        {{60000, make_reverting_twin}, {130000, delete_twin}, {0, NULL}},
        {{60000, make_reverting_twin}, {130000, release}, {155000, delete_twin}, {0, NULL}}};
    struct strbuf before = STRBUF_INIT;

    opworld_install(&w, "istio", OPWORLD_STEPS);
    w.acts = acts[_i];
    opworld_run_for(&w, _i ? 154000 : 129000);
    ck_assert(opworld_has(&w, "flagger.app", "canaries", "twin"));
    strbuf_adds(&before, what_serves());
    opworld_run_for(&w, 5000);
    ck_assert(!opworld_has(&w, "flagger.app", "canaries", "twin"));
    ck_assert_str_eq(what_serves(), strbuf_str(&before));
    strbuf_release(&before);
}
END_TEST

static const struct test tests[] = {
    GROUP("operator names", .setup = setup, .teardown = teardown),
    TEST_TIMES(a_tick_for_a_canary_that_is_gone_changes_nothing_of_the_next, 2),
    TEST(a_namespace_whose_canary_came_back_costs_no_request),
    TEST(nothing_is_said_of_a_canary_that_is_gone),
    TEST(a_judge_that_was_misspelt_is_looked_at_again),
    TEST(a_canary_goes_whatever_its_judge_says),
    TEST(configs_that_nobody_reads_are_forgotten),
    TEST_TIMES(a_target_has_one_canary, 2),
    TEST_TIMES(a_service_has_one_canary, 2),
    TEST(others_are_left_alone),
    TEST(the_primary_serves_until_the_next_canary_has_it),
    TEST(a_suspended_canary_keeps_its_target),
    TEST(a_canary_that_never_ran_keeps_no_target),
    TEST_TIMES(a_canary_that_waits_for_its_target_takes_nothing_back, 2),
};

int main(void)
{
    return suite_run("operator names", tests, COUNT(tests));
}
