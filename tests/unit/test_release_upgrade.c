/* The operator continues releases that earlier versions have left at 20%. */
#include "testbed/simkube/guard.h"
#include "tests/support/serving_world.h"
#include "tests/support/stored_objects.h"
#include "tests/support/suite.h"

#define STORED_AT_MS 195000
#define TEAMS_PORT "[{\"name\":\"web\",\"port\":80,\"protocol\":\"TCP\",\"targetPort\":9090}]"

static void load(const char *path)
{
    struct uids uids = {0};
    FILE *file = fopen(path, "r");
    char *line = NULL;
    size_t size = 0;

    ck_assert_ptr_nonnull(file);
    while (getline(&line, &size, file) > 0) {
        cJSON *object = json_parse(line, strlen(line), NULL);

        load_stored(&w, &uids, object);
        json_free(object);
    }
    free(line);
    ck_assert_int_eq(fclose(file), 0);
}

/* ---- from 0.16.1 ---- */

/*
 * The team's Service had the port `web` with the targetPort 9090, and 0.16.1 noted that when the
 * Canary named grpc and 8080.
 */
static void upgrade(void)
{
    setup();
    opworld_run_for(&w, STORED_AT_MS);
    load("tests/golden/stored/ports-0.16.1.jsonl");
}

static const char *ports_of(const char *name)
{
    return shown(json_at(get(&RESOURCE_SERVICE, name), "spec", "ports", NULL));
}

static void edit_service_fields(const char *fields)
{
    char *patch = build_text("{\"spec\": {\"service\": {%s}}}", fields);

    opworld_patch(&w, CANARY, patch);
    free(patch);
    opworld_run_for(&w, MINUTE);
}

START_TEST(the_release_continues_at_its_next_step)
{
    run_until("Succeeded");
    ck_assert(opworld_events_hold(&w, "canary weight 40"));
    ck_assert(!opworld_events_hold(&w, "canary weight 20"));
    ck_assert(!opworld_events_hold(&w, "New revision detected"));
    ck_assert_ptr_nonnull(strstr(ports_of("podinfo"), "\"targetPort\":8080"));
}
END_TEST

START_TEST(a_bad_version_is_rolled_back)
{
    w.metric = 50;
    run_until("Failed");
}
END_TEST

/* The second run first edits the fields, which the note must survive. */
START_TEST(removed_fields_return_to_the_noted_values)
{
    run_until("Succeeded");
    if (_i == 1)
        edit_service_fields("\"portName\": \"h2\", \"appProtocol\": \"h2c\", \"targetPort\": 8081");
    edit_service_fields("\"portName\": null, \"appProtocol\": null, \"targetPort\": null");
    ck_assert_str_eq(ports_of("podinfo"), TEAMS_PORT);
    ck_assert_str_eq(ports_of("podinfo-primary"), TEAMS_PORT);
}
END_TEST

START_TEST(a_deletion_restores_the_teams_service)
{
    opworld_delete(&w, CANARY);
    opworld_run_for(&w, 3 * MINUTE);
    ck_assert_ptr_null(get(&RESOURCE_CANARY, "podinfo"));
    ck_assert_str_eq(ports_of("podinfo"), TEAMS_PORT);
    ck_assert_str_eq(shown(json_at(get(&RESOURCE_SERVICE, "podinfo"), "spec", "selector", NULL)),
                     "{\"app\":\"podinfo\"}");
}
END_TEST

/* ---- from 0.19.0 ---- */

#define LEFT_AT_MS INT64_C(1799167740000) /* 2027-01-05T16:49:00Z */

/* Each has ten pods, and is at the first of the steps 20 and 40 from podinfo:1 to podinfo:2. */
static const struct mode {
    const char *path, *serving;
} modes[] = {
    {"tests/golden/stored/routed-0.19.0.jsonl", "podinfo-primary"},
    {"tests/golden/stored/pods-0.19.0.jsonl", "podinfo-primary"},
    {"tests/golden/stored/in-place-0.19.0.jsonl", "podinfo"},
};

