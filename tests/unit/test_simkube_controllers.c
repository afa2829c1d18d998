/* The simulated cluster: its controllers and its garbage collector. */
#include "testbed/simkube/controllers.h"
#include "tests/support/simkube_calls.h"
#include "tests/support/suite.h"

START_TEST(a_deployment_becomes_ready_and_rolls)
{
    ck_assert_int_eq(ask("POST", APPS "/deployments", deployment("web", 3, "x:1")), 201);
    later(500);
    expect_deployment("web", 0, "ReplicaSetUpdated");
    later(2000);
    expect_deployment("web", 3, "NewReplicaSetAvailable");
    patch(APPS "/deployments/web", STRATEGIC,
          "{\"spec\":{\"template\":{\"spec\":{\"containers\":[{\"name\":\"c\",\"image\":\"x:2\"}]}}"
          "}}");
    later(20000);
    expect_deployment("web", 3, "NewReplicaSetAvailable");
    ck_assert_str_eq(text("metadata", "annotations", "deployment.kubernetes.io/revision"), "2");
    ck_assert_int_eq(ask("GET", APPS "/replicasets", NULL), 200);
    ck_assert_int_eq(cJSON_GetArraySize(json_get(answer, "items")), 2);
    ck_assert_int_eq(ask("GET", NS "/pods", NULL), 200);
    ck_assert_int_eq(cJSON_GetArraySize(json_get(answer, "items")), 3);
}
END_TEST

START_TEST(a_long_pod_name_is_cut_as_kubernetes_cuts_it)
{
    static const char name[] = "payments-reconciliation-gateway-eu-central-blue-primary";
    const char *pod;

    ck_assert_int_eq(ask("POST", APPS "/deployments", deployment(name, 1, "x:1")), 201);
    later(3000);
    ck_assert_int_eq(ask("GET", NS "/pods", NULL), 200);
    pod = json_str_or(json_get(json_get(answer, "items")->child, "metadata"), "name", "");
    ck_assert_uint_eq(strlen(pod), 63);
    ck_assert_mem_eq(pod, name, strlen(name));
    ck_assert_uint_ge(strspn(pod + strlen(name) + 1, "456789bcdf"), 2); /* the start of the hash */
    ck_assert_ptr_null(strchr(pod + strlen(name) + 1, '-'));
}
END_TEST

/* Also one that has no node yet when a test says so. */
START_TEST(a_pod_stays_as_ready_as_it_was_made)
{
    char name[100];

    ck_assert_int_eq(ask("POST", APPS "/deployments", deployment("web", 1, "x:1")), 201);
    later(40); /* the Deployment, its ReplicaSet, the pod */
    ck_assert_int_eq(ask("GET", NS "/pods", NULL), 200);
    snprintf(name, sizeof(name), "%s",
             json_str_or(json_get(cJSON_GetArrayItem(json_get(answer, "items"), 0), "metadata"),
                         "name", ""));
    ck_assert_int_eq(simkube_set_pod_ready(k, "default", name, true), 0);
    later(10000);
    expect_deployment("web", 1, "NewReplicaSetAvailable");
}
END_TEST

START_TEST(a_rollout_that_never_works_keeps_old_pods_and_times_out)
{
    cJSON *app = cJSON_CreateObject();

    json_set_str(app, "app", "web");
    ck_assert_int_eq(ask("POST", APPS "/deployments", deployment("web", 4, "x:1")), 201);
    later(3000);
    patch(APPS "/deployments/web", MERGE,
          "{\"spec\":{\"progressDeadlineSeconds\":60,\"template\":{\"metadata\":{\"labels\":{"
          "\"app\":\"web\",\"test/ready\":\"never\"}}}}}");
    later(30000);
    ck_assert_uint_eq(simkube_ready_pods(k, "default", app), 3);
    expect_deployment("web", 3, "ReplicaSetUpdated");
    later(60000);
    expect_deployment("web", 3, "ProgressDeadlineExceeded");
    json_free(app);
}
END_TEST

