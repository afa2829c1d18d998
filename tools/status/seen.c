#include "tools/status/seen.h"

#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/base/words.h"
#include "engine/pace.h"

#define APPROVED "this release is approved already"

/* Say how the release has left all its gates and steps behind, or return NULL if it has not. */
static const char *past_all_approvals(const struct outlook *o)
{
    const enum phase phase = o->status.phase;

    if (o->cancelled)
        return "this release has been cancelled";
    if (outlook_promotes(o) || phase == PHASE_FINALISING || phase == PHASE_SUCCEEDED)
        return o->by_person ? "a person has promoted this release already"
                            : APPROVED ", and needs no further approval";
    return phase == PHASE_FAILED || o->is_rolling_back ? "this release has been rolled back"
                                                       : nullptr;
}

/* Has an approval of this release been sent that the operator has not answered yet? */
static bool approval_is_pending(const struct outlook *o)
{
    const char *text = canary_command(o->object);
    cJSON *command = json_parse(text, strlen(text), nullptr);
    const bool is_pending = is_same_text(json_str(command, "command"), "approve") &&
                            is_same_text(json_str(command, "revision"), o->release);

    json_free(command);
    return is_pending;
}

/* Return the weight of the last manual step below the release's weight, or 0 if there is none. */
static int32_t last_passed_step(const struct outlook *o)
{
    const struct spec *spec = &o->canary.spec;
    int32_t passed = 0;

    for (int32_t weight = pace_has_weights(spec) ? pace_next_weight(spec, 0) : 0;
         weight > 0 && weight < o->status.canary_weight; weight = pace_next_weight(spec, weight)) {
        if (spec_step_is_manual(spec, weight))
            passed = weight;
    }
    return passed;
}

static const char *outdated_step(const struct outlook *o, const struct seen *seen)
{
    const bool waits = action_fits(o, ACTION_APPROVE, 0);
    const bool is_approved = o->status.stage == RELEASE_APPROVED;
    /* Without a step, a person means the present manual step, or else the last one. */
    const int32_t step = seen->step > 0 || waits || is_approved ? seen->step : last_passed_step(o);

    if (!spec_has_manual_steps(&o->canary.spec) || (seen->version == nullptr && o->is_pending))
        return nullptr;
    if (past_all_approvals(o))
        return past_all_approvals(o);
    if (step > o->status.canary_weight)
        return "this release has begun again since you looked at it";
    if (step > 0 && step < o->status.canary_weight)
        return arena_printf(o->arena, "its step at %d%% is approved already",
                            spec_share(&o->canary.spec, step));
    if (is_approved)
        return "this step is approved already";
    if (waits && approval_is_pending(o))
        return "an approval of this step is sent already, but no operator has carried it out yet";
    return nullptr;
}

static const char *outdated_gate(const struct outlook *o, const struct seen *seen,
                                 struct kube_client *kube)
{
    const char *once = gate_once_for(o, seen->gate);
    const bool means_next = is_same_text(seen->once, "next");
    enum gate_state state;

    if (seen->once && !is_same_text(seen->once, once)) {
        if (means_next)
            return once && outlook_awaits_start(o)
                       ? "a release has come to this gate since you looked at it"
                       : "only a confirm-rollout gate can be opened for the next release";
        if (past_all_approvals(o))
            return past_all_approvals(o);
        return once && phase_moves(o->status.phase)
                   ? APPROVED ", and has started"
                   : "this gate can be opened for one release only after that release has started";
    }
    state = kube ? gate_ask(o, kube, seen->gate).state : GATE_UNKNOWN;
    if (state == GATE_OPEN)
        return "this gate is open for every release already";
    if (state == GATE_OPEN_ONCE && seen->once)
        return means_next ? "the next release is approved already" : APPROVED;
    return nullptr;
}

const char *seen_outdated(const struct outlook *o, const struct seen *seen,
                          struct kube_client *kube)
{
    if (seen->version && strcmp(seen->version, o->release) != 0)
        return "another release has begun since you looked at it";
    if (seen->action == ACTION_APPROVE)
        return outdated_step(o, seen);
    if (seen->action == ACTION_OPEN && action_fits(o, ACTION_OPEN, seen->gate))
        return outdated_gate(o, seen, kube);
    return nullptr;
}
