/* Every release starts and ends, and it ends for good only when its version is bad. */
#include <string.h>

#include "adapters/base/json_build.h"
#include "testbed/story/rules_parts.h"

static bool is_in(const struct seen *seen, const char *phase)
{
    return strcmp(seen->phase, phase) == 0;
}

static bool has_annotation(const struct stage *s, const struct watched *w, const char *name)
{
    return json_get(annotations_of(s, w), name) != NULL;
}

static bool is_at_manual_step(const struct stage *s, const struct watched *w,
                              const struct story_asked *a)
{
    const cJSON *status = status_of(s, w);
    int64_t weight = json_int(status, "canaryWeight", 0);

    if (a->manual_weight == 0 || !is_analysing(&w->seen))
        return false;
    /* A canary that stands in for the primary has no steps, and is approved once. */
    if (a->manual_weight < 100 || weight == 100)
        return weight == a->manual_weight || weight == 100;
    return a->last_step > 0 ? weight >= a->last_step
                            : json_int(status, "iterations", 0) >= a->checks;
}

static bool waits_for_approval(const struct stage *s, const struct watched *w)
{
    const cJSON *release = condition_find(status_of(s, w), "Release");

    return strstr(json_text(release, "message"), "approval") != NULL;
}

bool awaits_approval(const struct stage *s, const struct watched *w, const struct story_asked *a)
{
    return (is_at_manual_step(s, w, a) && !w->progress.approved) ||
           has_gate(s, a, "confirm-traffic-increase", false) ||
           has_gate(s, a, "confirm-promotion", false);
}

/* A person must act, or the API server lets nobody. */
static bool waits_for_somebody(const struct stage *s, const struct watched *w,
                               const struct story_asked *a)
{
    return is_halted(s, w) || w->cannot_run || refusals_of(s).go_on ||
           (w->progress.aborted && is_in(&w->seen, "Failed")) || fleet_lacks_partner(s, w) ||
           has_denied_hook(s, a) || has_gate(s, a, "confirm-rollout", false) ||
           awaits_approval(s, w, a);
}

static bool repairs(const struct watched *w)
{
    return w->progress.pushed_while_down && w->seen.users.ready[SIDE_PRIMARY] == 0 &&
           w->seen.wanted[SIDE_PRIMARY] > 0;
}

/* For a window, a turn or its group. The one that it waits for has a clock of its own. */
static bool waits_in_line(const struct stage *s, const struct watched *w)
{
    bool not_begun = is_rest(w->seen.phase) || is_in(&w->seen, "Waiting");

    if (repairs(w) && is_analysing(&w->seen))
        return false;
    for (size_t i = 0; i < s->watched_count; i++) {
        const struct watched *other = &s->watched[i];

        if (is_partner(s, w, other) && other->cannot_run)
            return true; /* a person must correct that Canary */
        if (other != w && (!is_rest(other->seen.phase) || !other->seen.alike) &&
            (is_partner(s, w, other) || (not_begun && s->options.max_rollouts > 0)))
            return true;
    }
    return has_annotation(s, w, "coalmine.dev/window") && w->seen.users.share[SIDE_CANARY] == 0 &&
           (not_begun || is_in(&w->seen, "Progressing"));
}

/*
 * Does the target differ only by a config that is gone? Such a config counts as unchanged, so only
 * an image that neither the primary nor the last release has had is news.
 */
static bool differs_by_lost_config(const struct stage *s, const struct watched *w)
{
    const char *version = w->seen.version[SIDE_CANARY];
    const cJSON *template = json_at(stage_workload(s, w->target), "spec", "template", NULL);

    if (w->lacked && strcmp(version, w->seen.version[SIDE_PRIMARY]) == 0)
        return true;
    return strcmp(version, w->progress.tried) == 0 && facts_missing_configs(s, template) != 0;
}

/* Has the target something that the status does not name yet, or that has not left Waiting? */
static bool is_unstarted(const struct stage *s, const struct watched *w)
{
    return !w->seen.alike && w->seen.revision[SIDE_PRIMARY] && w->seen.revision[SIDE_CANARY] &&
           (is_in(&w->seen, "Waiting") ||
            (is_rest(w->seen.phase) && w->pushed_ms > w->progress.under_way_ms &&
             !in_place_stays_rejected(w) && !differs_by_lost_config(s, w)));
}

