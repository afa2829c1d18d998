/* adapters/operator/command_advice.h — what a person can do instead of a refused command. */
#ifndef COALMINE_OPERATOR_COMMAND_ADVICE_H
#define COALMINE_OPERATOR_COMMAND_ADVICE_H

#include "engine/engine.h"

/* Suggest what to do instead of a refused command, as a sentence without a full stop. */
const char *command_advice(enum command command, enum refusal why, enum phase phase);

#endif
