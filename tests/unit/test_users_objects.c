/*
 * What is the user's own, in a whole cluster: no Service loses its pods or gets those of another,
 * and objects of an earlier version are left as they are.
 *
 *   test_users_objects FILE   writes what this version leaves at rest, for the test of a later one
 */
#include <check.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/base/resource.h"
#include "adapters/base/second_owner.h"
#include "tests/support/opworld.h"
#include "tests/support/stored_objects.h"
#include "tests/support/suite.h"

#define AT_REST "tests/unit/at-rest.json"

static struct opworld w;

static void setup(void)
{
    opworld_init(&w, 11);
}

static void teardown(void)
{
    opworld_release(&w);
}

#define DEPLOYMENT(name, labels)                                                                   \
    "---\n"                                                                                        \
    "apiVersion: apps/v1\n"                                                                        \
    "kind: Deployment\n"                                                                           \
    "metadata: {name: " name ", namespace: test}\n"                                                \
    "spec:\n"                                                                                      \
    "  replicas: 2\n"                                                                              \
    "  selector: {matchLabels: " labels "}\n"                                                      \
    "  template:\n"                                                                                \
    "    metadata: {labels: " labels "}\n"                                                         \
    "    spec: {containers: [{name: main, image: \"i:1\", ports: [{containerPort: 8080}]}]}\n"
#define CANARY(name, provider, service, more)                                                      \
    "---\n"                                                                                        \
    "apiVersion: flagger.app/v1beta1\n"                                                            \
    "kind: Canary\n"                                                                               \
    "metadata: {name: " name ", namespace: test}\n"                                                \
    "spec:\n"                                                                                      \
    "  provider: " provider "\n"                                                                   \
    "  targetRef: {apiVersion: apps/v1, kind: Deployment, name: " name "}\n"                       \
    "  service: {port: 80" service "}\n"                                                           \
    "  analysis: {interval: 10s, threshold: 2, maxWeight: 40, stepWeight: 20}\n" more

/* The pods that a Service leads to, and those of them that have this label. */
static size_t pods_of(const char *service, const char *label, const char *value)
{
    const cJSON *object = simkube_get(w.k, "", "services", "test", service);
    cJSON *selector;
    size_t count;

    ck_assert_msg(object != NULL, "no Service %s", service);
    selector = json_copy(json_at(object, "spec", "selector", NULL));
    if (label != NULL)
        json_set_str(selector, label, value);
    count = simkube_ready_pods(w.k, "test", selector);
    json_free(selector);
    return count;
}

#define INSTANCE "app.kubernetes.io/instance"
#define CHART(name)                                                                                \
    DEPLOYMENT(name, "{app.kubernetes.io/name: shop, " INSTANCE ": " name "}")                     \
    CANARY(name, "kubernetes", ", targetPort: 8080", "")

static void expect_own_pods(const char *service, const char *instance)
{
    size_t all = pods_of(service, NULL, NULL);

    ck_assert_msg(all == 2 && pods_of(service, INSTANCE, instance) == all,
                  "Service %s: %zu pods, %zu of them of %s", service, all,
                  pods_of(service, INSTANCE, instance), instance);
}

START_TEST(two_releases_of_one_chart_keep_their_users)
{
    opworld_apply(&w, CHART("shop-eu") CHART("shop-us"));
    opworld_run_for(&w, 30000);
    for (int round = 0; round < 2; round++) {
        expect_own_pods("shop-eu", "shop-eu");
        expect_own_pods("shop-us", "shop-us");
        expect_own_pods("shop-us-primary", "shop-us");
        opworld_set_image(&w, "shop-us", "i:2");
        opworld_run_for(&w, 240000);
        ck_assert_str_eq(opworld_status(&w, "shop-us", "phase"), "Succeeded");
    }
}
END_TEST

