/* tools/scenario/traffic_peak.h — the most traffic that a new version had before its promotion. */
#ifndef COALMINE_SCENARIO_TRAFFIC_PEAK_H
#define COALMINE_SCENARIO_TRAFFIC_PEAK_H

#include "sim/record.h"

struct traffic_peak {
    const struct row *routes; /* the first routes with that share, or NULL without any traffic */
    int percent;              /* as the timeline shows it */
    bool is_bake_time;
};

/*
 * Find the peak among all releases of one Canary. Mirrored requests, those of an A/B test, and the
 * switch that begins the promotion of a blue/green release do not count.
 */
struct traffic_peak traffic_peak_of(const struct record *record, uint16_t canary);

#endif
