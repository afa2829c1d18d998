/*
 * tools/diff/diff_namesakes.h — which old Canary has become which new one. Folders such as dev/
 * and prod/ may each have a Canary with the same namespace and name.
 */
#ifndef COALMINE_COMPARE_DIFF_NAMESAKES_H
#define COALMINE_COMPARE_DIFF_NAMESAKES_H

#include "adapters/manifest/lookup.h"

/* Return the part of a file's path that lies below `folder`, the argument of its side. */
const char *diff_path_below(const char *folder, const char *file);
/* Rate how alike two Canaries are: first by the ends of their paths, and then by their specs. */
size_t namesake_likeness(const struct document *a, const struct document *b);
/*
 * Find the Canary of `m` that has the namespace and name of `like`, and whose path ends most alike.
 * Returns NULL if there is none.
 */
const struct document *namesake_nearest(const struct manifests *m, const struct document *like);
/*
 * Find the Canary of `other` that is paired with `doc` of `own`, or return NULL. The namesakes with
 * the most similar paths are paired first, and each belongs to one pair at most.
 */
const struct document *namesake_partner(const struct manifests *own, const struct document *doc,
                                        const struct manifests *other);

#endif
