/* tools/init/objects.h — the user's Kubernetes objects, and questions about them. */
#ifndef COALMINE_INIT_OBJECTS_H
#define COALMINE_INIT_OBJECTS_H

#include "adapters/yaml/node.h"

struct object {
    const char *file;          /* or NAMESPACE/PLURAL/NAME for an object of the cluster */
    const char *template_file; /* that Helm made it of, or NULL */
    const char *kind, *name;
    const char *ns; /* NULL = whoever applies it chooses */
    const struct node *root, *spec;
    struct object *next;
};

struct objects {
    struct arena *arena;
    struct object *first, *last;
    bool from_cluster; /* then lines mean nothing to the user */
};

/*
 * Add the objects of one text, with Lists opened. Mistakes go to `diags`. Returns 0 or -Exxx.
 *   ns  the namespace that a kustomization gives them all, or NULL
 */
int objects_add(struct objects *all, struct diags *diags, const char *file, const char *ns,
                const char *text, size_t len);

/* Is it of this kind and API group? The core group is "". */
bool object_is(const struct object *o, const char *group, const char *kind);
/* Has the operator made it for a Canary? */
bool object_is_generated(const struct object *o);
/* Two namespaces may be the same unless both are known and differ. */
bool same_namespace(const char *a, const char *b);
const struct object *objects_find(const struct objects *all, const char *group, const char *kind,
                                  const char *ns, const char *name);

const struct node *pod_labels(const struct object *workload);
/* The label that the primary's pods have with another value, or NULL. */
const char *renamed_label(const struct object *deployment);
/* Does `labels` have every entry of `selector`? An empty selector selects nothing. */
bool selects(const struct node *selector, const struct node *labels);

/* The text of a scalar member, be it a string or a number; NULL if there is none. */
const char *text_of(const struct node *map, const char *key);
bool text_is(const char *text, const char *wanted);
bool text_starts(const char *text, const char *prefix);

#endif
