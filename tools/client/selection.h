/* tools/client/selection.h — the Canaries that a command line selects: by name, -l or --all. */
#ifndef COALMINE_CLIENT_SELECTION_H
#define COALMINE_CLIENT_SELECTION_H

#include "adapters/kube/client.h"
#include "tools/args/rollout_args.h"

struct selection {
    const struct rollout_name *names; /* each once, and with its namespace */
    size_t name_count;                /* 0 = those that `ns` and `labels` select */
    const char *ns;                   /* nullptr = all namespaces, or names of several */
    const char *labels;               /* nullptr = any */
};

/* What a command may select without names. */
enum selection_reach : uint8_t {
    REACH_ANY,       /* the whole cluster, even without an option */
    REACH_ALL,       /* -l needs -n or -A, but --all alone is the whole cluster */
    REACH_STATED,    /* -l and --all need -n or -A */
    REACH_NAMESPACE, /* -l and --all need -n */
};

/*
 * Read the selection from the arguments, and load the kubeconfig, which the caller frees. Returns an
 * exit code; stderr says what is wrong.
 */
[[nodiscard]] int selection_read(const struct args *args, struct arena *arena,
                                 const struct http_options *proxies,
                                 struct kube_config **ret_config, struct selection *ret);
/* Check the options of a selection, which needs no cluster. Returns an exit code, as above. */
[[nodiscard]] int selection_check(const struct args *args, enum selection_reach reach);
/* Check whether the selection has this name, or selects by other means than names. */
bool selection_may_have(const struct selection *s, const char *ns, const char *name);

/*
 * Pass each Canary of a selection without names to `on_canary`, which frees it. Returns 0 or -Exxx.
 */
[[nodiscard]] int selection_list(const struct selection *s, struct kube_client *kube,
                                 bool (*on_canary)(void *ctx, cJSON *canary), void *ctx,
                                 struct kube_error *reterr);
/* Say on stderr that a selection without names has no Canary. */
void selection_say_empty(const struct selection *s);

#endif
