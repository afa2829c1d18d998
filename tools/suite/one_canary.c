#include "tools/suite/one_canary.h"

#include <stdlib.h>

#include "adapters/base/json_build.h"

static void release(struct player *player)
{
    scenario_checker_release(&player->checker);
    record_release(&player->record);
    sim_free(player->sim);
}

struct test_case suite_test_one_canary(struct suite *suite, const struct document *canary)
{
    struct player player = {.suite = suite, .sim = or_abort(sim_new())};
    struct test_case c = {.canary = canary, .is_manifest = true};

    record_init(&player.record);
    suite_test_canary(&player, &c);
    release(&player);
    return c;
}

enum scenario_grade suite_scenario_grade(const struct args *args,
                                         const struct scenario_options *options, const char *path)
{
    struct suite suite = {.args = args, .options = *options};
    struct player player = {.suite = &suite, .sim = or_abort(sim_new())};
    struct test_case c = {.path = or_abort(strdup(path))};
    enum scenario_grade grade = SCENARIO_FAILS;

    record_init(&player.record);
    suite_test_scenario(&player, &c);
    if (case_is_green(&c) || c.outcome == CASE_NOT_TESTED)
        grade = c.idle ? SCENARIO_PASSES : SCENARIO_PASSES_STRICTLY;
    suite_release_case(&c);
    release(&player);
    return grade;
}
