#include "tools/suite/one_canary.h"

#include "adapters/base/json_build.h"
#include "tools/suite/test_suite.h"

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
    strbuf_release(&c.report);
    strbuf_release(&c.notes);
    strbuf_release(&c.summary);
    record_release(&player.record);
    sim_free(player.sim);
    return failure;
}
