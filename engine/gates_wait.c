/* Hold a release that may not start yet, and check its release windows. */
#include "engine/calendar.h"
#include "engine/pace.h"
#include "engine/walk.h"

bool waits_for(const struct walk *w, uint32_t reason)
{
    return has(w, F_IN_PROGRESS | F_WAITING) && remembers(w, reason);
}

flow_t wait_to_start(struct walk *w, uint32_t reason)
{
    if (waits_for(w, reason))
        return END;
    w->r->memory = (w->r->memory & ~(uint32_t)MEMORY_WAITS) | reason;
    return G_WAIT_SAVE;
}

flow_t gate_wait_save_enter(struct walk *w)
{
    if (has(w, F_STARTING))
        return save_phase(w, PHASE_WAITING);
    start_save(w, SAVE_MEMORY);
    return ASKED;
}

flow_t gate_wait_save_answered(struct walk *w, const struct answer *a)
{
    if (a->outcome != OUTCOME_OK)
        w->r->memory &= ~(uint32_t)MEMORY_WAITS; /* the next tick stores it */
    else if (remembers(w, MEMORY_RETRYING) && w->r->command == COMMAND_RETRY)
        w->r->command = COMMAND_NONE;
    return gate_raw_or_end(w, a);
}

/* ---- windows ---- */

/* NEXT if what is left of the release fits into the window that is open. */
static flow_t wait_for_window(struct walk *w, ms_t done_ms)
{
    ms_t length_ms, start_ms;

    if (!w->s->calendar || w->r->command == COMMAND_PROMOTE || starts_revert(w))
        return NEXT;
    length_ms = pace_release_ms(w->s);
    start_ms = calendar_next_start(w->s->calendar, w->r->now_ms, length_ms - done_ms);
    if (start_ms == w->r->now_ms)
        return NEXT;
    if (!waits_for(w, MEMORY_WAITS_WINDOW)) {
        struct note *n = event(w, start_ms == MS_NEVER ? EVENT_WINDOW_NONE : EVENT_WINDOW_WAIT);

        n->x = (double)length_ms;
        n->bound = start_ms == MS_NEVER ? 0 : (double)start_ms;
    }
    return wait_to_start(w, MEMORY_WAITS_WINDOW);
}

flow_t gate_window_enter(struct walk *w)
{
    flow_t flow = wait_for_window(w, 0);

    note_revert(w);
    return flow == NEXT ? G_CONFIRM_ROLLOUT : flow;
}

flow_t window_before_first_step(struct walk *w)
{
    flow_t flow = wait_for_window(w, w->s->analysis.interval_ms);

    if (flow == NEXT)
        w->r->memory &= ~(uint32_t)MEMORY_WAITS_WINDOW;
    else
        set_clock_back(w); /* nobody is on the new version */
    return flow;
}
