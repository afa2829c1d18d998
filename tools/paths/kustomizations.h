/*
 * tools/paths/kustomizations.h — what the kustomizations beside given files say about them: which
 * are patches and so no whole objects, which are applied together, and in which namespace.
 */
#ifndef COALMINE_PATHS_KUSTOMIZATIONS_H
#define COALMINE_PATHS_KUSTOMIZATIONS_H

#include <stdbool.h>
#include <stddef.h>

#include "adapters/manifest/place.h"

struct kustomizations;

struct kustomizations *kustomizations_new(void); /* NULL when memory is out */
void kustomizations_free(struct kustomizations *k);
/* Read those in the folder of a file and in those above it. All files first, then the questions. */
void kustomizations_learn(struct kustomizations *k, const char *path);

/* A file that a kustomization lists as a patch. */
struct patch_file {
    const char *folder; /* of that kustomization */
    bool ours;          /* for an object of flagger.app */
};
/* False when it is none. */
bool kustomizations_patch(struct kustomizations *k, const char *path, struct patch_file *ret_patch);
/*
 * The patches that stand in the kustomizations; NULL past the last one. Operations of JSON 6902 are
 * the member `operations` of a Canary with the name, or pattern, of their target.
 */
const char *kustomizations_patch_text(const struct kustomizations *k, size_t index);

/*
 * Where a file belongs: to the outermost kustomization that brings it in, as long as there is just
 * one; else to its folder. Standard input belongs to the folder where we are. The texts live as
 * long as `k`.
 */
void kustomizations_home(struct kustomizations *k, const char *path, struct file_home *ret_home);

/* What Kustomize makes of a file. */
struct overlay {
    const char *folder; /* the one to build: the outermost that does most to it; NULL = none */
    bool renames;       /* namePrefix or nameSuffix */
    bool patches; /* it may change the objects in other ways than their images and namespace */
};
struct overlay kustomizations_overlay(struct kustomizations *k, const char *path);

#endif