static void take_over(const struct mode *m, int64_t at_ms)
{
    w.now_ms = at_ms - w.start_ms;
    simkube_advance(w.k, at_ms);
    simkube_set_guard(w.k, false); /* it would take the ReplicaSets for new ones */
    load(m->path);
    simkube_set_guard(w.k, true);
    w.now_ms += 5000; /* the pods are not stored, and must start */
    simkube_advance(w.k, w.start_ms + w.now_ms);
}

struct pod_count {
    const char *deployment, *image;
    int64_t wanted, others;
};

static bool count_pods(void *ctx, const cJSON *set)
{
    struct pod_count *c = ctx;
    const cJSON *owner = json_at(set, "metadata", "ownerReferences", NULL)->child;
    const cJSON *container = json_at(set, "spec", "template", "spec", "containers", NULL)->child;
    const bool is_wanted = strcmp(json_text(owner, "name"), c->deployment) == 0 &&
                           strcmp(json_text(container, "image"), c->image) == 0;

    *(is_wanted ? &c->wanted : &c->others) += json_int(json_get(set, "spec"), "replicas", 0);
    return true;
}

static void expect_only_ten_pods_of(const struct mode *m, const char *image)
{
    struct pod_count c = {.deployment = m->serving, .image = image};

    simkube_each(w.k, "apps", "replicasets", "test", count_pods, &c);
    ck_assert_int_eq(c.wanted, 10);
    ck_assert_int_eq(c.others, 0);
}

START_TEST(a_good_version_is_promoted_from_its_next_step)
{
    take_over(&modes[_i], LEFT_AT_MS);
    run_until("Succeeded");
    ck_assert(opworld_events_hold(&w, "canary weight 40"));
    ck_assert(!opworld_events_hold(&w, "canary weight 20"));
    ck_assert(!opworld_events_hold(&w, "New revision detected"));
    expect_only_ten_pods_of(&modes[_i], "podinfo:2");
    ck_assert_ptr_null(
        strstr(shown(json_get(get(&RESOURCE_DEPLOYMENT, modes[_i].serving), "metadata")),
               "coalmine.dev/split"));
}
END_TEST

START_TEST(a_bad_version_leaves_all_pods_to_the_old_one)
{
    take_over(&modes[_i], LEFT_AT_MS);
    w.metric = 50;
    run_until("Failed");
    expect_only_ten_pods_of(&modes[_i], "podinfo:1");
}
END_TEST

/* ---- from 0.20.0 ---- */

#define GATHERED_UNTIL_MS INT64_C(1799507600000) /* 2027-01-09T15:13:20Z */

/* As above, but its first check has gathered 1,900 of 100,000 requests in two intervals. */
static const struct mode gathering = {"tests/golden/stored/gather-0.20.0.jsonl", "podinfo-primary"};

START_TEST(a_release_that_gathers_takes_its_next_step_and_waits_there)
{
    take_over(&gathering, GATHERED_UNTIL_MS);
    w.counts[0][0] = 1900;
    opworld_run_for(&w, 3 * MINUTE);
    ck_assert(opworld_events_hold(&w, "canary weight 40"));
    ck_assert_str_eq(opworld_status(&w, "podinfo", "phase"), "Progressing");
    w.counts[0][0] = 200000;
    run_until("Succeeded");
    ck_assert(!opworld_events_hold(&w, "canary weight 20"));
    ck_assert(!opworld_events_hold(&w, "New revision detected"));
    expect_only_ten_pods_of(&gathering, "podinfo:2");
}
END_TEST

#define STOPPED_AT_MS INT64_C(1799520215000) /* 2027-01-09T18:43:35Z, after the next three */

/* The deploy has changed the label `version`, and the copies have followed their sources to v2. */
static const struct mode copied = {"tests/golden/stored/policies-0.20.0.jsonl", "podinfo-primary"};

static void expect_copy_to_select_the_primary(const char *group, const char *plural,
                                              const char *selector)
{
    const cJSON *copy = simkube_get(w.k, group, plural, "test", "podinfo-primary");

    ck_assert_str_eq(shown(json_at(copy, "spec", selector, nullptr)),
                     "{\"matchLabels\":{\"app\":\"podinfo-primary\"}}");
    ck_assert_ptr_null(simkube_get(w.k, group, plural, "test", "podinfo-podinfo-primary"));
}

