/*
 * adapters/flight/packed_release.h — a release between two ticks, in a quarter of its memory. Most
 * members of its answers and of its first state are zero.
 */
#ifndef COALMINE_FLIGHT_PACKED_RELEASE_H
#define COALMINE_FLIGHT_PACKED_RELEASE_H

#include "adapters/flight/release.h"

struct packed_release;

/* Pack a release, and free it. Returns NULL, and keeps `r`, if memory is out. */
[[nodiscard]] struct packed_release *release_pack(struct release *r);
/* Unpack a release, and free `p`. Returns NULL, and keeps `p`, if memory is out. */
[[nodiscard]] struct release *release_unpack(struct packed_release *p);
void packed_release_free(struct packed_release *p); /* NULL is fine */

#endif
