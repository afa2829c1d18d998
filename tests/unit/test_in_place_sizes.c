/*
 * in_place_next() for random Deployments. Pods get ready one at a time in any order, and the rules
 * are checked after every move.
 */
#include <string.h>

#include "engine/in_place.h"
#include "engine/least.h"
#include "sim/rng.h"
#include "tests/support/suite.h"

enum { SEEDS = 3000, MOVES_MAX = 1000 };

struct play {
    struct rng rng;
    int seed;
    struct in_place_pods p;
    int64_t total, surge, unavailable; /* what the Deployment allows */
    struct set_sizes starts;
    bool stuck[SET_ROLE_COUNT]; /* no more pods of this role get ready */
};

static void demand(const struct play *g, bool holds, const char *what)
{
    const int64_t *has = g->p.has.pods, *ready = g->p.ready.pods;

    if (!holds)
        ck_abort_msg("seed %d: %s; %d pods +%d -%d, weight %d; stable %d/%d, canary %d/%d, leaving "
                     "%d/%d, retiring %d/%d",
                     g->seed, what, (int)g->total, (int)g->surge, (int)g->unavailable,
                     (int)g->p.weight, (int)ready[0], (int)has[0], (int)ready[1], (int)has[1],
                     (int)ready[2], (int)has[2], (int)ready[3], (int)has[3]);
}
#define DEMAND(g, condition) demand(g, condition, #condition)

static int32_t between(struct play *g, int64_t low, int64_t high)
{
    return (int32_t)(low + (int64_t)rng_below(&g->rng, (uint64_t)(high - low) + 1));
}

static int64_t sum_of(const struct set_sizes *s)
{
    return s->pods[SET_STABLE] + s->pods[SET_CANARY] + s->pods[SET_LEAVING] + s->pods[SET_RETIRING];
}

static struct play draw(int seed)
{
    struct play g = {.rng = rng_init((uint64_t)seed, 0, 0), .seed = seed};

    g.total = between(&g, 1, seed % 2 ? 3 : 30);
    g.surge = between(&g, 0, 3);
    g.unavailable = between(&g, g.surge == 0, 3);
    g.p.total =
        (struct pod_total){.replicas = (int32_t)g.total,
                           .no_surge = g.surge == 0,
                           .surge = {.unit = AMOUNT_PODS, .value = (int32_t)g.surge},
                           .unavailable = {.unit = AMOUNT_PODS, .value = (int32_t)g.unavailable}};
    g.p.is_worker = between(&g, 0, 3) == 0;
    g.p.has.pods[SET_STABLE] = g.p.ready.pods[SET_STABLE] = g.total;
    if (g.total == 1) /* each version needs a pod, whatever maxSurge says */
        g.surge = 1;
    return g;
}

/* ---- moves ---- */

/*
 * Leaving pods do not count against a surge. Nor does the last pod of a promoted version that does
 * not come up, because the stable ReplicaSet is never emptied.
 */
static int64_t beyond_budget(const struct play *g)
{
    const int64_t *has = g->p.has.pods;

    return (g->surge > 0 ? has[SET_LEAVING] : 0) +
           (has[SET_RETIRING] + has[SET_LEAVING] > 0 && has[SET_STABLE] == 1 &&
            g->p.ready.pods[SET_STABLE] == 0);
}

/* Steps use maxUnavailable only if there is no surge. A wave uses it for a quarter of the pods. */
static int64_t may_be_missing(const struct play *g)
{
    if (g->p.is_urgent && g->p.weight > 0)
        return least(g->unavailable, most(g->total / 4, g->surge == 0));
    return g->surge > 0 ? 0 : g->unavailable;
}

/* Returns whether a size has changed. A worker's leaving pods stop at once, even ready ones. */
static bool move(struct play *g)
{
    const struct in_place_pods was = g->p;
    const int64_t serving = sum_of(&was.ready) - (was.is_worker ? was.ready.pods[SET_LEAVING] : 0);
    const int64_t needed = most(g->total - may_be_missing(g), 1);
    const int64_t *has = g->p.has.pods;
    bool has_grown = false;

    g->p.has = in_place_next(&was);
    for (int role = 0; role < SET_ROLE_COUNT; role++) {
        DEMAND(g, has[role] >= 0 && (role <= SET_CANARY || has[role] <= was.has.pods[role]));
        has_grown |= has[role] > was.has.pods[role];
        g->starts.pods[role] += most(has[role] - was.has.pods[role], 0);
        g->p.ready.pods[role] = least(g->p.ready.pods[role], has[role]);
    }
    if (has_grown)
        DEMAND(g, sum_of(&g->p.has) - beyond_budget(g) <= g->total + g->surge);
    DEMAND(g, sum_of(&g->p.ready) >= least(serving, was.leaving_overdue ? 1 : needed));
    DEMAND(g, !was.keeps_stable || has[SET_STABLE] >= was.has.pods[SET_STABLE]);
    return memcmp(has, was.has.pods, sizeof was.has.pods) != 0;
}

