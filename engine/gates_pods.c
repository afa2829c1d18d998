/*
 * Keep users away from a side without pods, and keep the new version's share at the weight that the
 * release has reached.
 */
#include "engine/plant.h"
#include "engine/walk.h"

/* ---- what is known of the two sides ---- */

void look_at_primary(struct walk *w, const struct answer *a)
{
    w->r->primary_ready = a->outcome == OUTCOME_OK || can_be_judged(w, a);
    if (deviates(w->s, USERS_FOLLOW_PODS) || deviates(w->s, ONLY_FORWARD))
        w->r->primary_is_new = a->promoted;
    if (a->promoted || (a->outcome != OUTCOME_OK && a->ready_pods == PODS_UNKNOWN))
        keep_promotion_due(w);
    if (!deviates(w->s, USERS_FOLLOW_PODS))
        return;
    w->r->primary_late = a->outcome == OUTCOME_FAILED;
    w->r->primary_pods = a->outcome == OUTCOME_OK ? (uint8_t)PODS_SOME : a->ready_pods;
}

bool goes_on_without_primary(const struct walk *w, const struct answer *a)
{
    if (!deviates(w->s, USERS_FOLLOW_PODS) || a->ready_pods == PODS_UNKNOWN)
        return false;
    if (has(w, F_STARTING)) /* a release waits while the primary may still recover */
        return a->ready_pods == PODS_NONE || a->outcome == OUTCOME_FAILED;
    return has(w, F_ANALYSING) || a->outcome == OUTCOME_RETRY;
}

static enum ready_pods canary_pods(const struct answer *a)
{
    if (a->outcome == OUTCOME_OK)
        return a->no_pods ? PODS_NONE : PODS_SOME;
    return PLANTED(IGNORE_FALLEN_PODS) ? PODS_UNKNOWN : (enum ready_pods)a->ready_pods;
}

/* Does the canary have users whom the primary could take? Provider kubernetes has no routes. */
static bool primary_can_take(const struct walk *w)
{
    return !w->s->provider_is_kubernetes && w->r->primary_pods == PODS_SOME && w->r->canary > 0;
}

/*
 * Must all users move to the canary because the primary has no pods? Weight 100 does not show that
 * they have, because an A/B test gives that weight to matching requests only.
 */
static bool canary_must_carry(const struct walk *w, enum ready_pods canary)
{
    return !w->s->provider_is_kubernetes && canary == PODS_SOME &&
           w->r->primary_pods == PODS_NONE &&
           (w->r->canary < WEIGHT_TOTAL ||
            (!rollout_carries(w->r) && (w->r->match || has(w, F_ANALYSING))));
}

bool rollout_carries(const struct rollout *r)
{
    bool sets = r->ask_kind == ASK_ROUTES_SET;
    int32_t weight = sets ? r->next_canary : r->stored.canary_weight;

    return (sets && r->gate == G_CARRY_ROUTES) ||
           ((r->memory & MEMORY_CARRIES) && weight == WEIGHT_TOTAL);
}

/* ---- during the analysis ---- */

bool promotion_has_begun(const struct walk *w)
{
    const struct rollout *r = w->r;

    if (!r->primary_is_new || r->reverted)
        return false;
    if (primary_has_taken_over(w) && !has(w, F_SKIP_BLIND))
        return true;
    if (remembers(w, MEMORY_PRIMARY_LOST))
        return false;
    if (has(w, F_SKIP) || is_quick_revert(w) || r->command == COMMAND_PROMOTE)
        return !has(w, F_SKIP_BLIND); /* these need no last check */
    if (r->iterations > 0)
        return r->status.iterations >= r->iterations;
    return (r->canary >= spec_max_weight(w->s) ||
            r->status.canary_weight >= spec_max_weight(w->s)) &&
           !remembers(w, MEMORY_CARRIES);
}

