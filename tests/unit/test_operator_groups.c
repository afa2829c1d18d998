/* Groups, turns and `pause --all` in the operator, judged by the routes and workloads in the
 * cluster. */
#include <check.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/operator/command_send.h"
#include "adapters/operator/pause_all.h"
#include "tools/client/command_job.h"
#include "tools/status/outlook.h"
#include "tests/support/recorded_release.h"
#include "tests/support/suite.h"

#define INTERVAL_MS 10000
#define IN_GROUP "coalmine.dev/group: checkout"
#define CANARIES "/apis/flagger.app/v1beta1/namespaces/test/canaries/"

static struct http_client api, web;
static const char *const names[] = {"web", "cart", "pay"};

/* What happens to the members, and what the cluster has shown after each write. */
static struct life {
    int64_t pay_breaks_at; /* a weight; 0 = never */
    bool all_break_once_promoted;
    int writes, kill_at_write;
    int64_t gap_max, weight_max;
    int64_t verdict_ms, back_ms;      /* when the first member was back, and the last */
    int64_t apart_ms, apart_since_ms; /* for how long another was over one step ahead of cart */
    int64_t pay_weight, pay_stepped_ms;
    int under_way_max;
    char started[64]; /* names, in their order */
} life;

static int64_t weight_of(const char *name)
{
    const cJSON *service = simkube_get(w.k, "networking.istio.io", "virtualservices", "test", name);
    const cJSON *rule = cJSON_GetArrayItem(json_at(service, "spec", "http", NULL), 0);

    return json_int(cJSON_GetArrayItem(json_get(rule, "route"), 1), "weight", 0);
}

static int promoted_count(void)
{
    int count = 0;

    for (int i = 0; i < COUNT(names); i++) {
        char *name = build_join(names[i], "-primary");
        const cJSON *primary = simkube_get(w.k, "apps", "deployments", "test", name);
        const cJSON *list = json_at(primary, "spec", "template", "spec", "containers", NULL);

        count += list && strcmp(json_text(list->child, "image"), "app:1") != 0;
        free(name);
    }
    return count;
}

static bool is_in(const char *name, const char *phases)
{
    const char *phase = opworld_status(&w, name, "phase");

    return *phase && strstr(phases, phase);
}

static void look_at_weights(void)
{
    int64_t least = 100, most = 0;

    for (int i = 0; i < COUNT(names); i++) {
        int64_t weight = weight_of(names[i]);

        least = weight < least ? weight : least;
        most = weight > most ? weight : most;
    }
    if (weight_of("pay") > life.pay_weight)
        life.pay_stepped_ms = w.now_ms;
    life.pay_weight = weight_of("pay");
    life.weight_max = most > life.weight_max ? most : life.weight_max;
    if (life.weight_max >= 30 && least == 0 && life.verdict_ms == 0)
        life.verdict_ms = w.now_ms;
    if (life.verdict_ms != 0 && most == 0 && life.back_ms == 0)
        life.back_ms = w.now_ms;
    if (life.verdict_ms == 0 && most - least > life.gap_max)
        life.gap_max = most - least;
}

static void look_at_distance(void)
{
    bool apart = false;

    for (int i = 0; i < COUNT(names); i++)
        apart |= is_in("cart", "Progressing") && is_in(names[i], "Progressing") &&
                 weight_of(names[i]) > weight_of("cart") + 10;
    life.apart_ms += life.apart_since_ms ? w.now_ms - life.apart_since_ms : 0;
    life.apart_since_ms = apart ? w.now_ms : 0;
}

static void look_at_phases(void)
{
    int under_way = 0;

    for (int i = 0; i < COUNT(names); i++) {
        size_t len = strlen(life.started);

        if (!is_in(names[i], "Progressing Promoting Finalising"))
            continue;
        under_way++;
        if (!strstr(life.started, names[i]))
            snprintf(life.started + len, sizeof life.started - len, "%s ", names[i]);
    }
    life.under_way_max = under_way > life.under_way_max ? under_way : life.under_way_max;
}

