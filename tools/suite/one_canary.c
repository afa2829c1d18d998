#include "tools/suite/one_canary.h"

#include <stdlib.h>

#include "adapters/base/json_build.h"
#include "tools/suite/test_suite.h"

static void release(struct player *player, struct test_case *c)
{
    suite_release_case(c);
    scenario_checker_release(&player->checker);
    record_release(&player->record);
    sim_free(player->sim);
}

const char *suite_canary_failure(struct arena *arena, const struct scenario_options *options,
                                 const struct manifests *files, const struct document *canary,
                                 const struct healthy_service *stated)
{
    struct suite suite = {.options = *options, .files = *files, .service = *stated};
    struct player player = {.suite = &suite, .sim = or_abort(sim_new())};
    struct test_case c = {.canary = canary, .is_manifest = true};
    const char *failure = NULL;

    record_init(&player.record);
    suite_test_canary(&player, &c);
    if (c.outcome != CASE_PASSED)
        failure = or_abort(arena_strdup(arena, strbuf_str(&c.summary)));
    release(&player, &c);
    return failure;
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
    if (c.outcome == CASE_PASSED)
        grade = c.idle ? SCENARIO_PASSES : SCENARIO_PASSES_STRICTLY;
    release(&player, &c);
    return grade;
}
