/*
 * Production's size: the number of pods that the primary is meant to have. The primary itself says
 * it while it exists. The state keeps it for the moment when the primary is gone.
 */
#include "adapters/base/json_build.h"
#include "adapters/operator/keep/state.h"

#define SIZE_KEY "replicas"
#define SIZED_KEY "sizesTarget"

static int32_t count_in(const cJSON *state, const char *key)
{
    const int64_t count = json_int(state, key, 0);

    return count > 0 && count <= INT32_MAX ? (int32_t)count : 0;
}

/* Does a release give the target fewer pods than production has? */
static bool releases_size_target(const struct spec *spec)
{
    return !spec->in_place && (spec->weight_by_pods || spec->has_autoscaler);
}

int32_t production_size_in(const cJSON *state)
{
    const int32_t pods = count_in(state, SIZE_KEY);

    return pods > 0 ? pods : count_in(state, "pods");
}

void production_size_recall(struct op_tick *t, const cJSON *state)
{
    struct production_size *size = &t->job->keep->size;

    if (production_size_in(state) == 0)
        return; /* a deleted Canary may have handed its size on */
    size->pods = production_size_in(state);
    /* A state from before 0.15 does not say whether a release was under way. */
    size->sizes_target = json_get(state, SIZE_KEY) ? json_bool(state, SIZED_KEY, false)
                                                   : releases_size_target(t->spec);
}

void production_size_note(struct op_tick *t)
{
    const struct status *status = &t->job->rollout->stored;
    struct production_size *size = &t->job->keep->size;
    struct object_reader world;
    struct workload_request q = request_of(t, &world);
    int64_t pods;

    if (t->spec->in_place)
        return;
    world.get = cluster_peek;
    if (workload_primary_size(&q, &pods)) {
        size->is_idle = pods == 0 && (size->is_idle || phase_is_at_rest(status->phase));
        if (pods > 0 && pods <= INT32_MAX)
            size->pods = (int32_t)pods;
    }
    if (status->phase > PHASE_INITIALIZING) /* an installation goes by what the backup says */
        size->sizes_target =
            releases_size_target(t->spec) &&
            ((is_under_way(status) && status->phase != PHASE_WAITING) || status->canary_weight > 0);
}

void production_size_follow_save(struct op_tick *t, const struct save *save)
{
    if (save->op == SAVE_SYNC && save->phase == PHASE_PROGRESSING)
        t->job->keep->size.sizes_target = releases_size_target(t->spec);
    else if (ends_rollout(save) && save->weight == 0)
        t->job->keep->size.sizes_target = false;
}

bool production_size_is_in(const struct op_tick *t, const cJSON *state)
{
    const struct production_size *size = &t->job->keep->size;

    return size->pods == 0 || t->spec->in_place ||
           (count_in(state, SIZE_KEY) == size->pods &&
            json_bool(state, SIZED_KEY, false) == size->sizes_target);
}

void production_size_put(const struct op_tick *t, cJSON *state)
{
    const struct production_size *size = &t->job->keep->size;

    if (production_size_is_in(t, state))
        return;
    build_set(state, SIZE_KEY, build_int(size->pods));
    json_remove(state, SIZED_KEY);
    if (size->sizes_target)
        build_set(state, SIZED_KEY, build_bool(true));
}
