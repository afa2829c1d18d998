/* adapters/operator/command_send.h — gives a command to a Canary that the sender has read. */
#ifndef COALMINE_OPERATOR_COMMAND_SEND_H
#define COALMINE_OPERATOR_COMMAND_SEND_H

#include "adapters/operator/operator.h"

/*
 * Send the command as operator_command() does, but only if the Canary is still as in `canary`.
 * Otherwise reterr has the reason KUBE_CONFLICT. A pause gets the mark of pause_all.h.
 */
[[nodiscard]] int operator_command_if_unchanged(struct kube_client *kube, const cJSON *canary,
                                                const struct command_order *order,
                                                struct kube_error *reterr);
/* Check whether the Canary's annotation has the command `name`, which nobody has answered yet. */
bool canary_awaits(const cJSON *canary, const char *name);

/*
 * Build the merge patch that gives a Canary this command. `release` may be "". `replaces` is the
 * hash of a command that it overwrites, or 0.
 */
cJSON *command_patch(const struct command_order *order, const char *release, uint32_t replaces);

#endif
