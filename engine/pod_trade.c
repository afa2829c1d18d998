/* Weight by pods: how both sides get from one step to the next within the budget of pods. */
#include "engine/pod_split.h"

#include <assert.h>

#include "engine/enough_pods.h"
#include "engine/least.h"
#include "engine/pace.h"
#include "engine/require.h"

#define DEFAULT_PERCENT 25

/* ---- the budget ---- */

/* Kubernetes rounds maxSurge up and maxUnavailable down. */
static int64_t pods_of(struct pod_amount amount, int64_t total, bool rounds_up)
{
    int64_t percent = amount.unit == AMOUNT_PERCENT ? amount.value : DEFAULT_PERCENT;

    if (amount.unit == AMOUNT_PODS)
        return amount.value;
    return (total * percent + (rounds_up ? 99 : 0)) / 100;
}

/* How many pods a rolling update adds to a Deployment of this size. */
static int64_t surge_of(const struct pod_total *pods, int64_t size)
{
    return pods->no_surge || pods->recreates ? 0 : least(pods_of(pods->surge, size, true), size);
}

struct pod_budget pod_budget_of(const struct pod_total *pods, int64_t total)
{
    struct pod_budget b;

    total = least(most(total, 1), INT32_MAX);
    if (pods->recreates) /* it has no budget, and the new version needs a full set of pods */
        return (struct pod_budget){.surge = total};
    b = (struct pod_budget){.surge = surge_of(pods, total),
                            .unavailable = pods_of(pods->unavailable, total, false)};
    b.unavailable = least(b.unavailable, total - 1); /* the primary keeps a pod */
    if (b.surge > 0 || b.unavailable > 0)
        return b;
    return (struct pod_budget){.surge = total == 1, .unavailable = total > 1, .is_exceeded = true};
}

int64_t pods_peak(const struct pod_total *pods, enum split_mode mode, int32_t last_weight)
{
    const int64_t total = most(pods->replicas, 1);

    if (mode == SPLIT_AUTOSCALED || last_weight >= WEIGHT_TOTAL)
        return total + pod_split_of(total, mode, last_weight).canary + surge_of(pods, total);
    return total + pod_budget_of(pods, total).surge;
}

int64_t spec_pods_peak(const struct spec *s)
{
    const bool switches = !pace_has_weights(s) || s->watch_ms > 0;
    const int32_t last = switches ? WEIGHT_TOTAL : pace_last_weight(s);

    return pods_peak(&s->pods, spec_split_mode(s), last);
}

/* ---- pods that start ahead ---- */

int32_t pod_split_prepares(const struct spec *s, const struct split *split, int32_t weight,
                           enum phase phase)
{
    const int32_t next = pods_next_share(s, weight);
    const bool lasts = spec_step_is_manual(s, weight) || pace_step_checks(s, weight) > 1;

    if (weight == 0)
        return next;
    if (spec_pods_work_at_once(s))
        return weight;
    if (split->mode == SPLIT_NO_SURGE || phase >= PHASE_PROMOTING)
        return weight;
    if (next == WEIGHT_TOTAL && lasts && split->mode != SPLIT_AUTOSCALED)
        return weight; /* the switch's full set of pods would exceed the budget for long */
    return next;
}

bool spec_step_starts_pods(const struct spec *s, int32_t from, int32_t to)
{
    return !spec_knows_pods(s) || spec_pod_split(s, to).canary > spec_pod_split(s, from).canary;
}

bool spec_step_waits_for_pods(const struct spec *s, int32_t from, int32_t to)
{
    const struct split split = {.mode = spec_split_mode(s)};

    return spec_repeats_steps(s) ||
           (to == WEIGHT_TOTAL && pod_split_prepares(s, &split, from, PHASE_PROGRESSING) == from);
}

int64_t pod_split_ahead(const struct split *s)
{
    return pod_split_of(s->total, s->mode, (int32_t)most(most(s->weight, s->prepared), 1)).canary;
}

/* ---- the budget of the primary's update ---- */

/* A push takes the canary's pods at any time, so the update must leave the primary a ready one. */
static struct pod_budget keep_a_pod(const struct pod_total *pods, int64_t primary)
{
    const int64_t surge = surge_of(pods, primary);
    const int64_t unavailable = most(pods_of(pods->unavailable, primary, false), surge == 0);

    if (pods->recreates || primary == 0 || unavailable < primary)
        return (struct pod_budget){0};
    return (struct pod_budget){.surge = most(surge, primary == 1), .unavailable = primary - 1};
}

