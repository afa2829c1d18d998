/* Copies of ConfigMaps and Secrets that the primary has left behind, and those that must stay. */
#include <check.h>
#include <malloc.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/base/json_build.h"
#include "tests/support/opworld.h"
#include "tests/support/suite.h"

#define CORE "/api/v1/namespaces/test/"
#define DEPLOYMENTS "/apis/apps/v1/namespaces/test/deployments"
#define CANARIES "/apis/flagger.app/v1beta1/namespaces/test/canaries"
#define MINUTE 60000

static struct opworld w;

static void setup(void)
{
    opworld_init(&w, 11);
}

static void teardown(void)
{
    opworld_release(&w);
}

/* Pods that read the ConfigMap and the Secret of this number, as kustomize names them anew. */
static void use_configs(struct opworld *v, const char *deployment, int number)
{
    struct strbuf text = STRBUF_INIT, path = STRBUF_INIT;

    strbuf_addf(&text,
                "{apiVersion: v1, kind: ConfigMap, metadata: {name: app-%d, namespace: test}, "
                "data: {n: \"%d\"}}\n---\n"
                "{apiVersion: v1, kind: Secret, metadata: {name: key-%d, namespace: test}, type: "
                "Opaque, data: {n: MQ==}}\n",
                number, number, number);
    opworld_apply(v, strbuf_str(&text));
    strbuf_clear(&text);
    strbuf_addf(&text,
                "{\"spec\":{\"template\":{\"spec\":{\"containers\":[{\"name\":\"podinfo\","
                "\"image\":\"podinfo:1\",\"envFrom\":[{\"configMapRef\":{\"name\":\"app-%d\"}},"
                "{\"secretRef\":{\"name\":\"key-%d\"}}]}]}}}}",
                number, number);
    strbuf_addf(&path, DEPLOYMENTS "/%s", deployment);
    opworld_patch(v, strbuf_str(&path), strbuf_str(&text));
    strbuf_release(&text);
    strbuf_release(&path);
}

static void release(int number)
{
    use_configs(&w, "podinfo", number);
    opworld_run_for(&w, 5 * MINUTE);
}

static void install(void)
{
    opworld_install(&w, "istio", OPWORLD_BLUE_GREEN);
    use_configs(&w, "podinfo", 1);
    opworld_run_for(&w, MINUTE);
}

/* The numbers whose copies are there, as "1 2 "; of each the ConfigMap and the Secret, or neither.
 */
static const char *copies(void)
{
    static char list[200];
    size_t len = 0;

    list[0] = '\0';
    for (int i = 1; i < 10; i++) {
        char map[40], key[40];
        bool there;

        snprintf(map, sizeof map, "app-%d-primary", i);
        snprintf(key, sizeof key, "key-%d-primary", i);
        there = opworld_has(&w, "", "configmaps", map);
        ck_assert_int_eq(there, opworld_has(&w, "", "secrets", key));
        if (there)
            len += (size_t)snprintf(list + len, sizeof list - len, "%d ", i);
    }
    return list;
}

START_TEST(copies_go_one_release_after_they_were_used)
{
    install();
    ck_assert_str_eq(copies(), "1 ");
    release(2);
    ck_assert_str_eq(copies(), "1 2 "); /* somebody may undo the promotion by hand */
    release(3);
    ck_assert_str_eq(copies(), "2 3 ");
    opworld_set_image(&w, "podinfo", "podinfo:2"); /* the names stay */
    opworld_run_for(&w, 5 * MINUTE);
    ck_assert_str_eq(copies(), "2 3 ");
    release(4);
    ck_assert_str_eq(copies(), "3 4 ");
}
END_TEST

START_TEST(names_that_come_back_are_copied_again)
{
    install();
    release(2);
    release(1);
    ck_assert_str_eq(copies(), "1 2 ");
    release(3);
    ck_assert_str_eq(copies(), "1 3 ");
    release(2);
    ck_assert_str_eq(copies(), "2 3 ");
}
END_TEST

START_TEST(a_release_that_fails_takes_no_copy_away)
{
    install();
    release(2);
    w.metric = 10;
    release(3);
    ck_assert_str_eq(opworld_status(&w, "podinfo", "phase"), "Failed");
    ck_assert_str_eq(copies(), "1 2 ");
}
END_TEST

