/*
 * adapters/flight/scenario_of.h — from the night to the test: a recorded release as a scenario file
 * (docs/reference/scenario.md) that plays the same rollout.
 */
#ifndef COALMINE_FLIGHT_SCENARIO_OF_H
#define COALMINE_FLIGHT_SCENARIO_OF_H

#include "adapters/flight/releases.h"

/*
 * Write a recorded release to `out` as a scenario in YAML. With `anonymous`, it has no name, label,
 * address or text of the recorded Canary, only numbers and Flagger's own words. Returns NULL, or
 * why this release cannot become a scenario.
 */
const char *scenario_of(const struct recorded_release *r, bool anonymous, struct arena *arena,
                        struct strbuf *out);

/* ---- its parts, for other sources ---- */

/*
 * Build a scenario's series from a metric's values, one for each interval. NaN means no value. The
 * last value is repeated for 500 more intervals.
 */
cJSON *scenario_series(const struct metric_spec *m, const double *values, size_t count,
                       ms_t interval_ms);
/* A duration as scenarios have it: "90s". */
cJSON *scenario_time(ms_t ms);
/* Print a scenario as YAML, with its sections in reading order. Takes ownership of `file`. */
void scenario_print(cJSON *file, struct strbuf *out);
#define ANONYMOUS_NS "test"
/* Copy a Canary object with its names replaced or removed. The caller frees the copy. */
cJSON *anonymous_canary(const cJSON *canary, const struct spec *decoded);
/* Return the name that a metric, its template or a webhook has in the anonymous Canary. */
const char *anonymous_metric(struct arena *arena, const struct metric_spec *m, uint32_t index);
const char *anonymous_template(struct arena *arena, uint32_t index);
const char *anonymous_hook(struct arena *arena, uint32_t index);

#endif