struct pod_budget pod_split_update(const struct split *s, struct pod_split has, bool is_worker)
{
    const int64_t step = pod_split_of(s->total, s->mode, s->weight).canary;
    const int64_t serving = is_worker ? has.canary : least(has.canary, step);
    const int64_t idle = s->total - has.primary - serving;
    const int64_t left = pod_budget_of(&s->pods, s->total).unavailable - idle;

    if (s->mode == SPLIT_AUTOSCALED || s->weight == WEIGHT_TOTAL || has.primary >= s->total)
        return (struct pod_budget){0};
    if (s->mode != SPLIT_NO_SURGE || idle <= 0)
        return keep_a_pod(&s->pods, has.primary);
    /* Idle pods have used up maxUnavailable. They go, and the update gets their room. */
    return (struct pod_budget){.surge = idle, .unavailable = most(least(left, has.primary - 1), 0)};
}

struct pod_budget pod_split_hurry(const struct split *s, const struct split_now *now)
{
    const struct pod_budget budget = pod_budget_of(&s->pods, s->total);
    const struct pod_split has = now->has;

    if (!now->is_outdated || now->activity != SPLIT_UPDATE || s->weight == WEIGHT_TOTAL)
        return (struct pod_budget){0};
    if (budget.surge > 0 && has.canary > 0) /* as in a flight, the budget gives way */
        return (struct pod_budget){.surge = has.primary};
    return (struct pod_budget){.surge =
                                   most(s->total + budget.surge - has.primary - has.canary, 0)};
}

/* ---- the next move ---- */

struct trade {
    const struct split *split;
    const struct split_now *now;
    int64_t total, limit; /* the pods without a release, and the most of both sides together */
    struct pod_budget budget;
    struct pod_split step;
};

/* New pods start in the room that the budget leaves, and old ones go as the new ones get users. */
static struct pod_split towards_step(const struct trade *t, int64_t serving)
{
    const int64_t wanted = pod_split_ahead(t->split);
    struct pod_split next;

    REQUIRE(wanted >= 1);
    REQUIRE(t->budget.unavailable < t->total);
    if (t->budget.surge == 0) {
        next.canary = least(wanted, serving + t->budget.unavailable);
        next.primary = t->total - next.canary;
    } else {
        next.primary = most(t->step.primary, t->total - serving);
        next.canary = least(wanted, t->limit - next.primary);
    }
    return next;
}

/* A second push finds the surge taken by the pods of the first. They have no users, so they go. */
static bool must_make_room(const struct trade *t)
{
    const struct split_now *now = t->now;

    if (!now->is_stuck || t->budget.surge == 0)
        return false;
    return t->split->weight == 0 && !now->users_drain && now->primary_ready > 0;
}

/* Both sides get a full set of pods, so that one write can move all users either way. */
static struct pod_split towards_switch(const struct trade *t)
{
    const struct split_now *now = t->now;
    struct pod_split next = {t->total, t->total};

    REQUIRE(t->split->weight == WEIGHT_TOTAL || t->split->prepared == WEIGHT_TOTAL);
    if (now->activity == SPLIT_UPDATE)
        next.primary = now->has.primary;
    else if (now->activity == SPLIT_STEPS && t->split->weight < WEIGHT_TOTAL && t->budget.surge > 0)
        next.primary = most(t->step.primary, t->total - now->serving);
    return next;
}

/* Scaling the primary now would start old pods. The canary leaves it the room for its surge. */
static struct pod_split beside_update(const struct trade *t)
{
    const struct pod_split has = t->now->has;
    const bool is_lent = t->split->mode == SPLIT_NO_SURGE;
    const struct pod_total *update = is_lent ? &t->now->primary_pods : &t->split->pods;
    const int64_t room = t->limit - has.primary - surge_of(update, has.primary);

    REQUIRE(t->now->activity == SPLIT_UPDATE);
    return (struct pod_split){least(has.canary, most(room, 0)), has.primary};
}

/* Both sides run the new version. The canary's pods go as those of the primary become ready. */
static struct pod_split handing_back(const struct trade *t)
{
    const struct split_now *now = t->now;
    const int64_t must_serve = t->total - (t->budget.surge > 0 ? 0 : t->budget.unavailable);
    int64_t canary = now->has.canary;

    REQUIRE(now->activity == SPLIT_HAND_BACK);
    REQUIRE(must_serve >= 1);
    if (t->split->weight > 0) /* its last pod stays until the users have returned */
        canary = least(least(canary, t->step.canary), most(must_serve - now->primary_ready, 1));
    else if (now->is_worker) /* its pods would go on working, even with a version pushed since */
        canary = least(canary, most(must_serve - now->primary_ready, 0));
    else if (now->has.primary < t->total && !now->users_drain)
        canary = least(canary, t->budget.surge);
    return (struct pod_split){canary, least(t->total, most(t->limit - canary, now->has.primary))};
}

