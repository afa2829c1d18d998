/* Rules for the writes with which the operator begins a release and promotes it. */
#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/base/release_record.h"
#include "engine/release_flags.h"
#include "testbed/story/rules_parts.h"

uint64_t side_revision(const struct stage *s, const struct watched *w, enum story_side side)
{
    if (w->is_in_place)
        return watch_revision_of(stage_side_version(s, w->target, side));
    return watch_revision(s,
                          json_text(json_get(stage_side(s, w->target, side), "metadata"), "name"),
                          s->options.config_tracking);
}

bool sides_run_alike(const struct stage *s, const struct watched *w)
{
    return side_revision(s, w, SIDE_CANARY) == side_revision(s, w, SIDE_PRIMARY);
}

void release_note_primary(const struct stage *s, struct watched *w, const cJSON *primary)
{
    const cJSON *status = json_get(primary, "status");
    bool daemons = strcmp(json_text(primary, "kind"), "DaemonSet") == 0;
    int64_t all = daemons ? json_int(status, "desiredNumberScheduled", 0)
                          : json_int(json_get(primary, "spec"), "replicas", 1),
            updated = json_int(status, daemons ? "updatedNumberScheduled" : "updatedReplicas", 0),
            there = json_int(status, daemons ? "numberAvailable" : "availableReplicas", 0);

    if (all == 0 || updated < all || there < all)
        w->written.whole_ms = MS_NEVER;
    else if (w->written.whole_ms == MS_NEVER)
        w->written.whole_ms = stage_now(s);
}

/* A version needs a good check for each step. One is enough if the primary was broken. */
void release_judge_promotion(struct stage *s, struct watched *w)
{
    struct story_asked a = asked_by(s, w);
    uint64_t revision = side_revision(s, w, SIDE_PRIMARY);
    size_t i = checked_index(w, revision);
    unsigned needed = a.has_steps && w->written.held ? 1 : a.checks;
    const char *version = stage_side_version(s, w->target, SIDE_PRIMARY);

    if (a.skips || release_has(s, PROMOTES) || revision == w->written.installed)
        return;
    if (sides_run_alike(s, w) && quality_of_release(s, w, &a) == QUALITY_BAD)
        rule_broken(s, RULE_VERDICT, w, "version %s is bad, and is promoted", version);
    if (release_has(s, BY_HAND))
        return;
    if (a.metrics && w->checked[i].good < needed)
        rule_broken(s, RULE_CHECKED, w, "version %s, after %u good checks of %u", version,
                    w->checked[i].good, needed);
    else if (asked_has_hook(&a, "confirm-promotion") && !w->checked[i].confirmed)
        rule_broken(s, RULE_CHECKED, w, "version %s, which confirm-promotion never allowed",
                    version);
}

static const char *id_of(const cJSON *workload)
{
    return json_text(json_at(workload, "spec", "template", "metadata", "annotations", NULL),
                     "flagger-id");
}

static bool is_end(const char *phase)
{
    return strcmp(phase, "Succeeded") == 0 || strcmp(phase, "Failed") == 0;
}

/* A failed version serves for a broken primary. Any other one repairs that, even the primary's. */
static bool relieves_failed_version(const struct simkube_write *write)
{
    const cJSON *was = json_get(write->before, "status"), *now = json_get(write->after, "status");

    return strcmp(json_text(was, "phase"), "Failed") == 0 &&
           json_int(was, "canaryWeight", 0) == 100 &&
           strcmp(json_text(was, "lastAppliedSpec"), json_text(now, "lastAppliedSpec")) != 0;
}

/* A revert may land in the tick that starts a release, or follow a promotion that has failed. */
static bool revert_may_be_released(const struct stage *s, const struct watched *w)
{
    return release_has(s, REVERTS) && (stage_now(s) <= w->pushed_ms + TICK_MS || !is_prompt(s) ||
                                       refusals_of(s).any || release_has(s, PODS_FALL));
}

static void judge_phase(struct stage *s, struct watched *w, const struct simkube_write *write)
{
    const char *now = json_text(json_get(write->after, "status"), "phase"),
               *was = json_text(json_get(write->before, "status"), "phase");
    struct written *written = &w->written;

    if (*was == '\0') /* a Canary made again: nobody tells how the one before it ended */
        written->ended_ms = LONG_AGO;
    if (is_end(now) && strcmp(now, was) != 0)
        written->ended_ms = stage_now(s);
    /* The garbage collector takes what a Canary before this one has left. */
    if (strcmp(now, "Initialized") == 0 && !w->is_in_place && !release_has(s, BY_HAND) &&
        has_other_owner(stage_side(s, w->target, SIDE_PRIMARY), write->after))
        rule_broken(s, RULE_INSTALLED, w, "it belongs to a Canary that is gone");
    if (strcmp(now, "Progressing") != 0 || strcmp(now, was) == 0)
        return;
    /* What starts a rollout is a release: something that the primary does not run yet. */
    if (is_rest(was) && (sides_run_alike(s, w) || w->seen.alike) && !w->in_place.was_opened &&
        !relieves_failed_version(write) && !revert_may_be_released(s, w) &&
        !release_has(s, COMMANDS | OTHER_TARGET | BY_HAND))
        rule_broken(s, RULE_BEGINS, w, "%s -> Progressing, and the primary runs it", was);
    /* A canary that holds the traffic may go on holding it only while the primary is broken. */
    written->held = canary_weight_seen(s, w) == 100 &&
                    (written->whole_ms == MS_NEVER || written->whole_ms + GRACE_MS > stage_now(s));
}

bool primary_is_unused(const struct watched *w)
{
    const struct story_users *u = &w->seen.users;

    return strcmp(w->seen.phase, "Initializing") == 0 && !w->is_in_place &&
           (u->share[SIDE_PRIMARY] == 0 || u->ready[SIDE_PRIMARY] == 0);
}

/*
 * Without the record, the flags are in an annotation, which is not written with the status. The
 * flags may also disagree while calls fail at random.
 */
static void judge_flags(struct stage *s, const struct watched *w, const cJSON *canary)
{
    cJSON *state = release_record_state(json_get(canary, "status"));
    const struct release_memory memory = memory_read(canary);
    const char *conflict;
    struct status status;

    status_read(canary, &status);
    conflict =
        state && !s->story->faults.hits_api ? release_flags_conflict(&status, &memory) : NULL;
    if (conflict && deviations_decide_alike(story_deviations(&s->options), PROFILE_DEFAULT))
        rule_broken(s, RULE_FLAGS, w, "it is not true that %s", conflict);
    json_free(state);
}

void rules_of_release(struct stage *s, struct watched *w, const struct simkube_write *write)
{
    if (write_is_status(write)) {
        judge_phase(s, w, write);
        judge_flags(s, w, write->after);
        rules_of_advance(s, w, write);
        rules_of_held(s, w, write);
    }
    if (!write_is_workload(write) || !name_is_joined(write->name, w->target, "-primary"))
        return;
    if (write->before == NULL || primary_is_unused(w))
        w->written.installed = side_revision(s, w, SIDE_PRIMARY);
    else if (strcmp(id_of(write->before), id_of(write->after)) != 0)
        release_judge_promotion(s, w);
}