START_TEST(scaling_to_zero_and_back)
{
    ck_assert_int_eq(ask("POST", APPS "/deployments", deployment("web", 2, "x:1")), 201);
    later(3000);
    patch(APPS "/deployments/web", MERGE, "{\"spec\":{\"replicas\":0}}");
    later(3000);
    expect_deployment("web", 0, "NewReplicaSetAvailable");
    ck_assert_int_eq(ask("GET", NS "/pods", NULL), 200);
    ck_assert_int_eq(cJSON_GetArraySize(json_get(answer, "items")), 0);
    patch(APPS "/deployments/web", MERGE, "{\"spec\":{\"replicas\":2}}");
    later(3000);
    expect_deployment("web", 2, "NewReplicaSetAvailable");
}
END_TEST

START_TEST(a_daemonset_runs_on_every_chosen_node)
{
    static const char body[] = "{\"apiVersion\":\"apps/"
                               "v1\",\"kind\":\"DaemonSet\",\"metadata\":{\"name\":\"d\"},\"spec\":"
                               "{\"selector\":{\"matchLabels\":{\"app\":\"d\"}},"
                               "\"template\":{\"metadata\":{\"labels\":{\"app\":\"d\"}},\"spec\":{"
                               "\"containers\":[{\"name\":\"c\",\"image\":\"x:1\"}]}}}}";

    ck_assert_int_eq(ask("POST", APPS "/daemonsets", body), 201);
    later(3000);
    ck_assert_int_eq(ask("GET", APPS "/daemonsets/d", NULL), 200);
    ck_assert_int_eq(number("status", "numberReady"), 3);
    patch(APPS "/daemonsets/d", MERGE,
          "{\"spec\":{\"template\":{\"spec\":{\"nodeSelector\":{\"none\":\"such\"}}}}}");
    later(3000);
    ck_assert_int_eq(ask("GET", APPS "/daemonsets/d", NULL), 200);
    ck_assert_int_eq(number("status", "desiredNumberScheduled"), 0);
    ck_assert_int_eq(number("status", "numberReady"), 0);
}
END_TEST

static int64_t busy(void *ctx, const char *ns, const cJSON *hpa, const char *metric)
{
    (void)ns;
    (void)hpa;
    return strcmp(metric, "cpu") == 0 ? *(int64_t *)ctx : -1;
}

START_TEST(an_hpa_follows_its_metric_within_bounds)
{
    int64_t percent = 200;
    struct simkube_world world = {.ctx = &percent, .utilisation = busy};

    simkube_set_world(k, &world);
    ck_assert_int_eq(ask("POST", APPS "/deployments", deployment("web", 2, "x:1")), 201);
    ck_assert_int_eq(ask("POST", "/apis/autoscaling/v2/namespaces/default/horizontalpodautoscalers",
                         "{\"metadata\":{\"name\":\"web\"},\"spec\":{\"scaleTargetRef\":{"
                         "\"apiVersion\":\"apps/v1\",\"kind\":\"Deployment\",\"name\":"
                         "\"web\"},\"minReplicas\":2,\"maxReplicas\":6}}"),
                     201);
    later(31000);
    ck_assert_int_eq(ask("GET", APPS "/deployments/web", NULL), 200);
    ck_assert_int_eq(number("spec", "replicas"), 6);
    percent = 1;
    later(270000); /* within the scale-down window */
    ck_assert_int_eq(ask("GET", APPS "/deployments/web", NULL), 200);
    ck_assert_int_eq(number("spec", "replicas"), 6);
    later(46000);
    ck_assert_int_eq(ask("GET", APPS "/deployments/web", NULL), 200);
    ck_assert_int_eq(number("spec", "replicas"), 2);
}
END_TEST