static void pause_primary(bool paused)
{
    opworld_patch(&w, DEPLOYMENTS "/podinfo-primary",
                  paused ? "{\"spec\":{\"paused\":true,\"template\":{\"metadata\":{\"annotations\":"
                           "{\"by\":\"hand\"}}}}}"
                         : "{\"spec\":{\"paused\":false}}");
    opworld_run_for(&w, MINUTE);
}

/* Somebody changes the primary by hand, and which of its pods run is not known for a while. */
START_TEST(nothing_goes_before_all_pods_of_the_primary_are_new)
{
    install();
    release(2);
    w.undeletable = "-1-primary";
    release(3);
    w.undeletable = NULL;
    pause_primary(true);
    ck_assert_str_eq(copies(), "1 2 3 ");
    pause_primary(false);
    ck_assert_str_eq(copies(), "2 3 ");
}
END_TEST

static const cJSON *owners_of(const char *map)
{
    return json_at(simkube_get(w.k, "", "configmaps", "test", map), "metadata", "ownerReferences",
                   NULL);
}

START_TEST(a_copy_that_two_canaries_share_stays_until_both_have_left_it)
{
    opworld_apply(&w, "apiVersion: apps/v1\n"
                      "kind: Deployment\n"
                      "metadata: {name: other, namespace: test}\n"
                      "spec:\n"
                      "  selector: {matchLabels: {app: other}}\n"
                      "  template:\n"
                      "    metadata: {labels: {app: other}}\n"
                      "    spec: {containers: [{name: podinfo, image: \"podinfo:1\"}]}\n"
                      "---\n"
                      "apiVersion: flagger.app/v1beta1\n"
                      "kind: Canary\n"
                      "metadata: {name: other, namespace: test}\n"
                      "spec:\n"
                      "  provider: istio\n"
                      "  skipAnalysis: true\n"
                      "  targetRef: {apiVersion: apps/v1, kind: Deployment, name: other}\n"
                      "  service: {port: 80}\n"
                      "  analysis: {interval: 10s, threshold: 1, iterations: 1}\n");
    use_configs(&w, "other", 1);
    install();
    ck_assert_uint_eq(json_count(owners_of("app-1-primary")), 4); /* each with its primary */
    release(2);
    release(3);
    release(4);
    ck_assert_str_eq(copies(), "1 3 4 ");
    ck_assert_uint_eq(json_count(owners_of("app-1-primary")), 2);
    ck_assert_str_eq(json_text(owners_of("app-1-primary")->child->next, "name"), "other-primary");
    ck_assert_str_eq(json_text(owners_of("app-1-primary")->child, "name"), "other");
    for (int i = 5; i <= 7; i++) {
        use_configs(&w, "other", i);
        opworld_run_for(&w, 5 * MINUTE);
    }
    ck_assert_str_eq(copies(), "3 4 6 7 ");
}
END_TEST

static void target(const char *name)
{
    struct strbuf patch = STRBUF_INIT;

    strbuf_addf(&patch,
                "{\"spec\":{\"targetRef\":{\"name\":\"%s\"},\"service\":{\"name\":\"podinfo\"}}}",
                name);
    opworld_patch(&w, CANARIES "/podinfo", strbuf_str(&patch));
    strbuf_release(&patch);
    opworld_run_for(&w, 5 * MINUTE);
}

/* The primary of the target before stays, and its pods read what they read. */
START_TEST(another_target_leaves_the_copies_of_the_one_before)
{
    opworld_apply(&w, "apiVersion: apps/v1\n"
                      "kind: Deployment\n"
                      "metadata: {name: other, namespace: test}\n"
                      "spec:\n"
                      "  selector: {matchLabels: {app: other}}\n"
                      "  template:\n"
                      "    metadata: {labels: {app: other}}\n"
                      "    spec: {containers: [{name: podinfo, image: \"podinfo:1\"}]}\n");
    install();
    use_configs(&w, "other", 1);
    target("other");
    for (int i = 2; i <= 4; i++) {
        use_configs(&w, "other", i);
        opworld_run_for(&w, 5 * MINUTE);
    }
    ck_assert(opworld_has(&w, "apps", "deployments", "podinfo-primary"));
    ck_assert_str_eq(copies(), "1 3 4 ");
}
END_TEST

