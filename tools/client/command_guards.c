#include "tools/client/command_guards.h"

#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/base/words.h"
#include "adapters/operator/command_send.h"
#include "adapters/operator/pause_all.h"
#include "tools/status/checks.h"

bool canary_hides_pause(const cJSON *canary)
{
    const cJSON *status = json_get(canary, "status");

    return *json_text(status, "lastAppliedSpec") && !condition_find(status, "InSync") &&
           !state_annotation_text(canary);
}

bool canary_will_be_paused(const cJSON *canary)
{
    const bool keeps_pause = *canary_command(canary) == '\0' || canary_awaits(canary, "approve") ||
                             (canary_awaits(canary, "abort") && has_freeze_mark(canary));

    return keeps_pause ? memory_read(canary).paused : canary_awaits(canary, "pause");
}

enum command_outlook guard_freeze(const cJSON *canary, enum action action,
                                  struct command_plan *plan)
{
    const bool pauses = action == ACTION_PAUSE;
    /* The mark does not prove a pause, because a restart of such an operator ends it. */
    const bool may_be_frozen = !pauses && has_freeze_mark(canary) && canary_hides_pause(canary);

    if ((canary_will_be_paused(canary) == pauses && !may_be_frozen) ||
        json_at(canary, "metadata", "deletionTimestamp", nullptr))
        return COMMAND_POINTLESS;
    if (!pauses && !has_freeze_mark(canary)) {
        plan->why = "stays paused, because it was paused by name";
        return COMMAND_SPARED;
    }
    if (!canary_awaits(canary, "abort") && !(pauses && memory_read(canary).rolling_back))
        return COMMAND_FITS;
    plan->why = "it is being rolled back, or an abort is pending";
    return COMMAND_BUSY;
}

/* ---- abort ---- */

static bool has_begun(const struct outlook *o, const struct target_version *target)
{
    return text_revision(target->revision) == o->status.applied;
}

static enum command_outlook guard_abort(const struct command_context *c, const struct outlook *o,
                                        enum command_outlook outlook, struct command_plan *plan)
{
    const struct target_version *target = &plan->target;
    const bool is_ahead = *target->revision && !has_begun(o, target);
    const revision_t next = text_revision(target->revision);

    if (o->is_quick_revert || (is_ahead && outlook_reverts_quickly(o, next, c->order.now_ms))) {
        plan->why = "is skipped, because it returns to an earlier version; name it to abort that";
        return COMMAND_SPARED;
    }
    /* Only the operator recognises a revert that comes with a new version of a chart. */
    if (o->canary.spec.quick_revert_ms > 0 &&
        (o->is_pending || target_version_is_unseen(target, o->object)) && command_is_young(c))
        return COMMAND_BUSY;
    return outlook;
}

/* ---- promote ---- */

/* Check whether `images`, as in struct target_version, has all those of an earlier release. */
static bool has_images_of(const char *images, const cJSON *release)
{
    const cJSON *after = json_get(release, "after");

    for (const cJSON *image = build_members(after); image; image = image->next) {
        const char *name = or_default(cJSON_GetStringValue(image), ""), *at = images;

        while (*at && !(strcspn(at, ",") == strlen(name) && starts_with(at, name))) {
            at += strcspn(at, ",");
            at += strspn(at, ", ");
        }
        if (*at == '\0')
            return false;
    }
    return !json_is_empty(after);
}

/* Check whether the last verdict on these images was a rollback. */
static bool was_rolled_back(const struct outlook *o, const char *images)
{
    const cJSON *release = o->record, *earlier = json_get(release, "earlier");

    for (int i = 0; release; release = cJSON_GetArrayItem(earlier, i++)) {
        const char *result = json_text(release, "result");

        if (*result && strcmp(result, RELEASE_CANCELLED) != 0 && has_images_of(images, release))
            return strcmp(result, phase_name(PHASE_FAILED)) == 0;
    }
    return false;
}

static const char *doubt_about(const struct outlook *o, const struct target_version *target)
{
    if (*target->revision == '\0')
        return "its target cannot be read";
    if (has_begun(o, target) && (o->memory.rolling_back || canary_awaits(o->object, "abort")))
        return "this version is being rolled back";
    if (has_begun(o, target) && (o->status.failed_checks > 0 || checks_are_failing(o)))
        return "this version has failed a check";
    return was_rolled_back(o, target->images) ? "this version was rolled back before" : nullptr;
}

enum command_outlook guard_selected(const struct command_context *c, const struct outlook *o,
                                    enum action action, enum command_outlook outlook,
                                    struct command_plan *plan)
{
    const char *doubt;

    if (action == ACTION_ABORT)
        return guard_abort(c, o, outlook, plan);
    if (action != ACTION_PROMOTE)
        return outlook;
    doubt = doubt_about(o, &plan->target);
    if (doubt) {
        plan->why = arena_printf(c->arena, "promote was refused: %s; to promote it anyway, name it",
                                 doubt);
        return COMMAND_REFUSED;
    }
    plan->effect = outlook == COMMAND_FITS && has_begun(o, &plan->target)
                       ? arena_strdup(c->arena, or_no_memory(action_effect(o, action, 0)))
                       : "skips every check and gate";
    return outlook;
}