/* A death at a read or at an Event leaves the same objects as one after the write before it. */
static int watched_api(void *self, const struct http_request *req, struct http_response *ret)
{
    bool writes = req->method && strcmp(req->method, "GET") != 0 && !strstr(req->url, "/events");
    int code;

    if (writes && ++life.writes == life.kill_at_write)
        w.kill_at = 1;
    code = api.perform(self, req, ret);
    if (writes) {
        look_at_weights();
        look_at_distance();
        look_at_phases();
    }
    return code;
}

static int metric_server(void *self, const struct http_request *req, struct http_response *ret)
{
    static const char bad[] = "{\"status\":\"success\",\"data\":{\"resultType\":\"vector\","
                              "\"result\":[{\"metric\":{},\"value\":[1,\"50\"]}]}}";

    if (strstr(req->url, "pay") && life.pay_weight > 0)
        ck_assert_msg(w.now_ms - life.pay_stepped_ms >= INTERVAL_MS / 2,
                      "killed at write %d, a step is judged too soon", life.kill_at_write);
    if ((life.pay_breaks_at && strstr(req->url, "pay") && weight_of("pay") >= life.pay_breaks_at) ||
        (life.all_break_once_promoted && promoted_count() > 0))
        return http_response_fill(ret, 200, NULL, 0, bad, strlen(bad));
    return web.perform(self, req, ret);
}

static void add_member(const char *name, const char *annotations)
{
    char *yaml = build_text(
        "apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: %s, namespace: test}\n"
        "spec:\n"
        "  minReadySeconds: %d\n"
        "  selector: {matchLabels: &labels {app: %s}}\n"
        "  template: {metadata: {labels: *labels}, spec: {containers: [{name: c, image: "
        "'app:1'}]}}\n"
        "---\n"
        "apiVersion: flagger.app/v1beta1\nkind: Canary\n"
        "metadata: {name: &name %s, namespace: test, annotations: {%s}}\n"
        "spec:\n"
        "  targetRef: {apiVersion: apps/v1, kind: Deployment, name: *name}\n"
        "  service: {port: 80}\n"
        "  analysis:\n"
        "    {interval: 10s, threshold: 2, stepWeight: 10, maxWeight: 40,\n"
        "     metrics: [{name: request-success-rate, thresholdRange: {min: 99}, interval: 1m}]}\n",
        name, strcmp(name, "cart") == 0 ? 45 : 0, name, name, annotations);

    opworld_apply(&w, yaml);
    free(yaml);
}

static void install_members(const char *annotations)
{
    recorded_setup();
    for (int i = 0; i < COUNT(names); i++)
        add_member(names[i], annotations);
    opworld_run_for(&w, 80000);
    api = w.api;
    web = w.web;
    w.api.perform = watched_api;
    w.web.perform = metric_server;
    w.kill_after = true;
    life = (struct life){0};
}

static void release_all(void)
{
    for (int i = 0; i < COUNT(names); i++)
        opworld_set_image(&w, names[i], "app:2");
}

static void assert_all(const char *phase, int promoted)
{
    for (int i = 0; i < COUNT(names); i++)
        ck_assert_msg(is_in(names[i], phase) && weight_of(names[i]) == 0,
                      "killed at write %d, %s is %s", life.kill_at_write, names[i],
                      opworld_status(&w, names[i], "phase"));
    ck_assert_int_eq(promoted_count(), promoted);
}

/* Play it with a death at the first write, at the second, and so on, and last without one. */
static void kill_at_each_write(const char *annotations, void (*play)(void))
{
    int write = 0;

    do {
        install_members(annotations);
        life.kill_at_write = write += (int)(write ? suite_step() : 1 + suite_offset());
        play();
        recorded_teardown();
    } while (life.writes >= write);
    ck_assert_int_gt(write, 30);
}

static void play_bad_group(void)
{
    life.pay_breaks_at = 30;
    release_all();
    opworld_run_restarting(&w, 150000);
    assert_all("Failed", 0);
    ck_assert_int_eq(life.weight_max, 30);
    ck_assert_int_le(life.gap_max, 10);
    ck_assert_int_le(life.back_ms - life.verdict_ms, INTERVAL_MS);
    ck_assert(opworld_said(&w, "waiting for cart.test of group checkout"));
    ck_assert(opworld_said(&w, "Rolling back web.test together with pay.test of group checkout"));
}