/* What a user made is a user's, also where its name is that of a copy. */
START_TEST(only_what_was_made_as_a_copy_is_deleted)
{
    opworld_apply(&w, "{apiVersion: v1, kind: ConfigMap, metadata: {name: app-1-primary, "
                      "namespace: test}, data: {n: mine}}\n---\n"
                      "{apiVersion: v1, kind: Secret, metadata: {name: key-1-primary, namespace: "
                      "test}, type: Opaque, data: {n: MQ==}}\n---\n"
                      "{apiVersion: v1, kind: ConfigMap, metadata: {name: app-2-primary, "
                      "namespace: test, annotations: {coalmine.dev/copy-of: app-2}}}\n---\n"
                      "{apiVersion: v1, kind: ConfigMap, metadata: {name: other-primary, "
                      "namespace: test}}\n");
    install();
    release(2);
    opworld_patch(&w, CORE "configmaps/app-2-primary", "{\"metadata\":{\"ownerReferences\":null}}");
    opworld_patch(&w, CORE "secrets/key-2-primary", "{\"metadata\":{\"ownerReferences\":null}}");
    release(3);
    release(4);
    release(5);
    ck_assert_str_eq(copies(), "1 2 4 5 ");
    ck_assert(opworld_has(&w, "", "configmaps", "other-primary"));
}
END_TEST

START_TEST(without_tracking_no_copy_is_touched)
{
    install();
    release(2);
    w.options.no_config_tracking = true;
    release(3);
    release(4);
    ck_assert_str_eq(copies(), "1 2 ");
    w.options.no_config_tracking = false;
    release(5);
    release(6);
    ck_assert_str_eq(copies(), "5 6 ");
}
END_TEST

START_TEST(while_a_canary_is_suspended_its_copies_stay)
{
    install();
    release(2);
    w.undeletable = "-1-primary";
    release(3);
    w.undeletable = NULL;
    opworld_patch(&w, CANARIES "/podinfo", "{\"spec\":{\"suspend\":true}}");
    opworld_run_for(&w, MINUTE);
    ck_assert_str_eq(copies(), "1 2 3 ");
    opworld_patch(&w, CANARIES "/podinfo", "{\"spec\":{\"suspend\":false}}");
    opworld_run_for(&w, MINUTE);
    ck_assert_str_eq(copies(), "2 3 ");
}
END_TEST

START_TEST(copies_that_may_not_be_deleted_are_told_of_once)
{
    const char *said;

    install();
    release(2);
    w.undeletable = "configmaps/app-1-";
    release(3);
    said = strstr(strbuf_str(&w.log), "old copies of its configs stay");
    ck_assert_ptr_nonnull(said);
    ck_assert_ptr_null(strstr(said + 1, "old copies of its configs stay"));
    ck_assert_str_eq(opworld_status(&w, "podinfo", "phase"), "Succeeded");
    w.undeletable = NULL;
    opworld_run_for(&w, MINUTE); /* the next process tries again */
    ck_assert_str_eq(copies(), "2 3 ");
}
END_TEST

/* Killed at each request of the release that leaves copies behind, before or after its effect. */
START_TEST(what_a_process_left_to_do_the_next_one_does)
{
    bool killed = true;

    for (uint64_t at = 1; killed; at++) {
        install();
        release(2);
        w.requests = 0;
        w.kill_at = at;
        w.kill_after = _i == 1;
        use_configs(&w, "podinfo", 3);
        killed = opworld_run(&w, w.now_ms + 5 * MINUTE);
        w.kill_at = 0;
        opworld_run_for(&w, 5 * MINUTE);
        ck_assert_str_eq(opworld_status(&w, "podinfo", "phase"), "Succeeded");
        ck_assert_msg(strcmp(copies(), "2 3 ") == 0, "killed at request %llu: %s",
                      (unsigned long long)at, copies());
        ck_assert(!killed || at < 1000);
        teardown();
        setup();
    }
}
END_TEST

