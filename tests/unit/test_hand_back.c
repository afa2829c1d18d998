/* After a Canary is deleted, its primary serves until the target does. */
#include <check.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/base/object.h"
#include "adapters/base/object_plan.h"
#include "adapters/base/second_owner.h"
#include "tests/support/opworld.h"
#include "tests/support/suite.h"

#define IN_TEST "/namespaces/test/"
#define CANARIES "/apis/flagger.app/v1beta1" IN_TEST "canaries"
#define CANARY CANARIES "/podinfo"
#define TARGET "/apis/apps/v1" IN_TEST "deployments/podinfo"

static struct opworld w;

static const cJSON *deployment(const char *name)
{
    return simkube_get(w.k, "apps", "deployments", "test", name);
}

static const cJSON *service(const char *name)
{
    return simkube_get(w.k, "", "services", "test", name);
}

static const cJSON *route(void)
{
    return simkube_get(w.k, "networking.istio.io", "virtualservices", "test", "podinfo");
}

static const cJSON *config_copy(void)
{
    return simkube_get(w.k, "", "configmaps", "test", "settings-primary");
}

static const char *selected(void)
{
    return json_text(json_at(service("podinfo"), "spec", "selector", NULL), "app");
}

static const char *destination(void)
{
    const cJSON *rule = cJSON_GetArrayItem(json_at(route(), "spec", "http", NULL), 0);

    return json_text(json_get(cJSON_GetArrayItem(json_get(rule, "route"), 0), "destination"),
                     "host");
}

/* The operator creates the Service and the route. */
static void install(void)
{
    opworld_init(&w, 11);
    opworld_install(&w, "istio", OPWORLD_STEPS);
    opworld_run_for(&w, 60000);
    ck_assert_str_eq(opworld_status(&w, "podinfo", "phase"), "Initialized");
}

static void reject_a_version(void)
{
    w.metric = 1;
    opworld_set_image(&w, "podinfo", "podinfo:2");
    opworld_run_for(&w, 120000);
    ck_assert_str_eq(opworld_status(&w, "podinfo", "phase"), "Failed");
}

static void assert_target_serves(void)
{
    ck_assert_ptr_null(deployment("podinfo-primary"));
    ck_assert_ptr_null(service("podinfo-primary"));
    ck_assert_ptr_null(config_copy());
    ck_assert_str_eq(selected(), "podinfo");
    ck_assert_str_eq(destination(), "podinfo");
    ck_assert_uint_eq(json_count(object_owners(service("podinfo"))), 0);
    ck_assert_uint_eq(json_count(object_owners(route())), 0);
}

static void assert_never_empty(void *ctx, const struct simkube_write *write)
{
    const cJSON *selector = json_at(service("podinfo"), "spec", "selector", NULL);

    (void)ctx;
    ck_assert_msg(selector && simkube_ready_pods(w.k, "test", selector) > 0 && route() &&
                      service(destination()) &&
                      (config_copy() || strcmp(selected(), "podinfo") == 0),
                  "killed at %llu: nothing serves after a write of %s",
                  (unsigned long long)w.kill_at, write->resource);
}

static const char *const policies[] = {"{\"propagationPolicy\":\"Background\"}",
                                       "{\"propagationPolicy\":\"Foreground\"}"};

START_TEST(no_crash_of_the_operator_leaves_a_gap)
{
    struct simkube *before;
    int64_t now_ms;
    uint64_t count = 0;

    install();
    if (_i >= 2) {
        opworld_patch(&w, CANARY, "{\"spec\":{\"revertOnDeletion\":true}}");
        opworld_run_for(&w, 20000);
    }
    before = w.k;
    now_ms = w.now_ms;
    for (uint64_t at = 0; at <= count; at++) {
        w.k = simkube_fork(before, 11);
        w.now_ms = now_ms;
        w.requests = 0;
        w.kill_at = at > 0 ? at : UINT64_MAX; /* the first run counts the requests */
        w.kill_after = true;
        w.ends_when_dead = true;
        simkube_observe(w.k, assert_never_empty, NULL);
        ck_assert_int_lt(opworld_try(&w, "DELETE", CANARY, policies[_i % 2]), 300);
        opworld_run_restarting(&w, 90000);
        count = at == 0 ? w.requests : count;
        assert_target_serves();
        simkube_free(w.k);
    }
    ck_assert_uint_gt(count, 20);
    w.k = before;
    opworld_release(&w);
}
END_TEST

