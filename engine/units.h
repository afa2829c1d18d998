/* engine/units.h — the scalar types of the engine. */
#ifndef COALMINE_ENGINE_UNITS_H
#define COALMINE_ENGINE_UNITS_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* Milliseconds since 1970-01-01 UTC on the driver's clock, which is virtual in a simulation. */
typedef int64_t ms_t;
#define MS_NEVER INT64_MAX

#define SECOND_MS INT64_C(1000)
#define MINUTE_MS (60 * SECOND_MS)
#define HOUR_MS (60 * MINUTE_MS)
#define DAY_MS (24 * HOUR_MS)
#define WEEK_MS (7 * DAY_MS)

/*
 * A revision of the target workload or of its tracked configs. The driver hashes the text that it
 * stores (`lastAppliedSpec`, `trackedConfigs`), and the engine only compares hashes. 0 = none.
 */
typedef uint64_t revision_t;

/* Total weight of a route, in percent. */
#define WEIGHT_TOTAL 100

#endif
