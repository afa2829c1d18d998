/* adapters/flight/pod_words.h — a share of pods, in the words that `why`, `status` and the page all
 * use. */
#ifndef COALMINE_FLIGHT_POD_WORDS_H
#define COALMINE_FLIGHT_POD_WORDS_H

#include "adapters/base/arena.h"
#include "adapters/base/json.h"
#include "engine/pod_split.h"

/* "one of five pods (20%)". NULL unless spec_knows_pods() and both versions have users. */
const char *pod_words(struct arena *arena, const struct spec *spec, int32_t weight);
/* The same for pods that have been counted. */
const char *pod_split_words(struct arena *arena, struct pod_split split);
/*
 * The weight whose pods have users. A worker and a release in place have the first step's pods at
 * weight 0, and a promotion in place gives all pods to the new version.
 */
int32_t working_weight(const struct spec *spec, unsigned phase, int32_t weight);
/* The pods that the shares of a release are taken of, from its record. All zero = unknown. */
struct pod_total pod_total_of_record(const cJSON *record);

#endif
