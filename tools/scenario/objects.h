/* tools/scenario/objects.h — the objects that a file stands for, whether it holds them or names
 * them. */
#ifndef COALMINE_SCENARIO_OBJECTS_H
#define COALMINE_SCENARIO_OBJECTS_H

#include "adapters/yaml/node.h"

struct named_paths;

/*
 * The objects of a file's documents, each as a document: Lists are opened, and a scenario gives its
 * Canaries and what stands beside them, each with the name of its own file. Everything is in
 * `arena`, mistakes in `diags`. 0, -EINVAL when one was found, or -ENOMEM.
 * Of the scenarios that share `paths`, only the first gets what stands beside. It may be NULL.
 */
int scenario_objects(struct arena *arena, struct diags *diags, const char *file,
                     const struct documents *docs, struct named_paths *paths,
                     struct documents *ret_objects);
/* The document that has a scenario's keys and no others, or NULL. */
const struct node *scenario_root(const struct documents *docs);
/*
 * A scenario with a misspelt key is still one, and the values of a chart are none. A `canary:` with
 * nothing beside it may be either, so it counts only in a file that the user has named.
 */
bool is_meant_as_scenario(const struct node *root, bool is_named);
/* Is it so like a scenario that the user must be told if it is left out? */
bool may_be_scenario(const struct node *root);
/* Does it hold scenarios in a list, at its top or under a key such as promtool's `tests`? */
bool is_list_of_scenarios(const struct node *root);
#define SCENARIO_LIST_FAULT "scenarios in a list cannot be run"
#define SCENARIO_LIST_HINT "give each scenario its own file, with its fields at the top level"
/* The lines that Helm prints before its manifests, such as `Pulled:`. */
bool is_helm_preamble(const struct node *root);
/* Call `take` for the document's object, or for each one of a List. */
void document_each_object(struct document doc, void (*take)(void *ctx, const struct document *doc),
                          void *ctx);

#endif
