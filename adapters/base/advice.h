/* adapters/base/advice.h — completes the commands in our advice, so that they can be pasted. */
#ifndef COALMINE_BASE_ADVICE_H
#define COALMINE_BASE_ADVICE_H

#include "adapters/base/arena.h"
#include "adapters/base/json.h"

/*
 * Return `text` with the namespace and name of `canary` in each command that lacks them, such as
 * "run coalmine resume". `approve` also gets `revision`, unless that is "". The result is in
 * `arena`, or is `text` itself, which may be NULL.
 */
const char *advice_complete(struct arena *arena, const char *text, const cJSON *canary,
                            const char *revision);

#endif
