#include "engine/facts.h"

const uint32_t phase_facts[PHASE_COUNT] = {
    [PHASE_NONE] = F_INITIALISING | F_STARTING,
    [PHASE_INITIALIZING] = F_INITIALISING | F_STARTING,
    [PHASE_INITIALIZED] = F_STARTING,
    [PHASE_WAITING] = F_IN_PROGRESS | F_STARTING | F_WAITING,
    [PHASE_PROGRESSING] = F_IN_PROGRESS | F_ANALYSING,
    [PHASE_WAITING_PROMOTION] = F_IN_PROGRESS | F_ANALYSING,
    [PHASE_PROMOTING] = F_IN_PROGRESS | F_PROMOTING,
    [PHASE_FINALISING] = F_IN_PROGRESS | F_FINALISING,
    [PHASE_SUCCEEDED] = F_STARTING,
    [PHASE_FAILED] = F_STARTING | F_FAILED,
    [PHASE_TERMINATING] = F_STARTING,
    [PHASE_TERMINATED] = F_STARTING,
};

uint32_t tick_facts(enum tick_kind kind)
{
    switch (kind) {
    case TICK_COMMAND:
    case TICK_GROUP:
        return F_COMMAND_ONLY;
    case TICK_UNCHECKED:
        return F_UNCHECKED;
    case TICK_MEND:
        return F_MEND;
    case TICK_REACT:
        return F_MEND | F_REACT;
    case TICK_FINALIZE:
        return F_FINALIZER;
    case TICK_ANALYSIS:
        break;
    }
    return 0;
}
