/*
 * Operator lives a second on one core: install, release, promotion or rollback, in virtual time,
 * with the real encoding; without faults, and with those that seeds draw. What is promised is the
 * number of instructions of one without faults (bench/count.h).
 */
#define _GNU_SOURCE
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "bench/count.h"
#include "testbed/story/rules.h"
#include "testbed/swarm/swarm.h"

enum { LIVES = 300, COUNTED = 20 };

/* The figure is of the operator. It leaves out the making of the story, and the timed rules. */
static int live_calmly(struct swarm *from, const struct swarm_plan *plan, struct story_result *r)
{
    struct arena *arena = arena_new(0);
    struct story story;
    int code;

    COUNT_TOGGLE;
    code = arena ? swarm_plan_story(arena, plan, &story) : -1;
    COUNT_TOGGLE;
    story.rules = RULES_ALL & ~RULES_TIMED;
    if (code == 0)
        code = story_play(from, &story, NULL, NULL, r);
    arena_free(arena);
    return code;
}

static double lives_per_s(struct swarm *from, bool calm, unsigned lives)
{
    double start = cpu_s();

    for (uint64_t seed = 1; seed <= lives; seed++) {
        struct swarm_plan plan;
        struct story_result r;

        swarm_plan_draw(&plan, seed);
        if (calm) {
            for (size_t i = 0; i < swarm_field_count; i++) {
                if (strcmp(swarm_fields[i].group, "canary") != 0)
                    *swarm_field_of(&plan, &swarm_fields[i]) = swarm_fields[i].calm;
            }
            plan.act_count = plan.end_count = 0;
            swarm_plan_add(&plan, 60000, seed % 3 ? ACT_RELEASE : ACT_BAD_RELEASE, 0);
        }
        if ((calm ? live_calmly(from, &plan, &r) : swarm_live(from, &plan, NULL, NULL, &r)) != 0) {
            fputs("bench_swarm: out of memory\n", stderr);
            exit(4);
        }
    }
    return lives / (cpu_s() - start);
}

int main(int argc, char **argv)
{
    struct swarm *from = swarm_new();
    double calm, faulty;

    if (!from)
        return 4;
    if (argc > 1) {
        COUNT_TOGGLE;
        lives_per_s(from, true, COUNTED);
        COUNT_TOGGLE;
        swarm_free(from);
        return count_done(COUNTED);
    }
    calm = lives_per_s(from, true, LIVES);
    faulty = lives_per_s(from, false, LIVES);
    figure("operator-lives", calm, "lives/s", NO_LIMIT);
    count_at_most("operator-life", argv[0], "once", 36e6);
    figure("swarm-lives", faulty, "lives/s", NO_LIMIT);
    swarm_free(from);
    return 0;
}
