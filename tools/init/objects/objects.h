/*
 * tools/init/objects/objects.h — how `init` reads the user's objects, and its questions about them.
 */
#ifndef COALMINE_INIT_OBJECTS_H
#define COALMINE_INIT_OBJECTS_H

#include "adapters/manifest/objects.h"
#include "adapters/manifest/labels.h"

/*
 * Parse `text`, and add its objects to `all`, including the items of each List. `home` has the
 * folder of the file or of its kustomization, and the namespace that a kustomization gives to its
 * objects. Mistakes go to `diags`. Returns 0 or -Exxx.
 */
int objects_read(struct objects *all, struct diags *diags, const char *file, struct file_home home,
                 const char *text, size_t len);
/* The objects of a text that `init` has written, without an index. */
struct objects objects_of_text(struct arena *arena, const char *text);
/* Add the objects of a parsed file, which must outlive `all`. False when memory is out. */
bool objects_add_file(struct objects *all, const struct documents *docs, struct file_home home);
/*
 * Return the object after `o`, the first one if `o` is NULL, or NULL at the end. Skip objects
 * without a name. Of those with the same kind, namespace and name, skip the ones whose files are
 * further from the file of `from`, unless `from` is NULL. `all` must have its index.
 */
const struct object *object_after(const struct objects *all, const struct object *from,
                                  const struct object *o);

/* Is it of this kind and API group? The core group is "". */
bool object_is(const struct object *o, const char *group, const char *kind);
/* Has the operator made it for a Canary? */
bool object_is_generated(const struct object *o);
/* Is `service`, which may be NULL, a LoadBalancer or NodePort? A Canary cannot create those. */
bool is_outer_service(const struct object *service);

const struct node *pod_labels(const struct object *workload);
/* Return the key of the selector label that tells the primary's pods from the canary's, or NULL. */
const char *renamed_label(const struct object *deployment);

/* The text of a scalar member, be it a string or a number; NULL if there is none. */
const char *text_of(const struct node *map, const char *key);
bool text_is(const char *text, const char *wanted);
bool text_starts(const char *text, const char *prefix);

#endif
