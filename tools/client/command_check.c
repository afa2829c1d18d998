#include "tools/client/command_check.h"

#include <stdio.h>
#include <string.h>

#include "adapters/base/advice.h"
#include "adapters/base/json_build.h"
#include "adapters/base/quote.h"
#include "adapters/base/shell_word.h"
#include "tools/args/offered_commands.h"
#include "tools/status/seen.h"

#define IN_SYNC_LAG_MS 1500 /* the operator notices a push within this time */
#define LOOK_MS 250

static const char *in_sync_reason(const cJSON *canary)
{
    return json_text(condition_find(json_get(canary, "status"), "InSync"), "reason");
}

/*
 * Check whether the operator reports a new deploy, and wait a moment for it to do so. Edited
 * configs show only in the condition InSync.
 */
static bool operator_notices_push(struct kube_client *kube, const struct outlook *o)
{
    const struct clock *clock = kube_client_clock(kube);
    bool is_pending = strcmp(in_sync_reason(o->object), "Pending") == 0;

    for (int waited_ms = 0; !is_pending && waited_ms < IN_SYNC_LAG_MS; waited_ms += LOOK_MS) {
        struct kube_error unused;
        cJSON *canary = NULL;

        clock->sleep_ms(clock->self, LOOK_MS);
        (void)kube_get(kube, &RESOURCE_CANARY, o->canary.spec.ns, o->canary.spec.name, &canary,
                       &unused);
        is_pending = strcmp(in_sync_reason(canary), "Pending") == 0 ||
                     strcmp(in_sync_reason(canary), "Releasing") == 0;
        json_free(canary);
    }
    return is_pending;
}

/* Could the target have a version whose release has not begun? */
static bool push_may_wait(struct kube_client *kube, const struct outlook *o, enum action action,
                          const char *target)
{
    const cJSON *status = json_get(o->object, "status");
    const bool is_applied = strcmp(target, json_text(status, "lastAppliedSpec")) == 0;
    const bool is_promoted = strcmp(target, json_text(status, "lastPromotedSpec")) == 0;

    if (o->canary.spec.suspend)
        return false;
    if (o->status.phase == PHASE_PROMOTING || o->status.phase == PHASE_FINALISING)
        return is_applied ? o->status.configs != 0 : !is_promoted || action == ACTION_PROMOTE;
    if (!phase_is_at_rest(o->status.phase))
        return false;
    if (*target != '\0' && !is_applied && !is_promoted &&
        !revision_is_held_restart(target, o->object))
        return true;
    if (*in_sync_reason(o->object) == '\0')
        return *target == '\0' || o->status.configs != 0;
    return operator_notices_push(kube, o);
}

static void say_why_not(const struct args *args, const struct outlook *o, enum action action)
{
    const struct spec *spec = &o->canary.spec;

    offered_printf(stderr, args, "coalmine: %s/%s: %s %s: %s%s\n%s.\n", spec->ns, spec->name,
                   spec->suspend ? "cannot" : "there is nothing to", action_name(action),
                   action_why_not(o),
                   action == ACTION_APPROVE && phase_moves(o->status.phase) && !spec->suspend
                       ? ", and does not wait at a manual step"
                       : "",
                   advice_complete(o->arena, action_instead(o, action), o->object, o->release));
}

static bool must_name_revision(const struct outlook *o, const struct command_order *order,
                               const struct target_version *target)
{
    struct strbuf images = STRBUF_INIT;

    if (order->release || !workload_revision_is_ours(target->revision) ||
        !workload_revision_is_ours(o->release) || o->memory.rolling_back ||
        !release_was_just_replaced(o->object, target->revision, order->now_ms))
        return false;
    quote_line(&images, *target->images ? target->images : "the new version");
    fprintf(stderr,
            "coalmine: %s/%s: promote was refused: a deploy has just replaced the running release\n"
            "To promote %s without any check, add --revision %s\n",
            o->canary.spec.ns, o->canary.spec.name, strbuf_str(&images),
            shell_word(target->revision).text);
    strbuf_release(&images);
    return true;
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

static enum command_outlook check_action(const struct args *args, struct kube_client *kube,
                                         const struct outlook *o, enum action action,
                                         const struct command_order *order,
                                         const struct target_version *target)
{
    const bool means_target = action == ACTION_PROMOTE || action == ACTION_ABORT;

    if (action == ACTION_PROMOTE && !o->canary.spec.suspend && must_name_revision(o, order, target))
        return COMMAND_POINTLESS;
    if (action_fits(o, action, 0) && !(action == ACTION_RETRY && failure_is_replaced(kube, o)))
        return COMMAND_FITS;
    if (means_target && push_may_wait(kube, o, action, target->revision))
        return COMMAND_MAY_FIT;
    say_why_not(args, o, action);
    return COMMAND_POINTLESS;
}

/* Check whether an approval is done already or comes too late, and say so. */
static bool approval_is_outdated(const struct args *args, const struct outlook *o,
                                 const char *revision)
{
    /* A pipeline may name the pod template alone, without the configs. */
    const struct seen seen = {
        .action = ACTION_APPROVE,
        .version = revision && release_fits(revision, o->release) ? o->release : revision};
    const char *outdated = seen_outdated(o, &seen, NULL);

    if (outdated)
        offered_printf(stderr, args, "coalmine: %s/%s: there is nothing to approve: %s\n",
                       o->canary.spec.ns, o->canary.spec.name, outdated);
    return outdated != NULL;
}

enum command_outlook command_check(const struct args *args, struct kube_client *kube,
                                   const char *ns, const char *name,
                                   const struct command_order *order,
                                   struct target_version *ret_target)
{
    const struct outlook_options options = {.canary = {.deviations = PROFILE_DEFAULT},
                                            .now_ms = order->now_ms};
    enum action action = ACTION_COUNT;
    struct kube_error unused;
    struct outlook o = {0};
    cJSON *canary = NULL;
    enum command_outlook result = COMMAND_FITS;

    if (!action_find(order->command, &action) ||
        kube_get(kube, &RESOURCE_CANARY, ns, name, &canary, &unused) != 0)
        return COMMAND_FITS;
    if (action == ACTION_PROMOTE || action == ACTION_ABORT)
        *ret_target = target_version_read(kube, canary);
    if (outlook_read(&o, &options, canary, NULL) == 0 && !o.invalid) {
        if (action == ACTION_APPROVE && approval_is_outdated(args, &o, order->release))
            result = COMMAND_POINTLESS;
        else if (*canary_command(canary) == '\0') /* a command that waits may change the phase */
            result = check_action(args, kube, &o, action, order, ret_target);
    }
    outlook_release(&o);
    json_free(canary);
    return result;
}
