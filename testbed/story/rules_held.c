/*
 * A release that waits for an approval has an unplanned condition Held in every status, because an
 * alert counts the hours of that condition. The gate confirm-traffic-increase is exempt.
 */
#include <string.h>

#include "adapters/base/held.h"
#include "adapters/base/json_build.h"
#include "testbed/story/rules_parts.h"

/* Was the last answer of a webhook of this type about the target's version no? */
static bool has_refused(const struct stage *s, const struct watched *w, const char *type)
{
    const cJSON *hooks = json_at(stage_canary(s, w->name), "spec", "analysis", "webhooks", NULL);
    uint64_t left = w->advance.revision == w->seen.revision[SIDE_CANARY] ? w->advance.refusals : 0;

    for (const cJSON *hook = hooks ? hooks->child : NULL; hook; hook = hook->next, left >>= 1) {
        if ((left & 1) && strcmp(json_text(hook, "type"), type) == 0)
            return true;
    }
    return false;
}

/* Return the approval that the release still waits for after this write, or NULL. */
static const char *awaited_approval(const struct stage *s, const struct watched *w,
                                    const struct simkube_write *write)
{
    const unsigned held_before = held_read(json_get(write->before, "status")).reason;
    const unsigned held = held_read(json_get(write->after, "status")).reason;
    const bool was_at_gate = held_before == FOR_GATE || held_before == HELD_GATE_DOWN;
    /* A release asks confirm-rollout only in its window, and when its group can start. */
    const bool may_start = held != FOR_WINDOW && held != FOR_GROUP;
    struct status was, now;

    status_read(write->before, &was);
    status_read(write->after, &now);
    if (now.stage == RELEASE_MANUAL)
        return "a manual step";
    if (now.phase == PHASE_WAITING_PROMOTION || (now.stage == RELEASE_WATCH && was_at_gate))
        return has_refused(s, w, "confirm-promotion") ? "confirm-promotion" : NULL;
    if (release_has(s, PROMOTES)) /* that command is a yes too */
        return NULL;
    if (was_at_gate && may_start && now.phase == was.phase && now.applied == was.applied)
        return has_refused(s, w, "confirm-rollout") ? "confirm-rollout" : NULL;
    return NULL;
}

void rules_of_held(struct stage *s, const struct watched *w, const struct simkube_write *write)
{
    const struct held_by was = held_read(json_get(write->before, "status"));
    const struct held_by now = held_read(json_get(write->after, "status"));
    const bool is_edited = w->edited_ms > w->progress.began_ms;
    const char *approval;

    if (now.reason == was.reason && now.since_ms != was.since_ms)
        rule_broken(s, RULE_BLOCKED, w, "Held keeps the reason %s, but gets a new time",
                    held_reason_name(now.reason));
    if (!held_is_planned(now.reason) || is_edited ||
        !deviations_decide_alike(story_deviations(&s->options), PROFILE_DEFAULT))
        return;
    approval = awaited_approval(s, w, write);
    if (approval != NULL)
        rule_broken(s, RULE_BLOCKED, w, "it waits at %s, and Held has the reason \"%s\"", approval,
                    held_reason_name(now.reason));
}
