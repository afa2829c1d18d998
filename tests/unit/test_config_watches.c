/* How the operator watches the ConfigMaps and Secrets of few and of many namespaces. */
#include <stdio.h>
#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/operator/base/tick.h"
#include "tests/support/opworld.h"
#include "tests/support/suite.h"

#define MINUTE ((int64_t)60000)
#define HOUR (60 * MINUTE)
#define FEW 10
#define MANY 13

static struct opworld w;
static struct arena *arena;

static void setup(void)
{
    opworld_init(&w, 1);
    arena = arena_new(0);
}

static void teardown(void)
{
    opworld_release(&w);
    arena_free(arena);
}

static void apply(int team, const char *type, const char *name, const char *rest)
{
    opworld_apply(&w,
                  arena_printf(arena, "{apiVersion: %s, metadata: {name: %s, namespace: t%d}, %s}",
                               type, name, team, rest));
}

static void set_secret(int team, const char *name, const char *value)
{
    apply(team, "v1, kind: Secret", name, arena_printf(arena, "stringData: {key: %s}", value));
}

/* The pods read two optional Secrets, of which `extra` does not exist. */
static void add_teams(int count)
{
    for (int team = 0; team < count; team++) {
        opworld_apply(
            &w,
            arena_printf(arena, "{apiVersion: v1, kind: Namespace, metadata: {name: t%d}}", team));
        set_secret(team, "login", "old");
        apply(team, "apps/v1, kind: Deployment", "app",
              "spec: {selector: {matchLabels: {app: app}}, template: {metadata: {labels: {app: "
              "app}}, spec: {containers: [{name: app, image: 'app:1', envFrom: [{secretRef: {name: "
              "login, optional: true}}, {secretRef: {name: extra, optional: true}}]}]}}}");
        apply(
            team, "flagger.app/v1beta1, kind: Canary", "app",
            "spec: {provider: kubernetes, service: {port: 80}, targetRef: {apiVersion: apps/v1, "
            "kind: Deployment, name: app}, analysis: {interval: 1m, threshold: 2, iterations: 9}}");
    }
}

static const char *phase(int team)
{
    const char *ns = arena_printf(arena, "t%d", team);

    return json_text(json_get(simkube_get(w.k, "flagger.app", "canaries", ns, "app"), "status"),
                     "phase");
}

/* Let the watches see what the test has done. */
static void wait_for(int64_t ms)
{
    cond_notify(w.tasks, &w.moved);
    task_sleep(w.tasks, ms);
}

static int open_watches(const char *path_end)
{
    int count = 0;

    for (const char *s = strbuf_str(&w.watches); *s; s += strcspn(s, "\n") + 1) {
        if (strstr(arena_strndup(arena, s, strcspn(s, "\n")), path_end))
            count += *s == '-' ? -1 : 1;
    }
    return count;
}

/* Call `test` while the operator runs, once all Canaries are installed. */
static void run(void (*test)(struct opworld *), int64_t ms)
{
    w.later = test;
    w.later_ms = 10 * MINUTE;
    opworld_run(&w, w.later_ms + ms);
}

/* One Secret is edited, one created and one deleted, in the first teams and in the last ones. */
static void change_secrets(void)
{
    for (int team = 0; team < MANY; team += MANY - 3) {
        set_secret(team, "login", "new");
        set_secret(team + 1, "extra", "new");
        opworld_delete(&w, arena_printf(arena, "/api/v1/namespaces/t%d/secrets/login", team + 2));
    }
}

static void expect_releases(void)
{
    wait_for(3 * MINUTE);
    for (int team = 0; team < MANY; team++) {
        const char *want = team < 3 || team >= MANY - 3 ? "Progressing" : "Initialized";

        ck_assert_msg(strcmp(phase(team), want) == 0, "team %d is %s", team, phase(team));
    }
}

static void expect_a_watch_for_each_of_few(struct opworld *world)
{
    ck_assert_int_eq(open_watches("/secrets?"), FEW);
    ck_assert_ptr_null(strstr(strbuf_str(&world->watches), "/v1/secrets?"));
}

START_TEST(few_namespaces_need_no_list_of_the_cluster)
{
    add_teams(FEW);
    run(expect_a_watch_for_each_of_few, MINUTE);
}
END_TEST

