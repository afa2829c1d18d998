/* tools/args/process.h — what verbs take from the environment of their process. */
#ifndef COALMINE_ARGS_PROCESS_H
#define COALMINE_ARGS_PROCESS_H

#include "tools/args/args.h"
#include "adapters/base/strbuf.h"
#include "adapters/http/http.h"
#include "adapters/kube/config.h"

/*
 * Options of a client with HTTP_PROXY, HTTPS_PROXY and NO_PROXY, or where one is empty its name in
 * small letters, and with the authorities of SSL_CERT_FILE and SSL_CERT_DIR; nothing else is set.
 */
struct http_options proxies_of_environment(void);

/* "ann@laptop": who does something, as far as this machine knows. */
const char *user_of_environment(struct arena *arena);
/* Where kubectl looks for a cluster, --kubeconfig and --context included. */
struct kube_config_source kube_source(const struct args *args, const struct http_options *proxies);
/*
 * The cluster of --kubeconfig and --context, of $KUBECONFIG, of ~/.kube/config or of the pod. NULL
 * when there is none: why is on stderr.
 */
struct kube_config *config_of_environment(const struct args *args, struct arena *arena,
                                          const struct http_options *proxies);
/* Do the options name a cluster, or does the environment have one? It prints nothing. */
bool environment_has_cluster(const struct args *args, struct arena *arena);

/*
 * Go programs take as many descriptors as they may have, and so do servers here: the soft limit is
 * often 1,024. It ends at 65,536, as programs started from here may go through all there could be.
 */
void raise_descriptors(void);

/* The process_ series of every Prometheus client. */
void add_process_metrics(struct strbuf *out);

#endif
