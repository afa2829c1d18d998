#include "tools/client/command_check.h"

#include <stdlib.h>
#include <string.h>

#include "adapters/base/advice.h"
#include "adapters/base/json_build.h"
#include "adapters/base/quote.h"
#include "adapters/base/shell_word.h"
#include "tools/client/command_guards.h"
#include "tools/status/seen.h"

#define LOOK_MS 250

static const char *in_sync_reason(const cJSON *canary)
{
    return json_text(condition_find(json_get(canary, "status"), "InSync"), "reason");
}

/*
 * Check whether the operator reports a new deploy, and wait a moment for it to do so. Edited
 * configs show only in the condition InSync.
 */
static bool operator_notices_push(const struct command_context *c, const struct outlook *o)
{
    struct kube_client *kube = c->kube;
    const struct clock *clock = kube_client_clock(kube);
    bool is_pending = strcmp(in_sync_reason(o->object), "Pending") == 0;

    for (bool is_last = false; !is_pending && !is_last;) {
        struct kube_error unused;
        cJSON *canary = NULL;

        is_last = !command_is_young(c);
        if (!is_last)
            clock->sleep_ms(clock->self, LOOK_MS);
        (void)kube_get(kube, &RESOURCE_CANARY, o->canary.spec.ns, o->canary.spec.name, &canary,
                       &unused);
        is_pending = strcmp(in_sync_reason(canary), "Pending") == 0 ||
                     strcmp(in_sync_reason(canary), "Releasing") == 0;
        json_free(canary);
    }
    return is_pending;
}

/*
 * Could a ConfigMap or Secret of the target have changed since the operator's last look? For a
 * named Canary, and if the user may not read them, that is left to the operator.
 */
static bool configs_may_differ(const struct command_context *c, const struct outlook *o,
                               struct command_plan *plan)
{
    struct target_version target = {};

    if (o->status.configs == 0)
        return false;
    if (!c->is_named)
        target = target_version_read_with_configs(c->kube, o->object);
    plan->is_guess = !target.knows_configs && phase_is_at_rest(o->status.phase);
    return !target.knows_configs || target.configs != o->status.configs;
}

/* Could the target have a version whose release has not begun? */
static bool push_may_wait(const struct command_context *c, const struct outlook *o,
                          enum action action, struct command_plan *plan)
{
    const char *target = plan->target.revision;
    const cJSON *status = json_get(o->object, "status");
    const bool is_applied = strcmp(target, json_text(status, "lastAppliedSpec")) == 0;
    const bool is_promoted = strcmp(target, json_text(status, "lastPromotedSpec")) == 0;

    if (o->canary.spec.suspend)
        return false;
    if (o->status.phase == PHASE_PROMOTING || o->status.phase == PHASE_FINALISING)
        return is_applied ? configs_may_differ(c, o, plan)
                          : !is_promoted || action == ACTION_PROMOTE;
    if (!phase_is_at_rest(o->status.phase))
        return false;
    if (*target != '\0' && !is_applied && !is_promoted &&
        !revision_is_held_restart(target, o->object))
        return true;
    if (*in_sync_reason(o->object) == '\0')
        return *target == '\0' || configs_may_differ(c, o, plan);
    return operator_notices_push(c, o);
}

static const char *why_not(const struct command_context *c, const struct outlook *o,
                           enum action action)
{
    const struct spec *spec = &o->canary.spec;

    return arena_printf(c->arena, "%s %s: %s%s\n%s.",
                        spec->suspend ? "cannot" : "there is nothing to", action_name(action),
                        action_why_not(o),
                        action == ACTION_APPROVE && phase_moves(o->status.phase) && !spec->suspend
                            ? ", and does not wait at a manual step"
                            : "",
                        advice_complete(o->arena, action_instead(o, action), o->object,
                                        (struct approval){o->release, o->status.canary_weight}));
}

