/* The finalizer of a deleted Canary with revertOnDeletion: docs/design/semantics.md §9. */
#include "engine/in_place.h"
#include "engine/tick/tick.h"

/* The finalizer logs its errors. It sends no Event for them. */
#define MUST_OR_LOG(kind)                                                                          \
    do {                                                                                           \
        ASK(kind);                                                                                 \
        if (failed(t))                                                                             \
            return end_with_log(t, LOG_FINALIZE_FAILED);                                           \
    } while (0)

/* Wait 3, 6 and 12 s between attempts, and make as many attempts as fit the interval. */
static flow_t wait_for_target_pods(struct tick *t)
{
    static const int32_t waits_ms[] = {0, 3000, 6000, 12000};
    const ms_t interval_ms = t->s->analysis.interval_ms;
    const uint32_t attempts = interval_ms < 12000 ? 2 : interval_ms < 24000 ? 3 : 4;

    RESUMABLE(t) {
        for (t->r->cursor = 0; t->r->cursor < attempts; t->r->cursor++) {
            prepare(t, ASK_CANARY_READY)->wait_ms = waits_ms[t->r->cursor];
            ASK(ASK_CANARY_READY);
            if (t->a->outcome != OUTCOME_RETRY)
                break;
        }
    }
    return failed(t) ? end_with_log(t, LOG_FINALIZE_FAILED) : NEXT;
}

flow_t finalize(struct tick *t)
{
    RESUMABLE(t) {
        CALL(load_status(t));
        if (t->r->status.phase != PHASE_TERMINATING) {
            if (tells_first(t))
                event(t, EVENT_TERMINATING);
            if (t->s->in_place)
                memory(t)->kept_off =
                    (uint8_t)in_place_kept_off(t->s, &t->r->status, &t->r->release);
            prepare_phase(t, PHASE_TERMINATING);
            MUST_OR_LOG(ASK_SAVE);
            if (!tells_first(t))
                event(t, EVENT_TERMINATING);
        }
        if (t->s->has_autoscaler)
            MUST_OR_LOG(ASK_SCALER_RESUME);
        MUST_OR_LOG(ASK_REVERT_TARGET);
        CALL(wait_for_target_pods(t));
        MUST_OR_LOG(ASK_REVERT_ROUTER);
        if (tells_first(t))
            event(t, EVENT_TERMINATED);
        MUST_OR_LOG(ASK_FINALIZER_REMOVE);
        if (!tells_first(t))
            event(t, EVENT_TERMINATED);
    }
    return END;
}
