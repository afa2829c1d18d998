#include "tools/status/actions.h"

#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/base/words.h"
#include "adapters/operator/command_advice.h"
#include "adapters/operator/pause_all.h"
#include "adapters/operator/stored.h"
#include "engine/pace.h"
#include "engine/pod_split.h"
#include "tools/status/audience.h"
#include "tools/status/checks.h"

/* ---- which ---- */

static const char *const names[ACTION_COUNT] = {"promote", "abort",   "retry", "pause",
                                                "resume",  "approve", "open",  "close"};

const char *action_name(enum action a)
{
    return names[a];
}

bool action_find(const char *name, enum action *ret_action)
{
    for (unsigned a = 0; a < ACTION_COUNT; a++)
        if (strcmp(names[a], name) == 0) {
            *ret_action = (enum action)a;
            return true;
        }
    return false;
}

bool action_fits(const struct outlook *o, enum action a, uint32_t gate)
{
    enum phase phase = o->status.phase;
    bool paused = o->memory.paused;
    struct gate_place place;

    if (o->canary.spec.suspend ||
        (o->invalid && a != ACTION_ABORT && a != ACTION_PAUSE && a != ACTION_RESUME))
        return false;
    switch (a) {
    case ACTION_PROMOTE:
    case ACTION_ABORT:
        return phase == PHASE_WAITING || phase == PHASE_PROGRESSING ||
               phase == PHASE_WAITING_PROMOTION;
    case ACTION_RETRY:
        return phase == PHASE_FAILED && !o->in_sync;
    case ACTION_PAUSE:
        return !paused && phase != PHASE_NONE && phase != PHASE_INITIALIZING &&
               phase != PHASE_TERMINATING && o->memory.rolling_back == 0;
    case ACTION_RESUME:
        return paused;
    case ACTION_APPROVE:
        return (phase == PHASE_PROGRESSING || phase == PHASE_WAITING_PROMOTION) &&
               o->status.stage != RELEASE_APPROVED &&
               (o->status.stage == RELEASE_MANUAL ||
                pace_is_at_manual_step(&o->canary.spec, &o->status));
    case ACTION_OPEN:
    case ACTION_CLOSE:
        return gate < o->canary.spec.analysis.hook_count &&
               gate_find(o->arena, &o->canary.spec.analysis.hooks[gate], &place);
    case ACTION_COUNT:
        break;
    }
    return false;
}

/* ---- what it would do ---- */

/* Ticks of the analysis that are still to come. */
static unsigned checks_left(const struct outlook *o)
{
    unsigned count = 0;

    for (size_t i = 0; i < o->forecast.tick_count; i++)
        count +=
            o->forecast.ticks[i].checks > 0 && o->forecast.ticks[i].phase_before != PHASE_PROMOTING;
    return count;
}

/* Describe the traffic that the new version gets now: "30%" or "matching requests". */
static const char *share_of(const struct outlook *o)
{
    return audience_now(o) ? audience_now(o)
                           : arena_printf(o->arena, "%d%%",
                                          spec_share(&o->canary.spec, outlook_working_weight(o)));
}

/* Describe what a promotion by hand does to the checks and the traffic. */
static const char *promote_summary(const struct outlook *o)
{
    const struct forecast *f = &o->forecast;
    bool fails = checks_are_failing(o) ||
                 (f->tick_count > 0 && f->ticks[f->tick_count - 1].phase_after == PHASE_FAILED);
    unsigned checks = checks_left(o);
    const char *share = share_of(o);

    if (o->weight == WEIGHT_TOTAL && !o->is_matched && !fails)
        return checks == 0
                   ? "replaces the old version now"
                   : arena_printf(o->arena, "skips %u check%s, and replaces the old version",
                                  checks, checks == 1 ? "" : "s");
    if (fails && o->weight == WEIGHT_TOTAL && !o->is_matched)
        return "replaces the old version although its checks fail";
    if (fails)
        return arena_printf(o->arena, "promotes it although its checks fail: %s → 100%%", share);
    if (checks == 0)
        return arena_printf(o->arena, "promotes the new version now: %s → 100%%", share);
    return arena_printf(o->arena, "skips %u check%s: %s → 100%%", checks, checks == 1 ? "" : "s",
                        share);
}

/* Does the release still have to ask a gate before it is promoted? */
static bool has_gate_ahead(const struct outlook *o)
{
    const struct analysis_spec *an = &o->canary.spec.analysis;
    const enum phase phase = o->status.phase;

    for (uint32_t i = 0; i < an->hook_count; i++) {
        const enum hook_type type = an->hooks[i].type;

        if (type == HOOK_CONFIRM_PROMOTION ||
            (type == HOOK_CONFIRM_TRAFFIC_INCREASE && phase != PHASE_WAITING_PROMOTION) ||
            (type == HOOK_CONFIRM_ROLLOUT && outlook_awaits_start(o)))
            return true;
    }
    return false;
}

static const char *promote_effect(const struct outlook *o)
{
    return arena_printf(o->arena, "%s%s%s", or_no_memory(promote_summary(o)),
                        has_gate_ahead(o) ? "; it skips the gates" : "",
                        o->group ? "; it goes alone, without its group" : "");
}

static const char *abort_effect(const struct outlook *o)
{
    const char *own =
        outlook_working_weight(o) == 0
            ? "ends this release; the old version keeps all traffic"
            : arena_printf(o->arena, "all traffic back to the old version: %s → 0%%", share_of(o));

    if (!o->group || !own || (o->taken_back && !*o->taken_back))
        return own;
    return arena_printf(o->arena, "%s; in group %s it also takes back %s", own, o->group,
                        o->taken_back ? o->taken_back : "each member that is under way");
}