START_TEST(targets_that_no_selector_tells_apart_are_refused)
{
    opworld_apply(&w, DEPLOYMENT("a", "{app: shop}") CANARY("a", "kubernetes", "", ""));
    if (_i == 1)
        opworld_run_for(&w, 30000);
    opworld_apply(&w, DEPLOYMENT("b", "{app: shop, tier: b}") CANARY("b", "kubernetes", "", ""));
    opworld_run_for(&w, 60000);
    ck_assert_str_eq(opworld_status(&w, "a", "phase"), "Initialized");
    ck_assert_str_ne(opworld_status(&w, "b", "phase"), "Initialized");
    ck_assert(!opworld_has(&w, "apps", "deployments", "b-primary"));
    ck_assert(!opworld_has(&w, "", "services", "b-primary"));
    ck_assert(opworld_events_hold(
        &w, "the selector of b does not tell its pods from those of Canary a: give each a label"));
}
END_TEST

START_TEST(another_target_serves_once_its_primary_does)
{
    opworld_apply(&w, DEPLOYMENT("old", "{app: old}") DEPLOYMENT("new", "{app: new}")
                          CANARY("old", "kubernetes", ", name: shop", ""));
    opworld_run_for(&w, 30000);
    ck_assert_uint_eq(pods_of("shop", NULL, NULL), 2);
    opworld_patch(&w, "/apis/flagger.app/v1beta1/namespaces/test/canaries/old",
                  "{\"spec\":{\"targetRef\":{\"name\":\"new\"}}}");
    for (int second = 0; second < 60; second++) {
        opworld_run_for(&w, 1000);
        ck_assert_msg(pods_of("shop", NULL, NULL) > 0, "no pods %d s after the edit", second);
    }
    ck_assert_uint_eq(pods_of("shop", "app", "new-primary"), 2);
}
END_TEST

START_TEST(another_selector_label_takes_no_pods_away)
{
    static const char *const labels[] = {"deploy", NULL};

    opworld_apply(&w, DEPLOYMENT("mail", "{app: mail, deploy: mail}")
                          CANARY("mail", "kubernetes", ", targetPort: 8080", ""));
    opworld_run_for(&w, 30000);
    ck_assert_uint_eq(pods_of("mail", NULL, NULL), 2);
    w.options.selector_labels = labels;
    opworld_run_for(&w, 30000);
    ck_assert_uint_eq(pods_of("mail", NULL, NULL), 2);
    opworld_set_image(&w, "mail", "i:2");
    opworld_run_for(&w, 240000);
    ck_assert_str_eq(opworld_status(&w, "mail", "phase"), "Succeeded");
    ck_assert_uint_eq(pods_of("mail", NULL, NULL), 2);
}
END_TEST

START_TEST(a_label_that_both_sides_share_is_not_taken_for_the_selector_label)
{
    const cJSON *primary;

    opworld_apply(&w, DEPLOYMENT("mail", "{address: eu, app: mail}")
                          CANARY("mail", "kubernetes", ", targetPort: 8080", ""));
    opworld_run_for(&w, 30000);
    opworld_set_image(&w, "mail", "i:2");
    opworld_run_for(&w, 240000);
    ck_assert_str_eq(opworld_status(&w, "mail", "phase"), "Succeeded");
    primary = simkube_get(w.k, "apps", "deployments", "test", "mail-primary");
    ck_assert_str_eq(json_text(json_at(primary, "metadata", "labels", NULL), "app"),
                     "mail-primary");
    ck_assert_uint_eq(pods_of("mail", "address", "eu"), 2);
    ck_assert_uint_eq(pods_of("mail", "app", "mail-primary"), 2);
}
END_TEST

/* ---- an autoscaler at work ---- */

#define PEAK "/apis/apps/v1/namespaces/test/deployments/peak"

static void scale_up(struct opworld *world)
{
    opworld_patch(world, PEAK, "{\"spec\":{\"replicas\":6}}");
}

static bool note_unready(void *ctx, const cJSON *pod)
{
    const cJSON *metadata = json_get(pod, "metadata"),
                *conditions = json_at(pod, "status", "conditions", NULL);

    if (strcmp(json_text(json_get(metadata, "labels"), "app"), "peak") != 0)
        return true;
    for (const cJSON *c = conditions ? conditions->child : NULL; c; c = c->next) {
        if (strcmp(json_text(c, "type"), "Ready") == 0 &&
            strcmp(json_text(c, "status"), "True") == 0)
            return true;
    }
    build_append(ctx, build_str(json_text(metadata, "name")));
    return true;
}

