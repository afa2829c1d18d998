/* tools/init/objects/worker.h — tell a worker whose only ports are for metrics from a server. */
#ifndef COALMINE_INIT_WORKER_H
#define COALMINE_INIT_WORKER_H

#include "tools/init/app.h"

/* Is this a name such as metrics, http-metrics or prom? It may be NULL. */
bool is_metrics_port(const char *name);
/*
 * Decide whether a Deployment with only metrics ports is a worker, which serves no requests. If so,
 * clear the port, Service and route in `app`; otherwise set app->why_server. Call it once the
 * Service and the port are known.
 */
void worker_decide(struct app *app);

#endif
