/* adapters/manifest/task_types.h — the values of a webhook's `metadata.type` for a load tester. */
#ifndef COALMINE_MANIFEST_TASK_TYPES_H
#define COALMINE_MANIFEST_TASK_TYPES_H

#include "adapters/base/words.h"

static const char *const task_types[] = {"cmd",     "bash",     "helm",    "helmv3",
                                         "kubectl", "ngrinder", "concord", nullptr};

static inline bool is_task_type(const char *type)
{
    return is_one_of(type, task_types);
}

#endif