/* The pods that were added find no node. */
static void hold_new_pods(struct opworld *world)
{
    cJSON *names = build_list(NULL);
    char path[200];

    simkube_each(world->k, "", "pods", "test", note_unready, names);
    ck_assert_uint_eq(json_count(names), 4);
    for (const cJSON *n = names->child; n; n = n->next) {
        snprintf(path, sizeof(path), "/api/v1/namespaces/test/pods/%s", n->valuestring);
        opworld_patch(world, path, "{\"metadata\":{\"labels\":{\"test/ready\":\"never\"}}}");
    }
    json_free(names);
}

/* 0: the default profile; 1: Flagger. As scenarios/deviations/growing-is-healthy.yaml, simulated.
 */
START_TEST(pods_that_an_autoscaler_adds_do_not_end_a_rollout)
{
    static const struct opworld_act acts[] = {{70000, scale_up}, {70500, hold_new_pods}, {0, NULL}};

    w.options.deviations = _i == 1 ? PROFILE_FLAGGER_1_44 : PROFILE_DEFAULT;
    w.metric = 100;
    opworld_apply(&w, DEPLOYMENT("peak", "{app: peak}")
                          CANARY("peak", "istio", "", "  progressDeadlineSeconds: 20\n"));
    opworld_run(&w, 40000);
    opworld_set_image(&w, "peak", "i:2");
    w.acts = acts;
    opworld_run(&w, 150000);
    ck_assert(opworld_said(&w, "2 of 6 (readyThreshold 100%) updated replicas are available"));
    ck_assert_str_eq(opworld_status(&w, "peak", "phase"), _i == 1 ? "Failed" : "Progressing");
    opworld_patch(&w, PEAK, "{\"spec\":{\"replicas\":2}}");
    opworld_run(&w, 300000);
    ck_assert_str_eq(opworld_status(&w, "peak", "phase"), _i == 1 ? "Failed" : "Succeeded");
}
END_TEST

/* ---- an edit in mid-rollout ---- */

#define SHOP "/apis/flagger.app/v1beta1/namespaces/test/canaries/shop"

static const char *const edits[] = {
    "{\"spec\":{\"provider\":\"kubernetes\"}}",
    "{\"spec\":{\"targetRef\":{\"name\":\"other\"}}}",
    "{\"spec\":{\"service\":{\"name\":\"store\"}}}",
};
static const char *edit;

static void edit_canary(struct opworld *world)
{
    opworld_patch(world, SHOP, edit);
}

/* Every Service that the routes send users to has pods. */
static void expect_served(struct opworld *world)
{
    const cJSON *routes =
        json_at(simkube_get(world->k, "networking.istio.io", "virtualservices", "test", "shop"),
                "spec", "http", NULL);
    const cJSON *targets = json_get(cJSON_GetArrayItem(routes, 0), "route");

    ck_assert_ptr_nonnull(targets);
    for (const cJSON *t = targets->child; t; t = t->next) {
        const char *host = json_text(json_get(t, "destination"), "host");

        ck_assert_msg(json_int(t, "weight", 0) == 0 || pods_of(host, NULL, NULL) > 0,
                      "%lld %% of the users go to %s, which has no pods",
                      (long long)json_int(t, "weight", 0), host);
    }
}

