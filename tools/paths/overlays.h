/*
 * tools/paths/overlays.h — which of our objects each kustomization includes, and where Kustomize
 * may change or omit them. Nothing is rendered here: a doubt becomes an item of left_out.h.
 */
#ifndef COALMINE_PATHS_OVERLAYS_H
#define COALMINE_PATHS_OVERLAYS_H

#include "tools/paths/find.h"

struct overlays;

/*
 * Follow the kustomizations of a search to our objects. Call it while in->items still has the
 * patches. Returns NULL if there is no kustomization.
 */
struct overlays *overlays_read(const struct inputs *in);
void overlays_free(void *overlays);
/* Add to in->left_out each place where Kustomize may change or omit one of our objects. */
void overlays_find_unrendered(struct overlays *all, struct inputs *in);

/* An object that an overlay no longer includes. The texts live as long as the old overlays. */
struct overlay_loss {
    const char *folder, *kind, *name;
    struct overlay_loss *next;
};
/*
 * List the objects that an overlay in the folder `old_root` includes, and the same overlay in
 * `new_root` does not. `was` and `is` may be NULL.
 */
struct overlay_loss *overlays_compare(struct overlays *was, const char *old_root,
                                      const struct overlays *is, const char *new_root);

#endif