START_TEST(killed_anywhere_a_group_goes_back_together)
{
    kill_at_each_write(IN_GROUP, play_bad_group);
}
END_TEST

static void play_good_group(void)
{
    life.all_break_once_promoted = true;
    release_all();
    opworld_run_restarting(&w, 220000);
    assert_all("Succeeded", 3);
    ck_assert_int_le(life.gap_max, 10);
}

START_TEST(killed_anywhere_a_group_is_promoted_as_a_whole)
{
    kill_at_each_write(IN_GROUP, play_good_group);
}
END_TEST

static void play_late_member(void)
{
    life.all_break_once_promoted = true;
    opworld_set_image(&w, "web", "app:2");
    opworld_set_image(&w, "pay", "app:2");
    opworld_run_restarting(&w, 35000);
    ck_assert_int_ge(weight_of("web"), 20);
    opworld_set_image(&w, "cart", "app:2");
    opworld_run_restarting(&w, 240000);
    assert_all("Succeeded", 3);
    ck_assert_int_le(life.apart_ms, 1000);
    ck_assert(opworld_said(&w, "to stay level with"));
}

START_TEST(killed_anywhere_a_group_starts_over_with_a_late_member)
{
    kill_at_each_write(IN_GROUP, play_late_member);
}
END_TEST

static void play_turns(void)
{
    w.options.limits.all = 1;
    for (int i = COUNT(names) - 1; i >= 0; i--) {
        opworld_set_image(&w, names[(i + 1) % COUNT(names)], "app:2");
        opworld_run_restarting(&w, i > 0 ? 12000 : 360000);
    }
    assert_all("Succeeded", 3);
    ck_assert_int_eq(life.under_way_max, 1);
    ck_assert_str_eq(life.started, "web pay cart ");
}

START_TEST(killed_anywhere_releases_keep_their_limit_and_their_order)
{
    kill_at_each_write("", play_turns);
}
END_TEST

START_TEST(after_a_restart_a_fix_brings_the_others_along)
{
    install_members(IN_GROUP);
    play_bad_group();
    life.pay_breaks_at = 0;
    opworld_set_image(&w, "pay", "app:3");
    opworld_run_for(&w, 220000);
    assert_all("Succeeded", 3);
    recorded_teardown();
}
END_TEST

static const char *const ways_out[] = {
    NULL, /* it is deleted */
    "{\"metadata\":{\"annotations\":{\"coalmine.dev/group\":null}}}",
    "{\"metadata\":{\"annotations\":{\"coalmine.dev/group-namespaces\":\"lab\"}}}",
};

START_TEST(a_member_that_leaves_takes_nobody_back)
{
    install_members(IN_GROUP);
    life.pay_breaks_at = 30;
    release_all();
    w.later_path = CANARIES "pay";
    w.later_patch = ways_out[_i];
    w.later_ms = 65000;
    opworld_run_for(&w, 220000);
    ck_assert(is_in("web", "Succeeded") && is_in("cart", "Succeeded"));
    recorded_teardown();
}
END_TEST

START_TEST(flaggers_profile_knows_no_groups)
{
    install_members(IN_GROUP);
    w.options.deviations = PROFILE_FLAGGER_1_44;
    life.pay_breaks_at = 30;
    release_all();
    opworld_run_for(&w, 220000);
    ck_assert(is_in("web", "Succeeded") && is_in("pay", "Failed"));
    recorded_teardown();
}
END_TEST

START_TEST(the_record_of_a_group_replays_and_says_why)
{
    install_members(IN_GROUP);
    w.options.limits.all = 1;
    start_recording((struct flight_options){0});
    play_bad_group();
    stop_recording();
    expect_all_the_same();
    ck_assert(opworld_events_hold(&w, "pay.test of group checkout failed"));
    ck_assert(opworld_events_hold(&w, "request-success-rate was"));
    recorded_teardown();
}
END_TEST

START_TEST(the_record_of_a_late_member_replays)
{
    install_members(IN_GROUP);
    start_recording((struct flight_options){0});
    life.kill_at_write = INT32_MAX;
    play_late_member();
    stop_recording();
    expect_all_the_same();
    recorded_teardown();
}
END_TEST

