/* adapters/base/advice.h — completes the commands in our advice, so that they can be pasted. */
#ifndef COALMINE_BASE_ADVICE_H
#define COALMINE_BASE_ADVICE_H

#include <stdint.h>

#include "adapters/base/arena.h"
#include "adapters/base/json.h"

/* What an approval is for. The option --revision has it as RELEASE@STEP. */
struct approval {
    const char *release; /* NULL or "" = not named */
    int32_t step;        /* the weight of the manual step; 0 = not named */
};

/* Split the value of --revision, which may be NULL. A value without a valid step stays whole. */
struct approval approval_parse(struct arena *arena, const char *value);
/*
 * Return `text` with the namespace and name of `canary` in each command that lacks them, such as
 * "run coalmine resume". `approve` also gets `approval`. The result is in `arena`, or is `text`
 * itself, which may be NULL.
 */
const char *advice_complete(struct arena *arena, const char *text, const cJSON *canary,
                            struct approval approval);

#endif