/* An outdated canary only takes up room once it has no judged pods that serve. */
static bool canary_is_spent(const struct trade *t)
{
    const struct split_now *now = t->now;

    if (!now->is_outdated || now->primary_ready == 0)
        return false;
    if (now->is_worker)
        return true; /* the pods that replace them would work unjudged */
    return t->split->weight == 0 ? !now->users_drain : now->is_replaced;
}

static struct pod_split promoting(const struct trade *t)
{
    const bool updates = t->now->activity == SPLIT_UPDATE;
    struct pod_split next = updates ? beside_update(t) : handing_back(t);

    if (canary_is_spent(t))
        next.canary = 0;
    if (!updates && t->now->is_outdated && (next.canary == 0 || t->budget.surge > 0))
        next.primary = t->total;
    return next;
}

static struct pod_split next_move(const struct split *s, const struct split_now *now)
{
    struct trade t = {.split = s,
                      .now = now,
                      .total = most(s->total, 1),
                      .budget = pod_budget_of(&s->pods, s->total),
                      .step = pod_split_of(s->total, s->mode, s->weight)};
    const bool prepares_switch = s->prepared == WEIGHT_TOTAL && now->activity == SPLIT_STEPS;

    assert(s->mode != SPLIT_AUTOSCALED);
    t.limit = t.total + t.budget.surge;
    REQUIRE(t.budget.surge > 0 || t.budget.unavailable > 0);
    if (s->weight == WEIGHT_TOTAL || prepares_switch)
        return towards_switch(&t);
    switch (now->activity) {
    case SPLIT_STEPS:
        if (must_make_room(&t))
            return (struct pod_split){0, t.total};
        return towards_step(&t, now->serving);
    case SPLIT_UPDATE:
    case SPLIT_HAND_BACK:
        return promoting(&t);
    case SPLIT_FLIGHT:
        break;
    }
    /* The canary's users still need its pods, so the budget gives way where there is a surge. */
    if (!now->is_worker && (t.budget.surge > 0 || s->prepared == WEIGHT_TOTAL))
        return (struct pod_split){now->has.canary, t.total};
    return towards_step(&t, 0);
}

struct pod_split pod_split_next(const struct split *s, const struct split_now *now)
{
    struct pod_split next = next_move(s, now);

    if (s->total == 0) /* production is scaled to zero, and only the canary needs a pod */
        next.primary = 0;
    return next;
}

/* ---- how many pods a move of users waits for ---- */

static int64_t canary_needs(const struct split *s, const struct pods_move *m)
{
    const int64_t pods = pod_split_of(s->total, s->mode, m->to).canary;
    const struct pod_budget b = pod_budget_of(&s->pods, s->total);
    const struct pod_split from = pod_split_of(s->total, s->mode, m->from);

    REQUIRE(m->to_canary);
    REQUIRE(m->from < m->to && m->to <= WEIGHT_TOTAL);
    if (s->mode == SPLIT_AUTOSCALED || m->to == WEIGHT_TOTAL)
        return pods;
    if (b.surge == 0)
        return least(pods, from.canary + b.unavailable);
    return least(pods, most(s->total, 1) + b.surge - from.primary); /* the rest comes by trade */
}

bool pod_split_need(const struct split *s, bool is_worker, bool hands_back, struct pods_move *m)
{
    const struct pod_budget b = pod_budget_of(&s->pods, s->total);
    const bool returns_in_trade = !m->to_canary && hands_back && s->mode != SPLIT_AUTOSCALED &&
                                  m->to == WEIGHT_TOTAL && m->from > 0;

    if (returns_in_trade) {
        m->fewest = s->total - b.unavailable;
        m->needed = b.surge > 0 ? s->total : m->fewest;
    } else if (is_worker || (!m->to_canary && s->mode == SPLIT_NO_SURGE)) {
        /* The move itself trades the pods. But it must not stop the only ones that work. */
        m->needed = !m->to_canary && m->from == 0 ? s->total : 0;
    } else if (m->to_canary) {
        m->needed = canary_needs(s, m);
    } else if (s->mode == SPLIT_AUTOSCALED) {
        return false;
    } else {
        m->needed = least(pod_split_of(s->total, s->mode, WEIGHT_TOTAL - m->to).primary, s->total);
    }
    return true;
}