/*
 * Has somebody else given the canary more users? The routes may also be ahead of the status because
 * a save was lost. In that case this process has asked for them, or the previous process took one
 * step.
 */
static bool share_was_raised(const struct walk *w)
{
    const struct rollout *r = w->r;
    int32_t stored = r->status.canary_weight;

    if (r->canary <= stored || r->canary == r->next_canary)
        return false;
    if (r->status.phase == PHASE_WAITING_PROMOTION && stored == 0)
        return false; /* Flagger's status has no weight in this phase */
    if (r->iterations > 0 && r->match)
        return r->status.iterations == 0 && (has(w, F_GUARDING) || r->canary < WEIGHT_TOTAL);
    if (r->iterations > 0)
        return r->status.iterations < r->iterations;
    return has(w, F_MEND) || r->canary > stored + spec_next_step(w->s, stored);
}

/* The save may be refused for a long time, so users without pods move before it. */
static flow_t before_promotion_is_stored(const struct walk *w, enum ready_pods canary)
{
    if (!primary_has_taken_over(w))
        return G_PROMOTE_SAVE;
    if (primary_can_take(w) && canary == PODS_NONE)
        return G_NO_PODS_ROUTES;
    return canary_must_carry(w, canary) ? G_CARRY_ROUTES : G_PROMOTE_SAVE;
}

static flow_t follow_pods_in_analysis(struct walk *w, const struct answer *a)
{
    enum ready_pods canary = canary_pods(a);
    const struct rollout *r = w->r;

    if (promotion_has_begun(w))
        return before_promotion_is_stored(w, canary);
    if (primary_can_take(w) && share_was_raised(w) &&
        (canary != PODS_NONE || r->status.canary_weight == 0))
        return G_CORRECT_ROUTES;
    if (primary_can_take(w) && canary == PODS_NONE) {
        if (a->outcome != OUTCOME_OK)
            raw(w, a);
        return G_NO_PODS_ROUTES;
    }
    if (canary_must_carry(w, canary))
        return G_CARRY_ROUTES;
    /* The primary is back: the analysis begins at its first step. */
    if (remembers(w, MEMORY_CARRIES) && r->primary_ready)
        return G_NO_PODS_ROUTES;
    if (has(w, F_GUARDING) && r->canary < r->status.canary_weight && !watch_lacks_users(w))
        return G_ROUTED_SAVE; /* somebody has moved users to the primary; accept that */
    if (r->reverted && a->outcome == OUTCOME_OK)
        set_clock_back(w);           /* all pods of the canary run the promoted version again */
    return r->reverted ? END : NEXT; /* a reverted release is not analysed */
}

/*
 * A canary that lacks pods gets no more users until it has them. A canary that stands in for the
 * primary is not promoted while the primary may still recover.
 */
bool may_advance(const struct walk *w)
{
    return !w->r->canary_short && !(remembers(w, MEMORY_CARRIES) && !w->r->primary_late);
}

bool skips_steps(const struct walk *w)
{
    return deviates(w->s, USERS_FOLLOW_PODS) && w->r->canary == WEIGHT_TOTAL &&
           w->r->status.phase == PHASE_PROGRESSING &&
           remembers(w, MEMORY_CARRIES | MEMORY_PRIMARY_LOST);
}

/* ---- from the promotion on: both sides run the new version, and it only goes forward ---- */

flow_t finish_promotion(const struct walk *w)
{
    return has(w, F_SKIP)         ? G_SKIP_ROUTES
           : has(w, F_FINALISING) ? G_FINALISING_ROUTES
                                  : G_PROMOTING_SCALER;
}

static flow_t follow_pods_forward(const struct walk *w, enum ready_pods canary)
{
    if (primary_can_take(w) && canary == PODS_NONE)
        return G_NO_PODS_ROUTES;
    if (canary_must_carry(w, canary))
        return G_CARRY_ROUTES;
    if (w->r->primary_ready && !stands_still(w))
        return finish_promotion(w);
    if (primary_can_take(w) && has(w, F_MEND) && w->r->canary > w->r->status.canary_weight &&
        (has(w, F_FINALISING) || w->r->iterations <= 0))
        return G_CORRECT_ROUTES;
    return primary_can_take(w) ? G_PUSHED_TARGET : END;
}