static int64_t canary_weight(void)
{
    const cJSON *rule = cJSON_GetArrayItem(json_at(route(), "spec", "http", nullptr), 0);

    return json_int(cJSON_GetArrayItem(json_get(rule, "route"), 1), "weight", 0);
}

/* Pause a release at its first step. The Canary has the finalizer. */
static void pause_a_release(void)
{
    install();
    opworld_patch(&w, CANARY, "{\"spec\":{\"revertOnDeletion\":true}}");
    opworld_set_image(&w, "podinfo", "podinfo:2");
    for (int i = 0; i < 10 && canary_weight() == 0; i++)
        opworld_run_for(&w, 5000);
    opworld_command(&w, "pause");
    opworld_run_for(&w, 20000);
    ck_assert_int_gt(canary_weight(), 0);
}

static void assert_primary_serves(void)
{
    ck_assert_msg(deployment("podinfo-primary") && strcmp(selected(), "podinfo-primary") == 0 &&
                      canary_weight() == 0,
                  "killed at %llu: the paused version serves", (unsigned long long)w.kill_at);
}

START_TEST(with_the_finalizer_no_crash_lets_a_doubtful_version_through)
{
    struct simkube *before;
    int64_t now_ms;
    uint64_t count = 0;

    pause_a_release();
    before = w.k;
    now_ms = w.now_ms;
    for (uint64_t at = 0; at <= count; at++) {
        w.k = simkube_fork(before, 11);
        w.now_ms = now_ms;
        w.requests = 0;
        w.kill_at = at > 0 ? at : UINT64_MAX; /* the first run counts the requests */
        w.kill_after = true;
        w.ends_when_dead = true;
        simkube_observe(w.k, assert_never_empty, nullptr);
        ck_assert_int_lt(opworld_try(&w, "DELETE", CANARY, policies[_i]), 300);
        opworld_run_restarting(&w, 90000);
        count = at == 0 ? w.requests : count;
        assert_primary_serves();
        simkube_free(w.k);
    }
    ck_assert_uint_gt(count, 20);
    w.k = before;
    opworld_release(&w);
}
END_TEST

static bool mirrors(void)
{
    return json_get(cJSON_GetArrayItem(json_at(route(), "spec", "http", nullptr), 0), "mirror");
}

START_TEST(a_doubtful_version_gets_no_mirrored_requests)
{
    opworld_init(&w, 11);
    opworld_install(&w, "istio", "    iterations: 30\n    mirror: true\n");
    opworld_run_for(&w, 60000);
    opworld_set_image(&w, "podinfo", "podinfo:2");
    opworld_run_for(&w, 60000);
    opworld_command(&w, "pause");
    opworld_run_for(&w, 20000);
    ck_assert(mirrors());
    opworld_delete_later(&w, CANARY, 5000);
    opworld_run_for(&w, 60000);
    assert_primary_serves();
    ck_assert(!mirrors());
    opworld_release(&w);
}
END_TEST

static void delete_behind_another_finalizer(struct opworld *v)
{
    opworld_delete(v, CANARY);
    task_sleep(v->tasks, 20000);
    opworld_patch(v, CANARY, "{\"metadata\":{\"finalizers\":null}}");
    task_sleep(v->tasks, 20000);
    assert_primary_serves();
    opworld_set_image(v, "podinfo", "podinfo:3");
}

