/* engine/units.h — the scalar types of the engine. */
#ifndef COALMINE_ENGINE_UNITS_H
#define COALMINE_ENGINE_UNITS_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* Milliseconds since 1970-01-01 UTC on the driver's clock, which is virtual in a simulation. */
typedef int64_t ms_t;
#define MS_NEVER INT64_MAX

/*
 * A revision of the target workload or of its tracked configs. The driver hashes the text that it
 * stores (`lastAppliedSpec`, `trackedConfigs`), and the engine only compares hashes. 0 = none.
 */
typedef uint64_t revision_t;

/* Total weight of a route, in percent. */
#define WEIGHT_TOTAL 100

#endif
