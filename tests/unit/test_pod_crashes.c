/* Which restarts speak against a version: adapters/workload/pod_crashes.h. */
#include <stdio.h>
#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/base/time.h"
#include "adapters/workload/pod_crashes.h"
#include "tests/support/suite.h"

/* Single quotes stand for double ones. Crashes count from 10:00 on, and it is 10:02. */
#define TIME(at) "'2026-05-01T" at ":00Z'"
#define ENDED(at, how) "'terminated':{'finishedAt':" TIME(at) "," how "}"
#define EXIT_1 "'exitCode':1,'reason':'Error'"
#define EXIT_0(since) "'exitCode':0,'reason':'Completed','startedAt':" TIME(since)
#define RUNS "'state':{'running':{}}"
#define READY "'conditions':[{'type':'Ready','status':'True'}],"
#define UNREADY(since)                                                                             \
    "'startTime':" TIME("09:50") ",'conditions':[{'type':'Ready','status':'False',"                \
                                 "'lastTransitionTime':" TIME(since) "}],"
#define NAMED(name, rest) "'containerStatuses':[{'name':'" name "'," rest "}]"
#define CONTAINER(rest) NAMED("app", rest)
#define AGAIN(times, at, how) "'restartCount':" times "," RUNS ",'lastState':{" ENDED(at, how) "}"
#define RESTARTED(at, how) CONTAINER("'ready':true," AGAIN("1", at, how))
#define LOOPS(how)                                                                                 \
    CONTAINER(                                                                                     \
        "'state':{'waiting':{'reason':'CrashLoopBackOff'}},'lastState':{" ENDED("09:59", how) "}")

static struct arena *arena;

static int64_t at(const char *time)
{
    char text[40];
    int64_t ms = 0;

    (void)snprintf(text, sizeof text, "2026-05-01T%s:00Z", time);
    ck_assert(kube_time_parse(text, &ms));
    return ms;
}

static cJSON *pod(const char *hash, const char *created, const char *metadata, const char *status)
{
    char *text = arena_printf(arena,
                              "{'metadata':{'name':'p','labels':{'pod-template-hash':'%s'},"
                              "'creationTimestamp':'2026-05-01T%s:00Z'%s},'status':{%s}}",
                              hash, created, metadata, status);
    cJSON *object;

    for (char *quote = strchr(text, '\''); quote; quote = strchr(quote, '\''))
        *quote = '"';
    object = json_parse(text, strlen(text), NULL);
    ck_assert_ptr_nonnull(object);
    return object;
}

enum { NEVER_READY = 1, LOST_ALL = 2, WORKER = 4, NO_USERS = 8, IGNORES = 16 };

/* Takes over the pods. */
static struct pod_survey survey(cJSON *pods, cJSON *primary_pods, unsigned flags,
                                struct pod_history *history)
{
    const struct pod_question q = {.pods = pods,
                                   .primary_pods = primary_pods,
                                   .now_ms = at("10:02"),
                                   .lost_all_ms = flags & LOST_ALL ? at("10:00") : 0,
                                   .recovery_ms = 60000,
                                   .is_worker = flags & WORKER,
                                   .has_users = !(flags & NO_USERS),
                                   .ignores_restarts = flags & IGNORES};
    struct pod_survey result = pod_survey(arena, &q, history);

    json_free(pods);
    json_free(primary_pods);
    return result;
}