/*
 * A release may wait for a person, a gate, its window, the queue or its group. A promotion may also
 * wait for a primary that lacks over a quarter of its pods.
 */
static void judge_standstill(struct stage *s, struct watched *w, const struct story_asked *a,
                             ms_t ms)
{
    bool unstarted = is_unstarted(s, w),
         due = unstarted || is_analysing(&w->seen) ||
               (is_promoting(&w->seen) && primary_can_serve(&w->seen));
    /* Pods have their deadline, metrics that cannot be read theirs, and each check its interval. */
    ms_t most = 2 * longer_ms(a->deadline_ms, UPDATE_MS) +
                s->story->startup_ms * w->seen.wanted[SIDE_PRIMARY] +
                (a->checks + a->more_checks + a->threshold + 2 + lost_ticks(s)) * a->interval_ms;
    const bool is_held = waits_for_somebody(s, w, a) || waits_in_line(s, w);

    if (is_held && a->gather_ms > 0 && w->checks.counts_from_ms > 0)
        w->checks.counts_from_ms += ms; /* that time does not count against `max-wait` */
    if (!may_wait_by_clock(s, w, a))
        count_time(&w->progress.standing_ms, due && !is_held, false, ms);
    if (w->progress.standing_ms > most)
        rule_broken(s, RULE_ENDS, w, unstarted ? "a release never starts" : "a release never ends");
}

static void judge_repair(struct stage *s, struct watched *w, const struct story_asked *a, ms_t ms)
{
    count_time(&w->progress.repair_ms,
               repairs(w) && is_unstarted(s, w) && !waits_for_somebody(s, w, a), false, ms);
    if (w->progress.repair_ms > a->deadline_ms + (2 + lost_ticks(s)) * a->interval_ms + SLACK_MS)
        rule_broken(s, RULE_EMERGENCY, w, "the primary has no ready pod, and its repair waits");
}

/* Could nothing but its metrics have ended a release, and does it have requests enough? */
static bool only_metrics_decide(const struct stage *s, const struct watched *w,
                                const struct story_asked *a)
{
    return !release_has(s, PODS_FALL | COMMANDS | BY_HAND) && !refusals_of(s).any &&
           !*group_of(s, w) && !asked_has_hook(a, "rollout") && !asked_has_hook(a, "pre-rollout") &&
           !asked_has_hook(a, "rollback") && s->story->startup_ms < a->deadline_ms &&
           s->story->traffic == 0;
}

static void judge_second_try(struct stage *s, struct watched *w, const struct story_asked *a,
                             ms_t ms)
{
    bool owed = is_in(&w->seen, "Failed") && !w->seen.alike && w->progress.failures == 1 &&
                !w->progress.was_bad && only_metrics_decide(s, w, a);

    count_time(&w->progress.untried_ms,
               owed && a->metrics && quality_of_metrics(s, w, a) == QUALITY_GOOD &&
                   !is_halted(s, w) && !waits_in_line(s, w),
               false, ms);
    if (w->progress.untried_ms > 2 * longer_ms(a->deadline_ms, UNREAD_MS) + 2 * a->interval_ms)
        rule_broken(s, RULE_EVIDENCE, w,
                    "a release that ended for lack of evidence is not tried again");
}

/*
 * The operator looks once in an interval. A pod that is ready for less may still be starting.
 * Crashes count only after that, or once the version has had traffic. Until then, only the deadline
 * applies.
 */
static void note_readiness(const struct stage *s, struct watched *w, const struct story_asked *a,
                           ms_t ms)
{
    const struct story_users *u = &w->seen.users;
    const cJSON *status = status_of(s, w);
    struct progress *p = &w->progress;
    /* Until the tick after a deploy, the status has the iterations of the version before. */
    const bool has_iterations =
        json_int(status, "iterations", 0) > 0 && stage_now(s) > w->pushed_ms + a->interval_ms;

    /* No tick looks at pods that a manifest has started before the release. */
    count_time(&p->ready_ms, u->ready[SIDE_CANARY] > 0 && is_analysing(&w->seen), false, ms);
    if (p->ready_ms > 0 &&
        (u->work || u->share[SIDE_CANARY] > 0 || p->ready_ms > a->interval_ms || has_iterations))
        p->seen_ready = true;
}

/*
 * A slow webhook or a wait for pods may hold the tick up. A promotion that is a quick revert itself
 * may go on.
 */
