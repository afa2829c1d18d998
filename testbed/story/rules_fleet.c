/* Revisions that have failed together are promoted together, and nobody holds a turn for ever. */
#include "testbed/story/rules_parts.h"

#define TIES_MAX 64

static uint64_t bit_of(const struct stage *s, const struct watched *w)
{
    return w - s->watched < TIES_MAX ? UINT64_C(1) << (w - s->watched) : 0;
}

/* ---- the set of a group ---- */

static void tie_to_partners(struct stage *s, struct watched *w)
{
    for (size_t i = 0; i < s->watched_count; i++) {
        struct watched *other = &s->watched[i];

        if (is_partner(s, w, other) && is_analysing(&other->seen)) {
            w->progress.tied |= bit_of(s, other);
            other->progress.tied |= bit_of(s, w);
        }
    }
}

static void judge_ties(struct stage *s, const struct watched *w)
{
    for (size_t i = 0; i < s->watched_count; i++) {
        const struct watched *other = &s->watched[i];

        if ((w->progress.tied & bit_of(s, other)) && (other->progress.tied & bit_of(s, w)) &&
            other->seen.there && strcmp(other->seen.phase, "Failed") == 0)
            rule_broken(s, RULE_TOGETHER, w,
                        "it is promoted, and %s, with which it was rolled back, is not",
                        other->name);
    }
}

bool fleet_lacks_partner(const struct stage *s, const struct watched *w)
{
    if (strcmp(w->seen.phase, "Failed") != 0 || strcmp(w->started, w->seen.version[SIDE_CANARY]) != 0)
        return false;
    for (size_t i = 0; i < s->watched_count; i++) {
        if ((w->progress.tied & bit_of(s, &s->watched[i])) && s->watched[i].progress.withdrawn)
            return true;
    }
    return false;
}

/*
 * A person may release one member alone, and so may the repair of a primary. Without its guard,
 * Kubernetes rolls out an in-place member.
 */
void fleet_change(struct stage *s, struct watched *w, const struct seen *now)
{
    bool promoted = w->seen.revision[SIDE_PRIMARY] &&
                    now->revision[SIDE_PRIMARY] != w->seen.revision[SIDE_PRIMARY];
    bool is_repaired = w->progress.pushed_while_down;
    const struct story_asked a = asked_by(s, w);

    if (strcmp(now->phase, w->seen.phase) != 0 ||
        now->users.share[SIDE_CANARY] != w->seen.users.share[SIDE_CANARY])
        w->progress.moved_ms = stage_now(s);
    if (is_analysing(&w->seen) && strcmp(now->phase, "Failed") == 0)
        tie_to_partners(s, w);
    if (promoted && !release_has(s, COMMANDS | PROMOTES) && !is_repaired &&
        !may_be_quick_revert(w, &a) && !in_place_was_let_through(w, stage_workload(s, w->target)))
        judge_ties(s, w);
    if (strcmp(now->version[SIDE_CANARY], w->seen.version[SIDE_CANARY]) != 0)
        w->progress.withdrawn =
            w->progress.tied && strcmp(now->version[SIDE_CANARY], now->version[SIDE_PRIMARY]) == 0;
    if (promoted || now->alike || w->progress.withdrawn)
        w->progress.tied = 0;
}

/* ---- turns ---- */

static bool waits_only_for_a_turn(const struct stage *s, const struct watched *w,
                                  const struct story_asked *a)
{
    return s->options.max_rollouts > 0 && strcmp(w->seen.phase, "Waiting") == 0 &&
           !is_halted(s, w) && !w->cannot_run && !refusals_of(s).go_on &&
           !asked_has_hook(a, "confirm-rollout") &&
           !json_get(annotations_of(s, w), "coalmine.dev/window");
}

/* A release that has a turn may wait for its pods twice, and for metrics that cannot be read. */
void fleet_time(struct stage *s, struct watched *w, const struct story_asked *a, ms_t ms)
{
    ms_t moved_ms = 0, most_ms = 0;

    count_time(&w->progress.queued_ms, waits_only_for_a_turn(s, w, a), false, ms);
    if (w->progress.queued_ms < 2 * UPDATE_MS)
        return;
    for (size_t i = 0; i < s->watched_count; i++) {
        const struct watched *other = &s->watched[i];
        struct story_asked its = asked_by(s, other);

        if (is_analysing(&other->seen) &&
            json_get(annotations_of(s, other), "coalmine.dev/step-lengths") && !is_halted(s, other))
            return; /* a slow but healthy release keeps its turn */
        moved_ms = longer_ms(moved_ms, other->progress.moved_ms);
        most_ms =
            longer_ms(most_ms, (its.checks + its.more_checks + its.threshold + 2 + lost_ticks(s)) *
                                   its.interval_ms);
    }
    if (stage_now(s) - moved_ms > 2 * UPDATE_MS + most_ms)
        rule_broken(s, RULE_TURNS, w, "it waits for a turn, and no other release moves");
}