/* clang-format off */
static const struct {
    const char *name, *metadata, *status;
    unsigned flags;
    uint32_t crashes;
    const char *cause;
} cases[] = {
    {"healthy", "", CONTAINER("'ready':true," RUNS), 0, 0, NULL},
    {"restarted", "", RESTARTED("10:01", EXIT_1), 0, 1, "app in pod p: exit code 1"},
    {"counted before", "", RESTARTED("10:00", EXIT_1), 0, 0, NULL},
    {"out of memory", "", RESTARTED("10:01", "'exitCode':137,'reason':'OOMKilled'"), 0, 1, "app in pod p: OOMKilled"},
    {"still in its loop", "", LOOPS(EXIT_1), 0, 2, "app in pod p: CrashLoopBackOff after exit code 1"},
    {"node restarted", "", RESTARTED("10:01", "'exitCode':255,'reason':'Unknown'"), 0, 0, NULL},
    {"deleted", ",'deletionTimestamp':" TIME("10:01"), RESTARTED("10:01", EXIT_1), LOST_ALL, 0, NULL},
    {"evicted", "", "'phase':'Failed'," RESTARTED("10:01", EXIT_1), LOST_ALL, 0, NULL},
    {"evicted for its storage", "", UNREADY("10:01") "'phase':'Failed','reason':'Evicted','message':'too much'", 0, 1, "pod p was evicted: too much"},
    {"its eviction was counted", "", UNREADY("10:00") "'phase':'Failed','reason':'Evicted','message':'too much'", 0, 0, NULL},
    {"evicted by an old kubelet", "", UNREADY("10:01") "'phase':'Failed','reason':'Evicted','message':'The node lacks memory'", 0, 0, NULL},
    {"preempted", "", "'conditions':[{'type':'DisruptionTarget','status':'True'}]," RESTARTED("10:01", EXIT_1), LOST_ALL, 0, NULL},
    {"node lost", "", UNREADY("10:01") CONTAINER("'ready':true," RUNS), LOST_ALL, 0, NULL},
    {"init done", "", "'initContainerStatuses':[{'name':'init','state':{" ENDED("10:01", "'exitCode':0") "}}]", 0, 0, NULL},
    {"init fails", "", "'initContainerStatuses':[{'name':'init','state':{" ENDED("10:01", EXIT_1) "}}]", WORKER | NEVER_READY, 1, "init in pod p: exit code 1"},
    {"starting", "", CONTAINER("'ready':false," RUNS), 0, 0, NULL},
    {"hangs", "", CONTAINER("'ready':false," RUNS), LOST_ALL, 1, "app in pod p: it is no longer ready"},
    {"restarted as it started", "", READY RESTARTED("10:01", EXIT_1), NEVER_READY, 0, NULL},
    {"a worker works from its start", "", RESTARTED("10:01", EXIT_1), NEVER_READY | WORKER, 1, "app in pod p: exit code 1"},
    {"loops before it is ready", "", UNREADY("09:50") LOOPS(EXIT_1), NEVER_READY, 0, NULL},
    {"loops after it has served unseen", "", UNREADY("09:58") LOOPS(EXIT_1), NEVER_READY, 2, "app in pod p: CrashLoopBackOff after exit code 1"},
    {"loops unseen before the first step", "", UNREADY("09:58") LOOPS(EXIT_1), NEVER_READY | NO_USERS, 0, NULL},
    {"done after a minute", "", RESTARTED("10:01", EXIT_0("10:00")), WORKER, 0, NULL},
    {"done, and not ready yet", "", CONTAINER("'ready':false," AGAIN("1", "10:01", EXIT_0("10:00"))), LOST_ALL, 0, NULL},
    {"exits at once", "", RESTARTED("10:01", EXIT_0("10:01")), 0, 1, "app in pod p: exit code 0"},
    {"done, but in a loop", "", LOOPS(EXIT_0("09:55")), 0, 2, "app in pod p: CrashLoopBackOff after exit code 0"},
    {"ignored", "", RESTARTED("10:01", EXIT_1), IGNORES, 0, NULL},
};

/* One pod on each side. The canary's is younger than an hour. */
static const struct {
    const char *name, *canary, *primary_created, *primary;
    uint32_t crashes;
} rates[] = {
    {"as often", READY RESTARTED("10:01", EXIT_1), "06:02", CONTAINER(AGAIN("4", "09:30", EXIT_1)), 0},
    {"both are young", READY RESTARTED("10:01", EXIT_1), "09:40", RESTARTED("09:41", EXIT_1), 0},
    {"twice as often", READY CONTAINER(AGAIN("2", "10:01", EXIT_1)), "06:02", CONTAINER(AGAIN("4", "09:30", EXIT_1)), 1},
    {"once in four hours", READY RESTARTED("10:01", EXIT_1), "06:02", RESTARTED("09:30", EXIT_1), 1},
    {"another container", READY RESTARTED("10:01", EXIT_1), "06:02", NAMED("proxy", AGAIN("40", "09:30", EXIT_1)), 1},
    {"the primary exits cleanly", READY RESTARTED("10:01", EXIT_1), "06:02", CONTAINER(AGAIN("40", "09:30", EXIT_0("09:20"))), 1},
    {"it may still recover", RESTARTED("10:02", EXIT_1), "06:02", CONTAINER(AGAIN("4", "09:30", EXIT_1)), 0},
    {"it has not recovered", RESTARTED("10:01", EXIT_1), "06:02", CONTAINER(AGAIN("4", "09:30", EXIT_1)), 1},
    {"both loop", LOOPS(EXIT_1), "06:02", CONTAINER(AGAIN("400", "09:30", EXIT_1)), 2},
};
/* clang-format on */