START_TEST(the_page_shows_who_waits_for_a_turn)
{
    const struct outlook_options options = {.canary.deviations = PROFILE_DEFAULT};
    struct outlook o;

    install_members("");
    w.options.limits.per_namespace = "9,test=1";
    release_all();
    opworld_run_for(&w, 30000);
    ck_assert_int_eq(outlook_read(&o, &options,
                                  simkube_get(w.k, "flagger.app", "canaries", "test", "web"), NULL),
                     0);
    ck_assert_int_eq(o.holder.kind, HOLDER_TURN);
    ck_assert_int_eq(outlook_promotion_ms(&o), 0);
    outlook_release(&o);
    recorded_teardown();
}
END_TEST

/* ---- pause --all ---- */

static const char *command;
static int results[COMMAND_FAILED + 1];

static void send_to_all(struct opworld *v)
{
    struct command_job job = {
        .context = {.kube = v->kube,
                    .arena = arena_new(0),
                    .order = {.command = command, .now_ms = v->now_ms}},
        .tasks = v->tasks};
    struct kube_error error;

    memset(results, 0, sizeof results);
    ck_assert_int_eq(command_job_select(&job, &(struct selection){0}, &error), 0);
    command_job_send(&job);
    for (size_t i = 0; i < job.count; i++)
        results[job.items[i].plan.outlook]++;
    command_job_release(&job);
    arena_free(job.context.arena);
}

static void command_all_and_run(const char *name)
{
    command = name;
    w.later = send_to_all;
    w.later_ms = 0;
    opworld_run_for(&w, 200000);
}

#define COMMAND(name)                                                                              \
    "{\"metadata\":{\"annotations\":{\"" COMMAND_ANNOTATION "\":\"{\\\"command\\\":\\\"" name      \
    "\\\"}\"}}}"

START_TEST(pause_all_holds_everything_and_resume_all_keeps_an_earlier_pause)
{
    install_members("");
    opworld_set_image(&w, "web", "app:2");
    opworld_set_image(&w, "pay", "app:2");
    opworld_run_for(&w, 25000);
    opworld_patch(&w, CANARIES "pay", COMMAND("pause"));
    command_all_and_run("pause");
    ck_assert_int_eq(results[COMMAND_FITS], 2);
    opworld_set_image(&w, "cart", "app:2");
    opworld_run_for(&w, 60000);
    ck_assert(weight_of("web") == 20 && is_in("cart", "Initialized"));
    command_all_and_run("resume");
    ck_assert_int_eq(results[COMMAND_SPARED], 1);
    ck_assert(is_in("web", "Succeeded") && is_in("cart", "Succeeded") && weight_of("pay") == 20);
    recorded_teardown();
}
END_TEST

/* Abort pay after the Canaries were listed, just before its pause arrives. */
static int abort_before_pause(void *self, const struct http_request *req, struct http_response *ret)
{
    if (req->body && strstr(req->url, "/canaries/pay") && strstr(req->body, PAUSED_WITH_ALL)) {
        w.api.perform = watched_api;
        opworld_patch(&w, CANARIES "pay", COMMAND("abort"));
    }
    return watched_api(self, req, ret);
}

START_TEST(pause_all_does_not_replace_an_abort)
{
    install_members(IN_GROUP);
    release_all();
    opworld_run_for(&w, 65000);
    if (_i == 0)
        w.api.perform = abort_before_pause;
    else
        opworld_patch(&w, CANARIES "pay", COMMAND("abort"));
    command_all_and_run("pause");
    assert_all("Failed", 0);
    ck_assert_int_eq(results[COMMAND_FITS], 3);
    recorded_teardown();
}
END_TEST

static void abort_web(struct opworld *v)
{
    const struct command_order order = {.command = "abort", .now_ms = v->now_ms};
    cJSON *patch = command_patch(&order, "", 0);
    char *text = json_print(patch);

    opworld_patch(v, CANARIES "web", text);
    free(text);
    json_free(patch);
}

