/* CM731: the pods of the target and of the primary cannot share a node. */
#include <string.h>

#include "adapters/base/json_build.h"
#include "adapters/workload/placement.h"
#include "adapters/yaml/node.h"
#include "tools/check/cross/cross.h"

/*
 * Find a port of the node that the target's pods use, or NULL. With hostNetwork, every port of a
 * container is a port of the node.
 */
static const char *host_port(const struct summary *target)
{
    const char *network = node_scalar(node_get(cross_pod_spec(target), "hostNetwork"));
    const bool uses_host = network && strcmp(network, "true") == 0;
    const struct node *container;
    size_t cursor = 0;

    while ((container = cross_next_container(target, &cursor)) != NULL) {
        const struct node *ports = node_get(container, "ports");

        for (size_t i = 0; i < node_length(ports); i++) {
            const struct node *port =
                node_get(node_item(ports, i), uses_host ? "containerPort" : "hostPort");

            if (check_int(port, 0) > 0)
                return node_scalar(port);
        }
    }
    return NULL;
}

/* Return the topologyKey of an anti-affinity between canary and primary pods, or NULL. */
static const char *separating_key(struct pass *p, const struct canary_record *cd,
                                  const struct summary *target)
{
    const struct version_label label = cross_version_label(target);
    const char *key;
    cJSON *pod_spec;
    cJSON *labels;
    cJSON *primary;

    if (!label.key || !cross_pod_labels(target) ||
        !node_at(cross_pod_spec(target), "affinity", "podAntiAffinity", NULL))
        return NULL;
    pod_spec = node_to_json(cross_pod_spec(target));
    labels = node_to_json(cross_pod_labels(target));
    primary = build_copy(labels);
    build_set(primary, label.key, build_strf("%s-primary", label.value));
    key = placement_avoids_primary(
        pod_spec, &(struct placement_sides){cross_text(p->x, cd->ns), labels, primary});
    key = key ? check_text(p->c, "%s", key) : NULL;
    json_free(pod_spec);
    json_free(labels);
    json_free(primary);
    return key;
}

static void report(struct pass *p, const struct canary_record *cd, struct finding_subject about,
                   const char *cause, const char *hint)
{
    const bool needs_every_node = cd->target_kind == KIND_DAEMON_SET;
    const char *name = cross_text(p->x, cd->target);

    check_find_about(
        p->c, about, check_rules[CM731].severity, CM731, cd->seat.file, cd->line, cd->col,
        ".spec.targetRef",
        needs_every_node
            ? hint
            : check_text(p->c, "%s, or keep spare nodes for a second set of pods", hint),
        check_text(p->c, "the pods of %s and %s-primary %s, so %s", name, name, cause,
                   needs_every_node ? "only one of the two DaemonSets can start"
                                    : "new pods may stay Pending"));
}

void cross_check_room(struct pass *p, const struct canary_record *cd)
{
    const struct summary *target =
        check_has_template(cd->target_kind) && !cd->in_place ? cross_target(p->x, cd) : NULL;
    const char *port = target ? host_port(target) : NULL;
    const char *key = target ? separating_key(p, cd, target) : NULL;

    if (port != NULL)
        report(p, cd, (struct finding_subject){.is_port = true},
               check_text(p->c, "both need port %s of their node", port),
               "reach the pods through a Service instead of a host port");
    if (key != NULL)
        report(p, cd, (struct finding_subject){0},
               check_text(p->c, "have a required anti-affinity to each other by %s", key),
               check_text(p->c, "select only %s=%s in that rule, or make it a preferred one",
                          cross_version_label(target).key, cross_version_label(target).value));
}
