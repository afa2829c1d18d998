/* tools/files/named_canary.h — the Canary that --name selects, and the objects that it uses. */
#ifndef COALMINE_FILES_NAMED_CANARY_H
#define COALMINE_FILES_NAMED_CANARY_H

#include "adapters/manifest/lookup.h"

/*
 * Return the first Canary that fits `name`, or NULL. If a name is given and fits others too, name
 * them in a warning on stderr.
 */
const struct document *named_canary_take(const struct manifests *m, const char *name,
                                         const char *verb);

/* An object, or a reference to one. An empty kind or namespace fits any. */
struct object_name {
    const char *kind, *ns, *name;
    const struct object_name *next;
};

/* Copy the name of an object in the namespace `ns`, which may be NULL, into `arena`. */
const struct object_name *object_name_of(struct arena *arena, const struct document *doc,
                                         const char *ns);
/* Add the objects that a Canary in the namespace `ns` refers to, to the list `*used`. */
void named_canary_add_used(const struct object_name **used, struct arena *arena,
                           const struct document *canary, const char *ns);
bool object_name_is_in(const struct object_name *object, const struct object_name *list);

#endif
