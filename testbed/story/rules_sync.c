/*
 * What a deploy tool undoes is restored at once, if users or a worker's queue depend on it. The
 * condition that such tools read tells the truth.
 */
#include <string.h>

#include "adapters/base/json_build.h"
#include "testbed/story/rules_parts.h"

#define RESTORED_MS 2000

static bool changes(const struct simkube_write *write, const char *resource, const char *name,
                    const char *member)
{
    return strcmp(write->resource, resource) == 0 && strcmp(write->name, name) == 0 &&
           write->before != NULL &&
           !json_equal(json_at(write->before, "spec", member, NULL),
                       json_at(write->after, "spec", member, NULL));
}

/* Half of the pods are too few for any service. */
static void judge_takeover(struct stage *s, const struct watched *w, const struct seen *now)
{
    const size_t *ready = now->users.ready;

    if (now->users.share[SIDE_PRIMARY] > w->seen.users.share[SIDE_PRIMARY] &&
        2 * ready[SIDE_PRIMARY] <= ready[SIDE_CANARY] &&
        ready[SIDE_PRIMARY] + 1 < ready[SIDE_CANARY] && is_prompt(s) && !release_has(s, PODS_FALL))
        rule_broken(s, RULE_LOAD, w, "a takeover moves the users of %zu pods to %zu",
                    ready[SIDE_CANARY], ready[SIDE_PRIMARY]);
}

static const char *reason_in(const cJSON *canary)
{
    return json_text(condition_find(json_get(canary, "status"), "InSync"), "reason");
}

static const char *phase_in(const cJSON *canary)
{
    return json_text(json_get(canary, "status"), "phase");
}

/* Do both sides run a version that has failed, as after the aborted retry of a failed promotion? */
static bool primary_runs_failed(struct stage *s, const struct watched *w, const cJSON *canary)
{
    return strcmp(phase_in(canary), "Failed") == 0 && sides_run_alike(s, w) &&
           w->written.succeeded != 0 && side_revision(s, w, SIDE_PRIMARY) != w->written.succeeded;
}

static void note_success(struct stage *s, struct watched *w, const struct simkube_write *write)
{
    const char *phase = phase_in(write->after);

    if (write_is_status(write) && strcmp(write->name, w->name) == 0 &&
        strcmp(phase, phase_in(write->before)) != 0 &&
        (strcmp(phase, "Initialized") == 0 || strcmp(phase, "Succeeded") == 0))
        w->written.succeeded = side_revision(s, w, SIDE_PRIMARY);
}

/* This reason turns a deploy tool red, so it must not appear even for a moment without a cause. */
static void judge_diverged(struct stage *s, const struct watched *w,
                           const struct simkube_write *write)
{
    if (write_is_status(write) && strcmp(write->name, w->name) == 0 &&
        strcmp(reason_in(write->after), "Diverged") == 0 && !release_has(s, BY_HAND) &&
        !primary_runs_failed(s, w, write->after))
        rule_broken(s, RULE_IN_SYNC, w, "InSync says Diverged, and nobody has changed the primary");
    if (write_is_status(write) && strcmp(write->name, w->name) == 0 && !release_has(s, BY_HAND) &&
        condition_find(json_get(write->after, "status"), "PrimaryChanged"))
        rule_broken(s, RULE_IN_SYNC, w, "PrimaryChanged is set, and nobody has changed it");
}

void sync_change(struct stage *s, struct watched *w, const struct seen *now,
                 const struct simkube_write *write)
{
    struct undone *u = &w->undone;
    bool grows = now->wanted[SIDE_CANARY] > w->seen.wanted[SIDE_CANARY];

    if (is_taking_over(now) && write_is_operators(write))
        judge_takeover(s, w, now);
    note_success(s, w, write);
    judge_diverged(s, w, write);
    if (!has_happened(s, ACTION_SYNC) || is_taking_over(now))
        return;
    if (changes(write, "services", w->service, "selector"))
        u->selector = !write_is_operators(write);
    if (json_int(status_of(s, w), "canaryWeight", 0) == 100)
        u->selector = false; /* the tool's selector is the right one now */
    if (now->users.work && changes(write, "deployments", w->target, "replicas"))
        u->worker = grows && !write_is_operators(write);
}

/* Must the operator act, and can it? A new process or a refused write may take an interval. */
static bool has_free_hands(const struct stage *s, const struct watched *w)
{
    return is_prompt(s) && w->seen.there && !is_halted(s, w) && !w->cannot_run &&
           lost_ticks(s) == 0 && !refusals_of(s).any && w->seen.users.ready[SIDE_PRIMARY] > 0;
}

void sync_time(struct stage *s, struct watched *w, ms_t ms)
{
    struct undone *u = &w->undone;

    count_time(&u->selector_ms, u->selector && has_free_hands(s, w), false, ms);
    if (u->selector && w->seen.users.ready[SIDE_PRIMARY] == 0) /* the next tick sees it return */
        u->selector_ms = -asked_by(s, w).interval_ms;
    count_time(&u->worker_ms, u->worker && has_free_hands(s, w), false, ms);
    if (u->selector_ms > RESTORED_MS)
        rule_broken(s, RULE_SYNCS, w, "the Service keeps the selector of a sync");
    if (u->worker_ms > SLACK_MS)
        rule_broken(s, RULE_SYNCS, w, "a worker keeps the pods that a sync has started");
}

/* A failed promotion leaves both sides alike, and is still no success. */
void sync_at_rest(struct stage *s, const struct watched *w)
{
    const cJSON *status = status_of(s, w);
    const char *reason = reason_in(stage_canary(s, w->name));
    bool failed = strcmp(json_text(status, "phase"), "Failed") == 0, alike = sides_run_alike(s, w);
    bool is_right = strcmp(reason, "Promoted") == 0 && (alike || !has_happened(s, ACTION_UNDO));
    struct deviations deviations = story_deviations(&s->options);

    if (strcmp(reason, "Diverged") == 0)
        is_right = !alike || failed; /* somebody may have given it the rejected image */
    else if (failed && strcmp(reason, "Reverted") == 0)
        is_right = alike && !primary_runs_failed(s, w, stage_canary(s, w->name));
    else if (failed)
        is_right = strcmp(reason, "Rejected") == 0 &&
                   (!alike || release_has(s, PODS_FALL | CLOCK_JUMPS | OTHER_TARGET));
    if (!is_right && deviations_have(&deviations, DEV_RELEASE_RECORD))
        rule_broken(s, RULE_IN_SYNC, w, "phase %s, InSync has the reason \"%s\"",
                    json_text(status, "phase"), reason);
}
