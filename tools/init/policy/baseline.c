#include "tools/init/policy/baseline.h"

#include <string.h>

#include "adapters/base/json_build.h"
#include "tools/init/policy/analysis.h"

const struct app *baseline_choose(const struct app *app)
{
    struct app *copy = or_abort(arena_alloc(app->all->arena, sizeof *copy));
    struct judging *j = &copy->judging;

    *copy = *app;
    memcpy(j->means.slots_ms, j->means.single_slots_ms, sizeof j->means.slots_ms);
    for (size_t i = 0; i < j->tail.count; i++)
        j->tail.bounds[i].peaks = 0;
    analysis_choose(copy);
    return copy;
}
