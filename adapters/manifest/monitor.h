/* adapters/manifest/monitor.h — what a ServiceMonitor, a PodMonitor or their like scrapes. */
#ifndef COALMINE_MANIFEST_MONITOR_H
#define COALMINE_MANIFEST_MONITOR_H

#include "adapters/manifest/labels.h"

bool is_service_monitor(const char *kind);
bool is_pod_monitor(const char *kind);

/* Does the monitor with this `spec` in `own_ns` look at `ns`? NULL and "" fit every namespace. */
bool monitor_looks_at(const struct node *spec, const char *own_ns, const char *ns);
/* Does the monitor scrape the port of this name or number? An endpoint without one scrapes all. */
bool monitor_wants_port(const struct node *spec, const char *port);
/* Does the monitor scrape any of the `ports` of a Service or a container? */
bool monitor_wants_one_of(const struct node *spec, const struct node *ports);
bool monitor_scrapes_service(const struct node *spec, const struct node *service);

#endif
