/*
 * tools/whatif/set_path.h — the paths of --set, such as
 * analysis.metrics[request-duration].interval. An element of a list is chosen by its name or its
 * index. All texts live in the caller's arena.
 */
#ifndef COALMINE_WHATIF_SET_PATH_H
#define COALMINE_WHATIF_SET_PATH_H

#include "tools/whatif/whatif.h"

/*
 * Set the field at `path`, below the Canary's spec. Null removes an element of a list, and a new
 * name or the next free index appends one. Returns NULL, or an error with a working example.
 */
const char *set_path_apply(cJSON *canary, struct arena *arena, const char *path,
                           const cJSON *value);
/* Return the Canary's field or annotation at `path`, or NULL if the Canary does not state it. */
const cJSON *set_path_get(const cJSON *canary, struct arena *arena, const char *path);
/* Return the index of the metric that `path` is about, or -1. */
int set_path_metric(const cJSON *canary, const char *path);
/* Check whether `path` and `indexed`, which has no names in brackets, agree until one ends. */
bool set_path_overlaps(const cJSON *canary, const char *path, const char *indexed);
/* Check whether `path` chooses a metric or a webhook by its index. */
bool set_path_has_index(const char *path);
/* Return "for example, --set PATH=VALUE", with the Canary's field that is most like `typed`. */
const char *set_path_example(const cJSON *canary, struct arena *arena, const char *typed,
                             const cJSON *value);
/* Return a working example if setting `path` adds a field that Canaries lack, or else NULL. */
const char *set_path_hint(const cJSON *canary, struct arena *arena, const char *path,
                          const cJSON *value);

#endif
