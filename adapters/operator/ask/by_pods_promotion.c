/*
 * Weight by pods: tells the engine what disturbs a promotion. The primary is still shrunk, so the
 * canary's pods keep their users after an edit for as long as they run what was judged.
 */
#include "adapters/operator/ask/by_pods.h"

/*
 * Classify how the target's configs have changed since they were analysed. A config that cannot be
 * read counts as unchanged, so that replicas keep moving from the canary to the primary.
 */
static enum promotion_edit edit_of_configs(struct op_tick *t)
{
    const cJSON *judged = json_at(newest(t), "status", "trackedConfigs", NULL);
    const bool had_failed = t->reads.failed.len > 0;
    enum promotion_edit edit = EDIT_NONE;
    struct strbuf unused = STRBUF_INIT;
    cJSON *configs = NULL;
    struct requests r;

    requests_init(t, &r);
    if (t->spec->tracks_configs && workload_configs(&r.workload, &configs, &unused) == 0 &&
        configs_revision(configs) != t->job->rollout->stored.configs) {
        cJSON *primary = side_get(t, false);
        const bool reaches_pods = !primary || workload_mounts_changed(primary, judged, configs);

        edit = reaches_pods ? EDIT_FILES : EDIT_ENVIRONMENT;
        json_free(primary);
    }
    if (!had_failed)
        strbuf_clear(&t->reads.failed);
    json_free(configs);
    strbuf_release(&unused);
    return edit;
}

bool by_pods_is_pushed(struct op_tick *t)
{
    struct answer target = {0};

    perform_target(t, NULL, &target);
    return target.outcome == OUTCOME_OK && target.target != t->job->rollout->stored.applied;
}

enum promotion_edit by_pods_promotion_edit(struct op_tick *t)
{
    const enum phase phase = (enum phase)t->job->rollout->stored.phase;
    enum promotion_edit edit;

    if (phase != PHASE_PROMOTING && phase != PHASE_FINALISING)
        return EDIT_NONE;
    edit = edit_of_configs(t);
    return edit != EDIT_FILES && by_pods_is_pushed(t) ? EDIT_TEMPLATE : edit;
}

/*
 * Can the canary keep its traffic although its template or configs were edited during the
 * promotion? The Service does not select pods of an edited template, so they get no requests.
 * Without a Service, such pods would take work anyway.
 */
static bool edit_spares_users(struct op_tick *t)
{
    const enum promotion_edit edit = by_pods_promotion_edit(t);
    struct split split;

    if (edit != EDIT_ENVIRONMENT && (edit != EDIT_TEMPLATE || t->spec->is_worker))
        return false;
    return by_pods_split(t, &split) && split.mode != SPLIT_AUTOSCALED && split.weight > 0 &&
           split.weight < WEIGHT_TOTAL;
}

static void answer_target(struct op_tick *t, const struct ask *ask, struct answer *answer)
{
    perform_target(t, ask, answer);
    answer->spares_users = answer->outcome == OUTCOME_OK && edit_spares_users(t);
}

static void answer_configs(struct op_tick *t, const struct ask *ask, struct answer *answer)
{
    perform_configs(t, ask, answer);
    answer->spares_users = answer->outcome == OUTCOME_OK && edit_spares_users(t);
}

static void answer_canary_ready(struct op_tick *t, const struct ask *ask, struct answer *answer)
{
    const struct status *stored = &t->job->rollout->stored;
    struct split split;
    cJSON *primary;

    perform_ready(t, ask, answer);
    if (stored->phase != PHASE_PROMOTING || stored->canary_weight < WEIGHT_TOTAL ||
        !t->job->rollout->release.memory.stands_in || !by_pods_split(t, &split) ||
        split.mode == SPLIT_AUTOSCALED)
        return;
    primary = side_get(t, false);
    answer->blocks_primary =
        split_primary_lacks_room(primary) && by_pods_promotion_edit(t) == EDIT_NONE;
    json_free(primary);
}

perform_one *const by_pods_asks[ASK_KIND_COUNT] = {
    [ASK_TARGET] = answer_target,
    [ASK_CONFIGS] = answer_configs,
    [ASK_CANARY_READY] = answer_canary_ready,
};
