/* tools/client/cluster_reader.h — read a cluster's objects as if each were a YAML file. */
#ifndef COALMINE_CLIENT_CLUSTER_READER_H
#define COALMINE_CLIENT_CLUSTER_READER_H

#include "tools/args/args.h"
#include "adapters/kube/client.h"

struct cluster_reader {
    struct http_options proxies; /* `http` borrows them, so an open reader must not move */
    struct kube_config *config;
    struct http_client *http;
    struct kube_client *client;
    /* Gets each object under the name NAMESPACE/PLURAL/NAME. Returns 0 or -Exxx. */
    int (*on_object)(void *ctx, const char *name, const char *text, size_t len);
    void *ctx;
};

/* Connect to the cluster of --kubeconfig and --context. If that fails, stderr says why. Close the
 * reader in any case. */
bool cluster_reader_open(struct cluster_reader *r, const struct args *args);
void cluster_reader_close(struct cluster_reader *r);
/*
 * Pass each object of one kind to r->on_object; `ns` NULL means all namespaces. Returns 0 or -Exxx.
 */
int cluster_reader_list(struct cluster_reader *r, const struct resource *resource, const char *ns,
                        const struct kube_list_options *options, struct kube_error *reterr);

#endif
