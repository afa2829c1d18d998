/* adapters/manifest/monitor.h — what a ServiceMonitor, a PodMonitor or their like scrapes. */
#ifndef COALMINE_MANIFEST_MONITOR_H
#define COALMINE_MANIFEST_MONITOR_H

#include "adapters/manifest/labels.h"

bool is_service_monitor(const char *kind);
bool is_pod_monitor(const char *kind);

/*
 * Does a ServiceMonitor or PodMonitor in `own_ns` with this `spec` select the namespace `ns`? A
 * namespace that is NULL or "" matches any.
 */
bool monitor_looks_at(const struct node *spec, const char *own_ns, const char *ns);
/*
 * Does a ServiceMonitor or PodMonitor scrape the port of this name or number? An endpoint that
 * names no port scrapes all ports.
 */
bool monitor_wants_port(const struct node *spec, const char *port);
/* Does a ServiceMonitor or PodMonitor scrape any of the `ports` of a Service or a container? */
bool monitor_wants_one_of(const struct node *spec, const struct node *ports);
bool monitor_scrapes_service(const struct node *spec, const struct node *service);

#endif
