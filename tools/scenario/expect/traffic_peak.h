/* tools/scenario/expect/traffic_peak.h — the most traffic that a new version had before its promotion. */
#ifndef COALMINE_SCENARIO_TRAFFIC_PEAK_H
#define COALMINE_SCENARIO_TRAFFIC_PEAK_H

#include "sim/record.h"

struct traffic_peak {
    const struct row *routes; /* the first routes with that share, or NULL without any traffic */
    int percent;              /* as the timeline shows it */
    bool is_bake_time;
    bool is_switch; /* of a blue/green release */
};

/*
 * Find the peak among all releases of one Canary. Mirrored requests and those of an A/B test do not
 * count. The switch of a blue/green release counts only if a rollback follows, and no promotion.
 */
struct traffic_peak traffic_peak_of(const struct record *record, uint16_t canary);

#endif