static bool ready_one_pod(struct play *g)
{
    const int first = between(g, 0, SET_ROLE_COUNT - 1);

    for (int i = 0; i < SET_ROLE_COUNT; i++) {
        const int role = (first + i) % SET_ROLE_COUNT;

        if (!g->stuck[role] && g->p.ready.pods[role] < g->p.has.pods[role]) {
            g->p.ready.pods[role]++;
            return true;
        }
    }
    return false;
}

/* Returns whether the pods came to rest within so many moves. */
static bool run(struct play *g, int moves)
{
    while (moves-- > 0) {
        if (!move(g) && !ready_one_pod(g))
            return true;
    }
    return false;
}

static void hand_over(struct play *g, enum set_role from, enum set_role to)
{
    g->p.has.pods[to] += g->p.has.pods[from];
    g->p.ready.pods[to] += g->p.ready.pods[from];
    g->p.has.pods[from] = g->p.ready.pods[from] = 0;
    g->p.weight = 0;
}

static void promote(struct play *g)
{
    hand_over(g, SET_STABLE, SET_RETIRING);
    hand_over(g, SET_CANARY, SET_STABLE);
}

static void reach(struct play *g, int32_t weight)
{
    const struct pod_split wanted = pod_split_of(g->total, SPLIT_NO_SURGE, weight);

    g->p.weight = weight;
    DEMAND(g, run(g, MOVES_MAX));
    DEMAND(g, g->p.ready.pods[SET_CANARY] == wanted.canary);
    DEMAND(g, g->p.ready.pods[SET_STABLE] == wanted.primary);
    DEMAND(g, sum_of(&g->p.has) == wanted.canary + wanted.primary);
}

/* ---- releases ---- */

START_TEST(a_good_release_starts_each_pod_once)
{
    for (int seed = 0; seed < SEEDS; seed++) {
        struct play g = draw(seed);

        for (int32_t w = between(&g, 1, 60); w < WEIGHT_TOTAL; w += between(&g, 1, 60))
            reach(&g, w);
        promote(&g);
        reach(&g, 0);
        DEMAND(&g, sum_of(&g.starts) == g.total);
    }
}
END_TEST

START_TEST(a_rollback_at_any_moment_brings_all_old_pods_back)
{
    for (int seed = 0; seed < SEEDS; seed++) {
        struct play g = draw(seed);

        g.p.weight = between(&g, 1, 99);
        (void)run(&g, between(&g, 1, 40));
        hand_over(&g, SET_CANARY, SET_LEAVING);
        (void)run(&g, between(&g, 0, 10));
        g.p.leaving_overdue = between(&g, 0, 1);
        (void)move(&g);
        DEMAND(&g, g.p.has.pods[SET_LEAVING] == 0 || !(g.p.leaving_overdue || g.p.is_worker));
        reach(&g, 0);
    }
}
END_TEST

START_TEST(a_changed_config_stops_no_old_pod)
{
    for (int seed = 0; seed < SEEDS; seed++) {
        struct play g = draw(seed);

        g.p.keeps_stable = true;
        g.p.scales_by_memory = between(&g, 0, 1);
        g.surge = g.p.scales_by_memory ? 1 : most(g.surge, 1);
        g.p.weight = between(&g, 1, 99);
        DEMAND(&g, run(&g, MOVES_MAX));
        DEMAND(&g, g.p.ready.pods[SET_CANARY] == most(in_place_canary_goal(&g.p), 1));
    }
}
END_TEST

START_TEST(a_third_version_gets_its_step_beside_two_others)
{
    for (int seed = 0; seed < SEEDS; seed++) {
        struct play g = draw(seed);

        reach(&g, between(&g, 1, 99));
        if (between(&g, 0, 1))
            promote(&g);
        else
            hand_over(&g, SET_CANARY, SET_LEAVING);
        (void)run(&g, between(&g, 0, 5));
        reach(&g, between(&g, 1, 99));
    }
}
END_TEST

START_TEST(a_stuck_promotion_leaves_room_for_its_repair)
{
    for (int seed = 0; seed < SEEDS; seed++) {
        struct play g = draw(seed);

        reach(&g, between(&g, 1, 99));
        promote(&g);
        g.stuck[SET_STABLE] = true;
        g.p.ready.pods[SET_STABLE] = between(&g, 0, g.p.ready.pods[SET_STABLE]);
        DEMAND(&g, run(&g, MOVES_MAX));
        g.p.weight = between(&g, 1, 99);
        DEMAND(&g, run(&g, MOVES_MAX));
        DEMAND(&g, g.p.ready.pods[SET_CANARY] == in_place_canary_goal(&g.p));
    }
}
END_TEST

START_TEST(a_step_is_reached_although_old_pods_are_down)
{
    for (int seed = 0; seed < SEEDS; seed++) {
        struct play g = draw(seed);

        g.stuck[SET_STABLE] = true;
        g.p.ready.pods[SET_STABLE] = between(&g, 0, g.total);
        g.p.weight = between(&g, 1, 99);
        DEMAND(&g, run(&g, MOVES_MAX));
        DEMAND(&g, g.p.ready.pods[SET_CANARY] == in_place_canary_goal(&g.p));
    }
}
END_TEST