START_TEST(one_more_namespace_starts_the_watch_of_the_cluster)
{
    add_teams(FEW + 1);
    opworld_run(&w, 5 * MINUTE);
    ck_assert_ptr_nonnull(strstr(strbuf_str(&w.watches), "/v1/secrets?"));
}
END_TEST

static void expect_one_watch(struct opworld *world)
{
    const uint64_t calls = world->calls;

    wait_for(5 * MINUTE);
    ck_assert_uint_eq(world->calls, calls);
    ck_assert_int_eq(open_watches("/secrets?"), 1);
    change_secrets();
    expect_releases();
}

START_TEST(many_namespaces_share_one_watch)
{
    add_teams(MANY);
    run(expect_one_watch, 10 * MINUTE);
}
END_TEST

static void expect_only_used_secrets(struct opworld *world)
{
    set_secret(0, "unrelated", "new");
    wait_for(MINUTE);
    ck_assert_uint_le(world->op->cluster.memo_count, 4 * world->op->jobs.count); /* with copies */
    for (const struct feed *f = world->op->cluster.feeds; f; f = f->next)
        ck_assert(f->resource != &RESOURCE_SECRET || kube_cache_count(f->cache) == 0);
    ck_assert_str_eq(phase(0), "Initialized");
}

START_TEST(unrelated_secrets_are_not_stored)
{
    add_teams(_i ? MANY : 1);
    for (int i = 0; i < 600; i++)
        set_secret(0, arena_printf(arena, "unrelated-%d", i), "old");
    run(expect_only_used_secrets, 2 * MINUTE);
}
END_TEST

static void change_while_watches_expire(struct opworld *world)
{
    wait_for(2 * HOUR);
    change_secrets();
    set_secret(5, "unrelated", "new");
    simkube_compact(world->k);
    expect_releases();
}

START_TEST(a_new_list_shows_what_the_watch_has_missed)
{
    add_teams(MANY);
    run(change_while_watches_expire, 2 * HOUR + 5 * MINUTE);
}
END_TEST

static void change_before_the_list(struct opworld *world)
{
    ck_assert_ptr_null(strstr(strbuf_str(&world->watches), "/v1/secrets?"));
    change_secrets();
    expect_releases();
}

START_TEST(a_slow_list_of_the_cluster_delays_no_release)
{
    add_teams(MANY);
    w.late_list = "/v1/secrets?";
    w.late_ms = HOUR;
    run(change_before_the_list, 5 * MINUTE);
}
END_TEST

/* ---- permissions ---- */

#define RBAC "rbac.authorization.k8s.io/v1"
#define BINDS(role)                                                                                \
    "roleRef: {kind: ClusterRole, name: " role "}, subjects: [{kind: User, name: op}]"
#define CLUSTER_WIDE(kind, name, rest)                                                             \
    "{apiVersion: " RBAC ", kind: " kind ", metadata: {name: " name "}, " rest "}"

static void allow_secrets_by_namespace(void)
{
    w.user = "op";
    opworld_apply(
        &w, CLUSTER_WIDE("ClusterRole", "rest",
                         "rules: [{apiGroups: [apps, autoscaling, flagger.app], resources: ['*'], "
                         "verbs: ['*']}, {apiGroups: [''], resources: [services, pods, events, "
                         "configmaps], verbs: ['*']}]"));
    opworld_apply(&w, CLUSTER_WIDE("ClusterRoleBinding", "rest", BINDS("rest")));
    opworld_apply(&w,
                  CLUSTER_WIDE("ClusterRole", "secrets",
                               "rules: [{apiGroups: [''], resources: [secrets], verbs: ['*']}]"));
    for (int team = 0; team < MANY; team++)
        apply(team, RBAC ", kind: RoleBinding", "secrets", BINDS("secrets"));
}

static void expect_a_watch_for_each(struct opworld *world)
{
    ck_assert_int_eq(open_watches("/secrets?"), MANY);
    ck_assert_int_eq(open_watches("/v1/secrets?"), 0);
    ck_assert(!opworld_said(world, "watching secrets failed"));
    change_secrets();
    expect_releases();
}

START_TEST(without_the_cluster_wide_permission_each_namespace_is_watched)
{
    add_teams(MANY);
    allow_secrets_by_namespace();
    run(expect_a_watch_for_each, 5 * MINUTE);
    ck_assert_uint_eq(w.refusals, 0);
}
END_TEST

