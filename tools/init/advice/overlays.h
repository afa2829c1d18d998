/*
 * tools/init/advice/overlays.h — notice that the user's files are a base, and not what gets
 * applied.
 */
#ifndef COALMINE_INIT_OVERLAYS_H
#define COALMINE_INIT_OVERLAYS_H

#include "tools/init/app.h"
#include "tools/paths/kustomizations.h"

struct patched_object {
    const struct object *object; /* NULL = there is none */
    const char *overlay;         /* the folder to build */
};

/* The first object that the Deployment's Canary depends on, and that an overlay may patch. */
struct patched_object overlays_find_patched(struct kustomizations *k, const struct objects *all,
                                            const struct object *deployment,
                                            struct app_wishes wishes);

#endif
