/* What the rules ask of a Deployment or a DaemonSet. */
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
    const struct node *containers = node_get(cross_pod_spec(workload), "containers");
    const struct node *init = node_get(cross_pod_spec(workload), "initContainers"), *found;

    if (*cursor < node_length(containers))
        return node_item(containers, (*cursor)++);
    do
        found = node_item(init, (*cursor)++ - node_length(containers));
    while (found && !node_is(node_get(found, "restartPolicy"), "Always"));
    return found;
}

bool cross_has_port(const struct summary *workload, const char *name)
{
    size_t cursor = 0;

    for (const struct node *container; (container = cross_next_container(workload, &cursor));) {
        const struct node *ports = node_get(container, "ports");

        for (size_t i = 0; i < node_length(ports); i++)
            if (node_is(node_get(node_item(ports, i), "name"), name))
                return true;
    }
    return false;
}

uint32_t cross_probe_seconds(const struct summary *workload)
{
    const struct node *containers = node_get(cross_pod_spec(workload), "containers");
    int64_t most = 0;

    for (size_t i = 0; i < node_length(containers); i++) {
        const struct node *item = node_item(containers, i);
        const int64_t delay =
            check_int(node_at(item, "readinessProbe", "initialDelaySeconds", NULL), 0) +
            check_int(node_at(item, "startupProbe", "initialDelaySeconds", NULL), 0);

        if (delay > most)
            most = delay;
    }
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