START_TEST(copies_of_policies_are_repaired_under_their_names)
{
    take_over(&copied, STOPPED_AT_MS);
    /* The sources had been edited, but a loaded object has generation 1. */
    opworld_patch(&w, "/apis/networking.k8s.io/v1/namespaces/test/networkpolicies/podinfo",
                  "{\"spec\": {\"policyTypes\": [\"Ingress\"]}}");
    opworld_patch(&w, "/apis/policy/v1/namespaces/test/poddisruptionbudgets/podinfo",
                  "{\"spec\": {\"maxUnavailable\": 2}}");
    w.metric = 50;
    run_until("Failed");
    expect_only_ten_pods_of(&copied, "podinfo:1");
    expect_copy_to_select_the_primary("networking.k8s.io", "networkpolicies", "podSelector");
    expect_copy_to_select_the_primary("policy", "poddisruptionbudgets", "selector");
}
END_TEST

/* The Canary was deleted after an abort. Only the note on its primary knows that. */
static const struct mode deleted = {"tests/golden/stored/deleted-0.20.0.jsonl", "podinfo"};

static const char *app_of_service(void)
{
    return json_text(json_at(get(&RESOURCE_SERVICE, "podinfo"), "spec", "selector", nullptr),
                     "app");
}

START_TEST(a_deletion_keeps_the_aborted_version_off_until_the_next_deploy)
{
    take_over(&deleted, STOPPED_AT_MS);
    opworld_run_for(&w, 3 * MINUTE);
    ck_assert_str_eq(app_of_service(), "podinfo-primary");
    opworld_set_image(&w, "podinfo", "podinfo:3");
    opworld_run_for(&w, 3 * MINUTE);
    ck_assert_str_eq(app_of_service(), "podinfo");
    expect_only_ten_pods_of(&deleted, "podinfo:3");
}
END_TEST

/* The release waits, because the namespace of its AlertProvider is not shared. */
static const struct mode denied = {"tests/golden/stored/denied-0.20.0.jsonl", "podinfo-primary"};

START_TEST(a_denied_release_waits_until_its_cause_is_gone)
{
    apply("{apiVersion: v1, kind: Namespace, metadata: {name: ops}}");
    apply("{apiVersion: flagger.app/v1beta1, kind: AlertProvider, metadata: {name: chat, "
          "namespace: ops}, spec: {type: slack, secretRef: {name: chat}}}");
    take_over(&denied, STOPPED_AT_MS);
    run_until("Progressing");
    ck_assert(!opworld_events_hold(&w, "canary weight 40"));
    opworld_patch(&w, CANARY, "{\"spec\": {\"analysis\": {\"alerts\": null}}}");
    run_until("Succeeded");
    ck_assert(!opworld_events_hold(&w, "canary weight 20"));
    expect_only_ten_pods_of(&denied, "podinfo:2");
}
END_TEST

static const struct test tests[] = {
    GROUP("from 0.16.1", .setup = upgrade, .teardown = teardown),
    TEST(the_release_continues_at_its_next_step),
    TEST(a_bad_version_is_rolled_back),
    TEST_TIMES(removed_fields_return_to_the_noted_values, 2),
    TEST(a_deletion_restores_the_teams_service),
    GROUP("from 0.19.0", .setup = setup, .teardown = teardown),
    TEST_EACH(a_good_version_is_promoted_from_its_next_step, modes),
    TEST_EACH(a_bad_version_leaves_all_pods_to_the_old_one, modes),
    GROUP("from 0.20.0", .setup = setup, .teardown = teardown),
    TEST(a_release_that_gathers_takes_its_next_step_and_waits_there),
    TEST(copies_of_policies_are_repaired_under_their_names),
    TEST(a_deletion_keeps_the_aborted_version_off_until_the_next_deploy),
    TEST(a_denied_release_waits_until_its_cause_is_gone),
};

int main(void)
{
    return suite_run("release upgrade", tests, COUNT(tests));
}
