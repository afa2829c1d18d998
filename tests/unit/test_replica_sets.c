/* The sizes of ReplicaSets whose status lags behind their pods. */
#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/manifest/pod_total.h"
#include "adapters/workload/replica_sets.h"
#include "engine/least.h"
#include "tests/support/suite.h"

struct side {
    int64_t replicas, ready_in_status, next_replicas;
};

/* The Deployment has four replicas and may have one more pod. The step needs one new pod. */
static const struct lag_case {
    const char *name;
    struct side stable, canary;
} lag_cases[] = {
    {"a retry waits while the status counts a stopped pod", {4, 4, 4}, {0, 1, 0}},
    {"a retry starts its pod when the status has caught up", {4, 4, 4}, {0, 0, 1}},
    {"a ready pod replaces an old one", {4, 4, 3}, {1, 1, 1}},
    {"a canary shrinks without waiting", {3, 3, 3}, {2, 3, 1}},
    {"an old pod returns without waiting", {3, 4, 4}, {1, 0, 1}},
};

static const cJSON *add_set(struct replica_sets *s, enum set_role role, const char *name,
                            struct side side)
{
    cJSON *set = build_object("metadata", build_object("name", build_str(name), NULL), "spec",
                              build_object("replicas", build_int(side.replicas), NULL), NULL);

    build_set(build_child(set, "status"), "readyReplicas", build_int(side.ready_in_status));
    build_append(s->all, set);
    s->pods.has.pods[role] = side.replicas;
    s->pods.ready.pods[role] = least(side.ready_in_status, side.replicas);
    return set;
}

static int64_t planned_size(const struct object_plan *plan, const char *name, int64_t size)
{
    for (size_t i = 0; i < plan->count; i++) {
        if (strcmp(plan->writes[i].name, name) == 0)
            size = json_int(json_get(plan->writes[i].object, "spec"), "replicas", size);
    }
    return size;
}

START_TEST(only_a_canary_that_grows_waits_for_its_status)
{
    const struct lag_case *c = &lag_cases[_i];
    struct replica_sets s = {
        .deployment = build_object("spec", build_object("replicas", build_int(4), NULL), NULL),
        .all = build_list(NULL),
        .stable_hash = "old",
        .pods = {.weight = 25},
    };
    const struct object_reader world = {0};
    struct object_plan plan;
    int64_t stable, canary;

    s.pods.total = pod_total_of(s.deployment);
    s.stable = add_set(&s, SET_STABLE, "old", c->stable);
    s.newest = s.canary = add_set(&s, SET_CANARY, "new", c->canary);
    plan_open(&plan, &world, "test");
    sets_plan_sizes(&s, &plan);
    stable = planned_size(&plan, "old", c->stable.replicas);
    canary = planned_size(&plan, "new", c->canary.replicas);
    ck_assert_msg(stable == c->stable.next_replicas && canary == c->canary.next_replicas,
                  "%s: got %d old and %d new pods", c->name, (int)stable, (int)canary);
    plan_release(&plan);
    sets_release(&s);
}
END_TEST

static const struct test tests[] = {
    TEST_EACH(only_a_canary_that_grows_waits_for_its_status, lag_cases),
};

int main(void)
{
    return suite_run("replica sets", tests, COUNT(tests));
}
