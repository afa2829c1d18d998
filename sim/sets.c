#include "sim/sets.h"

#include "engine/least.h"

struct sim_set *sim_sets_find(struct sim_sets *s, revision_t revision)
{
    struct sim_set *smallest = &s->items[s->items[0].revision == s->stable];

    for (struct sim_set *set = s->items; set < s->items + SIM_SETS_MAX; set++) {
        if (set->revision == revision)
            return set;
        if (set->revision != s->stable && set->has < smallest->has)
            smallest = set;
    }
    *smallest = (struct sim_set){.revision = revision};
    return smallest;
}

static enum set_role role_of(const struct sim_sets *s, const struct sim_set *set)
{
    if (set->revision == s->stable)
        return SET_STABLE;
    if (!set->on_trial)
        return SET_RETIRING;
    return set->revision == s->canary ? SET_CANARY : SET_LEAVING;
}

/* ---- minReadySeconds ---- */

static int64_t fresh_of(const struct sim_set *set)
{
    int64_t pods = 0;

    for (int i = 0; i < FRESH_BATCHES_MAX && set->fresh[i].pods > 0; i++)
        pods += set->fresh[i].pods;
    return set->state == SIDE_AUTO ? pods : 0;
}

/* If all batches are in use, the newest one waits for these pods too. */
static void add_fresh(struct sim_set *set, int64_t pods, ms_t due_ms)
{
    struct fresh_batch *b = set->fresh;

    while (b->pods > 0 && b->due_ms != due_ms && b < &set->fresh[FRESH_BATCHES_MAX - 1])
        b++;
    *b = (struct fresh_batch){b->pods + pods, due_ms};
}

/* A ReplicaSet stops its newest pods first. */
static void stop_fresh(struct sim_set *set, int64_t pods)
{
    for (int i = FRESH_BATCHES_MAX - 1; i >= 0 && pods > 0; i--) {
        const int64_t stopped = least(set->fresh[i].pods, pods);

        set->fresh[i].pods -= stopped;
        pods -= stopped;
    }
}

/* Returns whether a pod has become available. */
static bool age_fresh(struct sim_set *set, ms_t now_ms)
{
    bool has_gained = false;

    while (set->fresh[0].pods > 0 && set->fresh[0].due_ms <= now_ms) {
        for (int i = 1; i < FRESH_BATCHES_MAX; i++)
            set->fresh[i - 1] = set->fresh[i];
        set->fresh[FRESH_BATCHES_MAX - 1].pods = 0;
        has_gained = true;
    }
    return has_gained;
}

/* ---- sizes ---- */

static int64_t ready_of(const struct sim_set *set)
{
    if (set->state != SIDE_AUTO)
        return least(set->has, set->state >= SIDE_SHORT);
    return set->started - fresh_of(set);
}

static void count_pods(struct sim_sets *s, ms_t now_ms)
{
    struct in_place_pods *p = &s->pods;

    p->has = p->ready = p->fresh = (struct set_sizes){{0}};
    for (struct sim_set *set = s->items; set < s->items + SIM_SETS_MAX; set++) {
        if (set->has == 0)
            continue;
        while (set->started < set->has && set->next_ms <= now_ms) {
            if (p->total.min_ready_s > 0 && set->next > set->started)
                add_fresh(set, set->next - set->started,
                          set->next_ms + (ms_t)p->total.min_ready_s * 1000);
            set->started = set->next;
            set->next = set->has;
            set->next_ms = set->last_ms;
            if (set->revision == s->stable)
                s->gained_ms = now_ms;
        }
        if (age_fresh(set, now_ms) && set->revision == s->stable)
            s->gained_ms = now_ms;
        p->has.pods[role_of(s, set)] += set->has;
        p->fresh.pods[role_of(s, set)] += fresh_of(set);
        p->ready.pods[role_of(s, set)] += ready_of(set);
    }
    s->leaving_due_ms = p->has.pods[SET_LEAVING] > 0 ? s->next_due_ms : 0;
    p->leaving_overdue = s->leaving_due_ms != 0 && now_ms >= s->leaving_due_ms;
    s->awaits_recovery = in_place_awaits_recovery(&s->recovery, p, now_ms);
    p->may_grow = s->may_grow && !s->awaits_recovery;
}

static void resize(struct sim_set *set, int64_t pods, ms_t now_ms)
{
    if (pods > set->has)
        set->last_ms = set->startup_ms == MS_NEVER ? MS_NEVER : now_ms + set->startup_ms;
    if (set->started == set->has || set->next_ms == set->last_ms) {
        set->next = pods;
        set->next_ms = set->last_ms;
    }
    set->has = pods;
    set->next = least(set->next, pods);
    stop_fresh(set, set->started - pods);
    set->started = least(set->started, pods);
}

/* Where several sets have one role, ready pods stay first. */
static void resize_role(struct sim_sets *s, enum set_role role, int64_t left, ms_t now_ms)
{
    int64_t spare = most(left - s->pods.ready.pods[role], 0);

    for (struct sim_set *set = s->items; set < s->items + SIM_SETS_MAX; set++) {
        int64_t pods = left;

        if (role_of(s, set) != role)
            continue;
        if (role == SET_LEAVING || role == SET_RETIRING)
            pods = least(left, least(set->has, ready_of(set) + spare));
        spare -= most(pods - ready_of(set), 0);
        left -= pods;
        resize(set, pods, now_ms);
    }
}

/* Unlike the operator, Kubernetes uses maxSurge and maxUnavailable together. */
static struct set_sizes rolling_update(const struct in_place_pods *p)
{
    const int64_t total = p->total.replicas, *has = p->has.pods;
    const struct pod_budget b = pod_budget_of(&p->total, total);
    const int64_t lacking = most(total - b.unavailable - p->ready.pods[SET_STABLE], 0);
    const int64_t old = least(has[SET_RETIRING], lacking);

    return (struct set_sizes){
        {[SET_STABLE] = least(total, most(has[SET_STABLE], total + b.surge - old)),
         [SET_RETIRING] = old}};
}

static bool move_once(struct sim_sets *s, revision_t target, ms_t now_ms)
{
    const bool is_ordinary = target == s->stable && s->pods.has.pods[SET_LEAVING] == 0;
    const struct set_sizes next = is_ordinary ? rolling_update(&s->pods) : in_place_next(&s->pods);
    bool has_moved = false;

    for (int role = 0; role < SET_ROLE_COUNT; role++) {
        has_moved |= next.pods[role] != s->pods.has.pods[role];
        resize_role(s, (enum set_role)role, next.pods[role], now_ms);
    }
    return has_moved;
}

void sim_sets_move(struct sim_sets *s, revision_t target, ms_t now_ms)
{
    do
        count_pods(s, now_ms);
    while (move_once(s, target, now_ms));
}

ms_t sim_sets_next_ms(const struct sim_sets *s)
{
    ms_t next_ms = MS_NEVER;

    if (s->leaving_due_ms != 0 && !s->pods.leaving_overdue)
        next_ms = s->leaving_due_ms;
    if (s->awaits_recovery && s->recovery.due_ms != 0)
        next_ms = least(next_ms, s->recovery.due_ms);
    for (const struct sim_set *set = s->items; set < s->items + SIM_SETS_MAX; set++) {
        if (set->started < set->has)
            next_ms = least(next_ms, set->next_ms);
        if (set->fresh[0].pods > 0)
            next_ms = least(next_ms, set->fresh[0].due_ms);
    }
    return next_ms;
}