/* Return why a promote must name its revision, or NULL if it need not. */
static const char *why_name_revision(const struct command_context *c, const struct outlook *o,
                                     const struct target_version *target)
{
    struct strbuf images = STRBUF_INIT;
    const char *why;

    if (c->order.release || !workload_revision_is_ours(target->revision) ||
        !workload_revision_is_ours(o->release) || o->memory.rolling_back ||
        !release_was_just_replaced(o->object, target->revision, c->order.now_ms))
        return NULL;
    quote_line(&images, *target->images ? target->images : "the new version");
    why = arena_printf(c->arena,
                       "promote was refused: a deploy has just replaced the running release\n"
                       "To promote %s without any check, %sadd --revision %s",
                       strbuf_str(&images), c->is_named ? "" : "name this Canary, and ",
                       shell_word(target->revision).text);
    strbuf_release(&images);
    return why;
}

/*
 * Check whether a new deploy has replaced the pod template of a Failed Canary. Returns false for a
 * member of a group, where a retry is still useful: it releases that deploy without the group.
 */
static bool failure_is_replaced(struct kube_client *kube, const struct outlook *o)
{
    struct target_version target;

    if (o->status.phase != PHASE_FAILED || !o->is_pending || o->group)
        return false;
    target = target_version_read(kube, o->object);
    return *target.revision != '\0' && text_revision(target.revision) != o->status.applied;
}

static enum command_outlook check_action(const struct command_context *c, const struct outlook *o,
                                         enum action action, struct command_plan *plan)
{
    const bool means_target = action == ACTION_PROMOTE || action == ACTION_ABORT;

    if (action == ACTION_PROMOTE && !o->canary.spec.suspend &&
        (plan->why = why_name_revision(c, o, &plan->target)) != NULL)
        return COMMAND_REFUSED;
    if (action_fits(o, action, 0) && !(action == ACTION_RETRY && failure_is_replaced(c->kube, o)))
        return COMMAND_FITS;
    if (means_target && push_may_wait(c, o, action, plan))
        return COMMAND_MAY_FIT;
    if (action == ACTION_RESUME && !o->canary.spec.suspend && canary_hides_pause(o->object)) {
        plan->is_guess = true;
        return COMMAND_MAY_FIT;
    }
    plan->why = why_not(c, o, action);
    return action == ACTION_ABORT && phase_moves(o->status.phase) ? COMMAND_REFUSED
                                                                  : COMMAND_POINTLESS;
}

/* Return why an approval is done already or comes too late, or NULL. */
static const char *why_outdated(const struct command_context *c, const struct outlook *o)
{
    /* A pipeline may name the pod template alone, without the configs. */
    const char *revision = c->order.release;
    const struct seen seen = {
        .action = ACTION_APPROVE,
        .version = revision && release_fits(revision, o->release) ? o->release : revision,
        .step = c->step};
    const char *outdated = seen_outdated(o, &seen, NULL);

    return outdated ? arena_printf(c->arena, "there is nothing to approve: %s", outdated) : NULL;
}

static enum command_outlook check_outlook(const struct command_context *c, const struct outlook *o,
                                          enum action action, struct command_plan *plan)
{
    enum command_outlook outlook;

    if (action == ACTION_APPROVE && !o->invalid && (plan->why = why_outdated(c, o)) != NULL)
        return COMMAND_POINTLESS;
    /* A command that waits may change the phase. */
    if (c->is_named && (o->invalid || *canary_command(o->object) != '\0'))
        return COMMAND_FITS;
    outlook = check_action(c, o, action, plan);
    if (c->is_named || !command_is_to_send(outlook))
        return outlook;
    return guard_selected(c, o, action, outlook, plan);
}

void command_check(const struct command_context *c, const cJSON *canary, struct command_plan *plan)
{
    const struct outlook_options options = {.canary = {.deviations = PROFILE_DEFAULT},
                                            .now_ms = c->order.now_ms};
    enum action action = ACTION_COUNT;
    struct outlook o = {0};

    plan->outlook = COMMAND_FITS;
    plan->why = NULL;
    plan->is_guess = false;
    if (!canary || !action_find(c->order.command, &action))
        return;
    if (command_is_freeze(c)) {
        plan->outlook = guard_freeze(canary, action, plan);
        return;
    }
    if (!plan->is_read) {
        release_read(canary, plan->release);
        if (action == ACTION_PROMOTE || action == ACTION_ABORT)
            plan->target = target_version_read(c->kube, canary);
    }
    plan->is_read = true;
    if (outlook_read(&o, &options, canary, NULL) != 0)
        abort(); /* as json_build.h does */
    plan->outlook = check_outlook(c, &o, action, plan);
    outlook_release(&o);
}
