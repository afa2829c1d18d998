/*
 * The wrap-up. A tick may end before it looks at pods or asks the rollback hooks: nothing is
 * released, the Canary is paused, an object is refused, or the spec cannot be run. Every tick has
 * four things to do, and the wrap-up does those that are still open:
 *
 *   1.  Check that the traffic is where it belongs (users.c).
 *   2.  Ask the rollback hooks, also called the rollback switch.
 *   3.  Stop the pods of a worker that waits where no check is possible (worker.c).
 *   4.  Store how long the version has gone unjudged or unread (unjudged.c).
 */
#include "engine/plant.h"
#include "engine/tick/tick.h"

void set_pending_work(struct tick *t)
{
    /* Before a release starts, no new version has traffic, so `suspend` stops the wrap-up too. */
    bool idle = has(t, F_STARTING) && (has(t, F_SUSPEND) || !has_routes(t));
    bool can_roll_back =
        has(t, F_ANALYSING) || (has(t, F_WAITING) && deviates(t->s, ROLLBACK_WHILE_WAITING));

    if (has(t, F_COMMAND_ONLY) || !(has(t, F_IN_PROGRESS) || phase_is_at_rest(t->r->status.phase)))
        return;
    if (deviates(t->s, USERS_FOLLOW_PODS) && !idle)
        t->r->pending |= PENDING_USERS;
    if (deviates(t->s, WAY_BACK) && can_roll_back && !has(t, F_SUSPEND | F_MEND) &&
        spec_has_hooks(t->s, HOOK_ROLLBACK) && !PLANTED(SWITCH_BEHIND_PODS))
        t->r->pending |= PENDING_SWITCH;
}

void update_pending_work(struct tick *t)
{
    struct rollout *r = t->r;

    if (r->ask_kind == ASK_CANARY_READY || r->ask_kind == ASK_ROUTES_SET ||
        (r->ask_kind == ASK_SAVE && r->saving.op != SAVE_MEMORY))
        r->pending &= (uint8_t)~PENDING_USERS;
    if (r->ask_kind == ASK_CANARY_READY && spec_pods_work_at_once(t->s) && !t->a->no_pods)
        r->pending |= PENDING_WORKER;
    if (r->ask_kind == ASK_PROMOTE || r->stored.phase != r->status.phase)
        r->pending &= (uint8_t)~PENDING_SWITCH;
    if (r->ask_kind == ASK_SAVE)
        r->pending &= (uint8_t)~PENDING_MEMORY; /* every save stores the memory */
    if (r->ask_kind == ASK_SERVICES && failed(t) && has(t, F_STARTING))
        r->pending = 0; /* Services and routes of this name may belong to somebody else */
    if (r->ask_kind == ASK_SAVE && failed(t)) { /* it may have landed, so do not write over it */
        r->pending = 0;
        r->facts &= ~(uint32_t)F_KEEP_COUNT;
    }
}

/* ---- check the traffic ---- */

/*
 * If the routes cannot be read, assume the stored weight. A gateway that is slow to accept routes
 * must not keep traffic on a bad release.
 */
static flow_t find_users(struct tick *t)
{
    struct rollout *r = t->r;

    RESUMABLE(t) {
        ASK(ASK_ROUTES_GET);
        if (!failed(t) || t->a->outcome == OUTCOME_FAILED) {
            note_routes(t);
            return NEXT;
        }
        r->canary = r->status.canary_weight > 0 ? r->status.canary_weight : r->routed / 2;
        r->primary = WEIGHT_TOTAL - r->canary;
    }
    return has(t, F_ANALYSING) && r->canary > 0 ? NEXT : END;
}

static bool all_is_well_at_rest(const struct tick *t)
{
    const struct rollout *r = t->r;

    return has(t, F_STARTING) && r->canary == 0 && r->status.canary_weight == 0 &&
           r->primary_pods != PODS_NONE;
}

/*
 * Like a rollback, a revert is delayed neither by a pause nor by an object that cannot be written.
 */
static bool cancel_is_due(const struct tick *t)
{
    return deviates(t->s, WAY_BACK) && t->r->reverted && t->r->primary_ready &&
           !has(t, F_SUSPEND | F_MEND);
}

static flow_t look_after_users(struct tick *t)
{
    RESUMABLE(t) {
        t->r->facts |= F_WRAPPING_UP;
        CALL(find_users(t));
        ASK(ASK_PRIMARY_READY);
        note_primary(t);
        if (has(t, F_STARTING) && t->a->no_pods) /* scaled to zero on purpose, or by KEDA */
            t->r->primary_pods = PODS_UNKNOWN;
        if (all_is_well_at_rest(t))
            return END;
        if (has(t, F_ANALYSING))
            CALL(restart_if_pushed(t));
        ASK(ASK_CANARY_READY);
        if (rollback_is_due(t))
            RETURN(roll_back(t));
        CALL(follow_pods(t));
        if (cancel_is_due(t))
            RETURN(cancel_release(t));
        if (failed(t) && !t->r->reverted && !stands_still(t))
            CALL(canary_lacks_pods(t));
    }
    return END;
}

/* ---- the count ---- */

static flow_t store_counts(struct tick *t)
{
    RESUMABLE(t) {
        t->r->facts &= ~(uint32_t)F_KEEP_COUNT; /* try once per tick */
        prepare_save(t, SAVE_MEMORY);
        ASK(ASK_SAVE);
        /*
         * An outage of the API server does not count against the deadline. Caches keep answering
         * during it, so this save may be the first request that fails.
         */
        if (failed(t) && !t->a->forbidden)
            tick_does_not_count(t);
    }
    return failed(t) ? end_with_error(t) : END;
}

/* ---- the pending work ---- */

static bool take_up(struct rollout *r, enum pending_work work)
{
    bool open = r->pending & work;

    r->pending &= (uint8_t)~work;
    return open;
}

/* Each part runs even if the part before it has failed. */
flow_t wrap_up(struct tick *t)
{
    struct rollout *r = t->r;

    RESUMABLE(t) {
        if (take_up(r, PENDING_USERS))
            TRY(look_after_users(t));
        if (take_up(r, PENDING_SWITCH) && (r->command == COMMAND_NONE || person_promotes(t)) &&
            !memory(t)->rolling_back) {
            r->status = r->stored; /* the tick may have started over with a new revision */
            TRY(ask_rollback_hooks(t));
        }
        if (take_up(r, PENDING_WORKER) && worker_must_stop(t))
            TRY(stop_waiting_worker(t));
        if (take_up(r, PENDING_MEMORY) || count_is_to_be_stored(t))
            TRY(store_counts(t));
    }
    return END;
}
