#include "adapters/manifest/volumes.h"

#include "adapters/base/words.h"

static bool is_read_only(const struct node *mount_or_claim)
{
    return is_same_text(node_scalar(node_get(mount_or_claim, "readOnly")), "true");
}

static bool has_writable(const struct node *mounts, const char *volume)
{
    for (size_t i = 0; i < node_length(mounts); i++) {
        const struct node *mount = node_item(mounts, i);

        if (node_is(node_get(mount, "name"), volume) && !is_read_only(mount))
            return true;
    }
    return false;
}

static bool any_writes(const struct node *containers, const char *volume)
{
    for (size_t i = 0; i < node_length(containers); i++) {
        const struct node *container = node_item(containers, i);

        if (has_writable(node_get(container, "volumeMounts"), volume) ||
            has_writable(node_get(container, "volumeDevices"), volume))
            return true;
    }
    return false;
}

const char *volumes_single_writer(const struct node *workload)
{
    const struct node *spec = node_get(workload, "spec");
    const struct node *pod = node_at(spec, "template", "spec", NULL);
    const struct node *volumes = node_get(pod, "volumes");
    const char *replicas = node_scalar(node_get(spec, "replicas"));

    if (!node_is(node_at(spec, "strategy", "type", NULL), "Recreate") ||
        !is_same_text(or_default(replicas, "1"), "1"))
        return NULL;
    for (size_t i = 0; i < node_length(volumes); i++) {
        const char *name = node_text(node_get(node_item(volumes, i), "name"));
        const struct node *claim = node_get(node_item(volumes, i), "persistentVolumeClaim");

        if (claim != NULL && !is_read_only(claim) &&
            (any_writes(node_get(pod, "containers"), name) ||
             any_writes(node_get(pod, "initContainers"), name)))
            return node_text(node_get(claim, "claimName"));
    }
    return NULL;
}