START_TEST(another_finalizer_does_not_end_the_wait_for_a_deploy)
{
    pause_a_release();
    opworld_patch(&w, CANARY,
                  "{\"metadata\":{\"finalizers\":[\"" FINALIZER_NAME "\",\"example.com/x\"]}}");
    w.later = delete_behind_another_finalizer;
    w.later_ms = 5000;
    opworld_run_for(&w, 120000);
    assert_target_serves();
    opworld_release(&w);
}
END_TEST

static uint64_t calls_while_waiting;

static void delete_and_wait(struct opworld *v)
{
    opworld_delete(v, CANARY);
    task_sleep(v->tasks, 60000);
    calls_while_waiting = v->calls;
    task_sleep(v->tasks, 1800000);
    calls_while_waiting = v->calls - calls_while_waiting;
}

START_TEST(a_wait_for_the_next_deploy_makes_no_request)
{
    install();
    reject_a_version();
    w.later = delete_and_wait;
    w.later_ms = 5000;
    opworld_run_for(&w, 1900000);
    ck_assert_uint_eq(calls_while_waiting, 0);
    ck_assert_str_eq(selected(), "podinfo-primary");
    ck_assert(opworld_events_hold(&w,
                                  "podinfo-primary keeps serving because the version in podinfo "
                                  "was rejected"));
    ck_assert(!opworld_events_hold(&w, "all users get"));
    opworld_release(&w);
}
END_TEST

START_TEST(an_uninstall_without_an_operator_leaves_nothing)
{
    install();
    opworld_delete(&w, _i == 0 ? CANARY : TARGET);
    opworld_delete(&w, _i == 0 ? TARGET : CANARY);
    simkube_advance(w.k, w.start_ms + w.now_ms + 5000);
    ck_assert(!deployment("podinfo-primary") && !service("podinfo") && !service("podinfo-canary"));
    ck_assert(!route() && !config_copy());
    opworld_release(&w);
}
END_TEST

static int64_t uninstall_pause_ms;

static void uninstall(struct opworld *v)
{
    opworld_delete(v, CANARY);
    task_sleep(v->tasks, uninstall_pause_ms);
    opworld_delete(v, TARGET);
}

/* Bit 0: with revertOnDeletion. The other bits: how long the target outlives its Canary. */
START_TEST(an_uninstall_beside_an_operator_leaves_nothing)
{
    static const int64_t pauses_ms[] = {0, 5, 1500, 4000};

    install();
    if (_i & 1)
        opworld_patch(&w, CANARY, "{\"spec\":{\"revertOnDeletion\":true}}");
    uninstall_pause_ms = pauses_ms[_i / 2];
    w.later = uninstall;
    w.later_ms = 15000;
    opworld_run_for(&w, 120000);
    ck_assert(!deployment("podinfo-primary") && !service("podinfo") && !service("podinfo-canary"));
    ck_assert(!route() && !config_copy());
    opworld_release(&w);
}
END_TEST

START_TEST(the_note_has_no_webhooks_or_metrics)
{
    cJSON *note;
    const cJSON *analysis;

    install();
    note = deletion_note_parse(deployment("podinfo-primary"));
    analysis = json_at(note, "canary", "spec", "analysis", NULL);
    ck_assert(json_get(analysis, "interval"));
    ck_assert(!json_get(analysis, "webhooks") && !json_get(analysis, "metrics"));
    json_free(note);
    opworld_release(&w);
}
END_TEST

/* Anyone who may edit the primary may edit its note. */
static const char *const wrong_notes[] = {
    "{",
    "[]",
    "{'canary':{'metadata':{'name':'x'},'spec':{'targetRef':{'name':'other'}}}}",
    "{'canary':{'metadata':{'name':'x'},'spec':{'targetRef':{'name':'podinfo'}}},'objects':7}",
    ("{'canary':{'metadata':{'name':'x','uid':'u'},'spec':{'targetRef':{'apiVersion':'apps/v1',"
     "'kind':'Deployment','name':'podinfo'},'service':{'port':80}}},"
     "'objects':[1,[],['v1','Service','own'],['v1','Nothing','x']]}"),
};

