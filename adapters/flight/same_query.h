/* adapters/flight/same_query.h — whether recorded values can answer a metric of a changed spec. */
#ifndef COALMINE_FLIGHT_SAME_QUERY_H
#define COALMINE_FLIGHT_SAME_QUERY_H

#include "engine/spec.h"

/*
 * Has `recorded` a metric with the name and the query of `wanted`, whose answers hold all that the
 * statistical test of `wanted` needs? Bounds and windows may differ.
 */
bool has_same_query(const struct spec *recorded, const struct metric_spec *wanted);

#endif
