/* Keep people's decisions in force, and make sure that editing a Canary promotes nothing. */
#include "engine/pace.h"
#include "engine/plant.h"
#include "engine/walk.h"

/* ---- people's decisions ---- */

void rollout_refuse(struct rollout *r, struct step *out)
{
    struct walk w = {.r = r, .out = out};

    out->note_count = 0;
    ask(&w, ASK_NONE);
    refuse_command(&w, REFUSED_CHANGED);
}

void take_confirmation(struct walk *w)
{
    w->r->confirmed = false;
    if (!deviates(w->s, KEEP_WORD) || has(w, F_COMMAND_ONLY | F_MEND))
        return;
    w->r->confirmed = remembers(w, MEMORY_PROMOTION_CONFIRMED);
    w->r->memory &= ~(uint32_t)MEMORY_PROMOTION_CONFIRMED;
}

/*
 * If the aborted release changed only configs, the primary runs the target, and the next edit is a
 * release.
 */
bool target_is_aborted(const struct walk *w)
{
    const struct rollout *r = w->r;

    return deviates(w->s, KEEP_WORD) && remembers(w, MEMORY_ABORTED) &&
           r->target == r->status.applied &&
           (r->target != r->status.promoted || remembers(w, MEMORY_PRIMARY_AHEAD));
}

/* Do not record the configs, so that they still count as new when the target is reverted. */
flow_t gate_configs_wait_enter(struct walk *w)
{
    if (remembers(w, MEMORY_CONFIGS_WAIT) || has(w, F_COMMAND | F_WAITING))
        return G_UNCHANGED;
    event(w, EVENT_CONFIGS_WAIT);
    start_save(w, SAVE_MEMORY)->memory |= MEMORY_CONFIGS_WAIT;
    return ASKED;
}

/* ---- edits release nothing ---- */

/* Can the steps lead to this weight? The last step may overshoot maxWeight. */
static bool is_reachable(const struct spec *s, int32_t weight)
{
    int32_t most = spec_max_weight(s);

    for (int32_t from = 0; from < most && weight > most; from++) {
        if (spec_next_step(s, from) >= weight - from)
            return true;
    }
    return weight <= most;
}

bool weight_was_lowered(const struct walk *w)
{
    const struct rollout *r = w->r;
    bool by_steps = r->iterations <= 0 && !w->s->provider_is_kubernetes && !has(w, F_SKIP) &&
                    !pace_is_watching(w->s, &r->status);
    bool stands_in = !r->primary_ready || remembers(w, MEMORY_CARRIES | MEMORY_PRIMARY_LOST);

    return deviates(w->s, EDITS_RELEASE_NOTHING) && !PLANTED(PROMOTE_LOWERED) && by_steps &&
           has(w, F_ANALYSING) && !has(w, F_COMMAND | F_GUARDING) && !stands_in && r->canary > 0 &&
           !is_reachable(w->s, r->canary) && !is_reachable(w->s, r->status.canary_weight);
}

flow_t gate_lowered_routes_enter(struct walk *w)
{
    event(w, EVENT_LOWERED)->a = w->r->canary;
    return ask_routes(w, WEIGHT_TOTAL, 0, false);
}

/* The version is the same, so its failed checks still count. */
flow_t gate_lowered_save_enter(struct walk *w)
{
    set_clock_back(w);
    save_sync(w, PHASE_PROGRESSING, 0, w->r->status.failed_checks, 0);
    w->r->saving.record = RECORD_APPLIED;
    return ASKED;
}
