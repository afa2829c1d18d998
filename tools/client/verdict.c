#include "tools/client/verdict.h"

#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/base/time.h"
#include "tools/status/audience.h"

#define NOTICE_MS 3000 /* a running operator has noticed a push by then */

const char *verdict_name(enum verdict verdict)
{
    static const char *const names[] = {"none",     "promoted", "rejected",
                                        "replaced", "reverted", "refused",
                                        "no-replicas"};

    return names[verdict];
}

struct look {
    struct awaited *a;
    const struct outlook *o;
    const struct target_version *target;
    const cJSON *status, *in_sync;
    int64_t now_ms;
    const char *sentence;
};

static enum verdict say(struct look *l, enum verdict verdict, const char *sentence)
{
    l->sentence = sentence;
    return verdict;
}

static bool has_reason(const struct look *l, const char *reason)
{
    return strcmp(json_text(l->in_sync, "reason"), reason) == 0;
}

static bool status_names(const struct look *l, const char *member, const char *revision)
{
    return *revision != '\0' && strcmp(json_text(l->status, member), revision) == 0;
}

static bool has_label(const struct look *l)
{
    const cJSON *annotations = json_at(l->o->object, "metadata", "annotations", NULL);

    return strcmp(json_text(annotations, VERSION_ANNOTATION), l->a->label) == 0;
}

/* ---- is the status about our version? ---- */

static bool label_is_seen(const struct look *l)
{
    const cJSON *seen = condition_find(l->status, "VersionSeen");

    return has_label(l) && strcmp(json_text(seen, "message"), l->a->label) == 0;
}

/*
 * Check whether the awaited version's ConfigMaps and Secrets can be compared with those in the
 * Canary's status. If the status has none, the operator may not be tracking them.
 */
static bool compares_configs(const struct look *l)
{
    return l->a->version.knows_configs && (l->o->status.configs != 0 || !l->a->version.configs);
}

static bool release_is_ours(const struct look *l)
{
    return status_names(l, "lastAppliedSpec", l->a->version.revision) &&
           (!compares_configs(l) || l->a->version.configs == l->o->status.configs);
}

static bool promotes_ours(const struct look *l)
{
    return release_is_ours(l) &&
           (l->o->status.phase == PHASE_PROMOTING || l->o->status.phase == PHASE_FINALISING);
}

static bool has_waited(const struct look *l, int64_t ms)
{
    return l->now_ms - l->a->known_ms >= ms;
}

/* Has the operator computed the condition InSync since the awaited version was deployed? */
static bool in_sync_is_fresh(const struct look *l)
{
    if (l->a->label)
        return true;
    if (release_is_ours(l))
        return compares_configs(l) || has_waited(l, NOTICE_MS);
    /* Until the next tick, the status of a revert still names the version that failed. */
    return has_reason(l, "Reverted") && has_waited(l, NOTICE_MS) &&
           status_names(l, "lastPromotedSpec", l->a->version.revision) &&
           !status_names(l, "lastAppliedSpec", l->a->version.revision);
}

/*
 * Check whether the condition InSync, with reason Invalid or Refused, applies to the awaited
 * deploy. It does once it has been updated during the wait, or has lasted a whole interval. The
 * deploy may have removed the cause, which the operator sees only at its next reconcile.
 */
static bool refusal_is_fresh(const struct look *l)
{
    return json_time(l->in_sync, "lastUpdateTime") != l->a->in_sync_ms ||
           has_waited(l, l->o->canary.spec.analysis.interval_ms + NOTICE_MS);
}

/* ---- the verdicts ---- */

static enum verdict rejected(struct look *l)
{
    return say(l, VERDICT_REJECTED, l->o->failure ? l->o->failure : "its release has failed");
}

/*
 * Check whether another version has replaced the awaited one in the target. If the awaited version
 * has a new pod template, a rotated Secret only restarts its release, and does not count.
 */
static bool target_has_moved_on(const struct look *l)
{
    const struct target_version *ours = &l->a->version, *now = l->target;

    if (*ours->revision == '\0')
        return l->a->label && !has_label(l);
    if (*now->revision == '\0')
        return false;
    return strcmp(now->revision, ours->revision) != 0 ||
           (l->a->keeps_template && now->knows_configs && ours->knows_configs &&
            now->configs != ours->configs);
}

