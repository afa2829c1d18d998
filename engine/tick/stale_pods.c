/*
 * Replaces canary pods that are older than the configs of the release. A pod reads its environment
 * only when it starts, so such pods do not run the revision under analysis. No check counts until
 * they are replaced.
 */
#include "engine/tick/tick.h"

/* A canary that stands in for a broken primary keeps its pods, because nothing else serves. */
static bool replacement_is_due(const struct tick *t)
{
    return memory(t)->stale_pods && primary_may_serve(t) && !has(t, F_SUSPEND) &&
           (phase_facts[t->r->stored.phase] & F_ANALYSING);
}

flow_t replace_stale_pods(struct tick *t)
{
    RESUMABLE(t) {
        if (!replacement_is_due(t))
            return NEXT;
        note_wait(t, FOR_CANARY);
        event(t, EVENT_STALE_PODS);
        MUST(ASK_REPLACE_PODS);
        prepare_save(t, SAVE_MEMORY)->memory.stale_pods = false;
        MUST(ASK_SAVE);
    }
    return END;
}

flow_t start_over_if_stale(struct tick *t)
{
    RESUMABLE(t) {
        if (!replacement_is_due(t) || t->a->spares_users) /* t->a is the canary's readiness */
            return NEXT;
        if (t->r->canary == 0 && !t->r->mirrored && t->r->status.iterations == 0)
            RETURN(replace_stale_pods(t));
        if (has_routes(t))
            CALL(shift_traffic(t, USERS_LEAVE, 0));
        CALL(store_start_over(t));
    }
    return END;
}
