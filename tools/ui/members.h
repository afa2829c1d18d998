/* tools/ui/members.h — the other members of a rollout's group. */
#ifndef COALMINE_UI_MEMBERS_H
#define COALMINE_UI_MEMBERS_H

#include "tools/ui/outlook.h"

/* Where they are looked for. */
struct members_source {
    struct kube_cache *canaries, *events;
    const char *only_ns; /* the caches hold this namespace alone; NULL = all */
    bool (*is_visible)(const void *ctx, const char *ns); /* NULL = all are */
    const void *ctx;
    bool hides_secrets;
};

/*
 * Their rows as a list, which the caller frees; NULL if the rollout is in no group. It also sets
 * o->taken_back.
 */
cJSON *members_build(struct outlook *o, const struct outlook_options *options,
                     const struct members_source *source);

#endif
