/* End a release that has users but has gone too long without a complete check. */
#include "engine/plant.h"
#include "engine/walk.h"

bool release_is_under_way(const struct walk *w)
{
    return deviates(w->s, JUDGED_OR_ENDED) && has(w, F_ANALYSING) && !has(w, F_SUSPEND);
}

/* ---- the clock ---- */

/* Might the canary have users, going by the status and by this process's last routes? */
static bool may_have_users(const struct rollout *r)
{
    return r->status.canary_weight > 0 || r->status.iterations > 0 || r->routed > 0;
}

/* Count this tick as unjudged. A complete check resets the count. */
static flow_t count_tick(struct walk *w)
{
    struct rollout *r = w->r;

    if (!is_paused(w) && !has(w, F_COMMAND_ONLY)) {
        if (r->unjudged <= spec_unjudged_checks(w->s) && r->unjudged < UINT16_MAX)
            r->unjudged++;
        r->facts |= F_COUNTED | F_KEEP_COUNT;
    }
    return G_COMMAND;
}

void set_clock_back(struct walk *w)
{
    w->r->unjudged = 0;
    w->r->stopped_at = G_LOAD;
    w->r->facts &= ~(uint32_t)F_COUNTED;
}

void tick_does_not_count(struct walk *w)
{
    if (!has(w, F_COUNTED))
        return;
    assert(w->r->unjudged > 0); /* this tick was counted when it began */
    w->r->unjudged--;
    w->r->facts &= ~(uint32_t)F_COUNTED;
}

/*
 * The count must survive a restart. It is stored only if it has changed and the canary may have
 * users.
 */
bool count_is_to_be_stored(const struct walk *w)
{
    const struct rollout *r = w->r;

    return has(w, F_KEEP_COUNT) && r->unjudged != r->unjudged_kept && may_have_users(r) &&
           (phase_facts[r->stored.phase] & F_ANALYSING);
}

flow_t gate_unjudged_save_enter(struct walk *w)
{
    w->r->facts &= ~(uint32_t)F_KEEP_COUNT; /* try once per tick */
    start_save(w, SAVE_MEMORY);
    return ASKED;
}

/*
 * Caches keep answering while the API server is away, so this save may be the first request to
 * notice. That time does not count.
 */
flow_t gate_unjudged_save_answered(struct walk *w, const struct answer *a)
{
    if (a->outcome != OUTCOME_OK && !a->forbidden)
        tick_does_not_count(w);
    return gate_raw_or_end(w, a);
}

/* A tick that gives the watch its users back makes no check, so one more tick may follow it. */
static bool time_is_up(const struct walk *w)
{
    bool one_more = w->r->stopped_at == G_WATCH_ROUTES;

    return w->r->unjudged >= spec_unjudged_checks(w->s) + one_more;
}

flow_t gate_unjudged_enter(struct walk *w)
{
    bool over = time_is_up(w) && !PLANTED(FORGET_UNJUDGED);
    /*
     * A pause, an abort or a begun rollback comes first. A promote command does not, because its
     * promotion may be refused for ever.
     */
    bool decided = (w->r->command != COMMAND_NONE && w->r->command != COMMAND_PROMOTE) ||
                   is_paused(w) || remembers(w, MEMORY_ROLLING_BACK) || has(w, F_COMMAND_ONLY);

    return over && !decided ? ASKED : count_tick(w);
}

/* Why the last tick made no check, judging by what it asked last. */
static const char *last_obstacle(const struct walk *w)
{
    static const char objects[] = "its objects could not be written";
    static const char *const texts[ASK_KIND_COUNT] = {
        [ASK_SERVICES] = objects,
        [ASK_PRIMARY_INIT] = objects,
        [ASK_SCALER_PRIMARY] = objects,
        [ASK_APEX] = objects,
        [ASK_ROUTES_RECONCILE] = objects,
        [ASK_ROUTES_GET] = "its routes were not ready",
        [ASK_PRIMARY_READY] = "the primary's pods were not ready",
        [ASK_CANARY_READY] = "the canary's pods were not ready",
        [ASK_METRIC] = "its metrics did not say enough",
    };
    const char *text = texts[gate_asks((enum gate)w->r->stopped_at)];

    if (has(w, F_UNCHECKED))
        return "its spec could not be run";
    return text ? text : "earlier Events say what was missing";
}

static void tell_unjudged(const struct walk *w, struct note *n)
{
    n->x = (double)(w->r->unjudged * w->s->analysis.interval_ms);
    n->text = last_obstacle(w);
    n->text_len = (uint32_t)strlen(n->text);
}

/*
 * The time is up. Roll back only if the canary has users, because slow pods have their own
 * deadline.
 */
flow_t gate_unjudged_answered(struct walk *w, const struct answer *a)
{
    bool has_users = a->outcome == OUTCOME_OK ? a->canary > 0 : may_have_users(w->r);

    if (!has_users)
        return count_tick(w);
    tell_unjudged(w, event(w, EVENT_RB_UNJUDGED));
    tell_unjudged(w, alert(w, ALERT_UNJUDGED));
    return G_ROLLBACK;
}

/* ---- what stands between a release and its checks ---- */

/* TICK_UNCHECKED ends here, before the first row that writes to the cluster. */
flow_t gate_services_enter(struct walk *w)
{
    return has(w, F_UNCHECKED) ? END : ASKED;
}

/* ---- a side that lacks some of its pods ---- */

bool can_be_judged(const struct walk *w, const struct answer *a)
{
    return a->outcome != OUTCOME_OK && a->ready_pods == PODS_SOME &&
           deviates(w->s, JUDGED_OR_ENDED) && has(w, F_ANALYSING);
}

/*
 * A canary that has lost pods takes no step. A canary that cannot grow takes every step except one
 * that brings all users at once. After the blue/green switch it has all users anyway, and only the
 * promotion relieves it.
 */
static bool step_needs_pods(const struct walk *w, enum pods_lack lack)
{
    const struct rollout *r = w->r;

    if (w->s->watch_ms > 0 && r->canary < WEIGHT_TOTAL)
        return true; /* the watch will bring all users */
    if (r->iterations > 0 && r->status.iterations > r->iterations)
        return false;
    if (lack != LACK_GROWING)
        return true;
    return !w->s->provider_is_kubernetes && !r->match && r->iterations > 0 &&
           r->status.iterations == r->iterations;
}

flow_t canary_lacks_pods(struct walk *w, const struct answer *a)
{
    struct rollout *r = w->r;
    bool used = r->canary > 0 || r->status.iterations > 0;

    if (a->outcome == OUTCOME_RETRY && used && can_be_judged(w, a)) {
        r->canary_short = step_needs_pods(w, (enum pods_lack)a->lack);
        return NEXT;
    }
    /* Kubernetes has a deadline only for pods that it is replacing. */
    if (a->outcome == OUTCOME_RETRY && (a->lack == LACK_ROLLING || !has(w, F_COUNTED) ||
                                        r->unjudged <= spec_unjudged_checks(w->s)))
        return END;
    if (deviates(w->s, DEADLINE_ALERT)) {
        add_text(event(w, EVENT_RB_DEADLINE), a);
        alert_once(w, ALERT_DEADLINE, MEMORY_DEADLINE_ALERTED, a);
    }
    return G_ROLLBACK;
}
