/*
 * The guard. A tick may end before it looks at pods or asks the rollback hooks: nothing is
 * released, the Canary is paused, an object is refused, or the spec cannot be run. Every tick has
 * three duties, and the guard does those that are still open:
 *
 *   1.  Check that users are where they belong (engine/gates_pods.c).
 *   2.  Ask the rollback hooks, also called the rollback switch.
 *   3.  Store how long the version has gone unjudged or unread (engine/gates_under_way.c).
 */
#include "engine/plant.h"
#include "engine/walk.h"

void take_duties(struct walk *w)
{
    /* Before a release starts, nobody is on a new version, so `suspend` stops the guard too. */
    bool idle = has(w, F_STARTING) && (has(w, F_SUSPEND) || w->s->provider_is_kubernetes);

    if (has(w, F_COMMAND_ONLY) ||
        !(has(w, F_IN_PROGRESS | F_WAITING) || phase_is_at_rest(w->r->status.phase)))
        return;
    if (deviates(w->s, USERS_FOLLOW_PODS) && !idle)
        w->r->duties |= DUTY_USERS;
    if (deviates(w->s, WAY_BACK) && has(w, F_ROLLBACK_HOOKS) && !has(w, F_SUSPEND | F_MEND) &&
        (has(w, F_ANALYSING) || (has(w, F_WAITING) && has(w, F_ROLLBACK_WAITING))) &&
        !PLANTED(SWITCH_BEHIND_PODS))
        w->r->duties |= DUTY_SWITCH;
}

void update_duties(struct walk *w, const struct answer *a)
{
    struct rollout *r = w->r;
    bool failed = a->outcome != OUTCOME_OK;

    if (r->ask_kind == ASK_CANARY_READY || r->ask_kind == ASK_ROUTES_SET ||
        (r->ask_kind == ASK_SAVE && r->saving.op != SAVE_MEMORY))
        r->duties &= (uint8_t)~DUTY_USERS;
    if (r->gate == G_ROLLBACK_HOOKS || r->gate == G_START_ROLLBACK_HOOKS ||
        r->ask_kind == ASK_PROMOTE || r->stored.phase != r->status.phase)
        r->duties &= (uint8_t)~DUTY_SWITCH;
    if (r->ask_kind == ASK_SAVE)
        r->duties &= (uint8_t)~DUTY_MEMORY; /* every save stores the memory */
    if (r->ask_kind == ASK_SERVICES && failed && has(w, F_STARTING))
        r->duties = 0; /* Services and routes of this name may belong to somebody else */
    if (r->ask_kind == ASK_SAVE && failed) { /* the save may have landed, so do not write over it */
        r->duties = 0;
        r->facts &= ~(uint32_t)F_KEEP_COUNT;
    }
}

static bool take_up(struct rollout *r, enum duty duty)
{
    bool left = r->duties & duty;

    r->duties &= (uint8_t)~duty;
    return left;
}

flow_t next_duty(struct walk *w)
{
    struct rollout *r = w->r;

    if (take_up(r, DUTY_USERS))
        return G_GUARD_ROUTES;
    if (take_up(r, DUTY_SWITCH) && (r->command == COMMAND_NONE || r->command == COMMAND_PROMOTE) &&
        !remembers(w, MEMORY_ROLLING_BACK)) {
        r->status = r->stored; /* the tick may have started over with a new revision */
        r->cursor = 0;
        return G_GUARD_SWITCH;
    }
    return take_up(r, DUTY_MEMORY) || count_is_to_be_stored(w) ? G_UNJUDGED_SAVE : END;
}

/* ---- where are the users? ---- */

flow_t gate_guard_routes_enter(struct walk *w)
{
    w->r->facts |= F_GUARDING;
    return ASKED;
}

/*
 * If the routes cannot be read, assume the stored weight. A gateway that is slow to accept routes
 * must not keep users on a bad release.
 */
flow_t gate_guard_routes_answered(struct walk *w, const struct answer *a)
{
    struct rollout *r = w->r;

    if (a->outcome != OUTCOME_OK && a->outcome != OUTCOME_FAILED) {
        r->canary = r->status.canary_weight > 0 ? r->status.canary_weight : r->routed / 2;
        r->primary = WEIGHT_TOTAL - r->canary;
        return has(w, F_ANALYSING) && r->canary > 0 ? NEXT : END;
    }
    r->primary = a->primary;
    r->canary = a->canary;
    r->mirrored = a->mirrored;
    gauge_weights(w, a->primary, a->canary);
    return NEXT;
}

flow_t gate_guard_primary_answered(struct walk *w, const struct answer *a)
{
    look_at_primary(w, a);
    if (has(w, F_STARTING) && a->no_pods)
        /* the primary is scaled to zero on purpose, or by KEDA */
        w->r->primary_pods = PODS_UNKNOWN;
    if (has(w, F_STARTING) && w->r->canary == 0 && w->r->status.canary_weight == 0 &&
        w->r->primary_pods != PODS_NONE)
        return END; /* at rest, and all is well */
    return NEXT;
}

/* A revert is also a way back, so neither a pause nor a refused object delays it. */
static bool cancel_is_due(const struct walk *w)
{
    return deviates(w->s, WAY_BACK) && w->r->reverted && w->r->primary_ready &&
           !has(w, F_SUSPEND | F_MEND);
}

flow_t gate_guard_canary_answered(struct walk *w, const struct answer *a)
{
    flow_t flow = rollback_is_due(w) ? G_ROLLBACK : follow_pods(w, a);

    if (flow == END && cancel_is_due(w))
        return G_RESTART_REVERTED;
    if (flow != NEXT)
        return flow;
    if (stands_still(w) || a->outcome == OUTCOME_OK || !has(w, F_ANALYSING))
        return END;
    flow = canary_lacks_pods(w, a);
    return flow == NEXT ? END : flow;
}

/* ---- the way back ---- */

bool rollback_is_due(const struct walk *w)
{
    if (!has(w, F_ANALYSING) || has(w, F_SUSPEND | F_MEND))
        return false;
    if (remembers(w, MEMORY_ROLLING_BACK))
        return true; /* an earlier tick began it, and may have removed the pods */
    return deviates(w->s, WAY_BACK) && !has(w, F_SKIP) && !w->r->reverted && !stands_still(w) &&
           w->r->command == COMMAND_NONE && w->r->status.failed_checks >= w->s->analysis.threshold;
}

bool rollout_is_urgent(const struct rollout *r)
{
    return r->ask_kind != ASK_NONE &&
           ((r->memory & MEMORY_ROLLING_BACK) || r->gate == G_NO_PODS_ROUTES ||
            r->gate == G_CARRY_ROUTES || r->gate == G_CORRECT_ROUTES ||
            r->gate == G_PROMOTION_FAILED_ROUTES);
}

flow_t gate_guard_switch_enter(struct walk *w)
{
    flow_t flow = next_hook(w, HOOK_ROLLBACK, (enum phase)w->r->status.phase);

    return flow == NEXT ? END : flow;
}
