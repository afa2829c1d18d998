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
    bool has_replaced_metric;
    uint32_t replaced_hooks; /* a bit for each type */
};

/*
 * Where each policy has a metric, or a webhook of one type, that the other lacks, the new one may
 * stand for the old one. Nobody knows how their answers are related, so neither objects from then
 * on. Returns the first such one of the old policy; its name is NULL if there is none.
 */
struct replaced {
    const char *kind, *name;
};
struct replaced moment_find_replaced(struct moment *now);

/* The reply to the open ask of one policy. Pods are ready, and the cluster answers. */
struct prove_reply moment_reply(struct moment *now, int policy, const struct move *m);
/* Go on to the next way in which things can stand. False after the last one. */
bool moment_next(struct moment *now);

#endif
