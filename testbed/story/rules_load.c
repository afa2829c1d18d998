/* No side gets more load than it has pods for, and a share belongs to the revision that earned it.
 */
#include <string.h>

#include "adapters/base/json_build.h"
#include "testbed/story/rules_parts.h"

#define SETTLED_MS 300000 /* after a change of the load */

/* Pods for a share of the users, by those with which one side served them all. */
static size_t pods_for(const struct watched *w, int share)
{
    return (w->served * (size_t)share + 99) / 100;
}

/* Half of the pods are too few for any service, and one missing pod may be its rounding. */
static bool is_overloaded(const struct watched *w, const struct story_users *u,
                          enum story_side side)
{
    size_t needed = pods_for(w, u->share[side]);

    return u->ready[side] * 2 < needed && u->ready[side] + 1 < needed;
}

/*
 * All users go to a side with too few pods, from one that could have kept them. On its steps the
 * canary has as many as its manifest or its autoscaler says. Its last one takes the primary's load
 * only for a moment, unless a watch follows. Users who flee a bad version wait a minute at most.
 */
static void judge_move(struct stage *s, const struct watched *w, const struct seen *seen,
                       const struct story_asked *a)
{
    const struct story_users *was = &w->seen.users, *now = &seen->users;

    if (now->share[SIDE_CANARY] == 100 && now->share[SIDE_PRIMARY] == 0 &&
        was->share[SIDE_PRIMARY] > 0 &&
        (a->watches || is_promoting(seen) || is_rest(seen->phase)) &&
        is_overloaded(w, now, SIDE_CANARY) &&
        now->ready[SIDE_PRIMARY] > 2 * now->ready[SIDE_CANARY])
        rule_broken(s, RULE_LOAD, w, "all users go to a canary that has not the pods for them");
    if (now->share[SIDE_PRIMARY] > was->share[SIDE_PRIMARY] && is_promoting(seen) &&
        is_overloaded(w, now, SIDE_PRIMARY) &&
        now->ready[SIDE_CANARY] > 2 * now->ready[SIDE_PRIMARY] &&
        (size_t)seen->wanted[SIDE_PRIMARY] >= pods_for(w, now->share[SIDE_PRIMARY]) &&
        w->promoted_ms < a->deadline_ms && stage_now(s) > w->pushed_ms + a->deadline_ms)
        rule_broken(s, RULE_LOAD, w, "a promotion does not wait for the pods of the primary");
}

/*
 * The autoscalers have had time to follow a new load, and the pods of each side carry its share.
 * Then users do not return to a primary that asks for fewer pods than they keep fully busy.
 */
static void judge_changed_load(struct stage *s, const struct watched *w, const struct seen *seen)
{
    const struct story_users *was = &w->seen.users, *now = &seen->users;
    const cJSON *bounds = json_get(stage_scaler(s, w->name, SIDE_PRIMARY), "spec");
    const int64_t needed = s->load * now->share[SIDE_PRIMARY] / 100;

    if (s->load_ms == 0 || stage_now(s) < s->load_ms + SETTLED_MS)
        return;
    for (int side = 0; side < SIDES; side++) {
        if ((int64_t)was->ready[side] * 100 < s->load * was->share[side])
            return;
    }
    if (now->share[SIDE_CANARY] < was->share[SIDE_CANARY] && seen->wanted[SIDE_PRIMARY] < needed &&
        json_int(bounds, "maxReplicas", 0) >= needed && now->ready[SIDE_CANARY] > 0)
        rule_broken(s, RULE_LOAD, w, "users return to %d pods, and their load needs %d",
                    (int)seen->wanted[SIDE_PRIMARY], (int)needed);
}

/* With Recreate, all users move to the canary before the primary restarts. */
static bool is_recreated_without_steps(const struct stage *s, struct watched *w,
                                       const struct seen *now, const struct story_asked *a)
{
    const uint64_t revision = now->revision[SIDE_CANARY];
    const bool reverts =
        is_turned_back(w) || (a->quick_revert_ms > 0 && revision == w->progress.ran_before);

    return recreates_pods(s, w) &&
           (a->skips || reverts || w->checked[checked_index(w, revision)].by_hand);
}

