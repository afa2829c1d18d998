/* sim/prove/delays.h — the waits that a Canary declares: webhooks, pods, judges, windows. */
#ifndef COALMINE_SIM_PROVE_DELAYS_H
#define COALMINE_SIM_PROVE_DELAYS_H

#include "sim/hook_delay.h"
#include "sim/prove/prove.h"

/* The longest that one move can wait. Each time may be PROVE_ENDLESS. */
struct move_delay {
    ms_t hooks_ms; /* for the webhooks that it asks before it decides */
    ms_t after_ms; /* after it has decided: this only delays the next tick that counts */
    ms_t pods_ms;  /* for the primary to scale up before users return to it */
    int64_t repeats; /* more ticks like it, which find that pods are still missing */
};

/* `hooks_ms` has delay_of_hook() for each webhook of the Canary. */
struct move_delay delay_of_move(const struct move *m, const ms_t *hooks_ms);
/* How many checks of every analysis wait, because a judge has too few samples yet. */
int64_t delay_checks_for_samples(const struct spec *spec);
/* The longest wait for a window in a year, changes of the clock included. */
ms_t delay_of_windows(const struct spec *spec);

/*
 * Let the webhooks of a story answer just before their timeouts, and move its scenes to the ends of
 * their ticks. False = that makes no tick longer, or the story has events between its ticks.
 */
bool delay_story(struct prove_story *story, const struct spec *spec);
/* How long a webhook takes in such a story. */
ms_t delay_in_story(const struct hook_spec *hook);

#endif
