/* tools/init/worker.h — tell a worker whose only ports are for metrics from a server. */
#ifndef COALMINE_INIT_WORKER_H
#define COALMINE_INIT_WORKER_H

#include "tools/init/app.h"

/* Is this a name such as metrics, http-metrics or prom? It may be NULL. */
bool is_metrics_port(const char *name);
/*
 * If the Deployment's only ports are for metrics, either take the port from `app`, which makes it a
 * worker, or set app->why_server. Call it once the Service and the port are known.
 */
void worker_decide(struct app *app);

#endif