/* _i / 3: the operator lives on, dies after the edit, or does not run when it is made. */
START_TEST(an_edit_in_mid_rollout_takes_nobodys_pods)
{
    static const struct opworld_act acts[] = {
        {70000, edit_canary},    {75000, expect_served},  {85000, expect_served},
        {95000, expect_served},  {105000, expect_served}, {115000, expect_served},
        {125000, expect_served}, {150000, expect_served}, {0, NULL}};

    edit = edits[_i % 3];
    w.metric = 100;
    opworld_apply(&w, DEPLOYMENT("shop", "{app: shop}") DEPLOYMENT("other", "{app: other}")
                          CANARY("shop", "istio", ", targetPort: 8080", ""));
    opworld_run(&w, 40000);
    opworld_set_image(&w, "shop", "i:2");
    w.acts = acts;
    if (_i / 3 == 1)
        opworld_run(&w, 78000);
    if (_i / 3 == 2) {
        opworld_run(&w, 69000);
        edit_canary(&w);
        w.acts = acts + 1;
    }
    opworld_run(&w, 90000);
    ck_assert(opworld_events_hold(&w, "until the rollout under way is over"));
    ck_assert_str_ne(opworld_status(&w, "shop", "phase"), "Succeeded");
    opworld_run(&w, 160000);
    ck_assert(opworld_said(&w, "Promotion completed!"));
    opworld_run(&w, 400000); /* and now it counts */
    expect_served(&w);
    /* Another target is installed, and not released. */
    ck_assert_str_eq(opworld_status(&w, "shop", "phase"),
                     _i % 3 == 1 ? "Initialized" : "Succeeded");
    if (_i % 3 == 1)
        ck_assert(opworld_has(&w, "apps", "deployments", "other-primary"));
    if (_i % 3 == 2)
        ck_assert(opworld_has(&w, "", "services", "store-primary"));
}
END_TEST

/* ---- an upgrade ---- */

static const struct resource *const kinds[] = {
    &RESOURCE_CANARY,
    &RESOURCE_DEPLOYMENT,
    &RESOURCE_SERVICE,
    &RESOURCE_HPA,
    &RESOURCE_SCALED_OBJECT,
    &RESOURCE_ISTIO_VIRTUAL_SERVICE,
    &RESOURCE_ISTIO_DESTINATION_RULE,
    &RESOURCE_GATEWAY_V1_HTTPROUTE,
};
enum { KIND_COUNT = sizeof(kinds) / sizeof(*kinds) };

static const char stock[] =
    /* an adopted Service, two labels, an autoscaler with more than its primary needs */
    DEPLOYMENT(
        "shop",
        "{app.kubernetes.io/name: shop, " INSTANCE
        ": shop}") "---\n"
                   "apiVersion: v1\n"
                   "kind: Service\n"
                   "metadata: {name: shop, namespace: test, labels: {team: a}}\n"
                   "spec:\n"
                   "  selector: {app.kubernetes.io/name: shop, " INSTANCE ": shop}\n"
                   "  ports: [{name: web, port: 80, targetPort: 8080}, {name: admin, port: 9000}]\n"
                   "---\n"
                   "apiVersion: autoscaling/v2\n"
                   "kind: HorizontalPodAutoscaler\n"
                   "metadata: {name: shop, namespace: test}\n"
                   "spec:\n"
                   "  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: shop}\n"
                   "  minReplicas: 2\n"
                   "  maxReplicas: 4\n"
                   "  behavior: {scaleDown: {stabilizationWindowSeconds: 60}}\n" CANARY(
                       "shop", "kubernetes", ", targetPort: 8080",
                       "  autoscalerRef: {apiVersion: autoscaling/v2, kind: "
                       "HorizontalPodAutoscaler, name: "
                       "shop}\n")
    /* labels for the mesh object, and KEDA */
    DEPLOYMENT("api", "{app: api}") "---\n"
                                    "apiVersion: keda.sh/v1alpha1\n"
                                    "kind: ScaledObject\n"
                                    "metadata: {name: api, namespace: test}\n"
                                    "spec:\n"
                                    "  scaleTargetRef: {name: api}\n"
                                    "  minReplicaCount: 2\n"
                                    "  triggers: [{type: prometheus, metadata: {query: "
                                    "'api_total{app=\"api\",x=\"capital\"}'}}]\n" CANARY(
                                        "api", "istio",
                                        ", apex: {labels: {tier: web}, annotations: {note: a}}",
                                        "  autoscalerRef: {apiVersion: keda.sh/v1alpha1, kind: "
                                        "ScaledObject, name: api}\n")
    /* an adopted route */
    DEPLOYMENT("bin", "{app: bin}") "---\n"
                                    "apiVersion: gateway.networking.k8s.io/v1\n"
                                    "kind: HTTPRoute\n"
                                    "metadata: {name: bin, namespace: test, labels: {team: a}}\n"
                                    "spec: {parentRefs: [{name: g}], rules: [{backendRefs: [{name: "
                                    "bin, port: 80}]}]}\n" CANARY("bin", "\"gatewayapi:v1\"",
                                                                  ", gatewayRefs: [{name: g}]", "");

