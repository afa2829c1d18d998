/*
 * Production is broken, so the version of a quick revert or of a person's promote does not wait for
 * the primary's update. Behind a router, its ready pods get the users that they can carry (G33).
 */
#include "engine/tick/tick.h"

/* In a turn back, the canary's pods may still run the version that is taken back. */
bool promotion_is_urgent(const struct tick *t)
{
    const bool updates_pods = !t->s->lacks_pods && !t->s->keeps_revisions;

    return spec_has_shortcuts(t->s) && spec_has_router(t->s) && updates_pods &&
           memory(t)->way_back != BACK_TURNS && (person_promotes(t) || is_quick_revert(t));
}

/* In an A/B test, weight 100 means only the users who match. */
static bool primary_has_users(const struct tick *t)
{
    return t->r->canary < WEIGHT_TOTAL || (t->r->match && !memory(t)->stands_in);
}

bool canary_may_get_users(const struct tick *t)
{
    const struct answer *canary = t->a;
    const bool is_short = canary->outcome == OUTCOME_RETRY && canary->ready_pods == PODS_SOME;

    return has(t, F_PROMOTING) && (failed(t) ? is_short : !canary->no_pods) &&
           !t->r->primary_ready && !t->r->primary_late && !has(t, F_SUSPEND) && !is_paused(t);
}

static flow_t give_canary_its_share(struct tick *t)
{
    struct rollout *r = t->r;

    RESUMABLE(t) {
        CALL(ask_what_canary_carries(t));
        if (r->next_canary < WEIGHT_TOTAL && (r->match || r->next_canary <= r->canary)) {
            r->next_canary = (int16_t)r->canary;
            return END;
        }
        event(t, EVENT_SERVES_AT_ONCE)->a = r->next_canary;
        CALL(make_way_for_canary(t));
        memory(t)->stands_in |= r->match; /* so the route keeps taking those who do not match */
        prepare_weight(t, r->next_canary);
        MUST(ASK_SAVE);
    }
    return END;
}

flow_t serve_at_once(struct tick *t)
{
    const struct status *st = &t->r->status;

    RESUMABLE(t) {
        if (memory(t)->way_back != BACK_SERVES_AT_ONCE || !primary_has_users(t))
            return NEXT;
        note_wait(t, FOR_PRIMARY);
        MUST(ASK_TARGET);
        if (t->a->target != st->applied)
            return NEXT;
        if (t->s->tracks_configs) {
            MUST(ASK_CONFIGS);
            if (t->a->configs != st->configs)
                return NEXT;
        }
        CALL(give_canary_its_share(t));
    }
    return END;
}

void stop_serving_at_once(struct tick *t)
{
    if (memory(t)->way_back == BACK_SERVES_AT_ONCE)
        memory(t)->way_back = BACK_NONE;
}
