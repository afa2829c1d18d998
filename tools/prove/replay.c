/* Replay a counterexample, to see whether it shows its claim. */
#include <string.h>

#include "adapters/base/json_build.h"
#include "engine/least.h"
#include "sim/run.h"
#include "tools/prove/policy.h"
#include "tools/scenario/scenario.h"

static void note_share(void *self, const struct row *row)
{
    int64_t *largest = self;

    if (row->kind == ROW_ROUTES)
        *largest = most(*largest, spec_knows_pods(row->spec) ? pod_split_percent(row_pod_split(row))
                                                             : row->u.routes.canary);
}

bool story_reaches(const char *scenario, int32_t percent)
{
    struct arena *arena = or_abort(arena_new(0));
    struct sim *sim = or_abort(sim_new());
    struct scenario *loaded = NULL;
    int64_t largest = 0;
    const struct sink sink = {.self = &largest, .put = note_share};
    struct diags diags;

    diags_init(&diags, arena);
    if (scenario_load(arena, &diags, "counterexample", scenario, strlen(scenario),
                      &(struct scenario_options){0}, &loaded) == 0) {
        (void)sim_run(sim, &loaded->runs->plan, &loaded->runs->options, &sink, NULL, NULL);
        scenario_free(loaded);
    }
    diags_release(&diags);
    sim_free(sim);
    arena_free(arena);
    return largest >= percent;
}
