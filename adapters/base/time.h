/*
 * adapters/base/time.h — times as the Kubernetes API writes them (RFC 3339, UTC).
 */
#ifndef COALMINE_BASE_TIME_H
#define COALMINE_BASE_TIME_H

#include <stdbool.h>
#include <stdint.h>

#include "adapters/base/json.h"

/* Days since 1970-01-01 of a date of the Gregorian calendar. */
int64_t days_from_date(int64_t year, int64_t month, int64_t day);

#define KUBE_TIME_MAX 40

/*
 * Read a time as ms since 1970. False if `text` has none of these forms:
 *
 *     2026-01-02T03:04:05Z
 *     2026-01-02T03:04:05.678901Z     digits beyond the millisecond are dropped
 *     2026-01-02T04:04:05+01:00
 */
bool kube_time_parse(const char *text, int64_t *ret_ms);
/* The time that a member of an object holds, or 0. */
int64_t json_time(const cJSON *object, const char *name);
/* metav1.Time: "2026-01-02T03:04:05Z". `out` holds KUBE_TIME_MAX bytes, and is returned. */
const char *kube_time_format(char *out, int64_t wall_ms);
/* The same as a string of JSON. Ends the process where memory is out, as json_build.h does. */
cJSON *kube_time_json(int64_t wall_ms);
/* metav1.MicroTime: "2026-01-02T03:04:05.678000Z". */
const char *kube_micro_time_format(char *out, int64_t wall_ms);

#endif