const char *action_why_not(const struct outlook *o)
{
    const char *phase = *phase_name(o->status.phase) ? phase_name(o->status.phase) : "new";

    if (o->canary.spec.suspend)
        return arena_printf(o->arena, "the release is %s, and suspended", phase);
    return arena_printf(o->arena, "the release is %s%s%s%s", phase,
                        o->status.phase == PHASE_FAILED && o->in_sync ? ", and reverted" : "",
                        o->memory.paused ? ", and paused" : "",
                        o->invalid ? ", and its spec is invalid" : "");
}

const char *action_instead(const struct outlook *o, enum action a)
{
    static const enum command commands[ACTION_COUNT] = {COMMAND_PROMOTE, COMMAND_ABORT,
                                                        COMMAND_RETRY,   COMMAND_PAUSE,
                                                        COMMAND_RESUME,  COMMAND_APPROVE};
    enum refusal why = REFUSED_IN_PHASE;

    if (o->canary.spec.suspend)
        return command_advice(commands[a], REFUSED_SUSPENDED, o->status.phase, &o->memory);
    if (o->invalid)
        return "Correct the spec first; abort, pause and resume work meanwhile";
    if (a == ACTION_RETRY && o->status.phase == PHASE_FAILED)
        why = REFUSED_CHANGED;
    else if (a == ACTION_APPROVE)
        why = REFUSED_NO_MANUAL_STEP;
    else if (a == ACTION_RESUME)
        why = REFUSED_NOT_PAUSED;
    else if (a == ACTION_PAUSE && o->memory.paused)
        why = REFUSED_PAUSED;
    else if (a == ACTION_PAUSE && o->memory.rolling_back)
        why = REFUSED_ROLLBACK;
    return command_advice(commands[a], why, o->status.phase, &o->memory);
}

/* Add to the `effect` of abort, promote or retry what becomes of a pause, if that may surprise. */
static const char *with_pause(const struct outlook *o, enum action a, const char *effect)
{
    const bool is_frozen = has_freeze_mark(o->object);
    const char *then = is_frozen ? "it ends the freeze for this Canary" : NULL;

    if (a == ACTION_ABORT)
        then = is_frozen ? "the freeze stays, so no new release begins until it is resumed"
                         : "it ends the pause";
    return o->memory.paused && then ? arena_printf(o->arena, "%s; %s", or_no_memory(effect), then)
                                    : effect;
}

static const char *pause_effect(const struct outlook *o)
{
    if (!phase_moves(o->status.phase))
        return "no new release begins until it is resumed";
    if (o->canary.spec.in_place && outlook_promotes(o))
        return "Kubernetes goes on replacing the old pods; no new release begins until it is "
               "resumed";
    if (o->status.phase == PHASE_FINALISING)
        return "the new version keeps all traffic; the release ends only when it is resumed";
    if (outlook_promotes(o))
        return "the primary goes on changing to the new version; the release ends only when it is "
               "resumed";
    if (audience_now(o))
        return "traffic stays as it is, and checks stop until it is resumed";
    return arena_printf(o->arena, "stays at %d%%, and checks stop until it is resumed",
                        spec_share(&o->canary.spec, outlook_working_weight(o)));
}

static const char *approve_effect(const struct outlook *o)
{
    const struct spec *spec = &o->canary.spec;
    int32_t next = pace_has_weights(spec) ? pace_next_weight(spec, o->status.canary_weight) : 0;

    if (next == 0)
        return "goes on to the promotion after the next passed check";
    return arena_printf(o->arena, "goes on to %d%% after the next passed check",
                        spec_share(spec, next));
}

const char *action_effect(const struct outlook *o, enum action a, uint32_t gate)
{
    switch (a) {
    case ACTION_PROMOTE:
        return with_pause(o, a, promote_effect(o));
    case ACTION_ABORT:
        return with_pause(o, a, abort_effect(o));
    case ACTION_RETRY:
        return with_pause(o, a,
                          outlook_follows_group(o)
                              ? "releases this version alone, without its group"
                              : "starts the failed version again, from 0%");
    case ACTION_PAUSE:
        return pause_effect(o);
    case ACTION_RESUME:
        if (!phase_moves(o->status.phase))
            return "new releases begin again";
        if (outlook_promotes(o) || o->status.phase == PHASE_FINALISING)
            return "goes on with the promotion";
        return audience_now(o) ? "goes on with the next check"
                               : arena_printf(o->arena, "goes on from %d%% with the next check",
                                              spec_share(&o->canary.spec, o->weight));
    case ACTION_APPROVE:
        return approve_effect(o);
    case ACTION_OPEN:
    case ACTION_CLOSE:
        return gate_effect(o, gate, a == ACTION_OPEN);
    case ACTION_COUNT:
        break;
    }
    return "";
}

struct access action_access(const struct outlook *o, enum action a, uint32_t gate)
{
    const cJSON *metadata = json_get(o->object, "metadata");
    struct gate_place place;

    if ((a == ACTION_OPEN || a == ACTION_CLOSE) &&
        gate_find(o->arena, &o->canary.spec.analysis.hooks[gate], &place))
        return (struct access){"create", "", "services", "proxy", place.ns, place.service};
    return (struct access){"patch",
                           "flagger.app",
                           "canaries",
                           "",
                           json_str_or(metadata, "namespace", ""),
                           json_str_or(metadata, "name", "")};
}
