#include "adapters/operator/command_advice.h"

#define REVERT "To go back, revert the deploy, so that the target has the previous version again"
#define RETRY                                                                                      \
    "To release the rejected version after all, run coalmine retry, and then promote. If you "     \
    "mean a fix or a revert, do not retry: send the command again once it has reached the target"

static const char *advice_in_phase(enum command command, enum phase phase)
{
    const bool promotes = phase == PHASE_PROMOTING || phase == PHASE_FINALISING;

    if (phase == PHASE_NONE || phase == PHASE_INITIALIZING)
        return "No release runs before the Canary is Initialized; coalmine status says what it "
               "waits for";
    if (command == COMMAND_RETRY)
        return "Only a failed release can be retried; deploy a change to start a new one";
    if (command == COMMAND_ABORT && phase == PHASE_FAILED)
        return "It has been rolled back already; deploy a fix, or revert the deploy";
    if (command == COMMAND_ABORT)
        return promotes ? REVERT : REVERT "; coalmine promote then skips its checks";
    if (phase == PHASE_FAILED)
        return RETRY;
    return promotes ? "It is being promoted already; coalmine status shows how far it is"
                    : "Deploy the new version first";
}

const char *command_advice(enum command command, enum refusal why, enum phase phase)
{
    switch (why) {
    case REFUSED_IN_PHASE:
        break;
    case REFUSED_PAUSED:
        return "To go on, run coalmine resume";
    case REFUSED_NOT_PAUSED:
        return "If something else holds the release, coalmine status names it";
    case REFUSED_SUSPENDED:
        return "Remove spec.suspend, and send the command again";
    case REFUSED_ROLLBACK:
        return command == COMMAND_PAUSE ? "Send the command again once the phase is Failed" : RETRY;
    case REFUSED_PROMOTED:
        return REVERT;
    case REFUSED_CHANGED:
        if (command == COMMAND_RETRY)
            return "The target no longer has the failed version; to release it, deploy it again";
        return "If you mean the version that coalmine status shows now, send the command again";
    case REFUSED_AT_REST:
        return command == COMMAND_ABORT
                   ? "The pause keeps a new version from users; revert it before you resume"
                   : "Run coalmine resume, and then promote";
    case REFUSED_NO_MANUAL_STEP:
        return "Approve when it has reached one, or run coalmine promote to skip all steps";
    case REFUSED_TARGET_PAUSED:
        return "Then send the command again";
    }
    return advice_in_phase(command, phase);
}