static void add_kinds(void)
{
    opworld_add_kind(&w, &RESOURCE_SCALED_OBJECT);
    opworld_add_kind(&w, &RESOURCE_GATEWAY_V1_HTTPROUTE);
}

/* What a user wrote of an object: all but what a server adds. */
static char *own_text(const struct resource *r, const char *name)
{
    const cJSON *object = simkube_get(w.k, r->group, r->plural, "test", name),
                *metadata = json_get(object, "metadata");
    cJSON *own = build_object("spec", build_copy(json_get(object, "spec")), "labels",
                              build_copy(json_get(metadata, "labels")), "annotations",
                              build_copy(json_get(metadata, "annotations")), NULL);
    char *text = json_print_sorted(own);

    json_free(own);
    return text;
}

START_TEST(a_deleted_canary_leaves_what_it_found)
{
    static const struct {
        const struct resource *kind;
        const char *name;
    } objects[] = {{&RESOURCE_SERVICE, "shop"}, {&RESOURCE_GATEWAY_V1_HTTPROUTE, "bin"}};
    char *before[2], *after;

    add_kinds();
    w.metric = 100;
    opworld_apply(&w, stock);
    for (int i = 0; i < 2; i++)
        before[i] = own_text(objects[i].kind, objects[i].name);
    for (int i = 0; i < 2; i++) {
        char path[120];

        snprintf(path, sizeof(path), "/apis/flagger.app/v1beta1/namespaces/test/canaries/%s",
                 objects[i].name);
        opworld_patch(&w, path, "{\"spec\":{\"revertOnDeletion\":true}}");
    }
    opworld_run_for(&w, 60000);
    opworld_set_image(&w, "bin", "i:2");
    opworld_run_for(&w, 120000);
    for (int i = 0; i < 2; i++) {
        char path[120];

        after = own_text(objects[i].kind, objects[i].name);
        ck_assert_str_ne(after, before[i]);
        free(after);
        snprintf(path, sizeof(path), "/apis/flagger.app/v1beta1/namespaces/test/canaries/%s",
                 objects[i].name);
        opworld_delete(&w, path);
    }
    opworld_run_for(&w, 60000);
    for (int i = 0; i < 2; i++) {
        after = own_text(objects[i].kind, objects[i].name);
        ck_assert_str_eq(after, before[i]);
        free(after);
        free(before[i]);
    }
    ck_assert_uint_eq(pods_of("shop", NULL, NULL), 2);
}
END_TEST

static bool take(void *ctx, const cJSON *object)
{
    cJSON *copy = build_copy(object);

    json_remove(json_get(copy, "metadata"), "managedFields");
    build_append(ctx, copy);
    return true;
}

/* What this version leaves: each Canary installed, and one release done. */
static const char *path_to_write;
START_TEST(write_at_rest)
{
    FILE *file = fopen(path_to_write, "w");
    cJSON *all = build_list(NULL);

    ck_assert_ptr_nonnull(file);
    w.metric = 100;
    add_kinds();
    opworld_apply(&w, stock);
    opworld_run_for(&w, 60000);
    opworld_set_image(&w, "shop", "i:2");
    opworld_set_image(&w, "api", "i:2");
    opworld_run_for(&w, 180000);
    for (size_t i = 0; i < KIND_COUNT; i++)
        simkube_each(w.k, kinds[i]->group, kinds[i]->plural, "test", take, all);
    for (const cJSON *o = all->child; o; o = o->next) {
        char *text = json_print(o);

        fprintf(file, "%s\n", text);
        free(text);
    }
    json_free(all);
    ck_assert_int_eq(fclose(file), 0);
}
END_TEST