static void judge_turn(struct stage *s, struct watched *w, const struct story_asked *a, ms_t ms)
{
    struct progress *p = &w->progress;
    const bool promotes_revert = strcmp(w->seen.version[SIDE_PRIMARY], p->earlier_image) == 0;
    const bool is_due = is_turned_back(w) && is_promoting(&w->seen) && p->unsettled == 1 &&
                        !promotes_revert &&
                        strcmp(w->seen.version[SIDE_PRIMARY], w->seen.version[SIDE_CANARY]) != 0;

    count_time(&p->unturned_ms, is_due && is_plain(s) && is_prompt(s), false, ms);
    if (p->unturned_ms > PATIENCE_MS + SLACK_MS && !asked_has_hook(a, "confirm-rollout"))
        rule_broken(s, RULE_EMERGENCY, w, "a promotion goes on although it is reverted");
}

void progress_time(struct stage *s, struct watched *w, const struct story_asked *a, ms_t ms)
{
    note_readiness(s, w, a, ms);
    judge_standstill(s, w, a, ms);
    judge_repair(s, w, a, ms);
    judge_second_try(s, w, a, ms);
    judge_turn(s, w, a, ms);
}

/* The version that the primary ran last needs no checks within the time of a quick revert. */
static void judge_revert(struct stage *s, const struct watched *w, const struct story_asked *a)
{
    const struct progress *p = &w->progress;

    if (w->checks.bad > 0 && p->ran_before == w->seen.revision[SIDE_CANARY] && p->promotions == 1 &&
        w->pushed_ms + PATIENCE_MS < p->replaced_ms + a->quick_revert_ms &&
        w->pushed_ms > p->succeeded_ms + TICK_MS && p->succeeded_ms > p->replaced_ms &&
        !release_has(s, PODS_FALL | COMMANDS))
        rule_broken(s, RULE_EMERGENCY, w, "a quick revert is analysed, and rolled back");
}

static void judge_approval(struct stage *s, struct watched *w, const struct seen *now,
                           const struct story_asked *a)
{
    size_t i = checked_index(w, now->revision[SIDE_PRIMARY]);

    if (!w->checked[i].approved && !w->checked[i].vouched && !a->skips &&
        !may_be_quick_revert(w, a) &&
        strcmp(now->version[SIDE_PRIMARY], w->seen.version[SIDE_PRIMARY]) != 0 &&
        !release_has(s, BY_HAND))
        rule_broken(s, RULE_WORD, w, "a version is promoted that nobody has approved");
}

static void note_settled(struct progress *p, const struct seen *now)
{
    if (strcmp(p->settled_image, now->version[SIDE_PRIMARY]) != 0) {
        memcpy(p->earlier_image, p->settled_image, sizeof p->earlier_image);
        memcpy(p->settled_image, now->version[SIDE_PRIMARY], sizeof p->settled_image);
        p->earlier = p->settled;
        p->has_new_configs = false;
    } else if (p->settled != now->revision[SIDE_PRIMARY]) {
        p->has_new_configs = true;
    }
    p->settled = now->revision[SIDE_PRIMARY];
    p->unsettled = 0;
}

/* After configs that were promoted by themselves, the earlier image keeps what it has passed. */
static void carry_checks_to_revert(struct watched *w, const struct seen *now,
                                   const struct story_asked *a)
{
    const struct progress *p = &w->progress;
    size_t from, to;

    if (!p->has_new_configs || strcmp(now->version[SIDE_CANARY], p->earlier_image) != 0)
        return;
    from = checked_index(w, p->earlier);
    to = checked_index(w, now->revision[SIDE_CANARY]);
    w->checked[to] = w->checked[from];
    w->checked[to].revision = now->revision[SIDE_CANARY];
    if (p->earlier == w->written.installed) { /* it has never needed a check */
        w->checked[to].good = a->checks;
        w->checked[to].confirmed = w->checked[to].vouched = true;
    }
}

static void follow_promotion(struct watched *w, const struct seen *now, bool promoted)
{
    struct progress *p = &w->progress;
    const bool has_ended = is_rest(now->phase) && !is_rest(w->seen.phase);

    p->is_promoted_to = !is_rest(now->phase) && (p->is_promoted_to || promoted);
    p->unsettled += strcmp(now->version[SIDE_PRIMARY], w->seen.version[SIDE_PRIMARY]) != 0;
    if (has_ended && !is_in(now, "Failed"))
        note_settled(p, now);
}

