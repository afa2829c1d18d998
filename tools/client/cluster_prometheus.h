/* tools/client/cluster_prometheus.h — find a cluster's Prometheus, and ask it through the API
 * server. */
#ifndef COALMINE_CLIENT_CLUSTER_PROMETHEUS_H
#define COALMINE_CLIENT_CLUSTER_PROMETHEUS_H

#include "tools/client/cluster_reader.h"

/* A connection to the cluster's Prometheus. The struct must not move while it is open. */
struct cluster_prometheus {
    struct cluster_reader cluster;
    const char *url;     /* at the API server, for `http` */
    const char *address; /* by which a pod reaches the same server */
    /* Asks only below `url`, and sends no header of the caller's, so no token of a metric either.
     */
    struct http_client http;
};

/*
 * Find the Prometheus in the cluster of --kubeconfig and --context, and say on stderr what was
 * found. Returns true if there is exactly one, and it answers. Texts are in the arena. Close `p` in
 * any case; all zeros counts as closed.
 */
bool cluster_prometheus_open(struct cluster_prometheus *p, const struct args *args,
                             struct arena *arena);
void cluster_prometheus_close(struct cluster_prometheus *p);

#endif