/* Check whether a write only adds a second owner, or the operator's note on that kind of object. */
static bool only_adds_notes(const struct simkube_write *write)
{
    const char *note =
        strcmp(write->resource, "services") == 0 ? "coalmine.dev/given" : DELETION_ANNOTATION;
    const cJSON *before = json_get(write->before, "metadata");
    const cJSON *after = json_get(write->after, "metadata");
    cJSON *annotations = build_copy(json_get(after, "annotations"));
    cJSON *old_annotations = build_copy(json_get(before, "annotations"));
    const bool adds_owner = json_count(json_get(after, "ownerReferences")) ==
                            json_count(json_get(before, "ownerReferences")) + 1;
    bool only = before && after &&
                (adds_owner || (json_get(annotations, note) && !json_get(old_annotations, note)));

    json_remove(annotations, note);
    json_remove(old_annotations, note);
    only = only && maps_equal(annotations, old_annotations) &&
           maps_equal(json_get(after, "labels"), json_get(before, "labels")) &&
           json_equal(json_get(write->after, "spec"), json_get(write->before, "spec"));
    json_free(old_annotations);
    json_free(annotations);
    return only;
}

/* A Canary notes the uid of its target, which is another one here. */
static void on_write(void *ctx, const struct simkube_write *write)
{
    struct strbuf *seen = ctx;
    const cJSON *object = write->after ? write->after : write->before;
    const char *kind = json_text(object, "kind");

    if (strcmp(write->user, "admin") == 0 && strcmp(kind, "Event") != 0 &&
        strcmp(kind, "Canary") != 0 && !only_adds_notes(write)) {
        char *text = json_print(object);

        strbuf_addf(seen, "%s\n", text);
        free(text);
    }
}

START_TEST(an_upgrade_writes_only_notes_and_second_owners)
{
    FILE *file = fopen(AT_REST, "r");
    char *line = calloc(1, 1 << 16);
    struct strbuf seen = STRBUF_INIT;
    struct uids uids = {0};

    ck_assert(file != NULL && line != NULL);
    add_kinds();
    while (fgets(line, 1 << 16, file)) {
        cJSON *object = json_parse(line, strlen(line), NULL);

        ck_assert_ptr_nonnull(object);
        load_stored(&w, &uids, object);
        json_free(object);
    }
    fclose(file);
    free(line);
    ck_assert_uint_eq(uids.canaries, 3);
    ck_assert_int_eq(simkube_observe(w.k, on_write, &seen), 0);
    opworld_run_for(&w, 120000);
    ck_assert_msg(seen.len == 0, "written:\n%s", strbuf_str(&seen));
    simkube_unobserve(w.k, on_write, &seen);
    ck_assert_uint_eq(pods_of("shop", NULL, NULL), 2);
    /* and they go on from there */
    w.metric = 100;
    opworld_set_image(&w, "shop", "i:3");
    opworld_set_image(&w, "bin", "i:3");
    opworld_run_for(&w, 240000);
    ck_assert_str_eq(opworld_status(&w, "shop", "phase"), "Succeeded");
    ck_assert_str_eq(opworld_status(&w, "bin", "phase"), "Succeeded");
    ck_assert_uint_eq(pods_of("shop", NULL, NULL), 2);
    ck_assert_ptr_nonnull(json_at(simkube_get(w.k, "", "services", "test", "shop"), "spec",
                                  "selector", INSTANCE, NULL)); /* since that release */
    strbuf_release(&seen);
}
END_TEST

static const struct test tests[] = {
    GROUP("found", .setup = setup, .teardown = teardown),
    TEST(two_releases_of_one_chart_keep_their_users),
    TEST(another_selector_label_takes_no_pods_away),
    TEST(a_label_that_both_sides_share_is_not_taken_for_the_selector_label),
    TEST_TIMES(targets_that_no_selector_tells_apart_are_refused, 2),
    TEST(another_target_serves_once_its_primary_does),
    TEST_TIMES(pods_that_an_autoscaler_adds_do_not_end_a_rollout, 2),
    TEST_TIMES(an_edit_in_mid_rollout_takes_nobodys_pods, 9),
    TEST(a_deleted_canary_leaves_what_it_found),
    TEST(an_upgrade_writes_only_notes_and_second_owners),
};

static const struct test writing[] = {
    GROUP("found", .setup = setup, .teardown = teardown),
    TEST(write_at_rest),
};

int main(int argc, char **argv)
{
    if (argc != 2)
        return suite_run("what is the user's own", tests, COUNT(tests));
    path_to_write = argv[1];
    return suite_run("what is the user's own", writing, COUNT(writing));
}
