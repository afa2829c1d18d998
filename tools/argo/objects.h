/*
 * tools/argo/objects.h — the objects of Argo Rollouts among a user's files, and those beside
 * them. The readers of this folder take any tree: what is absent or of the wrong type is empty.
 */
#ifndef COALMINE_ARGO_OBJECTS_H
#define COALMINE_ARGO_OBJECTS_H

#include "adapters/manifest/name_index.h"
#include "adapters/yaml/node.h"

#define ARGO_API_VERSION "argoproj.io/v1alpha1"
#define ARGO_HASH_LABEL "rollouts-pod-template-hash"

enum argo_kind { ARGO_NONE, ARGO_ROLLOUT, ARGO_TEMPLATE, ARGO_CLUSTER_TEMPLATE };
enum argo_kind argo_kind_of(const struct node *root);

struct argo_object {
    const struct node *root;
    const char *kind, *name, *ns; /* "" = not said */
    const char *place;            /* adapters/manifest/place.h */
    uint32_t file;                /* the caller's number for it */
};
struct argo_object argo_object_of(const struct node *root, const char *place, uint32_t file);

struct argo_objects {
    const struct argo_object *items;
    size_t count;
    struct name_index by_name;   /* kind and name */
    struct name_index by_target; /* autoscalers: the kind and the name of what they scale */
    struct name_index by_label;  /* Services: one label of their selector */
};
/* Objects are found only after this. False when memory is out; release them in either case. */
bool argo_objects_index(struct argo_objects *all);
void argo_objects_release(struct argo_objects *all);

/*
 * The object of this kind and name that is nearest to `from`, and in its namespace. NULL if there
 * is none, or several that are equally near; *ret_several, which may be NULL, tells which.
 */
const struct argo_object *argo_find(const struct argo_objects *all, const struct argo_object *from,
                                    const char *kind, const char *name, bool *ret_several);
/* Can `o` be in the cluster and the namespace of `from`? */
bool argo_is_beside(const struct argo_object *from, const struct argo_object *o);
/* The first object of this kind in any folder and namespace, or NULL. */
const struct argo_object *argo_first(const struct argo_objects *all, const char *kind);

struct argo_list {
    const struct argo_object *object;
    struct argo_list *next;
};
/* The Services beside `from` that select pods with these labels, in no order. */
struct argo_list *argo_services(struct arena *arena, const struct argo_objects *all,
                                const struct argo_object *from, const struct node *labels);
/* What an autoscaler of any kind scales; NULL for other objects. */
const struct node *argo_scale_target(const struct argo_object *o);
/* The first autoscaler beside `from` that scales the object of this kind and name, or NULL. */
const struct argo_object *argo_scaler_of(const struct argo_objects *all,
                                         const struct argo_object *from, const char *kind,
                                         const char *name, bool is_vertical);
/* The HorizontalPodAutoscaler or ScaledObject of a Rollout, or NULL. */
const struct argo_object *argo_autoscaler(const struct argo_objects *all,
                                          const struct argo_object *rollout);

/* A value of an object. */
struct argo_at {
    const struct argo_object *object;
    const struct node *node;
};
/* Its member of this name, or the value itself if it has none. */
struct argo_at argo_member(struct argo_at at, const char *name);
/* ".spec.strategy.canary.steps[2]" */
const char *argo_path(struct arena *arena, struct argo_at at);

/* As node_get, but a null is absent, as it is for the API server. */
const struct node *argo_get(const struct node *map, const char *name);
const char *argo_text(const struct node *scalar); /* as written, also of a number */
int64_t argo_int(const struct node *n, int64_t otherwise);
bool argo_bool(const struct node *n, bool otherwise);

/* Where `word` stands in `text` and is no part of a longer name, or NULL. */
const char *argo_find_word(const char *text, const char *word);

#endif