/* A new process first sees the primary as it was when copies 1 were unused. They are used again. */
START_TEST(an_old_list_of_deployments_takes_no_copy_away)
{
    install();
    release(2);
    w.undeletable = "-1-primary";
    release(3);
    w.old_version = simkube_version(w.k);
    release(1);
    ck_assert_str_eq(copies(), "1 3 ");
    w.undeletable = NULL;
    w.old_list = "/apis/apps/v1/deployments";
    opworld_run_for(&w, 5 * MINUTE);
    ck_assert_str_eq(copies(), "1 3 ");
}
END_TEST

/* ---- a year of daily releases ---- */

#define YEAR 365
#define DAY (120 * MINUTE) /* the operator keeps nothing for longer than an hour */
#define SETTLED 180        /* tables of a bounded size fill up until then */
static int day;
static size_t objects[YEAR + 1], allocated[YEAR + 1];

static bool count_one(void *ctx, const cJSON *object)
{
    (void)object;
    ++*(size_t *)ctx;
    return true;
}

/* A GitOps tool takes the old sources away; Events end after an hour. */
static void clean_up(struct opworld *v, int number)
{
    char path[100];

    snprintf(path, sizeof path, CORE "configmaps/app-%d", number);
    opworld_try(v, "DELETE", path, NULL);
    snprintf(path, sizeof path, CORE "secrets/key-%d", number);
    opworld_try(v, "DELETE", path, NULL);
    ck_assert_int_eq(opworld_try(v, "DELETE", CORE "events", NULL), 200);
    strbuf_release(&v->log);
    strbuf_release(&v->hooks);
    strbuf_release(&v->queries);
    strbuf_release(&v->watches);
}

static void next_day(struct opworld *v)
{
    static const char *const kinds[][2] = {
        {"", "configmaps"}, {"", "secrets"}, {"apps", "replicasets"}, {"apps", "deployments"}};

    clean_up(v, day - 2);
    simkube_compact(v->k); /* the server's own memory of the past */
    for (size_t i = 0; i < sizeof kinds / sizeof *kinds; i++)
        simkube_each(v->k, kinds[i][0], kinds[i][1], "test", count_one, &objects[day]);
    allocated[day] = mallinfo2().uordblks;
    use_configs(v, "podinfo", ++day);
}

START_TEST(a_year_of_new_names_leaves_nothing_behind)
{
    static struct opworld_act acts[YEAR + 1];
    size_t most = 0;

    day = 1;
    for (int i = 0; i < YEAR - 1; i++)
        acts[i] = (struct opworld_act){(i + 1) * (int64_t)DAY, next_day};
    install();
    w.acts = acts;
    opworld_run(&w, YEAR * (int64_t)DAY);
    ck_assert_int_eq(day, YEAR);
    for (int i = 1; i < SETTLED; i++)
        most = allocated[i] > most ? allocated[i] : most;
    for (int i = SETTLED; i < YEAR; i++) {
        ck_assert_uint_eq(objects[i], objects[SETTLED]);
        ck_assert_msg(allocated[i] <= most + most / 20, "day %d: %zu bytes, %zu before", i,
                      allocated[i], most);
    }
}
END_TEST

static const struct test tests[] = {
    GROUP("old copies", .setup = setup, .teardown = teardown),
    TEST(copies_go_one_release_after_they_were_used),
    TEST(names_that_come_back_are_copied_again),
    TEST(a_release_that_fails_takes_no_copy_away),
    TEST(nothing_goes_before_all_pods_of_the_primary_are_new),
    TEST(a_copy_that_two_canaries_share_stays_until_both_have_left_it),
    TEST(another_target_leaves_the_copies_of_the_one_before),
    TEST(only_what_was_made_as_a_copy_is_deleted),
    TEST(without_tracking_no_copy_is_touched),
    TEST(while_a_canary_is_suspended_its_copies_stay),
    TEST(copies_that_may_not_be_deleted_are_told_of_once),
    TEST_TIMES(what_a_process_left_to_do_the_next_one_does, 2),
    TEST(an_old_list_of_deployments_takes_no_copy_away),
    GROUP("year", .setup = setup, .teardown = teardown),
    TEST(a_year_of_new_names_leaves_nothing_behind),
};

int main(void)
{
    return suite_run("old copies", tests, COUNT(tests));
}