START_TEST(in_an_outage_the_new_version_grows_and_then_returns_to_its_step)
{
    for (int seed = 0; seed < SEEDS; seed++) {
        struct play g = draw(seed);

        g.p.may_grow = g.stuck[SET_STABLE] = true;
        g.p.is_worker = false;
        g.p.ready.pods[SET_STABLE] = 0;
        g.p.weight = between(&g, 1, 99);
        DEMAND(&g, run(&g, MOVES_MAX));
        DEMAND(&g, g.p.ready.pods[SET_CANARY] == g.total - (g.surge == 0));
        DEMAND(&g, g.p.has.pods[SET_STABLE] >= 1);
        g.stuck[SET_STABLE] = false;
        reach(&g, g.p.weight);
    }
}
END_TEST

START_TEST(a_second_fix_replaces_one_that_has_grown)
{
    for (int seed = 0; seed < SEEDS; seed++) {
        struct play g = draw(seed);

        g.p.may_grow = g.stuck[SET_STABLE] = true;
        g.p.ready.pods[SET_STABLE] = 0;
        g.p.weight = between(&g, 1, 99);
        DEMAND(&g, run(&g, MOVES_MAX));
        hand_over(&g, SET_CANARY, SET_LEAVING);
        (void)run(&g, between(&g, 0, 3));
        g.p.may_grow = between(&g, 0, 1);
        g.p.weight = between(&g, 1, 99);
        DEMAND(&g, run(&g, MOVES_MAX));
        DEMAND(&g, g.p.ready.pods[SET_CANARY] >= in_place_canary_goal(&g.p));
    }
}
END_TEST

START_TEST(without_room_a_release_keeps_to_max_unavailable)
{
    for (int seed = 0; seed < SEEDS; seed++) {
        struct play g = draw(seed);

        g.p.lacks_room = true;
        if (g.unavailable > 0 && g.total > 1)
            g.surge = 0;
        for (int32_t w = between(&g, 1, 60); w < WEIGHT_TOTAL; w += between(&g, 1, 60))
            reach(&g, w);
    }
}
END_TEST

START_TEST(a_wave_starts_at_once_and_a_rollback_undoes_it)
{
    for (int seed = 0; seed < SEEDS; seed++) {
        struct play g = draw(seed);

        g.p.is_urgent = true;
        g.p.weight = between(&g, 1, 99);
        (void)move(&g);
        DEMAND(&g, g.p.has.pods[SET_CANARY] == least(g.surge + may_be_missing(&g), g.total));
        g.stuck[SET_CANARY] = between(&g, 0, 1);
        DEMAND(&g, run(&g, MOVES_MAX));
        DEMAND(&g, g.p.has.pods[SET_STABLE] >= 1); /* or Kubernetes would report success */
        hand_over(&g, SET_CANARY, SET_LEAVING);
        g.stuck[SET_LEAVING] = true;
        reach(&g, 0);
    }
}
END_TEST

START_TEST(a_wave_stops_no_old_pod_whose_config_has_changed)
{
    for (int seed = 0; seed < SEEDS; seed++) {
        struct play g = draw(seed);

        g.p.is_urgent = g.p.keeps_stable = true;
        g.surge = most(g.surge, 1);
        g.p.weight = between(&g, 1, 99);
        DEMAND(&g, run(&g, MOVES_MAX));
        DEMAND(&g, g.p.ready.pods[SET_CANARY] == least(g.surge, g.total));
    }
}
END_TEST

START_TEST(a_wave_starts_beside_two_other_versions)
{
    for (int seed = 0; seed < SEEDS; seed++) {
        struct play g = draw(seed);

        reach(&g, between(&g, 1, 99));
        if (between(&g, 0, 1))
            promote(&g);
        else
            hand_over(&g, SET_CANARY, SET_LEAVING);
        (void)run(&g, between(&g, 0, 5));
        g.p.is_urgent = true;
        g.p.weight = between(&g, 1, 99);
        DEMAND(&g, run(&g, MOVES_MAX));
        DEMAND(&g, g.p.ready.pods[SET_CANARY] >= in_place_canary_goal(&g.p));
    }
}
END_TEST

static const struct test tests[] = {
    TEST(a_good_release_starts_each_pod_once),
    TEST(a_rollback_at_any_moment_brings_all_old_pods_back),
    TEST(a_changed_config_stops_no_old_pod),
    TEST(a_third_version_gets_its_step_beside_two_others),
    TEST(a_stuck_promotion_leaves_room_for_its_repair),
    TEST(a_step_is_reached_although_old_pods_are_down),
    TEST(in_an_outage_the_new_version_grows_and_then_returns_to_its_step),
    TEST(a_second_fix_replaces_one_that_has_grown),
    TEST(without_room_a_release_keeps_to_max_unavailable),
    TEST(a_wave_starts_at_once_and_a_rollback_undoes_it),
    TEST(a_wave_stops_no_old_pod_whose_config_has_changed),
    TEST(a_wave_starts_beside_two_other_versions),
};

int main(void)
{
    return suite_run("in-place sizes", tests, COUNT(tests));
}