static bool has_succeeded(const cJSON *release)
{
    return strcmp(json_text(release, "result"), phase_name(PHASE_SUCCEEDED)) == 0;
}

/*
 * Check whether the last successful release in the release record is that of the awaited version. A
 * promotion that has only begun does not count, because it can still be reversed or replaced. It
 * does count without a record: the profile flagger-1.44 writes none, and never reverses or replaces
 * a promotion.
 */
static bool our_release_succeeded_last(const struct look *l)
{
    const cJSON *release = l->o->record, *earlier = json_get(release, "earlier");

    if (release == NULL)
        return l->a->is_being_promoted;
    for (int i = 0; release && !has_succeeded(release); i++)
        release = cJSON_GetArrayItem(earlier, i);
    return release && json_time(release, "began") == l->a->began_ms;
}

/*
 * Check whether the primary runs the awaited version. lastPromotedSpec alone does not tell, because
 * it names no configs, and lags behind the primary until a promotion has ended.
 */
static bool production_runs_ours(const struct look *l)
{
    if (!status_names(l, "lastPromotedSpec", l->a->version.revision))
        return false;
    if (outlook_promotes(l->o) || l->o->status.phase == PHASE_FINALISING ||
        l->o->memory.primary_ahead)
        return false; /* the primary has another version by now */
    return !l->a->keeps_template || our_release_succeeded_last(l);
}

/*
 * Check whether releases have begun since the operator saw the awaited label, and none of them has
 * succeeded. If the target is in sync all the same, it was reverted without a new label, as by
 * `kubectl rollout undo`.
 */
static bool label_has_only_failed(const struct look *l)
{
    const int64_t seen_ms = json_time(condition_find(l->status, "VersionSeen"), "lastUpdateTime");
    const cJSON *release = l->o->record, *earlier = json_get(release, "earlier");
    int count = 0;

    if (!l->a->label || !label_is_seen(l))
        return false;
    while (release && json_time(release, "began") >= seen_ms) {
        if (has_succeeded(release))
            return false;
        release = cJSON_GetArrayItem(earlier, count++);
    }
    return count > 0;
}

static enum verdict judge_after_push(struct look *l)
{
    const struct awaited *a = l->a;

    if (promotes_ours(l))
        return say(l, VERDICT_NONE, "it is being promoted, and the target has changed again");
    if (release_is_ours(l) && l->o->status.phase == PHASE_FAILED)
        return rejected(l);
    if (production_runs_ours(l))
        return say(l, VERDICT_PROMOTED, "the target has changed again since");
    if (!a->keeps_template && status_names(l, "lastPromotedSpec", l->target->revision))
        return say(l, VERDICT_REVERTED, "the target is back at the version before");
    return say(l, VERDICT_REPLACED, "the target has changed before the verdict");
}

/*
 * Derive the verdict from the phase, for the profile flagger-1.44, which writes no condition
 * InSync. Its status tracks the target even after a failure, so Failed counts as promoted if the
 * target is back at the promoted revision and no configs are tracked.
 */
static enum verdict judge_by_phase(struct look *l)
{
    if (!phase_is_at_rest(l->o->status.phase) || !release_is_ours(l) || !in_sync_is_fresh(l))
        return VERDICT_NONE;
    if (l->o->status.phase != PHASE_FAILED ||
        (l->o->status.applied == l->o->status.promoted && l->o->status.configs == 0))
        return say(l, VERDICT_PROMOTED, "");
    return rejected(l);
}

/*
 * Check whether a failed group keeps the awaited version from starting. In in-place mode, its
 * Deployment then reports a rejection. A fix that has only just been deployed may still end that.
 */
static bool is_blocked_by_group(const struct look *l)
{
    return l->o->canary.spec.in_place && phase_is_at_rest(l->o->status.phase) &&
           l->o->waiting.what == FOR_GROUP && l->target->reports_failure &&
           has_waited(l, NOTICE_MS);
}

static enum verdict judge(struct look *l)
{
    const struct outlook *o = l->o;
    const char *message = json_text(l->in_sync, "message");
    const bool has_begun = phase_moves(o->status.phase) && o->status.phase != PHASE_WAITING;

