/* adapters/manifest/containers.h — the containers of a workload's pods, and their probes. */
#ifndef COALMINE_MANIFEST_CONTAINERS_H
#define COALMINE_MANIFEST_CONTAINERS_H

#include "adapters/yaml/node.h"

/*
 * Return the next container of a pod's spec, or NULL after the last. Native sidecars come last.
 * `*cursor` begins at 0.
 */
const struct node *containers_next(const struct node *pod, size_t *cursor);
/* Compute the seconds for which the initial delays of its probes keep a new pod unready. */
int64_t containers_delay_s(const struct node *pod);
/*
 * Read progressDeadlineSeconds of a Deployment's spec. Returns 0 if it is not above the default, or
 * if it is above a million seconds, which counts as "never".
 */
int64_t containers_raised_deadline_s(const struct node *deployment);
/* Return the value of the option `name` in a container's list of arguments, or NULL. */
const char *containers_option(const struct node *args, const char *name);
/* If `pod` is the operator's spec, return the value of its option `name`. Otherwise NULL. */
const char *containers_operator_option(const struct node *pod, const char *name);

/* An iteration over the probes of a pod. It begins as {0}. */
struct probe_walk {
    const struct node *probe, *container;
    bool is_startup;
    size_t cursor, step;
};
/* Move to the next probe of a pod's spec. Returns false after the last. */
bool containers_next_probe(const struct node *pod, struct probe_walk *w);
/* Return the path of an HTTP probe, with its first slash and without a query; or else NULL. */
const char *containers_probe_path(struct arena *arena, const struct node *probe);
/* List the paths of a pod's HTTP probes, with NULL at the end. Returns NULL if memory is out. */
const char *const *containers_probe_paths(struct arena *arena, const struct node *pod);
/* Find a probe that asks for /, as users do, or return NULL. `workload` is the whole object. */
const struct node *containers_root_probe(struct arena *arena, const struct node *workload);

#endif
