/* tools/args/prove_args.h — the options that `prove` and `admission` share. */
#ifndef COALMINE_ARGS_PROVE_ARGS_H
#define COALMINE_ARGS_PROVE_ARGS_H

#include "tools/args/args.h"
#include "sim/prove/prove.h"

/* clang-format off */
#define BUDGET_OPTIONS \
    {.name = "max-weight", .value = "PERCENT", .group = "Budget"}, \
    {.name = "gone-within", .value = "DURATION", .group = "Budget"}, \
    {.name = "done-within", .value = "DURATION", .group = "Budget"}
/* clang-format on */

/*
 * duration_option() reads the option `name` as a duration, with the default `otherwise`.
 * budget_of() reads --max-weight, --gone-within and --done-within. Both return false after a usage
 * error.
 */
bool duration_option(const struct args *a, const char *name, const char *otherwise, ms_t *ret_ms);
bool budget_of(const struct args *a, struct prove_budget *ret_budget);

#endif