    if (o->invalid && !has_begun)
        return say(l, VERDICT_REFUSED, o->invalid);
    if (l->in_sync == NULL)
        return judge_by_phase(l);
    if (has_reason(l, "Invalid") || has_reason(l, "Refused"))
        return !has_begun && refusal_is_fresh(l) ? say(l, VERDICT_REFUSED, message) : VERDICT_NONE;
    /* A command that waits may be a retry. */
    if (!o->in_sync && json_at(o->object, "metadata", "annotations", COMMAND_ANNOTATION, NULL))
        return VERDICT_NONE;
    if (o->is_rejected && revision_is_held_restart(l->a->version.revision, o->object))
        return say(l, VERDICT_REJECTED,
                   "nothing was restarted, because the target still has the aborted version");
    if (o->is_rejected && o->waiting.what == FOR_RETRY && has_waited(l, NOTICE_MS) &&
        status_names(l, "lastAppliedSpec", l->a->version.revision))
        return rejected(l); /* after an abort, new configs start no release */
    if (o->waiting.what == FOR_REPLICAS && l->target->has_no_replicas)
        return say(l, VERDICT_NO_REPLICAS, "it is analysed once it is scaled up");
    if (is_blocked_by_group(l))
        return say(l, VERDICT_REJECTED,
                   arena_printf(o->arena, "its group has failed, and it waits for %s",
                                json_text(json_get(o->record, "waits"), "name")));
    if (!in_sync_is_fresh(l))
        return VERDICT_NONE;
    if (o->has_diverged)
        return say(l, VERDICT_REFUSED, message);
    if (o->is_rejected)
        return rejected(l);
    if (!o->in_sync)
        return VERDICT_NONE;
    if (label_has_only_failed(l))
        return say(l, VERDICT_REVERTED, "the target is back at the version before");
    return say(l, VERDICT_PROMOTED, o->by_person ? "a person promoted it" : "");
}

/* ---- progress ---- */

static const char *progress_of(const struct look *l)
{
    const struct outlook *o = l->o;
    const char *phase = *phase_name(o->status.phase) ? phase_name(o->status.phase) : "new";
    const bool is_ours = l->a->label || release_is_ours(l) || o->status.phase == PHASE_WAITING;
    const char *holder = o->holder.sentence == o->failure ? NULL : o->holder.sentence;

    if (has_reason(l, "Invalid") || has_reason(l, "Refused"))
        return json_text(l->in_sync, "message");
    if (o->status.phase == PHASE_NONE || o->status.phase == PHASE_INITIALIZING)
        phase = "the Canary is being installed";
    else if (phase_is_at_rest(o->status.phase))
        phase = "its release has not begun";
    else if (!is_ours)
        return arena_printf(o->arena, "its release has not begun; the one before is %s", phase);
    else if (audience_now(o))
        phase = arena_printf(o->arena, "%s with %s", phase, audience_now(o));
    else if (o->weight > 0)
        phase =
            arena_printf(o->arena, "%s at %d%%", phase, spec_share(&o->canary.spec, o->weight));
    return holder ? arena_printf(o->arena, "%s: %s", phase, holder) : phase;
}

/* ---- one look ---- */

static void take_version(const struct look *l)
{
    struct awaited *a = l->a;

    a->is_known = true;
    a->version = *l->target;
    a->known_ms = l->now_ms;
    a->in_sync_ms = json_time(l->in_sync, "lastUpdateTime");
    a->keeps_template = status_names(l, "lastPromotedSpec", a->version.revision);
}

enum verdict verdict_look(struct awaited *a, const struct outlook *o,
                          const struct target_version *target, int64_t now_ms,
                          const char **ret_sentence)
{
    const cJSON *status = json_get(o->object, "status");
    struct look l = {a, o, target, status, condition_find(status, "InSync"), now_ms, NULL};
    enum verdict verdict;

    if (!a->is_known && a->label && !label_is_seen(&l)) {
        *ret_sentence = has_label(&l) ? "the operator has not seen it yet"
                                      : "the Canary does not have this version yet";
        return VERDICT_NONE;
    }
    if (!a->is_known)
        take_version(&l);
    a->is_being_promoted |= promotes_ours(&l);
    if (release_is_ours(&l) && o->status.phase != PHASE_WAITING) /* then it names the one before */
        a->began_ms = json_time(o->record, "began");
    if (target_has_moved_on(&l)) {
        verdict = judge_after_push(&l);
    } else {
        if (target->knows_configs && *target->revision)
            a->version = *target;
        verdict = judge(&l);
    }
    *ret_sentence = l.sentence ? l.sentence : progress_of(&l);
    return verdict;
}
