/* How each save changes the status. See docs/design/semantics.md §1.2 and §1.4. */
#include "engine/engine.h"
#include "engine/pace.h"
#include "engine/plant.h"

enum condition_status condition_of(enum phase phase)
{
    switch (phase) {
    case PHASE_INITIALIZED:
    case PHASE_SUCCEEDED:
        return CONDITION_TRUE;
    case PHASE_FAILED:
        return CONDITION_FALSE;
    case PHASE_NONE:
    case PHASE_INITIALIZING:
    case PHASE_WAITING:
    case PHASE_PROGRESSING:
    case PHASE_WAITING_PROMOTION:
    case PHASE_PROMOTING:
    case PHASE_FINALISING:
    case PHASE_TERMINATING:
    case PHASE_TERMINATED:
    case PHASE_COUNT:
        break;
    }
    return CONDITION_UNKNOWN;
}

static void set_condition(struct status *status, enum phase phase, ms_t now_ms)
{
    enum condition_status condition = condition_of(phase);

    if (status->condition == condition && status->condition_reason == phase)
        return;
    if (status->condition != condition)
        status->condition_transition_ms = now_ms;
    status->condition = (uint8_t)condition;
    status->condition_reason = (uint8_t)phase;
    status->condition_update_ms = now_ms;
}

/* Phases that keep the counters; all others start them again. */
static bool keeps_counters(enum phase phase)
{
    return phase == PHASE_PROGRESSING || phase == PHASE_WAITING || phase == PHASE_PROMOTING;
}

static void apply_phase(struct status *status, const struct save *save, const struct spec *spec,
                        ms_t now_ms)
{
    enum phase phase = (enum phase)save->phase;

    status->phase = save->phase;
    if (!keeps_counters(phase)) {
        if (phase != PHASE_WAITING_PROMOTION || !deviates(spec, WAITING_WEIGHT))
            status->canary_weight = 0;
        status->iterations = phase == PHASE_WAITING_PROMOTION ? save->iterations : 0;
    }
    if (save->weight != 0 && deviates(spec, WAITING_WEIGHT))
        status->canary_weight = save->weight;
    if (phase == PHASE_INITIALIZED || phase == PHASE_SUCCEEDED)
        status->promoted = status->applied;
    set_condition(status, phase, now_ms);
}

/*
 * Set the count of checks together with a new weight. Long steps and skipped steps count per
 * weight.
 */
static void apply_count(struct status *status, const struct save *save)
{
    if (save->op == SAVE_WEIGHT || (save->op == SAVE_FAILED_CHECKS && save->weight > 0))
        status->iterations = save->iterations;
    else if (save->op == SAVE_SYNC && save->weight == 0)
        status->iterations = 0;
}

static bool is_watch(unsigned stage)
{
    return stage == RELEASE_WATCH_DUE || stage == RELEASE_WATCH;
}

/* Stages of a release that has failed, but not for good. */
static bool may_go_on(unsigned stage)
{
    return stage == RELEASE_LACKS_REQUESTS || stage == RELEASE_PROMOTION_LATE;
}

static void apply_stage(struct status *status, const struct save *save, int32_t weight_before)
{
    bool analysing = status->phase == PHASE_PROGRESSING || status->phase == PHASE_WAITING_PROMOTION;

    if ((status->stage == RELEASE_MANUAL || status->stage == RELEASE_APPROVED) &&
        (status->canary_weight != weight_before || save->op == SAVE_SYNC))
        status->stage = RELEASE_STEPS; /* an approval is for one step of one attempt */
    if (save->stage != RELEASE_UNKNOWN)
        status->stage = save->stage;
    if (is_watch(status->stage) && status->canary_weight != WEIGHT_TOTAL)
        status->stage = RELEASE_STEPS; /* a share that is lost is earned again by steps */
    if (!analysing && !(status->phase == PHASE_FAILED && may_go_on(status->stage)))
        status->stage = RELEASE_UNKNOWN;
}

bool status_shows_last_step(const struct status *status, const struct spec *spec,
                            int32_t iterations)
{
    if (pace_has_weights(spec))
        return status->canary_weight >= spec_max_weight(spec);
    return status->iterations > 0 && status->iterations >= iterations;
}

/* Only a step decides, so that an edit of the steps neither makes a promotion due nor undoes that.
 */
static void apply_steps(struct status *status, const struct spec *spec, bool has_moved)
{
    if (status->phase != PHASE_PROGRESSING && status->phase != PHASE_WAITING_PROMOTION)
        status->steps = STEPS_UNKNOWN;
    else if (has_moved || status->steps == STEPS_UNKNOWN)
        status->steps =
            status_shows_last_step(status, spec, pace_iterations(spec)) ? STEPS_TAKEN : STEPS_LEFT;
}

