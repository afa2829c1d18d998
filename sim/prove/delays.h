/* sim/prove/delays.h — the worst-case waits for webhooks, pods, samples and release windows. */
#ifndef COALMINE_SIM_PROVE_DELAYS_H
#define COALMINE_SIM_PROVE_DELAYS_H

#include "sim/hook_delay.h"
#include "sim/prove/prove.h"

/* The longest that one move can wait. Each time may be PROVE_ENDLESS. */
struct move_delay {
    ms_t hooks_ms; /* for the webhooks that it asks before it decides */
    ms_t after_ms; /* after it has decided: this only delays the next tick that counts */
    ms_t pods_ms;  /* for the primary to scale up before traffic returns to it */
    int64_t repeats; /* how often the tick repeats because pods are still missing */
};

/* `hooks_ms` has delay_of_hook() for each webhook of the Canary. */
struct move_delay delay_of_move(const struct move *m, const ms_t *hooks_ms);
/* How many checks of every analysis wait until a statistical test has enough samples. */
int64_t delay_checks_for_samples(const struct spec *spec);
/* The longest wait for a release window in a year, including daylight saving changes. */
ms_t delay_of_windows(const struct spec *spec);

/*
 * Make the webhooks of a counterexample answer just before their timeouts, and move its scenes to
 * the ends of their ticks. Returns false, and changes nothing, if no tick would get longer or there
 * are events between the ticks.
 */
bool delay_story(struct prove_story *story, const struct spec *spec);
/*
 * Measure the last `ticks` ticks of a counterexample after delay_story(). The time begins at the
 * end of the tick before them, or with `from_start` at its start.
 */
ms_t delay_story_span(const struct prove_story *story, const struct spec *spec, int64_t ticks,
                      bool from_start);
/* How long a webhook takes after delay_story(). */
ms_t delay_in_story(const struct hook_spec *hook);

#endif
