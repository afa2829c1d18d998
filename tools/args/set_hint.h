/* tools/args/set_hint.h — the answer to `audit --set`, which is an option of `sweep`. */
#ifndef COALMINE_ARGS_SET_HINT_H
#define COALMINE_ARGS_SET_HINT_H

#include "tools/args/args.h"

/* Refuse the command line of `audit`, and print the `sweep` command for it. Returns EXIT_USAGE. */
int set_hint_name_sweep(const struct args *a);

#endif
