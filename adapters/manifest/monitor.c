#include "adapters/manifest/monitor.h"

#include "adapters/base/words.h"
#include "adapters/manifest/objects.h"

bool is_service_monitor(const char *kind)
{
    static const char *const kinds[] = {"ServiceMonitor", "VMServiceScrape", NULL};

    return is_one_of(kind, kinds);
}

bool is_pod_monitor(const char *kind)
{
    static const char *const kinds[] = {"PodMonitor", "VMPodScrape", "PodMonitoring", NULL};

    return is_one_of(kind, kinds);
}

bool monitor_looks_at(const struct node *spec, const char *own_ns, const char *ns)
{
    const struct node *any = node_at(spec, "namespaceSelector", "any", NULL);
    const struct node *names = node_at(spec, "namespaceSelector", "matchNames", NULL);

    if (node_is(any, "true") || (any && any->kind == NODE_BOOL && any->u.boolean))
        return true;
    for (size_t i = 0; i < node_length(names); i++)
        if (namespaces_fit(node_scalar(node_item(names, i)), ns))
            return true;
    return node_length(names) == 0 && namespaces_fit(own_ns, ns);
}

bool monitor_wants_port(const struct node *spec, const char *port)
{
    const struct node *of_pods = node_get(spec, "podMetricsEndpoints");
    const struct node *endpoints = of_pods ? of_pods : node_get(spec, "endpoints");

    for (size_t i = 0; i < node_length(endpoints); i++) {
        const struct node *endpoint = node_item(endpoints, i);
        const char *wanted = node_scalar(node_get(endpoint, "port"));

        if (of_pods && !wanted)
            wanted = or_default(node_scalar(node_get(endpoint, "portNumber")),
                                node_scalar(node_get(endpoint, "targetPort")));
        if (!wanted || !*wanted || is_same_text(wanted, port))
            return true;
    }
    return node_length(endpoints) == 0;
}

bool monitor_wants_one_of(const struct node *spec, const struct node *ports)
{
    for (size_t i = 0; i < node_length(ports); i++)
        if (monitor_wants_port(spec, node_scalar(node_get(node_item(ports, i), "name"))) ||
            monitor_wants_port(spec, node_scalar(node_get(node_item(ports, i), "containerPort"))))
            return true;
    return monitor_wants_port(spec, NULL);
}

bool monitor_scrapes_service(const struct node *spec, const struct node *service)
{
    return label_selector_matches(label_selector_of(node_get(spec, "selector")),
                                  node_at(service, "metadata", "labels", NULL)) &&
           monitor_wants_one_of(spec, node_at(service, "spec", "ports", NULL));
}
