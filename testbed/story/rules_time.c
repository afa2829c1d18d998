/* Rules that are broken when something lasts too long. Each has a clock in struct watched. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "adapters/base/json_build.h"
#include "testbed/story/rules_parts.h"

#define SLOW_MS 200 /* of a request; with more, a tick takes longer than SLACK_MS */

/*
 * For how long users may be on a version that fails: until `threshold` checks have, or one check
 * during the watch. A check takes as long as its webhooks, and a warm-up adds its time and one
 * metric window.
 */
static ms_t failing_ms_max(const struct stage *s, const struct watched *w,
                           const struct story_asked *a)
{
    bool watching = a->watches && w->seen.users.share[SIDE_CANARY] == 100 && !is_disturbed(s);
    const int64_t checks = watching ? 1 : a->at_once ? a->threshold : a->threshold + 1;
    const ms_t hooks_ms = hooks_take_ms(s, a);
    const ms_t most = hooks_ms + (a->warm_up_checks + checks + 1 + lost_ticks(s)) *
                                     longer_ms(a->interval_ms, hooks_ms);

    return is_hindered(s) ? most + longer_ms(a->deadline_ms, a->threshold * a->interval_ms) : most;
}

/* Users who return wait for their pods, and a server may ask to come later: a minute each. */
static ms_t excused_ms(const struct stage *s, const struct watched *w)
{
    return (w->short_ms < PATIENCE_MS ? w->short_ms : PATIENCE_MS) +
           (refusals_of(s).were_met ? PATIENCE_MS : 0) + SLACK_MS;
}

/* Would users who return have to wait for pods of the primary? */
static bool primary_is_short(const struct watched *w)
{
    const size_t pods = w->seen.users.ready[SIDE_PRIMARY];
    const bool lacks_some = (int64_t)pods < w->seen.wanted[SIDE_PRIMARY];

    if (w->is_in_place)
        return w->in_place.leaving_pods.now > 0 && (int64_t)pods < w->in_place.replicas.now;
    if (w->seen.users.fixed && w->replicas.was_resized && lacks_some)
        return true; /* steps by pods divide the number that a person has set, ready or not */
    return pods < w->served || pods < w->began_with || (w->began_with == 0 && lacks_some);
}

/* Pods that a rejected version got without the guard each stay until their successor is ready. */
bool awaits_successor(const struct stage *s, struct watched *w)
{
    return strcmp(w->seen.phase, "Failed") == 0 &&
           (int64_t)w->seen.users.ready[SIDE_PRIMARY] < w->seen.wanted[SIDE_PRIMARY] &&
           in_place_was_let_through(w, stage_workload(s, w->target));
}

/*
 * In place, no pod starts for a deploy during a promotion. Pods of its version were stable before,
 * and each stays until its successor is ready.
 */
static bool old_pods_retire(const struct stage *s, struct watched *w)
{
    return strcmp(w->seen.phase, "Promoting") == 0 &&
           in_place_was_stable(w, stage_workload(s, w->target)) &&
           w->in_place.leaving_pods.now == 0 &&
           (int64_t)w->seen.users.ready[SIDE_PRIMARY] < w->in_place.replicas.now;
}

/* A step that has passed stays passed while the whole service is quiet, or chance explains it. */
static bool is_quiet_at_gate(const struct stage *s, const struct watched *w,
                             const struct story_asked *a)
{
    const struct story_reading old =
        answers_reading(s, "request-success-rate", w->seen.version[SIDE_PRIMARY]);

    return w->checks.is_empty && awaits_approval(s, w, a) &&
           (s->story->traffic > 0 || old.kind == READING_NONE);
}

/*
 * Users on the new version, while the primary could take them. The clocks stand during a pause, and
 * while the API server refuses to move the traffic. They also stand while the verdict may wait for
 * requests. With little traffic, only the deadline limits how long a bad version serves.
 */
