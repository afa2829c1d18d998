/*
 * tools/audit/incident/incident_time.h — the value of --incident, FROM[..TO], as people type times.
 */
#ifndef COALMINE_AUDIT_INCIDENT_TIME_H
#define COALMINE_AUDIT_INCIDENT_TIME_H

#include "adapters/base/arena.h"
#include "adapters/base/strbuf.h"
#include "engine/calendar.h"

#define INCIDENT_MAX_MS WEEK_MS
#define PAST_SETTLED_MS 120000 /* the newest samples may still be on their way */

struct incident_time {
    ms_t from_ms;
    ms_t to_ms;     /* 0 = until the service has recovered */
    ms_t offset_ms; /* of the zone that was typed; answers use it too */
};

/*
 * Parse the value of --incident, a start with an optional end: FROM[..TO]. A time without a zone
 * takes the other time's zone, or else UTC. Returns NULL, or an error message, which may live in
 * the arena.
 */
const char *incident_time_read(struct arena *arena, const char *text, ms_t now_ms,
                               struct incident_time *ret_time);
/* Append a time as "2026-03-03 14:30 UTC" or "2026-03-03 15:30 +01:00". --incident accepts both. */
void incident_time_add(struct strbuf *out, const struct incident_time *zone, ms_t at_ms);
/* Append a period, such as "2026-03-03 14:30 to 14:50 UTC". */
void incident_time_add_period(struct strbuf *out, const struct incident_time *zone, ms_t from_ms,
                              ms_t to_ms);

#endif
