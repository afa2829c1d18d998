/* tools/client/command_all.h — `pause --all` and `resume --all`. */
#ifndef COALMINE_CLIENT_COMMAND_ALL_H
#define COALMINE_CLIENT_COMMAND_ALL_H

#include "tools/args/args.h"
#include "adapters/base/arena.h"
#include "adapters/operator/operator.h"

/*
 * Pause or resume all Canaries, or those of --namespace, and print a summary. Returns the exit
 * code.
 */
int command_all(const struct args *args, struct arena *arena, const struct command_order *order);

#endif
