/* tools/args/login_args.h — --metrics-header and --metrics-token-file, alike for every verb. */
#ifndef COALMINE_ARGS_LOGIN_ARGS_H
#define COALMINE_ARGS_LOGIN_ARGS_H

#include "adapters/metrics/providers/server_login.h"
#include "tools/args/args.h"

/* clang-format off */
#define LOGIN_OPTIONS(heading) \
    {.name = "metrics-header", .value = "NAME:VALUE", .repeats = true, .group = (heading)}, \
    {.name = "metrics-token-file", .value = "FILE", .group = (heading)}
/* clang-format on */

/*
 * Read the metrics server's credentials from the options, and try the token file once. Returns 0,
 * or an exit code after printing what is wrong.
 */
int login_of(const struct args *args, struct arena *arena, struct server_login *ret_login);

#endif