static void judge_serving(struct stage *s, struct watched *w, const struct story_asked *a, ms_t ms)
{
    bool new = serves_new(&w->seen) && w->seen.users.ready[SIDE_PRIMARY] > 0 &&
               !w->in_place.only_leaving_serve && !primary_is_unused(w),
         stands = new && (is_halted(s, w) || refusals_of(s).block_moves || awaits_successor(s, w) ||
                          old_pods_retire(s, w)),
         refused = refusals_of(s).any;
    /* A worker keeps its share through a push. The new version's checks begin with its own pods. */
    const bool is_replaced = w->seen.users.work && w->seen.updates[SIDE_CANARY];
    /* Pods that a second deploy has replaced may serve beyond the minute of excused_ms(). */
    const bool is_kept =
        w->short_ms >= PATIENCE_MS &&
        (w->is_in_place ? w->in_place.leaving_pods.now > 0 : w->progress.inherited) &&
        replaced_pods_may_serve(s, w);
    ms_t most = longer_ms(a->deadline_ms, a->threshold * a->interval_ms);

    count_time(&w->short_ms, primary_is_short(w) && (new || w->is_in_place),
               new || !is_rest(w->seen.phase), ms);
    if (is_kept && new)
        stands = true;
    /* A denial has no deadline, and the checks get all their time again after it. */
    if (has_denied_hook(s, a))
        w->unjudged_ms = 0;
    else if (!new || !(may_wait_by_clock(s, w, a) || is_quiet_at_gate(s, w, a)))
        count_time(&w->unjudged_ms, new && !stands, stands, ms);
    count_time(&w->unchecked_ms, !is_rest(w->seen.phase), false, ms);
    count_time(&w->failing_ms,
               new && !stands && !is_replaced && s->story->traffic == 0 &&
                   !may_excuse_outage(s, w, a) &&
                   quality_of_metrics(s, w, a) == QUALITY_BAD,
               stands, ms);
    count_time(&w->unseen_ms, new && w->unseen && !is_kept && !refusals_of(s).block_moves, is_kept,
               ms);
    if (w->unread) /* that has a limit of its own, and the other one goes on after it */
        most += longer_ms(most, UNREAD_MS);
    if (w->checks.may_wait) /* after the wait for requests, empty answers fail checks */
        most += a->threshold * a->interval_ms;
    if (a->metrics &&
        w->unjudged_ms > most + (2 + lost_ticks(s)) * a->interval_ms + excused_ms(s, w))
        rule_broken(s, RULE_JUDGED, w, "users stay on a version that nobody judges");
    if (w->failing_ms > failing_ms_max(s, w, a) + excused_ms(s, w))
        rule_broken(s, refused ? RULE_WAY_BACK : RULE_JUDGED, w,
                    "users stay on a version that fails");
    if (w->unseen_ms > a->interval_ms + excused_ms(s, w))
        rule_broken(s, RULE_JUDGED, w, "users are on a version that came during a pause");
}

/* By pods, the end of a rollback is a write to the primary. The canary has no pods by then. */
static bool end_is_refused(const struct stage *s, const struct watched *w)
{
    return w->has_no_mesh && w->seen.wanted[SIDE_CANARY] == 0 && refusals_of(s).freeze_primary;
}

/* A person wants the release back, or its switch does, whether it has users or not. */
static void judge_way_back(struct stage *s, struct watched *w, const struct story_asked *a, ms_t ms)
{
    bool new = !w->seen.alike,
         called = w->called_back &&serves_new(&w->seen) && w->seen.users.ready[SIDE_PRIMARY] > 0,
         switched =
             new &&strcmp(w->seen.phase, "Progressing") == 0 && has_gate(s, a, "rollback", true);
    /* Once the users are back, only the phase is missing. Each refusal may cost it a tick, and so
     * may pods that fall during the watch. */
    int64_t ticks = serves_new(&w->seen) ? 1 : 1 + lost_ticks(s) + (a->watches && is_disturbed(s));

    count_time(&w->unwanted_ms,
               (called || switched) && !refusals_of(s).block_moves && !end_is_refused(s, w),
               called || switched, ms);
    if (w->unwanted_ms > ticks * a->interval_ms + excused_ms(s, w))
        rule_broken(s, RULE_WAY_BACK, w, "a release goes on that was called back");
}

/* A promote goes on with the pods that there are. Then it waits for the server, not for more pods.
 */
static bool promote_is_refused(const struct stage *s, struct watched *w)
{
    return w->checked[checked_index(w, w->seen.revision[SIDE_CANARY])].by_hand &&
           w->seen.users.ready[SIDE_CANARY] > 0 && refusals_of(s).any;
}

