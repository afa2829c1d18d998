/* adapters/operator/command_advice.h — what a person can do instead of a refused command. */
#ifndef COALMINE_OPERATOR_COMMAND_ADVICE_H
#define COALMINE_OPERATOR_COMMAND_ADVICE_H

#include "engine/engine.h"

/* For a member that went back with its group. A retry would release it alone. */
#define TAKEN_BACK_ADVICE "fix or retry the member that failed; this one follows it"

/*
 * Suggest what to do instead of a refused command, as a sentence without a full stop. It offers
 * `promote` only for a revert or in answer to `promote`, and then says that no check follows.
 */
const char *command_advice(enum command command, enum refusal why, enum phase phase,
                           const struct release_memory *memory);

#endif
