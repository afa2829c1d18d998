/*
 * Replica-based steps: both sides trade pods within the Deployment's budget, by the operator's
 * rules (engine/pod_trade.c). This gives the steps and the promotion their times. After a fault, a
 * second deploy or a rollback, the primary has all its pods again at once.
 */
#include "engine/facts.h"
#include "engine/least.h"
#include "engine/pod_split.h"
#include "sim/world_parts.h"

static bool is_promoting(const struct world *w)
{
    return (phase_facts[w->stored.phase] & (F_PROMOTING | F_FINALISING)) ||
           w->stored.stage == RELEASE_PROMOTION_LATE;
}

/* Is a release under way that nothing has disturbed? */
static bool may_trade(const struct world *w)
{
    const bool is_under_way = is_promoting(w) || (phase_facts[w->stored.phase] & F_ANALYSING);
    /* Only a worker's autoscaler is held below its minimum, which suffices for every step. */
    const bool has_step_sizes =
        w->spec->weight_by_pods && (!w->spec->has_autoscaler || w->spec->is_worker);

    return is_under_way && has_step_sizes && !w->gone && w->target == w->stored.applied &&
           w->canary.desired > 0 && w->canary.state == SIDE_AUTO && w->primary.state == SIDE_AUTO;
}

static struct split split_of(const struct world *w)
{
    struct split s = {.noted = true,
                      .weight = w->canary_weight,
                      .total = w->trade.total,
                      .mode = spec_split_mode(w->spec),
                      .pods = w->spec->pods};

    s.prepared = w->trade.prepared > s.weight
                     ? w->trade.prepared
                     : pod_split_prepares(w->spec, &s, s.weight, (enum phase)w->stored.phase);
    return s;
}

/* A Service ignores minReadySeconds, so pods serve that much before they are available. */
static ms_t serving_ms(const struct world *w)
{
    return w->now_ms + w->plan->world.manifest.min_ready_ms;
}

static enum split_activity activity_of(const struct world *w)
{
    if (w->primary.revision != w->canary.revision)
        return SPLIT_STEPS;
    return side_has_old_pods(w, &w->primary) ? SPLIT_UPDATE : SPLIT_HAND_BACK;
}

/* Returns whether a side has changed its size. */
static bool move_once(struct world *w)
{
    const struct split split = split_of(w);
    const int64_t step = pod_split_of(split.total, split.mode, split.weight).canary;
    const struct split_now now = {.activity = is_promoting(w) ? activity_of(w) : SPLIT_STEPS,
                                  .has = {w->canary.desired, w->primary.desired},
                                  .serving =
                                      least(side_count_ready(&w->canary, serving_ms(w)), step),
                                  .primary_ready = side_count_ready(&w->primary, w->now_ms),
                                  .primary_pods = w->trade.update,
                                  .is_worker = w->spec->is_worker};
    const struct pod_split next = split.mode == SPLIT_AUTOSCALED
                                      ? (struct pod_split){pod_split_ahead(&split), split.total}
                                      : pod_split_next(&split, &now);

    side_resize(w, &w->canary, (int32_t)most(next.canary, 1));
    if (now.activity == SPLIT_STEPS)
        side_resize_at_once(w, &w->primary, (int32_t)next.primary);
    else
        side_resize(w, &w->primary, (int32_t)next.primary);
    return w->canary.desired != now.has.canary || w->primary.desired != now.has.primary;
}

void world_trade_pods(struct world *w)
{
    if (!w->plan->world.manifest.trades_pods)
        return;
    if (may_trade(w)) {
        if (w->trade.total == 0)
            w->trade = (struct pod_trade){.total = w->primary.desired, .update = w->spec->pods};
        if (w->trade.total > 0 && move_once(w))
            (void)move_once(w); /* the first move may only have made room */
    } else if (w->trade.total > 0 && !side_has_old_pods(w, &w->primary)) {
        if (w->primary.exists)
            side_resize_at_once(w, &w->primary, w->trade.total);
        w->trade = (struct pod_trade){0};
    }
}

bool world_trades(const struct world *w)
{
    return w->trade.total > 0 && may_trade(w);
}

void world_trade_for_update(struct world *w)
{
    const struct split split = split_of(w);
    const struct pod_split has = {side_count_ready(&w->canary, w->now_ms), w->primary.desired};
    struct pod_budget budget = pod_split_update(&split, has, w->spec->is_worker);

    if (w->primary.old == 0)
        return;
    if (budget.surge + budget.unavailable == 0)
        budget = pod_budget_of(&split.pods, has.primary);
    w->primary.surge = (int32_t)least(budget.surge + budget.unavailable, has.primary);
    w->primary.spared = (int32_t)budget.unavailable;
    w->trade.update = (struct pod_total){.surge = {AMOUNT_PODS, (int32_t)budget.surge}};
}

ms_t world_trade_next_ms(const struct world *w)
{
    const ms_t next_ms = side_next_ready(&w->canary, serving_ms(w));

    return next_ms == MS_NEVER ? MS_NEVER : next_ms - w->plan->world.manifest.min_ready_ms;
}

struct pods_move world_trade_move(struct world *w, int32_t weight)
{
    struct pods_facts f = {.served_all = w->trade.total,
                           .phase = (enum phase)w->stored.phase,
                           .move = (enum user_move)w->rollout->move,
                           .is_emergency = w->is_emergency,
                           .stands_in = w->memory.stands_in};
    const struct split split = split_of(w);
    struct pods_move m;

    if (weight <= w->canary_weight && !pods_are_handed_back(&f))
        return (struct pods_move){0};
    f.split = &split;
    f.counts.primary = (struct side_pods){side_count_ready(&w->primary, w->now_ms),
                                          w->primary.desired, .most = split.total};
    f.counts.canary = (struct side_pods){side_count_ready(&w->canary, w->now_ms), w->canary.desired,
                                         .most = split.total};
    m = pods_need(w->spec, &f, w->canary_weight, weight);
    m.progresses = m.fewest > 0 && w->primary.startup_ms < w->spec->progress_deadline_s * SECOND_MS;
    if (m.to_canary && m.ready < m.needed) {
        w->trade.prepared = weight;
        world_trade_pods(w);
    }
    return m;
}

ms_t world_trade_wait_ms(struct world *w, int32_t weight)
{
    const struct pods_move m = world_trade_move(w, weight);

    if (pods_suffice(&m))
        return 0;
    if (w->trade.due_ms == 0) /* the operator waits once in a release, and a second less */
        w->trade.due_ms = w->now_ms + PODS_WAIT_MS_MAX - SECOND_MS;
    return least(world_next_ready(w), w->trade.due_ms) - w->now_ms;
}