void status_apply(struct status *status, const struct save *save, const struct spec *spec,
                  revision_t target, revision_t configs, ms_t now_ms)
{
    const int32_t weight_before = status->canary_weight, iterations_before = status->iterations;

    switch ((enum save_op)save->op) {
    case SAVE_SYNC:
        status->phase = save->phase;
        status->canary_weight = save->weight;
        status->failed_checks = save->failed_checks;
        status->iterations = save->iterations;
        if (save->revision == REVISION_TARGET || save_turns_back(save))
            status->applied = target;
        else if (save->revision != REVISION_APPLIED)
            status->applied = status->promoted;
        if (spec->tracks_configs &&
            (save->revision == REVISION_TARGET || save->revision == REVISION_REVERTED))
            status->configs = configs;
        if (save->phase == PHASE_INITIALIZED)
            status->promoted = target;
        set_condition(status, (enum phase)save->phase, now_ms);
        break;
    case SAVE_PHASE:
        apply_phase(status, save, spec, now_ms);
        break;
    case SAVE_FAILED_CHECKS:
        status->failed_checks = save->failed_checks;
        if (save->weight > 0)
            status->canary_weight = save->weight;
        break;
    case SAVE_WEIGHT:
        if (PLANTED(STEP_FORGETS_FAILURES) && save->weight > status->canary_weight)
            status->failed_checks = 0;
        status->canary_weight = save->weight;
        break;
    case SAVE_ITERATIONS:
        status->iterations = save->iterations;
        break;
    case SAVE_MEMORY:
        break;
    }
    if (pace_counts_per_weight(spec) ||
        (pace_has_weights(spec) && deviates(spec, USERS_FOLLOW_PODS) &&
         (status->iterations > 0 || save->iterations > 0)))
        apply_count(status, save);
    if (deviates(spec, RELEASE_RECORD) && save->op != SAVE_MEMORY) {
        apply_stage(status, save, weight_before);
        apply_steps(status, spec,
                    save->op == SAVE_SYNC || status->canary_weight != weight_before ||
                        status->iterations != iterations_before);
    }
    status->transition_ms = now_ms;
}

static bool has_traffic(const struct status *s, bool is_mirrored)
{
    return s->phase >= PHASE_WAITING && s->phase <= PHASE_FINALISING &&
           (s->canary_weight > 0 || s->iterations > 0 || is_mirrored);
}

void traffic_follow(struct traffic_times *times, const struct status *before,
                    const struct status *now, const struct release_memory *memory)
{
    bool was_analysed =
        before->phase == PHASE_PROGRESSING || before->phase == PHASE_WAITING_PROMOTION;
    bool had_traffic = (was_analysed && (has_traffic(before, false) || times->since_ms > 0)) ||
                       before->phase == PHASE_PROMOTING;
    /* The same version need not wait for its own good requests to leave the window. */
    bool starts_over = now->phase == PHASE_PROGRESSING && before->failed_checks == 0 &&
                       now->applied == before->applied && now->configs == before->configs;

    if (!has_traffic(now, memory->mirror_tried)) {
        times->since_ms = 0;
        if (had_traffic && !starts_over)
            times->errors_until_ms = now->transition_ms;
        return;
    }
    times->errors_until_ms = 0;
    /* Of a release that is first seen in its middle, the time stays unknown. */
    if (times->since_ms == 0 && before->canary_weight == 0 && before->iterations == 0)
        times->since_ms = now->transition_ms;
}

void rollout_saved(struct rollout *r, const struct spec *spec, const struct answer *a)
{
    if (r->saving.op == SAVE_FAILED_CHECKS && deviates(spec, WAY_BACK))
        r->failed_unsaved = a->outcome == OUTCOME_OK ? 0 : r->saving.failed_checks;
    if (a->stale_pods) /* a save that seems to have failed may have landed */
        r->release.memory.stale_pods = r->saving.memory.stale_pods = true;
    if (a->outcome != OUTCOME_OK)
        return;
    status_apply(&r->stored, &r->saving, spec, a->target, a->configs, r->now_ms);
    r->release.memory = r->saving.memory;
    r->unjudged_kept = r->release.unjudged;
}

uint8_t weight_clamp(int32_t weight)
{
    return (uint8_t)(weight < 0 ? 0 : weight > WEIGHT_TOTAL ? WEIGHT_TOTAL : weight);
}

uint8_t routed_share(int32_t canary, bool mirrored)
{
    int32_t weight = weight_clamp(canary);

    return (uint8_t)(weight > 0 ? 2 * weight : mirrored);
}

void rollout_routed(struct rollout *r, const struct spec *spec)
{
    if (deviates(spec, TELL_FIRST))
        r->routed = routed_share(r->next_canary, r->next_mirrored);
}
