/* sim/prove/same_answers.h — the same answers for two policies, where they ask the same thing. */
#ifndef COALMINE_SIM_PROVE_SAME_ANSWERS_H
#define COALMINE_SIM_PROVE_SAME_ANSWERS_H

#include "sim/prove/move.h"

enum { POLICY_NEW, POLICY_OLD };

/* How things stand at one moment. Each is decided when a policy first asks for it. */
struct moment {
    const struct spec *specs[2];
    struct decision {
        uint32_t subject;
        uint8_t chosen, choices;
    } decisions[6 * MOVE_ASKS_MAX];
    uint32_t count; /* 0 = the first moment, in which all is well */
};

/* The reply to the open ask of one policy. Pods are ready, and the cluster answers. */
struct prove_reply moment_reply(struct moment *now, int policy, const struct move *m);
/* Go on to the next way in which things can stand. False after the last one. */
bool moment_next(struct moment *now);

#endif