/* The load may then need the pods of both sides, because nobody knows which of them are idle. */
static bool both_sides_are_scaled_up(const struct stage *s, const struct watched *w,
                                     const struct seen *now)
{
    for (enum story_side side = 0; side < SIDES; side++) {
        const cJSON *bounds = json_get(stage_scaler(s, w->name, side), "spec");

        if (bounds == NULL || now->wanted[side] <= json_int(bounds, "minReplicas", 1))
            return false;
    }
    return true;
}

void load_change(struct stage *s, struct watched *w, const struct seen *now, bool foreign)
{
    int was = w->seen.users.share[SIDE_CANARY], share = now->users.share[SIDE_CANARY];
    struct story_asked a;

    /* A canary that stands in for the primary keeps its users: they have nowhere else to go.
     * The primary's own image is nothing new to them. */
    if (now->revision[SIDE_CANARY] != w->seen.revision[SIDE_CANARY])
        w->progress.inherited =
            share > 0 && primary_can_serve(now) &&
            strcmp(now->version[SIDE_CANARY], now->version[SIDE_PRIMARY]) != 0 &&
            strcmp(now->version[SIDE_CANARY], w->seen.version[SIDE_CANARY]) != 0;
    if (share == 0 || now->alike)
        w->progress.inherited = false;
    w->progress.needs_both =
        w->progress.inherited && (w->progress.needs_both || both_sides_are_scaled_up(s, w, now));
    if (share != was)
        w->progress.has_returned_some =
            share < was && share > 0 && (w->progress.inherited || w->called_back);
    if (foreign || !w->seen.users.known || now->users.fixed || w->led_astray ||
        (share == was && now->users.share[SIDE_PRIMARY] == w->seen.users.share[SIDE_PRIMARY]))
        return;
    a = asked_by(s, w);
    if (!refusals_of(s).any) {
        judge_move(s, w, now, &a);
        judge_changed_load(s, w, now);
    }
    if (was == 0 && share == 100 && now->users.share[SIDE_PRIMARY] == 0 && a.has_steps &&
        stage_now(s) >= w->pushed_ms + SAVE_MS && a.last_step < 100 && !now->alike &&
        !is_recreated_without_steps(s, w, now, &a) &&
        (int64_t)now->users.ready[SIDE_PRIMARY] >= now->wanted[SIDE_PRIMARY] &&
        now->wanted[SIDE_PRIMARY] > 0 && !release_has(s, PODS_FALL))
        rule_broken(s, RULE_SHARE, w, "a version gets all users back without its steps");
}

/*
 * Limit how long traffic that should return stays on the canary. The traffic of an A/B test returns
 * all at once, so it may wait until the primary has the pods for all of it.
 */
void load_time(struct stage *s, struct watched *w, const struct story_asked *a, ms_t ms)
{
    const struct story_users *u = &w->seen.users;
    int fitting = a->matches ? 100 : u->share[SIDE_PRIMARY] + u->share[SIDE_CANARY] / 2;
    bool has_room = u->ready[SIDE_PRIMARY] > 0 && fitting <= 100 &&
                    u->ready[SIDE_PRIMARY] >= pods_for(w, fitting),
         can_move = serves_new(&w->seen) && !refusals_of(s).any && !u->fixed && !w->cannot_run;
    /* Those who fit move at once, and the rest within a minute. */
    ms_t most = SLACK_MS + (lost_ticks(s) > 0 ? a->interval_ms : 0) +
                (w->progress.has_returned_some || w->progress.needs_both ? PATIENCE_MS : 0);

    count_time(&w->progress.inherited_ms,
               w->progress.inherited && can_move && has_room && !is_halted(s, w), false, ms);
    if (w->progress.has_returned_some && w->progress.inherited_ms > PATIENCE_MS &&
        replaced_pods_may_serve(s, w))
        w->progress.inherited_ms = PATIENCE_MS;
    count_time(&w->progress.kept_ms, w->called_back && can_move && has_room && !is_halted(s, w),
               false, ms);
    if (w->progress.inherited_ms > most)
        rule_broken(s, RULE_SHARE, w,
                    "users stay on a version that was pushed over the one that had them");
    if (w->progress.kept_ms > most)
        rule_broken(s, RULE_EMERGENCY, w,
                    "users who are called back wait, though the primary has room for half of them");
}