START_TEST(only_the_version_s_own_faults_are_crashes)
{
    struct pod_history history = {.judged_ms = at("10:00"),
                                  .ready_before_ms =
                                      cases[_i].flags & NEVER_READY ? 0 : at("10:00")};
    struct pod_survey s;

    arena = arena_new(0);
    s = survey(build_list(pod("a", "09:50", cases[_i].metadata, cases[_i].status), NULL), NULL,
               cases[_i].flags, &history);
    ck_assert_msg(s.crashes == cases[_i].crashes, "%s: %u crashes", cases[_i].name, s.crashes);
    ck_assert_pstr_eq(s.cause, cases[_i].cause);
    pod_history_release(&history);
    arena_free(arena);
}
END_TEST

START_TEST(restarts_are_compared_with_the_primary)
{
    struct pod_history history = {.judged_ms = at("10:00"), .ready_before_ms = at("10:00")};
    struct pod_survey s;

    arena = arena_new(0);
    s = survey(build_list(pod("a", "09:50", "", rates[_i].canary), NULL),
               build_list(pod("b", rates[_i].primary_created, "", rates[_i].primary), NULL), 0,
               &history);
    ck_assert_msg(s.crashes == rates[_i].crashes, "%s: %u crashes", rates[_i].name, s.crashes);
    pod_history_release(&history);
    arena_free(arena);
}
END_TEST

static uint32_t crashes_of(const char *status, struct pod_history *history)
{
    return survey(build_list(pod("a", "09:50", "", status), NULL), NULL, 0, history).crashes;
}

START_TEST(restarts_count_once_and_only_after_the_pod_was_seen_ready)
{
    struct pod_history history = {.judged_ms = at("09:50")};

    arena = arena_new(0);
    ck_assert_uint_eq(crashes_of(RESTARTED("09:51", EXIT_1), &history), 0);
    ck_assert_uint_eq(crashes_of(READY RESTARTED("09:52", EXIT_1), &history), 0);
    ck_assert_uint_eq(crashes_of(READY RESTARTED("09:52", EXIT_1), &history), 0);
    ck_assert_uint_eq(crashes_of(RESTARTED("09:58", EXIT_1), &history), 1);
    ck_assert_uint_eq(crashes_of(RESTARTED("09:58", EXIT_1), &history), 0);
    ck_assert_uint_eq(crashes_of(RESTARTED("09:59", EXIT_1), &history), 1);
    pod_history_release(&history);
    arena_free(arena);
}
END_TEST

START_TEST(a_fix_is_not_blamed_for_the_pods_that_it_replaces)
{
    struct pod_history history = {.judged_ms = at("10:00"), .ready_before_ms = at("10:00")};
    const char *pulls = CONTAINER("'state':{'waiting':{'reason':'ImagePullBackOff'}}");
    struct pod_survey s;

    arena = arena_new(0);
    s = survey(build_list(pod("broken", "09:50", "", LOOPS(EXIT_1)),
                          pod("fixed", "10:02", "", pulls),
                          pod("broken", "09:51", "", LOOPS(EXIT_1)), NULL),
               NULL, 0, &history);
    ck_assert_uint_eq(s.crashes, 0);
    ck_assert_pstr_eq(s.trouble, "pod p: ImagePullBackOff");
    pod_history_release(&history);
    arena_free(arena);
}
END_TEST

static const struct test tests[] = {
    TEST_EACH(only_the_version_s_own_faults_are_crashes, cases),
    TEST_EACH(restarts_are_compared_with_the_primary, rates),
    TEST(restarts_count_once_and_only_after_the_pod_was_seen_ready),
    TEST(a_fix_is_not_blamed_for_the_pods_that_it_replaces),
};

int main(void)
{
    return suite_run("pod crashes", tests, COUNT(tests));
}