void progress_change(struct stage *s, struct watched *w, const struct seen *now)
{
    struct progress *p = &w->progress;
    bool pushed = now->revision[SIDE_CANARY] != w->seen.revision[SIDE_CANARY],
         promoted = w->seen.revision[SIDE_PRIMARY] &&
                    now->revision[SIDE_PRIMARY] != w->seen.revision[SIDE_PRIMARY],
         moved_on = strcmp(now->phase, w->seen.phase) != 0;
    struct story_asked a = asked_by(s, w);

    if (pushed || promoted || moved_on ||
        now->users.share[SIDE_CANARY] != w->seen.users.share[SIDE_CANARY])
        p->standing_ms = 0;
    if (pushed || now->users.share[SIDE_CANARY] < w->seen.users.share[SIDE_CANARY] ||
        !is_at_manual_step(s, w, &a)) /* an approval ends with the analysis that it was given in */
        p->approved = false;
    if (strcmp(now->version[SIDE_CANARY], w->seen.version[SIDE_CANARY]) != 0 && is_rest(now->phase))
        p->aborted = false;
    if (is_in(now, "Progressing") || is_in(now, "WaitingPromotion") ||
        (is_in(&w->seen, "Waiting") && is_in(now, "Failed"))) { /* rolled back while it waited */
        p->under_way_ms = stage_now(s);
        memcpy(p->tried, now->version[SIDE_CANARY], sizeof(p->tried));
    }
    if (is_analysing(&w->seen) || is_promoting(&w->seen))
        p->past_gate_ms = stage_now(s);
    if (is_at_manual_step(s, w, &a) && waits_for_approval(s, w)) /* each quiet night earns a new try */
        p->failures = 0;
    if (moved_on && is_in(now, "Succeeded"))
        p->succeeded_ms = stage_now(s);
    if (moved_on && is_in(now, "Failed")) {
        p->failures++;
        judge_revert(s, w, &a);
    }
    if (promoted && !w->checked[checked_index(w, now->revision[SIDE_PRIMARY])].vouched &&
        !a.skips && !may_be_quick_revert(w, &a) && p->crashes > a.threshold &&
        !has_annotation(s, w, "coalmine.dev/restarts"))
        rule_broken(s, RULE_EVIDENCE, w, "a version is promoted that keeps crashing");
    if (promoted && a.manual_weight > 0 && !primary_is_unused(w))
        judge_approval(s, w, now, &a);
    follow_promotion(w, now, promoted);
    if (pushed && a.quick_revert_ms > 0)
        carry_checks_to_revert(w, now, &a);
    if (promoted) {
        p->ran_before = w->seen.revision[SIDE_PRIMARY];
        p->replaced_ms = w->checked[checked_index(w, p->ran_before)].replaced_ms = stage_now(s);
        p->promotions++;
    }
    if (pushed) {
        p->pushed_while_down = now->users.ready[SIDE_PRIMARY] == 0;
        p->failures = p->crashes = p->ready_ms = 0;
        p->was_bad = p->was_quiet = p->seen_ready = false;
    }
}

/* A crash counts as one failed check in each interval. */
void progress_event(const struct stage *s, struct watched *w, const struct story_event *e)
{
    struct progress *p = &w->progress;

    if (e->action == ACTION_COMMAND && strcmp(e->text, "abort") == 0)
        p->aborted = true;
    if (e->action == ACTION_COMMAND && strcmp(e->text, "retry") == 0)
        p->aborted = false;
    if (e->action == ACTION_COMMAND && strcmp(e->text, "approve") == 0) {
        struct story_asked a = asked_by(s, w);

        p->approved |= is_at_manual_step(s, w, &a) &&
                       (w->seen.users.ready[SIDE_PRIMARY] > 0 || waits_for_approval(s, w));
        w->checked[checked_index(w, w->seen.revision[SIDE_CANARY])].approved = true;
    }
    if (e->action == ACTION_RESTART || e->action == ACTION_COMMAND)
        p->standing_ms = 0;
    if (e->action != ACTION_PODS || e->sides[SIDE_CANARY] != PODS_CRASH ||
        !is_analysing(&w->seen) || w->seen.users.ready[SIDE_CANARY] == 0 || !p->seen_ready ||
        is_halted(s, w) ||
        (p->crashes > 0 && stage_now(s) < p->crashed_ms + asked_by(s, w).interval_ms))
        return;
    p->crashes++;
    p->crashed_ms = stage_now(s);
}
