/*
 * When did the present step get its users? It is not judged until half an interval later.
 *
 * Usually this process has taken the step. A new process has the time of the status, and its first
 * tick waits an interval from then. A step that only the routes show counts from when it is found.
 */
#include "adapters/base/json_build.h"
#include "adapters/base/release_record.h"
#include "adapters/base/time.h"
#include "adapters/operator/ask/perform.h"
#include "engine/least.h"
#include "engine/pace.h"
#include "engine/plant.h"

void step_time_begin(struct op_tick *t, int64_t at_ms)
{
    struct step_time *step = &t->job->ask->step;

    if (at_ms <= step->began_ms && step->is_known)
        return;
    step->began_ms = at_ms;
    step->is_known = step->is_unplanned = true;
}

/*
 * Do the routes show a step that the status lacks, as when a process dies between shifting traffic
 * and saving the status?
 */
static bool is_ahead_of_status(const struct op_tick *t, const struct answer *routes)
{
    const struct rollout *r = t->job->rollout;
    const struct status *s = &r->stored;
    const uint8_t share = routed_share(routes->canary, routes->mirrored);

    if (s->phase != PHASE_PROGRESSING && s->phase != PHASE_WAITING_PROMOTION)
        return false;
    /* The bake time is the only step that is stored before its traffic shifts. */
    if (s->stage == RELEASE_WATCH_DUE)
        return routes->canary == WEIGHT_TOTAL;
    if (share <= routed_share(s->canary_weight, r->release.memory.mirror_tried))
        return false;
    if (pace_has_weights(t->spec))
        return s->phase == PHASE_PROGRESSING;
    /* Without weights, users move at the first iteration, and in the blue/green switch. */
    return s->iterations == 0 || (t->spec->analysis.match_count == 0 && routes->canary > 0 &&
                                  s->iterations <= pace_iterations(t->spec));
}

static void hear_routes(struct op_tick *t, const struct answer *routes)
{
    struct step_time *step = &t->job->ask->step;
    const uint8_t share = routed_share(routes->canary, routes->mirrored);

    if (share > step->share && (step->knows_share || is_ahead_of_status(t, routes))) {
        t->ask->step_before = *step;
        step_time_begin(t, op_now_ms(t->op));
        step->is_found = t->ask->has_found_step = true;
    }
    step->share = share;
    step->knows_share = true;
}

static void hear_write(struct op_tick *t, const struct ask *ask)
{
    struct step_time *step = &t->job->ask->step;
    const uint8_t share = routed_share(ask->canary, ask->flag);

    if (t->ask->has_found_step && share < step->share)
        *step = t->ask->step_before; /* somebody else took that step, and it is taken back */
    t->ask->has_found_step = false;
    step->share = share;
}

static bool is_too_soon(const struct op_tick *t)
{
    const struct step_time *step = &t->job->ask->step;

    return t->kind == TICK_ANALYSIS && step->is_known && !PLANTED(JUDGE_AT_ONCE) &&
           pace_is_too_soon(t->spec->analysis.interval_ms, step->began_ms, op_now_ms(t->op));
}

/* The checks of a long step or a bake time are counted as iterations too, but are no steps. */
static bool begins_iteration(const struct op_tick *t, const struct ask *ask)
{
    const struct status *s = &t->job->rollout->stored;

    return ask->kind == ASK_SAVE && ask->save.op == SAVE_ITERATIONS &&
           s->phase == PHASE_PROGRESSING && !pace_has_weights(t->spec) &&
           ask->save.iterations > s->iterations && ask->save.iterations <= pace_iterations(t->spec);
}

void step_time_hear(struct op_tick *t, const struct ask *ask, struct answer *answer)
{
    const struct clock *clock = t->op->o.clock;

    if (rollout_begins_step(t->job->rollout, ask) || begins_iteration(t, ask))
        t->job->ask->step.newest_ms = clock->wall_ms(clock->self);
    if (!deviates(t->spec, SERIAL_TICKS))
        return;
    if (rollout_begins_step(t->job->rollout, ask))
        step_time_begin(t, op_now_ms(t->op));
    if (ask->kind == ASK_ROUTES_SET && answer->outcome == OUTCOME_OK)
        hear_write(t, ask);
    if (ask->kind == ASK_ROUTES_GET && spec_has_routes(t->spec) &&
        (answer->outcome == OUTCOME_OK || answer->outcome == OUTCOME_FAILED))
        hear_routes(t, answer);
    if (ask->kind == ASK_CANARY_READY)
        answer->too_soon |= is_too_soon(t);
}

/* ---- for the next process: without the note, one that lives too briefly would never judge ---- */

static int64_t wall_ahead_ms(const struct op_tick *t)
{
    const struct clock *clock = t->op->o.clock;

    return clock->wall_ms(clock->self) - op_now_ms(t->op);
}

int64_t step_time_newest_ms(struct op_tick *t)
{
    struct step_time *step = &t->job->ask->step;

    if (step->newest_ms == 0) /* keep it, because every save moves the time of the status */
        step->newest_ms = t->job->rollout->stored.transition_ms;
    return most(step->newest_ms, step->is_known ? step->began_ms + wall_ahead_ms(t) : 0);
}

int64_t step_time_first_ms(const struct op_tick *t)
{
    const struct status *s = &t->job->rollout->stored;
    cJSON *record = release_record_parse(json_get(t->canary, "status"));
    int64_t since_ms = 0;

    if (!kube_time_parse(json_text(record, "trafficSince"), &since_ms))
        since_ms = s->phase == PHASE_PROGRESSING ? s->condition_transition_ms : 0;
    json_free(record);
    return since_ms;
}

void step_time_store(struct op_tick *t)
{
    struct step_time *step = &t->job->ask->step;

    if (step->is_found && t->job->keep->end == END_NONE)
        found_step_keep(t, (struct found_step){step->began_ms + wall_ahead_ms(t), step->share});
    step->is_found = false;
}

void step_time_recall(struct op_tick *t)
{
    const struct found_step found = found_step_recall(t);
    const int64_t began_ms = found.at_ms - wall_ahead_ms(t);

    if (found.share == 0 || found.at_ms < t->status.transition_ms || began_ms > op_now_ms(t->op))
        return; /* the note is of an earlier step, or of another clock */
    step_time_begin(t, began_ms);
    t->job->ask->step.share = found.share;
}
