/*
 * Asks confirm-rollout about a version that replaces another one during an analysis.
 *
 * A refused version waits in phase Waiting, and the status names it. It stays in phase Progressing
 * only if its pods must serve for a broken primary, or if the tick may call no webhook. It then
 * takes no step and is not promoted. In both phases, memory.unapproved says that it lacks its yes.
 */
#include "engine/plant.h"
#include "engine/tick/tick.h"

/* Are the configs those of the last promoted version? If tracked, t->a answers ASK_CONFIGS. */
static bool has_promoted_configs(const struct tick *t)
{
    const struct answer *a = t->a;
    const uint32_t last_good = version_last_good(t->r);

    if (!t->s->tracks_configs)
        return true;
    if (failed(t))
        return false;
    if (a->configs == 0 || (a->drift == DRIFT_SAME_VERSION && !primary_may_differ(memory(t))))
        return true;
    return last_good < VERSIONS_MAX && version_place(t->r, t->r->target, a->configs) == last_good;
}

flow_t excuse_return(struct tick *t)
{
    RESUMABLE(t) {
        if (t->r->target != t->r->status.promoted)
            return NEXT;
        if (t->s->tracks_configs)
            ASK(ASK_CONFIGS);
        if (has_promoted_configs(t))
            t->r->facts |= F_APPROVED;
    }
    return NEXT;
}

static bool may_call_gates(const struct tick *t)
{
    return !has(t, F_SUSPEND | F_MEND | F_PUSH_PROMOTED);
}

flow_t ask_own_approval(struct tick *t)
{
    RESUMABLE(t) {
        if (!has(t, F_ANALYSING) || !deviates(t->s, OWN_APPROVAL) || PLANTED(INHERIT_APPROVAL) ||
            !spec_has_hooks(t->s, HOOK_CONFIRM_ROLLOUT))
            t->r->facts |= F_APPROVED; /* in a promotion, turn_back.c has asked the gates */
        else
            CALL(excuse_return(t));
        if (has(t, F_APPROVED) || !may_call_gates(t))
            return NEXT;
        EACH_HOOK(HOOK_CONFIRM_ROLLOUT, PHASE_WAITING) {
            ASK(ASK_HOOK);
            if (failed(t)) {
                note_closed_gate(t);
                return NEXT;
            }
        }
        t->r->facts |= F_APPROVED;
    }
    return NEXT;
}

enum unapproved missing_approval(const struct tick *t)
{
    if (has(t, F_APPROVED))
        return UNAPPROVED_NOT;
    return may_call_gates(t) ? UNAPPROVED_REFUSED : UNAPPROVED_UNASKED;
}

bool primary_needs_canary(const struct tick *t)
{
    /* Crash-looping pods are often ready for a moment, so a stand-in waits for all of them. */
    const bool is_recovering = memory(t)->stands_in && has(t, F_PRIMARY_SHORT);

    if (t->r->primary_pods == PODS_NONE)
        return true; /* even without routes, the canary's Service still reaches its pods */
    return has_routes(t) && (!primary_may_serve(t) || is_recovering);
}

static void prepare_wait(struct tick *t, bool is_new)
{
    const bool was_due = memory(t)->promotion_due;
    struct save *save;

    refuse_for_release(t, REFUSED_CHANGED);
    forget_release(t);
    memory(t)->unapproved = UNAPPROVED_REFUSED; /* set now, because the answer may be lost */
    save = prepare_sync(t, PHASE_WAITING, 0, 0, 0);
    save->begins = is_new;
    save->memory.stale_pods = save->memory.retrying = false;
    keep_due_until_stored(t, was_due);
}

flow_t wait_for_own_approval(struct tick *t, bool is_new)
{
    RESUMABLE(t) {
        gauge_weights(t, WEIGHT_TOTAL, 0);
        CALL(stop_canary(t));
        prepare_wait(t, is_new);
        MUST(ASK_SAVE);
        gauge_status(t, PHASE_WAITING);
    }
    return END;
}

flow_t ask_own_approval_again(struct tick *t)
{
    RESUMABLE(t) {
        if (person_promotes(t) || t->r->reverted || rollback_is_due(t) || promotion_has_begun(t))
            return NEXT;
        CALL(ask_own_approval(t));
        if (missing_approval(t) != memory(t)->unapproved) {
            if (missing_approval(t) == UNAPPROVED_REFUSED)
                tell_closed_gate(t, EVENT_CR_HALT, ALERT_CONFIRM_ROLLOUT);
            prepare_save(t, SAVE_MEMORY)->memory.unapproved = (uint8_t)missing_approval(t);
            MUST(ASK_SAVE);
        }
        if (missing_approval(t) != UNAPPROVED_REFUSED || primary_needs_canary(t))
            return NEXT;
        if (has_routes(t) && t->r->canary > 0)
            event(t, EVENT_TO_PRIMARY);
        CALL(shift_traffic(t, USERS_LEAVE, 0));
        CALL(wait_for_own_approval(t, false));
    }
    return END;
}

flow_t hold_unapproved(struct tick *t)
{
    if (t->r->primary_pods == PODS_NONE) /* no deadline may end the only version that serves */
        reset_unjudged(t);
    note_wait(t, FOR_GATE);
    note_gate(t, true);
    return END;
}
