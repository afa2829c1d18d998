/* tools/status/members.h — the other members of a rollout's group. */
#ifndef COALMINE_STATUS_MEMBERS_H
#define COALMINE_STATUS_MEMBERS_H

#include "tools/status/outlook.h"

/* The caches in which to look for other Canaries, and what the user may see of them. */
struct members_source {
    struct kube_cache *canaries, *events;
    const char *only_ns; /* the caches hold this namespace alone; NULL = all */
    bool (*is_visible)(const void *ctx, const char *ns); /* NULL = all are */
    const void *ctx;
};

/*
 * Build the rows of the other members of the Canary's group, and name in o->taken_back those that
 * an abort would roll back too. The caller frees the list. Returns NULL if there is no group.
 */
cJSON *members_build(struct outlook *o, const struct outlook_options *options,
                     const struct members_source *source);

#endif