START_TEST(a_wrong_note_harms_no_other_object)
{
    char *note = build_dup(wrong_notes[_i]), *text;
    cJSON *patch;

    for (char *quote = note; (quote = strchr(quote, '\'')) != NULL;)
        *quote = '"';
    patch = build_object(
        "metadata",
        build_object("annotations", build_object(DELETION_ANNOTATION, build_str(note), NULL), NULL),
        NULL);
    text = json_print(patch);
    install();
    opworld_apply(&w, "{apiVersion: v1, kind: Service, metadata: {name: own, namespace: test}, "
                      "spec: {selector: {app: own}, ports: [{port: 80}]}}");
    opworld_patch(&w, TARGET "-primary", text);
    opworld_delete(&w, CANARY);
    opworld_run_for(&w, 60000);
    ck_assert(service("own") && !object_owners(service("own")));
    ck_assert(deployment(selected()) != NULL);
    free(note);
    free(text);
    json_free(patch);
    opworld_release(&w);
}
END_TEST

START_TEST(a_note_of_a_living_canary_is_repaired)
{
    install();
    opworld_patch(&w, TARGET "-primary",
                  "{\"metadata\":{\"annotations\":{\"" DELETION_ANNOTATION "\":\"{\"}}}");
    opworld_run_for(&w, 30000);
    opworld_delete(&w, CANARY);
    opworld_run_for(&w, 60000);
    assert_target_serves();
    opworld_release(&w);
}
END_TEST

/* A backup has the note, but no owners. */
START_TEST(a_restored_copy_gets_its_second_owner)
{
    static const char no_owners[] = "{\"metadata\":{\"ownerReferences\":null}}";

    install();
    opworld_patch(&w, TARGET "-primary", no_owners);
    opworld_patch(&w, "/api/v1" IN_TEST "configmaps/settings-primary", no_owners);
    (void)opworld_try(&w, "DELETE", CANARY, "{\"propagationPolicy\":\"Orphan\"}");
    simkube_advance(w.k, w.start_ms + w.now_ms + 1000);
    w.now_ms += 1000;
    opworld_install(&w, "istio", OPWORLD_STEPS);
    opworld_run_for(&w, 120000);
    ck_assert(second_owner_find(deployment("podinfo-primary"), "podinfo", ""));
    ck_assert(second_owner_find(config_copy(), "podinfo", "-primary"));
    opworld_release(&w);
}
END_TEST

START_TEST(a_promotion_keeps_the_owners_and_the_note)
{
    install();
    opworld_patch(&w, "/api/v1" IN_TEST "configmaps/settings", "{\"data\":{\"colour\":\"green\"}}");
    opworld_run_for(&w, 120000);
    ck_assert_str_eq(opworld_status(&w, "podinfo", "phase"), "Succeeded");
    simkube_observe(w.k, assert_never_empty, NULL);
    opworld_delete(&w, CANARY);
    opworld_run_for(&w, 60000);
    assert_target_serves();
    opworld_release(&w);
}
END_TEST

START_TEST(a_new_canary_adopts_all_that_was_kept)
{
    char *uid;

    install();
    reject_a_version();
    uid = build_dup(object_uid(deployment("podinfo-primary")));
    opworld_delete(&w, CANARY);
    opworld_run_for(&w, 30000);
    simkube_observe(w.k, assert_never_empty, NULL);
    opworld_install(&w, "istio", OPWORLD_STEPS);
    opworld_run_for(&w, 120000);
    ck_assert_str_eq(object_uid(deployment("podinfo-primary")), uid);
    ck_assert(object_has_canary(service("podinfo")) && object_has_canary(route()));
    ck_assert(object_has_canary(deployment("podinfo-primary")) && object_has_canary(config_copy()));
    ck_assert_str_eq(selected(), "podinfo-primary");
    free(uid);
    opworld_release(&w);
}
END_TEST

