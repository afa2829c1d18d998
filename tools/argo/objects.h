/*
 * tools/argo/objects.h — the objects of Argo Rollouts among a user's files, and those beside
 * them. The readers of this folder take any tree: what is absent or of the wrong type is empty.
 */
#ifndef COALMINE_ARGO_OBJECTS_H
#define COALMINE_ARGO_OBJECTS_H

#include "adapters/manifest/objects.h"

#define ARGO_API_VERSION "argoproj.io/v1alpha1"
#define ARGO_HASH_LABEL "rollouts-pod-template-hash"

enum argo_kind { ARGO_NONE, ARGO_ROLLOUT, ARGO_TEMPLATE, ARGO_CLUSTER_TEMPLATE };
enum argo_kind argo_kind_of(const struct node *root);

/*
 * The user's objects (`set`) and their indexes. An index entry's `summary` is the original object.
 */
struct argo_objects {
    struct objects set;
    struct objects scalers, vertical_scalers; /* under the kind and name of what they scale */
    struct objects services;                  /* under the key and value of one label they select */
};
/* Build the indexes that the look-ups below need. Returns false when the arena of `set` is full. */
bool argo_objects_index(struct argo_objects *all);

/*
 * Find the object of this kind and name in the namespace of `from`, in the folder nearest to that
 * of `from`. Returns NULL if there is none, or if several are equally near. `*ret_several` is true
 * in the second case; the pointer may be NULL.
 */
const struct object *argo_find(const struct argo_objects *all, const struct object *from,
                               const char *kind, const char *name, bool *ret_several);
/* Return the first object of this kind that `from` may refer to, in any namespace, or NULL. */
const struct object *argo_first(const struct argo_objects *all, const struct object *from,
                                const char *kind);

struct argo_list {
    const struct object *object;
    struct argo_list *next;
};
/* The Services in the folder of `from` or above it that select pods with these labels, in no order.
 */
struct argo_list *argo_services(struct arena *arena, const struct argo_objects *all,
                                const struct object *from, const struct node *labels);
/* What an autoscaler of any kind scales; NULL for other objects. */
const struct node *argo_scale_target(const struct object *o);
/*
 * Find the nearest autoscaler, in the folder of `from` or above it, that scales the object of this
 * kind and name. Returns NULL if there is none.
 */
const struct object *argo_scaler_of(const struct argo_objects *all, const struct object *from,
                                    const char *kind, const char *name, bool is_vertical);
/* The HorizontalPodAutoscaler or ScaledObject of a Rollout, or NULL. */
const struct object *argo_autoscaler(const struct argo_objects *all, const struct object *rollout);

/* A YAML node, with the object that contains it. */
struct argo_at {
    const struct object *object;
    const struct node *node;
};
/* Return the member `name` of `at`, or `at` itself if there is no such member. */
struct argo_at argo_member(struct argo_at at, const char *name);
/* Return the node's path in its object, such as ".spec.strategy.canary.steps[2]". */
const char *argo_path(struct arena *arena, struct argo_at at);

/* Return the member `name` of `map`, or NULL. A null counts as absent, as for the API server. */
const struct node *argo_get(const struct node *map, const char *name);
const char *argo_text(const struct node *scalar); /* as written, also of a number */
int64_t argo_int(const struct node *n, int64_t otherwise);
bool argo_bool(const struct node *n, bool otherwise);

/* Where `word` stands in `text` and is no part of a longer name, or NULL. */
const char *argo_find_word(const char *text, const char *word);

#endif
