/* A group promotes only what was checked together, and a member that waits repeats nothing. */
#include "testbed/story/rules_parts.h"

bool group_has_failure(const struct stage *s, const struct watched *w)
{
    for (const struct watched *o = s->watched; o < s->watched + s->watched_count; o++) {
        if (o != w && !is_partner(s, w, o))
            continue;

        const struct release_memory memory = memory_read(stage_canary(s, o->name));

        if (fails_group(&memory) ||
            (o != w && (strcmp(o->seen.phase, "Failed") == 0 || o->in_place.leaving_pods.now > 0)))
            return true;
    }
    return false;
}

bool group_has_rejected_deploy(const struct stage *s, const struct watched *w)
{
    for (const struct watched *o = s->watched; o < s->watched + s->watched_count; o++) {
        if (is_partner(s, w, o) && o->seen.there && !o->seen.alike && in_place_stays_rejected(o) &&
            w->in_place.pushed_ms < o->progress.under_way_ms &&
            !memory_read(stage_canary(s, o->name)).taken_back)
            return true;
    }
    return false;
}

bool member_lacks_replicas(const struct stage *s, const struct watched *w)
{
    const struct in_place_facts *f = &w->in_place;

    return w->is_in_place && *f->stable_hash &&
           (f->replicas.now == 0 ||
            (f->without_replicas_ms > 0 && stage_now(s) < f->without_replicas_ms + TICK_MS));
}

/* Has this member a revision that was pushed in time for the other's release, and lacks checks? */
static bool is_left_out(const struct stage *s, const struct watched *w, struct watched *other)
{
    size_t i = checked_index(other, other->seen.revision[SIDE_CANARY]);
    struct story_asked a = asked_by(s, other);

    /* rules_fleet.c judges what may follow a failure. Edited configs wait after an abort, and a
     * reverted member releases its own alone. */
    if (strcmp(other->seen.phase, "Failed") == 0 &&
        other->progress.moved_ms < w->progress.began_ms &&
        (other->pushed_ms < other->progress.moved_ms || other->progress.aborted ||
         w->progress.withdrawn))
        return false;
    return other->seen.there && !other->seen.alike && !primary_is_unused(other) &&
           !member_lacks_replicas(s, other) &&
           other->pushed_ms < w->progress.began_ms + TICK_MS && a.metrics && !a.skips &&
           !may_be_quick_revert(other, &a) && !other->checked[i].vouched &&
           other->checked[i].good == 0;
}

/* A member may be promoted without its group by `promote`, a quick revert or `skipAnalysis`. */
void group_change(struct stage *s, struct watched *w, const struct seen *now)
{
    struct story_asked a;

    if (now->revision[SIDE_CANARY] != w->seen.revision[SIDE_CANARY] || is_rest(now->phase) ||
        now->users.share[SIDE_CANARY] < w->seen.users.share[SIDE_CANARY])
        w->progress.prepared = 0;
    if (!is_analysing(&w->seen) && is_analysing(now))
        w->progress.began_ms = stage_now(s);
    if (!*group_of(s, w) || !w->seen.revision[SIDE_PRIMARY] || w->seen.alike ||
        now->revision[SIDE_PRIMARY] == w->seen.revision[SIDE_PRIMARY])
        return;
    a = asked_by(s, w);
    /* A member whose primary has no pods is repaired without the others. */
    if (a.skips || may_be_quick_revert(w, &a) || w->seen.users.ready[SIDE_PRIMARY] == 0 ||
        w->checked[checked_index(w, now->revision[SIDE_CANARY])].vouched ||
        w->checked[checked_index(w, now->revision[SIDE_PRIMARY])].vouched)
        return;
    for (size_t i = 0; i < s->watched_count; i++) {
        if (is_partner(s, w, &s->watched[i]) && is_left_out(s, w, &s->watched[i]))
            rule_broken(s, RULE_TOGETHER, w,
                        "it is promoted, and the release of %s has passed no check",
                        s->watched[i].name);
    }
}

/* A process that dies or is refused may not have stored the yes, and a check that does not pass
 * ends the tick. */
void group_pre_rollout(struct stage *s, struct watched *w, bool says_yes)
{
    const struct story_asked a = asked_by(s, w);

    if (!says_yes && w->progress.prepared > 0 && *group_of(s, w) && lost_ticks(s) == 0 &&
        !refusals_of(s).any && !release_has(s, COMMANDS | BY_HAND) && w->failed == 0 &&
        !w->unread && w->progress.prepared >= asked_count_hooks(&a, "pre-rollout"))
        rule_broken(s, RULE_TOGETHER, w,
                    "a pre-rollout webhook is called again while the group waits");
    w->progress.prepared += says_yes;
}