START_TEST(a_canary_of_another_target_gets_the_service)
{
    install();
    reject_a_version();
    opworld_delete(&w, CANARY);
    opworld_add_rival(&w);
    opworld_run_for(&w, 120000);
    ck_assert_ptr_null(deployment("podinfo-primary"));
    ck_assert_str_eq(selected(), "other-primary");
    opworld_release(&w);
}
END_TEST

static void add_next_target(void)
{
    opworld_apply(&w, "{apiVersion: apps/v1, kind: Deployment, metadata: {name: next, namespace: "
                      "test}, spec: {selector: {matchLabels: {app: next}}, template: {metadata: "
                      "{labels: {app: next}}, spec: {containers: [{name: c, image: 'next:1'}]}}}}");
}

static void name_next_target(void)
{
    opworld_patch(
        &w, CANARY,
        "{\"spec\":{\"targetRef\":{\"name\":\"next\"},\"service\":{\"name\":\"podinfo\"}}}");
}

START_TEST(the_primary_of_an_earlier_target_goes_with_the_canary)
{
    install();
    add_next_target();
    name_next_target();
    opworld_run_for(&w, 180000);
    ck_assert_str_eq(selected(), "next-primary");
    opworld_delete(&w, CANARY);
    opworld_run_for(&w, 60000);
    ck_assert(!deployment("podinfo-primary") && !deployment("next-primary"));
    ck_assert_str_eq(selected(), "next");
    ck_assert_uint_eq(json_count(object_owners(service("podinfo"))), 0);
    opworld_release(&w);
}
END_TEST

static uint64_t kill_after_deletion, requests_before_deletion;
static bool next_has_served;

static void edit_and_delete(struct opworld *v)
{
    name_next_target();
    opworld_delete(v, CANARY);
    requests_before_deletion = v->requests;
    v->kill_at = kill_after_deletion > 0 ? v->requests + kill_after_deletion : UINT64_MAX;
    v->later = NULL;
}

static void assert_next_keeps_the_service(void *ctx, const struct simkube_write *write)
{
    const cJSON *selector = json_at(service("podinfo"), "spec", "selector", NULL);

    (void)ctx;
    ck_assert_msg(simkube_ready_pods(w.k, "test", selector) > 0 && service(destination()),
                  "killed at %llu: nothing serves after a write of %s",
                  (unsigned long long)kill_after_deletion, write->resource);
    ck_assert_msg(!next_has_served || strcmp(selected(), "next") == 0,
                  "killed at %llu: the Service has returned to %s",
                  (unsigned long long)kill_after_deletion, selected());
    next_has_served = strcmp(selected(), "next") == 0;
}

START_TEST(no_crash_takes_the_service_from_the_target_of_an_edit)
{
    struct simkube *before;
    int64_t now_ms;
    uint64_t count = 0, moved = 0;

    install();
    add_next_target();
    opworld_run_for(&w, 30000);
    before = w.k;
    now_ms = w.now_ms;
    for (kill_after_deletion = 0; kill_after_deletion <= count; kill_after_deletion++) {
        w.k = simkube_fork(before, 11);
        w.now_ms = now_ms;
        w.kill_at = UINT64_MAX;
        w.kill_after = _i == 0;
        w.ends_when_dead = true;
        w.later = edit_and_delete;
        w.later_ms = 5000;
        next_has_served = false;
        simkube_observe(w.k, assert_next_keeps_the_service, NULL);
        opworld_run_restarting(&w, 90000);
        count = kill_after_deletion == 0 ? w.requests - requests_before_deletion : count;
        moved += next_has_served;
        ck_assert_ptr_null(deployment("podinfo-primary"));
        ck_assert_str_eq(destination(), "podinfo");
        simkube_free(w.k);
    }
    ck_assert_uint_gt(moved, 10);
    w.k = before;
    opworld_release(&w);
}
END_TEST

