/* adapters/operator/pause_all.h — the mark of a freeze, which is a pause of many Canaries. */
#ifndef COALMINE_OPERATOR_PAUSE_ALL_H
#define COALMINE_OPERATOR_PAUSE_ALL_H

#include "adapters/base/json.h"

/* Marks a Canary that was paused with -l or --all. Only approve and abort leave the mark. */
#define PAUSED_WITH_ALL "pause.coalmine.dev/all"

static inline bool has_freeze_mark(const cJSON *canary)
{
    return json_at(canary, "metadata", "annotations", PAUSED_WITH_ALL, nullptr) != nullptr;
}

#endif
