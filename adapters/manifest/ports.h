/* adapters/manifest/ports.h — the ports of a workload's pods, and the port that a webhook calls. */
#ifndef COALMINE_MANIFEST_PORTS_H
#define COALMINE_MANIFEST_PORTS_H

#include "adapters/manifest/canary.h"

/* Find the entry of `ports` with this name or number in a pod's spec, or return NULL. */
const struct node *ports_find(const struct node *pod, const char *port);
/*
 * Return the port at which a client reaches a Service's `port`. The name of a headless Service
 * leads straight to the pods, so there it is the target port. A name that `pod` lacks stays a name.
 * `target_port` and `pod` may be NULL.
 */
const char *port_to_call(const char *port, const char *target_port, bool is_headless,
                         const struct node *pod);
/* Apply port_to_call() to the Services of a Canary. Returns 0 if only the pods know the number. */
int64_t canary_port_to_call(const struct service_spec *service);

#endif
