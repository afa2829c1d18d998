/* adapters/manifest/volumes.h — volumes that a workload cannot share with its primary. */
#ifndef COALMINE_MANIFEST_VOLUMES_H
#define COALMINE_MANIFEST_VOLUMES_H

#include "adapters/yaml/node.h"

/* Its arguments are the names of the target and of the claim. */
#define SINGLE_WRITER_FORMAT                                                                       \
    "Deployment %s has one replica and the strategy Recreate, but it and its primary write to "    \
    "PersistentVolumeClaim %s at the same time"
#define SINGLE_WRITER_HINT                                                                         \
    "use RollingUpdate if two writers are safe, or else keep the data outside of the pods"

/*
 * Find a claim that never has two writers without a Canary, because the Deployment has one replica
 * and the strategy Recreate. Returns its name, or NULL. `workload` is the whole object.
 */
const char *volumes_single_writer(const struct node *workload);

#endif
