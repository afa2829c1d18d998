/* Read where the users are (gate G17), and move them. Every write of routes is made here. */
#include "engine/tick/tick.h"

/* ---- reading ---- */

void note_routes(struct tick *t)
{
    t->r->primary = t->a->primary;
    t->r->canary = t->a->canary;
    t->r->mirrored = t->a->mirrored;
    gauge_weights(t, t->a->primary, t->a->canary);
}

/*
 * Announce a step that the routes show but no Event has reported, because its answer was lost or
 * the process died.
 */
static void tell_what_is_routed(struct tick *t)
{
    struct rollout *r = t->r;
    uint8_t share = routed_share(r->canary, r->mirrored);

    if (has_weights(t) && share > r->routed && r->status.phase == PHASE_PROGRESSING &&
        !t->s->skip_analysis)
        event(t, EVENT_ADV_W)->a = r->canary;
    else if (has_routes(t) && share < r->routed && r->primary > 0 && has(t, F_PROMOTING) &&
             t->s->analysis.step_weight_promotion > 0)
        event(t, EVENT_ADV_PW)->a = r->primary;
    r->routed = share;
}

/*
 * The gateway refuses the route, so requests fail. An analysis is rolled back. A promotion goes on,
 * because it leads to the primary anyway. At other times no release begins.
 */
static flow_t route_is_refused(struct tick *t)
{
    const bool told = remembers(t, MEMORY_ROLLING_BACK);

    RESUMABLE(t) {
        if (has(t, F_PROMOTING | F_FINALISING) || (has(t, F_ANALYSING) && promotion_has_begun(t)))
            return NEXT;
        if (!has(t, F_ANALYSING) || (t->r->canary == 0 && !t->r->mirrored && !told))
            return end_with_error(t);
        if (!told) {
            with_text(t, event(t, EVENT_RB_REFUSED));
            with_text(t, alert(t, ALERT_REFUSED));
        }
        CALL(roll_back(t));
    }
    return END;
}

flow_t read_routes(struct tick *t)
{
    RESUMABLE(t) {
        note_obstacle(t, FOR_ROUTES);
        ASK(ASK_ROUTES_GET);
        if (failed(t) && t->a->outcome != OUTCOME_FAILED)
            return end_with_error(t);
        note_routes(t);
        if (tells_first(t))
            tell_what_is_routed(t);
        if (failed(t))
            CALL(route_is_refused(t));
    }
    return NEXT;
}

/* ---- writing ---- */

flow_t try_routes(struct tick *t, enum user_move why, int32_t primary, int32_t canary, bool mirror)
{
    struct rollout *r = t->r;

    RESUMABLE(t) {
        if (why != USERS_STEP && why != USERS_WATCH)
            lose_place_in_group(t);
        r->move = (uint8_t)why;
        r->next_primary = primary;
        r->next_canary = canary;
        r->next_mirrored = mirror;
        if (t->s->analysis.has_session_affinity && deviates(t->s, COOKIES_FIRST)) {
            ASK(ASK_COOKIES);
            /* Routes back to the primary need no cookies. */
            if (failed(t) && !(r->next_canary == 0 && deviates(t->s, WAY_BACK)))
                return end_with_error(t);
        }
        ASK(ASK_ROUTES_SET);
        r->move = 0;
    }
    return NEXT;
}

flow_t move_users(struct tick *t, enum user_move why, int32_t canary)
{
    RESUMABLE(t) {
        CALL(try_routes(t, why, WEIGHT_TOTAL - canary, canary, false));
        if (failed(t))
            return end_with_error(t);
        gauge_weights(t, t->r->next_primary, t->r->next_canary);
    }
    return NEXT;
}

flow_t return_users_to_primary(struct tick *t)
{
    RESUMABLE(t) {
        event(t, EVENT_TO_PRIMARY);
        CALL(move_users(t, USERS_LEAVE, 0));
        prepare_weight(t, 0);
        MUST(ASK_SAVE);
    }
    return END;
}
