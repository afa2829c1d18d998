/* tools/args/rollout_args.h — the rollout that a command line names: NAMESPACE/NAME as
 * everywhere, or NAME with --namespace or the namespace of the context, as with kubectl. */
#ifndef COALMINE_ARGS_ROLLOUT_ARGS_H
#define COALMINE_ARGS_ROLLOUT_ARGS_H

#include "tools/args/args.h"
#include "adapters/base/arena.h"
#include "adapters/kube/config.h"

struct rollout_name {
    const char *ns; /* NULL = the context says */
    const char *name;
};
/* Skip the kind in "canary.flagger.app/NAME", as kubectl prints it. Other texts stay whole. */
const char *rollout_without_kind(const char *text);
/* Parse NAMESPACE/NAME, or NAME with --namespace. Returns false after printing a usage error. */
bool rollout_args_read(const struct args *args, struct arena *arena, const char *text,
                       struct rollout_name *ret_name);
/*
 * Return the rollout's namespace, or the namespace of the kubeconfig's context if none was given.
 */
const char *rollout_namespace(const struct rollout_name *r, const struct kube_config *config);

#endif
