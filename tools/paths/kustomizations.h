/*
 * tools/paths/kustomizations.h — what the kustomizations beside given files say about them: which
 * are patches and so no whole objects, which are applied together, and in which namespace.
 */
#ifndef COALMINE_PATHS_KUSTOMIZATIONS_H
#define COALMINE_PATHS_KUSTOMIZATIONS_H

#include <stdbool.h>
#include <stddef.h>

#include "adapters/manifest/place.h"
#include "tools/paths/left_out.h"

/* Return the path of a folder's kustomization, or NULL. */
const char *kustomizations_file_in(struct arena *arena, const char *folder);
/* Parse the valid documents of a text. There are none if `arena` or `text` is NULL. */
struct documents kustomizations_parse(struct arena *arena, const char *text);

struct patch_text {
    const char *text; /* NULL = it cannot be read */
    const char *path; /* NULL = it is written in the kustomization */
};
/* Read one item of `patches` in `folder`: a text, a file name, or a map with one of those. */
struct patch_text kustomizations_patch(struct arena *arena, const char *folder,
                                       const struct node *item);

struct kustomizations;

struct kustomizations *kustomizations_new(void); /* NULL when memory is out */
void kustomizations_free(struct kustomizations *k);
/*
 * Read the kustomizations in a file's folder and in up to three folders above it. Call this for all
 * files before any of the functions below.
 */
void kustomizations_learn(struct kustomizations *k, const char *path);

/* Does a kustomization list this file as a patch? */
bool kustomizations_is_patch(struct kustomizations *k, const char *path);
/* Return the next folder that has a kustomization, or NULL. Begin with a `*cursor` of 0. */
const char *kustomizations_next_folder(const struct kustomizations *k, size_t *cursor);
/* Return the folder of the n-th nearest kustomization beside or above a file, from 0, or NULL. */
const char *kustomizations_above(struct kustomizations *k, const char *path, size_t index);
/*
 * Return the stored patch text at `index`, or NULL past the last one. Inline patches are stored as
 * written. JSON 6902 operations that may patch a Canary, inline or in a file, also appear as the
 * member `operations` of a Canary with the name, or pattern, of their target.
 */
const char *kustomizations_patch_text(const struct kustomizations *k, size_t index);

/*
 * Find the folder and namespace with which a file is applied. Follow the kustomizations that
 * include it outwards, as long as there is exactly one at each level. The default is the file's
 * folder, or the working directory for "-". The strings in `ret_home` live as long as `k`.
 */
void kustomizations_home(struct kustomizations *k, const char *path, struct file_home *ret_home);

/* What Kustomize makes of a file. */
struct overlay {
    const char *folder; /* the one to build: the outermost that does most to it; NULL = none */
    bool renames;       /* namePrefix or nameSuffix */
    bool patches; /* it may change the objects in other ways than their images and namespace */
};
struct overlay kustomizations_overlay(struct kustomizations *k, const char *path);
/* The folder of an overlay that may patch this object of the file; NULL if none does. */
const char *kustomizations_patcher(struct kustomizations *k, const char *path, const char *kind,
                                   const char *name);

#endif