/*
 * The canary keeps its users while the promotion waits or after it has failed. That is right only
 * for the version that was judged, so users leave once a push replaces the canary's pods. The same
 * holds before it gets the users of a primary that has lost its pods at rest.
 */
static flow_t keep_unless(const struct walk *w, bool pushed)
{
    if (has(w, F_STARTING) && w->r->primary_pods == PODS_NONE)
        return pushed ? G_ROUTED_SAVE : G_CARRY_ROUTES;
    if (has(w, F_STARTING))
        return pushed ? G_CORRECT_ROUTES : G_ROUTED_SAVE;
    if (w->r->primary_late && !has(w, F_GUARDING))
        return pushed ? G_ROLLBACK_ROUTES : G_PROMOTION_FAILED_ROUTES;
    return pushed ? G_NO_PODS_ROUTES : END;
}

flow_t gate_pushed_target_answered(struct walk *w, const struct answer *a)
{
    bool pushed = a->outcome == OUTCOME_OK && a->target != w->r->status.applied;

    return pushed || !has(w, F_TRACKED) ? keep_unless(w, pushed) : NEXT;
}

flow_t gate_pushed_configs_answered(struct walk *w, const struct answer *a)
{
    return keep_unless(w, a->outcome == OUTCOME_OK && a->configs != w->r->status.configs);
}

/* ---- at rest: users move only to the promoted revision ---- */

/* After a failed promotion both sides run the same version, and only the canary has worked. */
static bool promotion_has_failed(const struct walk *w)
{
    return remembers(w, MEMORY_PRIMARY_LOST) && w->r->primary_is_new;
}

/* Does the status name the promoted revision? In phase Waiting it still names the last release. */
static bool status_names_promoted(const struct walk *w)
{
    const struct status *st = &w->r->status;

    if (has(w, F_WAITING))
        return st->applied == st->promoted && !remembers(w, MEMORY_RETRYING);
    return !has(w, F_FAILED);
}

static flow_t follow_pods_at_rest(const struct walk *w, enum ready_pods canary)
{
    const struct rollout *r = w->r;

    if (primary_can_take(w))
        return canary != PODS_NONE && promotion_has_failed(w) ? G_PUSHED_TARGET : G_CORRECT_ROUTES;
    if (r->canary > 0 && canary == PODS_NONE && !remembers(w, MEMORY_PRIMARY_LOST))
        return G_CORRECT_ROUTES; /* neither side serves, and only the primary will get pods again */
    if (canary_must_carry(w, canary) &&
        (r->status.canary_weight == WEIGHT_TOTAL || (has(w, F_UNCHANGED) && !has(w, F_FAILED))))
        return G_CARRY_ROUTES;
    if (canary_must_carry(w, canary) && !has(w, F_UNCHANGED) && status_names_promoted(w))
        return G_PUSHED_TARGET; /* the tick has not compared the target, as during a pause */
    return G_ROUTED_SAVE;
}

flow_t follow_pods(struct walk *w, const struct answer *a)
{
    if (!deviates(w->s, USERS_FOLLOW_PODS))
        return w->r->reverted ? END : NEXT;
    if (has(w, F_STARTING))
        return follow_pods_at_rest(w, canary_pods(a));
    return has(w, F_ANALYSING) ? follow_pods_in_analysis(w, a)
                               : follow_pods_forward(w, canary_pods(a));
}

/* ---- moving users ---- */

/* Did before_promotion_is_stored() ask for these routes? Then its save stores their weight. */
static bool users_moved_in_promotion(struct walk *w)
{
    if (!primary_has_taken_over(w) || !promotion_has_begun(w))
        return false;
    w->r->canary = w->r->next_canary;
    return true;
}