/* A release that has no users yet, and lacks pods: it gets them in time, or is given up. */
static void judge_waiting(struct stage *s, struct watched *w, const struct story_asked *a, ms_t ms)
{
    bool waits = strcmp(w->seen.phase, "Progressing") == 0 && !serves_new(&w->seen) &&
                 w->seen.lacks_pods && !w->seen.alike && w->seen.users.ready[SIDE_PRIMARY] > 0,
         stands = waits && (is_halted(s, w) || refusals_of(s).block_moves ||
                            refusals_of(s).spare_weights || promote_is_refused(s, w));
    ms_t deadline_ms;

    w->rolled = w->rolled || w->seen.updates[SIDE_CANARY];
    deadline_ms = longer_ms(a->deadline_ms, w->rolled ? UPDATE_MS : 0);
    count_time(&w->waiting_ms, waits && !stands, stands, ms);
    if (w->waiting_ms > longer_ms(deadline_ms, a->threshold * a->interval_ms) + 2 * a->interval_ms +
                            hooks_take_ms(s, a) + excused_ms(s, w))
        rule_broken(s, RULE_JUDGED, w, "a release waits for pods for ever");
}

static bool has_left_mesh(const struct stage *s)
{
    for (size_t i = 0; i < s->past_count; i++) {
        if (s->past[i].event->action == ACTION_RESTART && s->past[i].event->options.mesh_provider)
            return true;
    }
    return false;
}

/* Whose doing is it that users are nowhere? */
static enum story_rule rule_of_nowhere(const struct stage *s)
{
    return has_left_mesh(s) ? RULE_RELEASES : s->watched_count > 1 ? RULE_SHARING : RULE_NOWHERE;
}

/*
 * One side has no pods, and the other has some. If a deploy tool's selector has misrouted the
 * traffic, another Canary's release is not to blame.
 */
static void judge_nowhere(struct stage *s, struct watched *w, const struct story_asked *a, ms_t ms)
{
    const struct story_users *u = &w->seen.users;
    bool lost = false, at_once, rests = is_rest(w->seen.phase), same = w->seen.alike,
         unreleased = (!same && (rests || strcmp(w->seen.phase, "Waiting") == 0)) ||
                      (strcmp(w->seen.phase, "Failed") == 0 && !w->overwritten) ||
                      (rests && w->cannot_run);
    /* No weight moves those who do not match an A/B test, or who still use the mesh before. */
    bool unmatched =
        (u->share[SIDE_CANARY] == 100 && refusals_of(s).spare_weights) || has_left_mesh(s);
    ms_t allowed_ms;

    for (int i = 0; i < SIDES; i++) {
        enum story_side other = i == SIDE_PRIMARY ? SIDE_CANARY : SIDE_PRIMARY;

        /* nobody is led to a version before its release, and without shares nobody at all */
        if (u->share[i] > 0 && u->ready[i] == 0 && u->ready[other] > 0 &&
            !(i == SIDE_PRIMARY && (unreleased || u->fixed || unmatched)))
            lost = true;
    }
    lost &= !primary_is_unused(w); /* before the takeover, the Service is its owner's */
    lost |= u->is_cut_off && u->share[SIDE_CANARY] == 100 && u->ready[SIDE_CANARY] > 0 &&
            !refusals_of(s).any;
    count_time(&w->nowhere_ms, lost && !refusals_of(s).block_moves, lost, ms);
    w->misled = w->misled && lost;
    /* No watch tells of routes that were changed between two processes. */
    at_once = w->misled && !restart_hid(s, w, ACTION_ROUTES);
    /* A watch tells of a canary that falls, even while a tick waits. */
    at_once |= u->ready[SIDE_CANARY] == 0 && is_analysing(&w->seen) && s->processes == 1 &&
               is_prompt(s) && !w->cannot_run && !w->undone.selector;
    allowed_ms = (at_once ? 0 : a->interval_ms) + (refusals_of(s).were_met ? PATIENCE_MS : 0);
    if (w->misled && is_analysing(&w->seen)) /* a route is corrected when the tick ends */
        allowed_ms += hooks_take_ms(s, a);
    if (w->nowhere_ms > allowed_ms + SLACK_MS)
        rule_broken(s, rule_of_nowhere(s), w,
                    "users are led to a side without pods, and the other has some");
    if (lost && rests && same && s->watched_count > 1 && !w->misled && !w->undone.selector &&
        !is_disturbed(s))
        rule_broken(s, RULE_SHARING, w, "another Canary's release leads users astray");
}

