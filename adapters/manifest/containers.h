/* adapters/manifest/containers.h — the containers of a workload's pods, and how long they start. */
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

#endif
