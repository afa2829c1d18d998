/* engine/limits.h — how many rollouts may be under way at once, as the operator's options say. */
#ifndef COALMINE_ENGINE_LIMITS_H
#define COALMINE_ENGINE_LIMITS_H

#include "engine/units.h"

#define ROLLOUT_LIMIT_MAX 1000000

/* A limit of 0 means no limit. */
struct rollout_limits {
    uint32_t all;
    const char *per_namespace; /* "2,shop=5": 5 in shop, and 2 in each other one; may be NULL */
};

static inline bool limits_are_set(const struct rollout_limits *limits)
{
    return limits->all > 0 || (limits->per_namespace && *limits->per_namespace);
}

/* False if per_namespace is malformed, whatever `ns` is. */
bool limit_of_namespace(const struct rollout_limits *limits, const char *ns, uint32_t *ret_limit);

#endif
