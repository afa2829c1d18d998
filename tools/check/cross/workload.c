/* What the rules ask of a Deployment or a DaemonSet. */
#include "adapters/manifest/containers.h"
#include "tools/check/cross/cross.h"

const struct node *cross_selector(const struct summary *workload)
{
    return node_at(workload->root, "spec", "selector", "matchLabels", NULL);
}

struct version_label cross_version_label(const struct summary *workload)
{
    const struct node *labels = cross_selector(workload);
    const char *key = version_label_of(labels);

    return (struct version_label){key, key ? node_scalar(node_get(labels, key)) : NULL};
}

const struct node *cross_pod_labels(const struct summary *workload)
{
    return node_at(workload->root, "spec", "template", "metadata", "labels", NULL);
}

const struct node *cross_pod_spec(const struct summary *workload)
{
    return node_at(workload->root, "spec", "template", "spec", NULL);
}

bool cross_sets_replicas(const struct summary *workload)
{
    return check_int(node_at(workload->root, "spec", "replicas", NULL), 0) > 0;
}

bool cross_recreates(const struct summary *workload)
{
    return node_is(node_at(workload->root, "spec", "strategy", "type", NULL), "Recreate");
}

const struct node *cross_next_container(const struct summary *workload, size_t *cursor)
{
    return containers_next(cross_pod_spec(workload), cursor);
}

uint32_t cross_probe_seconds(const struct summary *workload)
{
    int64_t most = containers_delay_s(cross_pod_spec(workload));

    most += check_int(node_at(workload->root, "spec", "minReadySeconds", NULL), 0);
    return most < 0 || most > 1000000 ? 0 : (uint32_t)most;
}

bool cross_lacks_pre_stop(const struct summary *workload)
{
    const struct node *containers = node_get(cross_pod_spec(workload), "containers");
    bool serves = false;

    for (size_t i = 0; i < node_length(containers); i++) {
        const struct node *item = node_item(containers, i);
        const struct node *hook = node_at(item, "lifecycle", "preStop", NULL);

        if (node_length(node_get(item, "ports")) == 0)
            continue;
        if (hook && hook->kind == NODE_MAP)
            return false;
        serves = true;
    }
    return serves;
}
