/*
 * adapters/manifest/zone.h — the rules of a time zone, from the system's database (TZif, RFC 8536).
 *
 * The C library knows one zone for the whole process, and each Canary may name another. Changes of
 * the clock are listed up to the year ZONE_LAST_YEAR; after that the last offset stays.
 */
#ifndef COALMINE_MANIFEST_ZONE_H
#define COALMINE_MANIFEST_ZONE_H

#include "adapters/base/arena.h"
#include "engine/calendar.h"

#define ZONE_LAST_YEAR 2099

/* Return the folder of the time-zone database: $TZDIR, or /usr/share/zoneinfo. */
const char *zone_folder(void);
/*
 * Load a time zone such as "Europe/Berlin". "UTC" needs no file. The zone borrows `name`. Returns
 * 0, -ENOENT, -EINVAL or -ENOMEM.
 */
int zone_load(struct arena *arena, const char *name, struct zone *ret_zone);
/* Parse the bytes of a TZif file into a zone without a name. Returns 0, -EINVAL or -ENOMEM. */
int zone_parse(struct arena *arena, const unsigned char *bytes, size_t len, struct zone *ret_zone);

#endif
