/* tools/scenario/read/objects.h — the objects that a file stands for, whether it holds them or names
 * them. */
#ifndef COALMINE_SCENARIO_OBJECTS_H
#define COALMINE_SCENARIO_OBJECTS_H

#include "adapters/yaml/node.h"

struct named_paths;

/*
 * Collect the Kubernetes objects that a file holds or names, each as a document with the name of
 * its own file. Lists are expanded. A scenario gives its Canaries, and the objects of other kinds
 * in the paths that it names. If calls share the cache `paths`, which may be NULL, only the first
 * to name a path gets those other objects. Everything lives in `arena`. Returns 0, -EINVAL with the
 * mistakes in `diags`, or -ENOMEM.
 */
int scenario_objects(struct arena *arena, struct diags *diags, const char *file,
                     const struct documents *docs, struct named_paths *paths,
                     struct documents *ret_objects);
/* The document that has a scenario's keys and no others, or NULL. */
const struct node *scenario_root(const struct documents *docs);
/*
 * Check whether a document is meant as a scenario, even with a misspelt key. A chart's values are
 * not. A `canary:` alone may be either, so it counts only in a file that the user has named.
 */
bool is_meant_as_scenario(const struct node *root, bool is_named);
/* Check whether a document is so like a scenario that the user must be told if it is skipped. */
bool may_be_scenario(const struct node *root);
/* Check whether a document lists scenarios, at its top or under a key like promtool's `tests`. */
bool is_list_of_scenarios(const struct node *root);
#define SCENARIO_LIST_FAULT "scenarios in a list cannot be run"
#define SCENARIO_LIST_HINT "give each scenario its own file, with its fields at the top level"
/* Check whether a document is what Helm prints before its manifests, such as `Pulled:`. */
bool is_helm_preamble(const struct node *root);
/* Call `take` for the document's object, or for each one of a List. */
void document_each_object(struct document doc, void (*take)(void *ctx, const struct document *doc),
                          void *ctx);

#endif