START_TEST(dependents_follow_their_owner)
{
    char body[400];

    ck_assert_int_eq(ask("POST", NS "/configmaps", config_a), 201);
    snprintf(body, sizeof(body),
             "{\"metadata\":{\"name\":\"child\",\"ownerReferences\":[{\"apiVersion\":\"v1\","
             "\"kind\":\"ConfigMap\",\"name\":\"a\",\"uid\":\"%s\"}]}}",
             text("metadata", "uid", NULL));
    ck_assert_int_eq(ask("POST", NS "/secrets", body), 201);
    later(1000);
    ck_assert_int_eq(ask("GET", NS "/secrets/child", NULL), 200);
    ck_assert_int_eq(ask("DELETE", NS "/configmaps/a", NULL), 200);
    later(1000);
    ck_assert_int_eq(ask("GET", NS "/secrets/child", NULL), 404);
}
END_TEST

START_TEST(orphans_stay_and_foreground_waits)
{
    ck_assert_int_eq(ask("POST", APPS "/deployments", deployment("a", 1, "x:1")), 201);
    ck_assert_int_eq(ask("POST", APPS "/deployments", deployment("b", 1, "x:1")), 201);
    later(3000);
    ck_assert_int_eq(ask("DELETE", APPS "/deployments/a?propagationPolicy=Orphan", NULL), 200);
    ck_assert_int_eq(ask("DELETE", APPS "/deployments/b?propagationPolicy=Foreground", NULL), 200);
    ck_assert_int_eq(ask("GET", APPS "/deployments/b", NULL), 200);
    later(3000);
    ck_assert_int_eq(ask("GET", APPS "/deployments/a", NULL), 404);
    ck_assert_int_eq(ask("GET", APPS "/deployments/b", NULL), 404);
    ck_assert_int_eq(ask("GET", APPS "/replicasets", NULL), 200);
    ck_assert_int_eq(cJSON_GetArraySize(json_get(answer, "items")), 1);
    ck_assert_ptr_null(
        json_at(json_get(answer, "items")->child, "metadata", "ownerReferences", (char *)NULL));
}
END_TEST

START_TEST(a_namespace_takes_its_objects_with_it)
{
    ck_assert_int_eq(ask("POST", "/api/v1/namespaces", "{\"metadata\":{\"name\":\"prod\"}}"), 201);
    ck_assert_int_eq(ask("POST", "/api/v1/namespaces/prod/configmaps", config_a), 201);
    ck_assert_int_eq(ask("DELETE", "/api/v1/namespaces/prod", NULL), 200);
    ck_assert_int_eq(
        ask("POST", "/api/v1/namespaces/prod/secrets", "{\"metadata\":{\"name\":\"s\"}}"), 403);
    later(1000);
    ck_assert_int_eq(ask("GET", "/api/v1/namespaces/prod", NULL), 404);
    ck_assert_int_eq(ask("GET", "/api/v1/namespaces/prod/configmaps", NULL), 200);
    ck_assert_int_eq(cJSON_GetArraySize(json_get(answer, "items")), 0);
    ck_assert_int_eq(
        ask("POST", "/api/v1/namespaces/prod/secrets", "{\"metadata\":{\"name\":\"s\"}}"), 404);
}
END_TEST

static const struct test tests[] = {
    GROUP("controllers", .setup = setup, .teardown = teardown),
    TEST(a_deployment_becomes_ready_and_rolls),
    TEST(a_long_pod_name_is_cut_as_kubernetes_cuts_it),
    TEST(a_pod_stays_as_ready_as_it_was_made),
    TEST(a_rollout_that_never_works_keeps_old_pods_and_times_out),
    TEST(scaling_to_zero_and_back),
    TEST(a_daemonset_runs_on_every_chosen_node),
    TEST(an_hpa_follows_its_metric_within_bounds),
    TEST(dependents_follow_their_owner),
    TEST(orphans_stay_and_foreground_waits),
    TEST(a_namespace_takes_its_objects_with_it),
};

int main(void)
{
    return suite_run("simkube controllers", tests, COUNT(tests));
}
