/* tools/client/command_check.h — can a command do anything now? Checked before it is sent. */
#ifndef COALMINE_CLIENT_COMMAND_CHECK_H
#define COALMINE_CLIENT_COMMAND_CHECK_H

#include "adapters/operator/operator.h"
#include "adapters/operator/target_version.h"
#include "tools/args/args.h"

enum command_outlook {
    COMMAND_FITS,
    COMMAND_MAY_FIT,  /* only if the operator finds a push that the sender cannot see */
    COMMAND_POINTLESS /* stderr has said why, and what works instead */
};
/*
 * Check whether the command can do anything to the Canary now. What cannot be read is left for the
 * operator to decide. For promote and abort, this also reads the target into `ret_target`.
 */
enum command_outlook command_check(const struct args *args, struct kube_client *kube,
                                   const char *ns, const char *name,
                                   const struct command_order *order,
                                   struct target_version *ret_target);

#endif
