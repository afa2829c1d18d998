/* engine/tick/state.h — what a tick knows, and how it prepares an ask or a save. */
#ifndef COALMINE_ENGINE_TICK_STATE_H
#define COALMINE_ENGINE_TICK_STATE_H

#include <string.h>

#include "engine/facts.h"
#include "engine/plant.h"
#include "engine/tick/procedure.h"

/* Is any of these facts (engine/facts.h) true? */
static inline bool has(const struct tick *t, uint32_t facts)
{
    return (t->r->facts & facts) != 0;
}

/* ---- the memory: what the default profile stores beyond Flagger's status ---- */

static inline struct release_memory *memory(const struct tick *t)
{
    return &t->r->release.memory;
}

/* The release no longer waits for its window, its turn or its group. */
static inline void forget_waits(struct tick *t)
{
    struct release_memory *m = memory(t);

    m->waits_window = m->waits_turn = m->ready_with_group = m->taken_back = false;
}

/* ---- conditions that many procedures ask for ---- */

static inline bool has_routes(const struct tick *t)
{
    return spec_has_routes(t->s);
}

/* Like pace_has_weights(), but uses rollout.iterations, which a tick may override. */
static inline bool has_weights(const struct tick *t)
{
    return t->r->iterations <= 0 && has_routes(t);
}

/* With skipAnalysis, Flagger does not wait for the primary's pods. */
static inline bool skips_blindly(const struct tick *t)
{
    return t->s->skip_analysis && !deviates(t->s, SKIP_WAITS);
}

static inline bool person_promotes(const struct tick *t)
{
    return t->r->command == COMMAND_PROMOTE;
}

/*
 * Is the Canary or its Deployment paused? A promote command overrides the Canary's pause. The flag
 * is cleared only by the promotion's save, because the command may still be refused.
 */
static inline bool is_paused(const struct tick *t)
{
    if (has(t, F_TARGET_PAUSED))
        return true;
    return memory(t)->paused && !(person_promotes(t) && deviates(t->s, KEEP_WORD));
}

/* Has a person stopped the release, by a pause or by spec.suspend? */
static inline bool is_halted(const struct tick *t)
{
    return has(t, F_SUSPEND) || is_paused(t);
}

/* Is this tick barred from advancing the release? It still keeps traffic on ready pods. */
static inline bool stands_still(const struct tick *t)
{
    return has(t, F_MEND) || is_halted(t);
}

static inline bool threshold_is_reached(const struct tick *t)
{
    const int32_t failed_checks = t->r->status.failed_checks;

    if (PLANTED(ROLL_BACK_EARLY) && failed_checks > 0)
        return failed_checks + 1 >= t->s->analysis.threshold;
    return failed_checks - PLANTED(ROLL_BACK_LATE) >= t->s->analysis.threshold;
}

/* Two deviations need to remember a failed promotion. Flagger does not. */
static inline bool remembers_lost_primary(const struct tick *t)
{
    return deviates(t->s, SAFE_ROLLBACK) || deviates(t->s, REVERT_AFTER_FAILED_PROMOTION);
}

/*
 * May all traffic go to the primary? The default profile requires that the primary was seen ready
 * in this tick, unless the canary has no traffic anyway.
 */
static inline bool primary_may_serve(const struct tick *t)
{
    return t->r->primary_ready || t->r->canary == 0 || !deviates(t->s, SAFE_ROLLBACK);
}

/* Does the primary keep ready pods while it is updated? Strategy Recreate stops them all. */
static inline bool primary_serves_in_update(const struct tick *t)
{
    return t->r->primary_pods == PODS_SOME && !t->r->recreates && !memory(t)->stands_in;
}

/* Record what the release waits for. The last call before the tick ends wins. */
static inline void note_wait(struct tick *t, enum release_wait wait)
{
    if (!has(t, F_ENDED))
        t->r->waits = (uint8_t)wait;
}

/* Like note_wait(), and also record the wait as the reason why this tick made no check. */
static inline void note_blocker(struct tick *t, enum release_wait wait)
{
    /* A rollback for lack of requests keeps its reason, even if it needs several ticks. */
    bool settled = t->r->blocker == FOR_REQUESTS && memory(t)->rolling_back;

    note_wait(t, wait);
    if (has(t, F_COUNTED) && !settled)
        t->r->blocker = (uint8_t)wait;
}

/* The next save of the status stores this stage. */
static inline void enter_stage(struct tick *t, enum release_stage stage)
{
    if (deviates(t->s, RELEASE_RECORD))
        t->r->stage = (uint8_t)stage;
}

/* ---- asks ---- */

/* Set the arguments of the next ask. Saves and routes take theirs from the rollout. */
static inline struct ask *prepare(struct tick *t, enum ask_kind kind)
{
    t->out->ask.kind = (uint8_t)kind;
    return &t->out->ask;
}

/* Move the cursor to the next hook of this type, and prepare its call. False if none is left. */
static inline bool prepare_hook(struct tick *t, enum hook_type type, enum phase payload)
{
    const struct analysis_spec *an = &t->s->analysis;
    struct ask *q;

    while (t->r->cursor < an->hook_count && an->hooks[t->r->cursor].type != type)
        t->r->cursor++;
    if (t->r->cursor >= an->hook_count)
        return false;
    if (!has(t, F_ENDED))
        note_blocker(t, FOR_NOTHING);
    q = prepare(t, ASK_HOOK);
    q->index = (uint16_t)t->r->cursor;
    q->phase = (uint8_t)payload;
    return true;
}

/* Loop over the webhooks of a type. `payload` is the phase to send in their payload. */
#define EACH_HOOK(type, payload)                                                                   \
    for (t->r->cursor = 0; prepare_hook(t, type, (enum phase)(payload)); t->r->cursor++)

/* ---- saves: each prepares the next ASK_SAVE ---- */

static inline struct save *prepare_save(struct tick *t, enum save_op op)
{
    struct save *save = &t->r->saving;

    memset(save, 0, sizeof *save);
    save->op = (uint8_t)op;
    save->memory = *memory(t);
    save->stage = t->r->stage;
    return save;
}

static inline struct save *prepare_sync(struct tick *t, enum phase phase, int32_t weight,
                                        int32_t failed_checks, int32_t iterations)
{
    struct save *save = prepare_save(t, SAVE_SYNC);

    save->phase = (uint8_t)phase;
    save->weight = weight;
    save->failed_checks = failed_checks;
    save->iterations = iterations;
    return save;
}

static inline struct save *prepare_phase(struct tick *t, enum phase phase)
{
    struct save *save = prepare_save(t, SAVE_PHASE);

    save->phase = (uint8_t)phase;
    if (phase == PHASE_WAITING_PROMOTION)
        save->iterations = t->r->iterations - 1;
    save->begins = phase == PHASE_WAITING && phase_is_at_rest(t->r->stored.phase);
    return save;
}

static inline struct save *prepare_weight(struct tick *t, int32_t weight)
{
    struct save *save = prepare_save(t, SAVE_WEIGHT);

    save->weight = weight;
    return save;
}

static inline void prepare_iterations(struct tick *t, int32_t iterations)
{
    prepare_save(t, SAVE_ITERATIONS)->iterations = iterations;
}

#endif
