/*
 * adapters/flight/withhold.h — removes the values of a Canary that may be passwords.
 *
 * Nothing here guesses what a password looks like. A value goes because of its place: the Canary
 * hands it on to a webhook, a query or a route. No decision depends on such a value, and a valid
 * Canary stays valid. Both functions change the object in place, and accept an invalid one.
 */
#ifndef COALMINE_FLIGHT_WITHHOLD_H
#define COALMINE_FLIGHT_WITHHOLD_H

#include "adapters/base/json.h"

/* Withhold the values of headers and query matches, also in the annotation `testers`. */
void withhold_routing_tokens(cJSON *canary);
/*
 * Withhold those, the values of webhook metadata, template variables and other tools' annotations,
 * and the credentials, paths and queries of URLs.
 */
void withhold_all_values(cJSON *canary);

#endif