/* The API server checks the permission when a watch is renewed, within ten minutes. */
static void revoke_permission(struct opworld *world)
{
    ck_assert_int_eq(open_watches("/secrets?"), 1);
    opworld_delete(world, "/apis/" RBAC "/clusterrolebindings/secrets");
    wait_for(12 * MINUTE);
    expect_a_watch_for_each(world);
}

START_TEST(a_revoked_permission_brings_back_the_watches_of_namespaces)
{
    add_teams(MANY);
    allow_secrets_by_namespace();
    opworld_apply(&w, CLUSTER_WIDE("ClusterRoleBinding", "secrets", BINDS("secrets")));
    run(revoke_permission, 20 * MINUTE);
}
END_TEST

static void revoke_list(struct opworld *world)
{
    opworld_apply(world, CLUSTER_WIDE("ClusterRole", "watch",
                                      "rules: [{apiGroups: [''], resources: [secrets], verbs: "
                                      "[watch]}]"));
    opworld_apply(world, CLUSTER_WIDE("ClusterRoleBinding", "watch", BINDS("watch")));
    opworld_delete(world, "/apis/" RBAC "/clusterrolebindings/secrets");
    set_secret(0, "unrelated", "new");
    simkube_compact(world->k);
    wait_for(12 * MINUTE);
    expect_a_watch_for_each(world);
}

START_TEST(so_does_the_loss_of_list_alone)
{
    add_teams(MANY);
    allow_secrets_by_namespace();
    opworld_apply(&w, CLUSTER_WIDE("ClusterRoleBinding", "secrets", BINDS("secrets")));
    run(revoke_list, 20 * MINUTE);
}
END_TEST

/* ---- a restart of the API server ---- */

static const int64_t starts_ms[] = {3000, 15000, MINUTE};
static int64_t start_ms;

static void restart_twice(struct opworld *world)
{
    strbuf_clear(&world->watches);
    for (int i = 0; i < 2; i++) {
        world->starting_until_ms = world->now_ms + start_ms;
        wait_for(4 * MINUTE);
    }
    ck_assert_int_eq(open_watches("/v1/secrets?"), 0); /* as many have begun as ended */
    ck_assert_ptr_null(strstr(strbuf_str(&world->watches), "/namespaces/"));
    change_secrets();
    expect_releases();
}

START_TEST(the_shared_watch_outlives_a_restart)
{
    start_ms = starts_ms[_i];
    add_teams(MANY);
    run(restart_twice, 12 * MINUTE);
}
END_TEST

/* The watch is `start_ms` old when the server restarts. */
static void restart_beside_routes(struct opworld *world)
{
    const struct feed *f = feed_find_optional(world->op, &RESOURCE_INGRESS);

    if (start_ms > 0)
        wait_for(start_ms);
    world->starting_until_ms = world->now_ms + 15000;
    for (int second = 0; second < 120; second++) {
        wait_for(1000);
        ck_assert(!f->absent);
    }
    ck_assert_int_eq(open_watches("/ingresses?"), 1);
}

START_TEST(an_optional_watch_of_routes_outlives_a_restart)
{
    start_ms = _i * MINUTE;
    add_teams(1);
    run(restart_beside_routes, 4 * MINUTE);
}
END_TEST

static const struct test tests[] = {
    GROUP("watches", .setup = setup, .teardown = teardown),
    TEST(few_namespaces_need_no_list_of_the_cluster),
    TEST(one_more_namespace_starts_the_watch_of_the_cluster),
    TEST(many_namespaces_share_one_watch),
    TEST_TIMES(unrelated_secrets_are_not_stored, 2),
    TEST(a_new_list_shows_what_the_watch_has_missed),
    TEST(a_slow_list_of_the_cluster_delays_no_release),
    TEST(without_the_cluster_wide_permission_each_namespace_is_watched),
    TEST(a_revoked_permission_brings_back_the_watches_of_namespaces),
    TEST(so_does_the_loss_of_list_alone),
    TEST_TIMES(the_shared_watch_outlives_a_restart, (int)COUNT(starts_ms)),
    TEST_TIMES(an_optional_watch_of_routes_outlives_a_restart, 2),
};

int main(void)
{
    return suite_run("config_watches", tests, COUNT(tests));
}
