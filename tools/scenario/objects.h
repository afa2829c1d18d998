/* tools/scenario/objects.h — the objects that a file stands for, whether it holds them or names
 * them. */
#ifndef COALMINE_SCENARIO_OBJECTS_H
#define COALMINE_SCENARIO_OBJECTS_H

#include "adapters/yaml/node.h"

/*
 * The objects of a file's documents, each as a document: Lists are opened, and a scenario gives its
 * Canaries and what stands beside them, each with the name of its own file. Everything is in
 * `arena`, mistakes in `diags`. 0, -EINVAL when one was found, or -ENOMEM.
 */
int scenario_objects(struct arena *arena, struct diags *diags, const char *file,
                     const struct documents *docs, struct documents *ret_objects);
/* The document that has a scenario's keys and no others, or NULL. */
const struct node *scenario_root(const struct documents *docs);

#endif