static void freeze_a_release(void)
{
    install_members("");
    opworld_set_image(&w, "web", "app:2");
    opworld_run_for(&w, 25000);
    command_all_and_run("pause");
    ck_assert_int_eq(weight_of("web"), 20);
}

static void abort_and_deploy_a_fix(void)
{
    abort_web(&w);
    opworld_run_for(&w, 30000);
    ck_assert(is_in("web", "Failed") && weight_of("web") == 0);
    opworld_set_image(&w, "web", "app:3");
    opworld_run_for(&w, 200000);
}

START_TEST(a_freeze_outlasts_an_abort)
{
    freeze_a_release();
    start_recording((struct flight_options){0});
    abort_and_deploy_a_fix();
    ck_assert(is_in("web", "Failed"));
    command_all_and_run("resume");
    ck_assert_int_eq(results[COMMAND_FITS], 3);
    ck_assert(is_in("web", "Succeeded"));
    stop_recording();
    expect_all_the_same();
    recorded_teardown();
}
END_TEST

START_TEST(a_freeze_holds_if_an_abort_replaces_its_unanswered_pause)
{
    install_members("");
    opworld_set_image(&w, "web", "app:2");
    opworld_run_for(&w, 25000);
    ck_assert_int_eq(weight_of("web"), 20);
    /* An operator that was down finds only the mark of the pause, beside the abort. */
    opworld_patch(&w, CANARIES "web",
                  "{\"metadata\":{\"annotations\":{\"" PAUSED_WITH_ALL "\":\"true\"}}}");
    start_recording((struct flight_options){0});
    abort_and_deploy_a_fix();
    ck_assert(is_in("web", "Failed"));
    command_all_and_run("resume");
    ck_assert(is_in("web", "Succeeded"));
    stop_recording();
    expect_all_the_same();
    recorded_teardown();
}
END_TEST

START_TEST(resume_all_waits_for_an_abort_in_a_freeze)
{
    freeze_a_release();
    abort_web(&w);
    command_all_and_run("resume");
    ck_assert_int_eq(results[COMMAND_FITS], 3);
    ck_assert(is_in("web", "Failed") && weight_of("web") == 0);
    opworld_set_image(&w, "web", "app:3");
    opworld_run_for(&w, 200000);
    ck_assert(is_in("web", "Succeeded"));
    recorded_teardown();
}
END_TEST

START_TEST(an_abort_ends_a_pause_that_came_after_a_freeze)
{
    freeze_a_release();
    opworld_patch(&w, CANARIES "web", COMMAND("resume")); /* by hand, so the mark stays */
    opworld_run_for(&w, 5000);
    opworld_patch(&w, CANARIES "web", COMMAND("pause"));
    opworld_run_for(&w, 5000);
    abort_and_deploy_a_fix();
    ck_assert(is_in("web", "Succeeded"));
    recorded_teardown();
}
END_TEST

static const struct test tests[] = {
    TEST(after_a_restart_a_fix_brings_the_others_along),
    TEST_EACH(a_member_that_leaves_takes_nobody_back, ways_out),
    TEST(flaggers_profile_knows_no_groups),
    TEST(the_record_of_a_group_replays_and_says_why),
    TEST(the_record_of_a_late_member_replays),
    TEST(the_page_shows_who_waits_for_a_turn),
    GROUP("pause all"),
    TEST(pause_all_holds_everything_and_resume_all_keeps_an_earlier_pause),
    TEST_TIMES(pause_all_does_not_replace_an_abort, 2),
    TEST(a_freeze_outlasts_an_abort),
    TEST(a_freeze_holds_if_an_abort_replaces_its_unanswered_pause),
    TEST(resume_all_waits_for_an_abort_in_a_freeze),
    TEST(an_abort_ends_a_pause_that_came_after_a_freeze),
    GROUP("crashes", .timeout_s = 600),
    TEST(killed_anywhere_a_group_goes_back_together),
    TEST(killed_anywhere_a_group_is_promoted_as_a_whole),
    TEST(killed_anywhere_a_group_starts_over_with_a_late_member),
    TEST(killed_anywhere_releases_keep_their_limit_and_their_order),
};

int main(void)
{
    return suite_run("operator groups", tests, COUNT(tests));
}