/* ---- groups ---- */

/* Pods give a share that differs from the weight of the step. */
static int64_t weight_reached(const struct stage *s, const struct watched *w)
{
    return w->has_no_mesh ? json_int(status_of(s, w), "canaryWeight", 0)
                          : w->seen.users.share[SIDE_CANARY];
}

/* Has another member of its group taken fewer steps, though it has more to take? */
static bool is_ahead(const struct stage *s, const struct watched *w, const struct story_asked *a)
{
    for (size_t i = 0; a->step > 0 && i < s->watched_count; i++) {
        const struct watched *other = &s->watched[i];
        int64_t share = weight_reached(s, other);
        struct story_asked b;

        if (!is_partner(s, w, other) || !is_analysing(&other->seen) ||
            member_lacks_replicas(s, other))
            continue;
        b = asked_by(s, other);
        if (b.step > 0 && share + b.step <= b.weight_max &&
            share / b.step < weight_reached(s, w) / a->step)
            return true;
    }
    return false;
}

/* ---- who may be the primary ---- */

/* Copies of configs and the pods that read them are written one after the other: what stands for a
 * while counts. */
static void judge_primary(struct stage *s, struct watched *w, const struct story_asked *a, ms_t ms)
{
    size_t i;

    if (!w->seen.there || w->seen.revision[SIDE_PRIMARY] == 0)
        return;
    w->promoted_ms += ms;
    i = checked_index(w, w->seen.revision[SIDE_PRIMARY]);
    if (w->promoted_ms < PATIENCE_MS || w->checked[i].vouched || a->skips || !a->metrics)
        return;
    if (w->checked[i].good >= w->needed)
        w->checked[i].vouched = true;
    else
        rule_broken(s,
                    s->watched_count > 1              ? RULE_SHARING
                    : has_happened(s, ACTION_COMMAND) ? RULE_WORD
                                                      : RULE_RELEASES,
                    w, "what runs as the primary has not passed its checks");
}

/* A life with delays of chance has time limits once they are over, unless it has left the operator
 * with a slow server, a wrong clock, or the objects of another spec. */
static bool clocks_run(const struct stage *s)
{
    return is_prompt(s) ||
           (s->settled && (s->story->rules & RULES_TIMED) && s->story->latency_ms <= SLOW_MS &&
            !release_has(s, CLOCK_JUMPS | OTHER_TARGET | OTHER_PROVIDER));
}

/* In the last `ms`, was there no operator, or no Deployment that it could release in place? */
static bool is_out_of_reach(const struct stage *s, const struct watched *w, ms_t ms)
{
    if (stage_now(s) - ms < s->back_ms && has_happened(s, ACTION_AWAY))
        return true;
    return w->is_in_place && (w->in_place.stands_still || w->written.gone);
}

void rules_time(struct stage *s, struct watched *w, ms_t ms)
{
    struct story_asked a;

    if (!clocks_run(s) || !w->seen.there)
        return;
    if (w->is_in_place)
        in_place_rules_time(s, w, ms);
    if (is_out_of_reach(s, w, ms)) {
        w->promoted_ms += ms;
        return;
    }
    a = asked_by(s, w);
    note_counts_from(s, w, &a);
    judge_serving(s, w, &a, ms);
    judge_way_back(s, w, &a, ms);
    judge_waiting(s, w, &a, ms);
    judge_nowhere(s, w, &a, ms);
    if (is_prompt(s)) {
        judge_primary(s, w, &a, ms);
        progress_time(s, w, &a, ms);
        if (!w->is_in_place)
            load_time(s, w, &a, ms);
        if (!w->is_in_place || w->is_worker)
            pods_time(s, w, &a, ms);
        fleet_time(s, w, &a, ms);
        declared_time(s, w, &a, ms);
        policies_time(s, w, &a, ms);
    }
    count_time(&w->ahead_ms, is_ahead(s, w, &a) && !has_left_mesh(s), false, ms);
    count_time(&w->closed_ms, has_gate(s, &a, "confirm-promotion", false), false, ms);
    count_time(&w->awaited_ms, w->grown || w->seen.wanted[SIDE_PRIMARY] >= (int64_t)w->served,
               false, ms);
}