/* Losing all pods during the analysis counts as a failed check. */
flow_t gate_no_pods_save_enter(struct walk *w)
{
    const struct status *st = &w->r->status;
    uint32_t before = w->r->memory;
    int32_t failed = st->failed_checks + !remembers(w, MEMORY_CARRIES);

    if (users_moved_in_promotion(w))
        return G_PROMOTE_SAVE;
    w->r->memory &= ~(uint32_t)MEMORY_CARRIES;
    if (has(w, F_PROMOTING | F_FINALISING))
        return save_weight(w, 0);
    set_clock_back(w);
    if (failed > st->failed_checks)
        fail_watch(w);
    save_sync(w, PHASE_PROGRESSING, 0, failed, st->iterations > 0 ? st->iterations : 0);
    w->r->saving.record = RECORD_APPLIED;
    keep_until_stored(w, before & MEMORY_CARRIES);
    return ASKED;
}

/*
 * The analysis has just restarted. Move the users of a primary without pods now, because they
 * cannot wait for the next tick.
 */
flow_t gate_carry_ready_answered(struct walk *w, const struct answer *a)
{
    return canary_must_carry(w, canary_pods(a)) ? G_CARRY_ROUTES : END;
}

flow_t gate_carry_routes_enter(struct walk *w)
{
    event(w, EVENT_TO_CANARY);
    return ask_routes(w, 0, WEIGHT_TOTAL, false);
}

flow_t gate_carry_routes_answered(struct walk *w, const struct answer *a)
{
    if (a->outcome != OUTCOME_OK) {
        w->r->next_canary = 0; /* the write may land, and must not count as a step of the release */
        return raw(w, a);
    }
    gauge_weights(w, 0, WEIGHT_TOTAL);
    return NEXT;
}

flow_t gate_carry_save_enter(struct walk *w)
{
    if (users_moved_in_promotion(w))
        return G_PROMOTE_SAVE;
    remember(w, MEMORY_CARRIES);
    return save_weight(w, WEIGHT_TOTAL);
}

flow_t gate_correct_routes_enter(struct walk *w)
{
    int32_t weight = has(w, F_STARTING) ? 0 : w->r->status.canary_weight;
    struct note *n = event(w, EVENT_CORRECTED);

    n->a = w->r->canary;
    n->b = weight;
    return ask_routes(w, WEIGHT_TOTAL - weight, weight, has(w, F_ANALYSING) && w->r->mirrored);
}

flow_t gate_correct_routes_answered(struct walk *w, const struct answer *a)
{
    struct rollout *r = w->r;

    if (a->outcome == OUTCOME_OK) {
        r->canary = r->next_canary;
        gauge_weights(w, r->next_primary, r->next_canary);
    } else {
        raw(w, a);
    }
    /* Under way the weight is not stored, because it would then count as earned. */
    return has(w, F_STARTING) ? G_ROUTED_SAVE : END;
}

/* Store the weight that the routes have, whoever has set it. */
flow_t gate_routed_save_enter(struct walk *w)
{
    const struct rollout *r = w->r;
    uint32_t before = r->memory;

    if (r->canary == r->status.canary_weight)
        return END;
    w->r->memory &= ~(uint32_t)MEMORY_CARRIES;
    if (has(w, F_FAILED) && remembers(w, MEMORY_PRIMARY_LOST) && r->canary == 0 &&
        r->primary_pods == PODS_SOME && !promotion_has_failed(w))
        return G_RELIEVE_PAUSE;
    save_weight(w, r->canary);
    keep_until_stored(w, before & MEMORY_CARRIES);
    return ASKED;
}

flow_t gate_relieve_save_enter(struct walk *w)
{
    start_save(w, SAVE_WEIGHT)->memory &= ~(uint32_t)MEMORY_PRIMARY_LOST;
    return ASKED;
}