static void delete_as_orphan(struct opworld *v)
{
    (void)opworld_try(v, "DELETE", CANARY, "{\"propagationPolicy\":\"Orphan\"}");
}

START_TEST(an_orphan_outlives_its_target)
{
    install();
    w.later = delete_as_orphan;
    w.later_ms = 5000;
    opworld_run_for(&w, 30000);
    simkube_observe(w.k, assert_never_empty, NULL);
    opworld_delete(&w, TARGET);
    opworld_run_for(&w, 30000);
    ck_assert_str_eq(selected(), "podinfo-primary");
    opworld_release(&w);
}
END_TEST

START_TEST(the_profile_of_flagger_leaves_only_the_canary_as_owner)
{
    install();
    w.options.deviations = PROFILE_FLAGGER_1_44;
    opworld_run_for(&w, 60000);
    ck_assert_uint_eq(json_count(object_owners(deployment("podinfo-primary"))), 1);
    ck_assert_uint_eq(json_count(object_owners(service("podinfo"))), 1);
    ck_assert_uint_eq(json_count(object_owners(route())), 1);
    ck_assert_uint_eq(json_count(object_owners(config_copy())), 1);
    ck_assert(!json_get(object_annotations(deployment("podinfo-primary")), DELETION_ANNOTATION));
    opworld_release(&w);
}
END_TEST

static void count_calls_at_rest(struct opworld *v)
{
    calls_while_waiting = v->calls;
    task_sleep(v->tasks, 600000);
    calls_while_waiting = v->calls - calls_while_waiting;
}

START_TEST(a_cluster_that_refuses_owners_is_not_asked_again)
{
    opworld_init(&w, 11);
    w.refuses_owners = true;
    opworld_install(&w, "istio", OPWORLD_STEPS);
    w.later = count_calls_at_rest;
    w.later_ms = 60000;
    opworld_run_for(&w, 700000);
    ck_assert_uint_eq(calls_while_waiting, 0);
    ck_assert(opworld_events_hold(&w, "ownerReferencesEnforced, and restart the operator"));
    ck_assert_uint_eq(json_count(object_owners(deployment("podinfo-primary"))), 1);
    w.refuses_owners = false;
    opworld_run_for(&w, 30000);
    ck_assert(second_owner_find(deployment("podinfo-primary"), "podinfo", ""));
    opworld_release(&w);
}
END_TEST

static const struct test tests[] = {
    TEST_TIMES(no_crash_of_the_operator_leaves_a_gap, 4),
    TEST_TIMES(with_the_finalizer_no_crash_lets_a_doubtful_version_through, 2),
    TEST(a_doubtful_version_gets_no_mirrored_requests),
    TEST(another_finalizer_does_not_end_the_wait_for_a_deploy),
    TEST(a_wait_for_the_next_deploy_makes_no_request),
    TEST_TIMES(an_uninstall_without_an_operator_leaves_nothing, 2),
    TEST_TIMES(an_uninstall_beside_an_operator_leaves_nothing, 8),
    TEST(the_note_has_no_webhooks_or_metrics),
    TEST_EACH(a_wrong_note_harms_no_other_object, wrong_notes),
    TEST(a_note_of_a_living_canary_is_repaired),
    TEST(a_restored_copy_gets_its_second_owner),
    TEST(a_promotion_keeps_the_owners_and_the_note),
    TEST(a_new_canary_adopts_all_that_was_kept),
    TEST(a_canary_of_another_target_gets_the_service),
    TEST(the_primary_of_an_earlier_target_goes_with_the_canary),
    TEST_TIMES(no_crash_takes_the_service_from_the_target_of_an_edit, 2),
    TEST(an_orphan_outlives_its_target),
    TEST(the_profile_of_flagger_leaves_only_the_canary_as_owner),
    TEST(a_cluster_that_refuses_owners_is_not_asked_again),
};

int main(void)
{
    return suite_run("hand_back", tests, COUNT(tests));
}
