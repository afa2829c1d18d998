/* adapters/flight/pod_words.h — a share of pods, in the words that `why`, `status` and the page all
 * use. */
#ifndef COALMINE_FLIGHT_POD_WORDS_H
#define COALMINE_FLIGHT_POD_WORDS_H

#include "adapters/base/arena.h"
#include "adapters/base/json.h"
#include "engine/pod_split.h"

/*
 * Describe a weight as a share of pods, such as "one of five pods (20%)". Returns NULL unless the
 * steps are replica-based, the replica count is known, and both versions have traffic.
 */
const char *pod_words(struct arena *arena, const struct spec *spec, int32_t weight);
/* Describe counted pods as a share, such as "one of five pods (20%)". */
const char *pod_split_words(struct arena *arena, struct pod_split split);
/*
 * Return the new version's effective weight, which differs from the status's `weight` in two cases.
 * In in-place mode, or for a workload without a Service, the first step's pods already serve at
 * weight 0. An in-place promotion gives all pods to the new version.
 */
int32_t working_weight(const struct spec *spec, unsigned phase, int32_t weight);
/*
 * Read from a release's record the replica count on which its replica-based steps are based, and
 * whether surge pods are forbidden. The result is all zero if the count is unknown.
 */
struct pod_total pod_total_of_record(const cJSON *record);

#endif
