#include "adapters/operator/command_advice.h"

#define REVERT "To go back, revert the deploy, so that the target has the previous version again"
#define TOO_EARLY                                                                                  \
    "If you mean a fix or a revert, do not retry: send the command again once it has reached the " \
    "target. "
#define RESUME_AND_PROMOTE                                                                         \
    "Run coalmine resume, and then promote, which gives the new version all traffic without any "  \
    "check"
#define REVERT_FIRST "If the target still has the version that was rolled back, revert it first. "
#define SEE_STATUS "coalmine status says what the release waits for"

static const char *advice_on_promote_after_rollback(const struct release_memory *memory)
{
    if (memory->taken_back)
        return TOO_EARLY "This version went back with its group: " TAKEN_BACK_ADVICE;
    return TOO_EARLY "To release the rejected version after all, run coalmine retry, and then "
                     "promote. That gives it all traffic without any check";
}

static const char *advice_in_phase(enum command command, enum phase phase,
                                   const struct release_memory *memory)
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
    if (command != COMMAND_PROMOTE)
        return SEE_STATUS;
    if (phase == PHASE_FAILED)
        return advice_on_promote_after_rollback(memory);
    return promotes ? "It is being promoted already; coalmine status shows how far it is"
                    : "Deploy the new version first";
}

const char *command_advice(enum command command, enum refusal why, enum phase phase,
                           const struct release_memory *memory)
{
    switch (why) {
    case REFUSED_IN_PHASE:
        break;
    case REFUSED_PAUSED:
        return "To go on, run coalmine resume";
    case REFUSED_NOT_PAUSED:
        return "If something else holds the release, coalmine status names it";
    case REFUSED_SUSPENDED:
        /* An abort after that would race with the next tick, which may promote. */
        return command == COMMAND_ABORT ? "Revert the deploy first, and then remove spec.suspend"
                                        : "Remove spec.suspend, and send the command again";
    case REFUSED_ROLLBACK:
        if (command == COMMAND_PROMOTE)
            return advice_on_promote_after_rollback(memory);
        return command == COMMAND_PAUSE
                   ? "Send the command again once the phase is Failed"
                   : "Once the phase is Failed, coalmine status says what to do";
    case REFUSED_PROMOTED:
        return REVERT;
    case REFUSED_CHANGED:
        if (command == COMMAND_RETRY)
            return "The target no longer has the failed version; to release it, deploy it again";
        return "If you mean the version that coalmine status shows now, send the command again";
    case REFUSED_AT_REST:
        if (command != COMMAND_PROMOTE)
            return "The pause keeps a new version from users; revert it before you resume";
        /* A changed config also counts as a new version, and has the rejected image. */
        return phase == PHASE_FAILED ? REVERT_FIRST RESUME_AND_PROMOTE : RESUME_AND_PROMOTE;
    case REFUSED_NO_MANUAL_STEP:
        return SEE_STATUS;
    case REFUSED_TARGET_PAUSED:
        return "Then send the command again";
    }
    return advice_in_phase(command, phase, memory);
}
