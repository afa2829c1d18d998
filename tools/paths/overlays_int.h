/* tools/paths/overlays_int.h — the graph of kustomizations that the files overlays*.c share. */
#ifndef COALMINE_PATHS_OVERLAYS_INT_H
#define COALMINE_PATHS_OVERLAYS_INT_H

#include "sim/prove/set.h"
#include "tools/paths/input.h"
#include "tools/paths/overlays.h"

/* An object of flagger.app or of Argo Rollouts. */
struct our_object {
    const char *kind; /* a constant */
    const char *name;
    const struct node *root;
    const struct overlay_file *file;
    size_t number;
    size_t overlay_count;                     /* that include it */
    const struct overlay_file *first_overlay; /* of those */
};

/* An object as a file has it, or as a kustomization includes it. */
struct included {
    struct our_object *object;
    const char *ns; /* that the kustomizations have given it so far, or NULL */
    uint32_t times; /* more than 1 if several overlays of one base are included */
    bool is_base;   /* another kustomization takes it from here alone */
};

/* A file or folder among the resources of a kustomization. */
struct listing {
    struct overlay_file *file;
    uint32_t line;
    struct listing *next;
};

/* A kustomization, or a file of objects. */
struct overlay_file {
    const char *path;
    struct input_id id;
    const char *folder;      /* of a kustomization; else NULL */
    const struct node *root; /* of a kustomization; else NULL */
    struct listing *listings;
    struct included *items; /* by kind and name */
    size_t count;
    bool is_given;  /* the command reads it */
    bool is_chosen; /* the user has asked for it, whether or not a kustomization lists it */
    bool is_read, is_listed, is_component;
    bool has_only_objects; /* and so it is no scenario */
    size_t visit;          /* the last walk that came here */
};

struct overlays {
    struct arena *arena;
    struct word_set ids; /* numbers the files */
    struct overlay_file **files;
    size_t count, cap, object_count;
};

/* Find a file that is given or included, however its path is spelt, or return NULL. */
struct overlay_file *overlays_file(const struct overlays *all, const char *path);
/* Find the kustomization of a folder, if it is known, or return NULL. */
struct overlay_file *overlays_kustomization(const struct overlays *all, const char *folder);

/* Some neighbours in the items of a file. */
struct included_range {
    struct included *first, *end;
};
/* Find the objects of this kind and name that `file` includes. `file` may be NULL. */
struct included_range overlays_named(const struct overlay_file *file, const char *kind,
                                     const char *name);
/* Check whether `file` is the overlay that one builds to deploy this item of it. */
bool overlays_deploys(const struct overlay_file *file, const struct included *item);

/* Add to in->left_out the fields of all kustomizations that may change one of our objects. */
void overlays_check_fields(struct overlays *all, struct inputs *in);

#endif
