/*
 * tools/audit/incident/incident_period.h — where an incident lies in a history, and what the
 * service did.
 */
#ifndef COALMINE_AUDIT_INCIDENT_PERIOD_H
#define COALMINE_AUDIT_INCIDENT_PERIOD_H

#include "tools/audit/incident/incident_time.h"
#include "tools/whatif/slots.h"

#define INCIDENT_BEFORE_MS (60 * MINUTE_MS) /* tells how the old version behaves */
#define INCIDENT_AFTER_MS (240 * MINUTE_MS) /* the recovery is looked for so long */
#define INCIDENT_AGE_MS (240 * MINUTE_MS)   /* so is the deploy, before FROM */

/* Why the incident is taken to end where it does. */
enum incident_end {
    INCIDENT_END_GIVEN,
    INCIDENT_END_RECOVERY,
    INCIDENT_END_OF_DATA,      /* it goes on behind the time that was looked at */
    INCIDENT_END_ASSUMED,      /* nothing is clearly worse than before, so it is an hour long */
    INCIDENT_END_VERSION_GONE, /* the new version got no more requests */
};

struct incident_period {
    struct slots before, during;
    enum incident_end end;
    ms_t worse_ms;    /* when the service became clearly worse, which may not be FROM; 0 = never */
    uint32_t worse_end; /* the slot in which it was normal again */
    ms_t vanished_ms; /* when its requests vanished; 0 = they did not */
};

/*
 * Find the slots of an incident, and of the hour before it. Returns false if time->from_ms lies
 * outside the history, or there is hardly any data before it.
 */
bool incident_period_find(const struct history *h, const struct incident_time *time,
                          struct incident_period *ret_period);
/*
 * Find the incident's period for a version that has served since the slot `life.first`, which may
 * be long before time->from_ms. A fault that begins at `life.end` or later belongs to another
 * version. Returns false if there is hardly any data before `life.first`.
 */
bool incident_period_find_in_life(const struct history *h, const struct incident_time *time,
                                  struct slots life, struct incident_period *ret_period);
/* Return the part of p->during that is worse than usual, or all of it if no part is. */
struct slots incident_period_worse(const struct history *h, const struct incident_period *p);
/*
 * If the hour before is clearly worse than the incident, return when the worst stretch of that hour
 * began. Otherwise return 0.
 */
ms_t incident_period_earlier(const struct history *h, const struct incident_period *p);
/*
 * Check whether `slots` of `h` have clearly more errors or latency than `other_slots` of `other`.
 */
bool incident_period_is_worse(const struct history *h, struct slots slots,
                              const struct history *other, struct slots other_slots);
/*
 * Find the run of slots within `in` that is most clearly worse than `usual`, or return an empty
 * range. It must stand out so far that hours of chance do not explain it. Errors come first;
 * `*ret_is_slow` says whether the run has slow requests instead.
 */
struct slots incident_period_clearest(const struct history *h, struct slots usual, struct slots in,
                                      bool *ret_is_slow);
/* Turn each slot in `slots` into a gap if it is clearly worse than the rest. */
void incident_period_drop_bad(struct history *h, struct slots slots);
/* The sum of a column over the slots that have data. */
uint64_t incident_period_sum(const struct history *h, struct slots slots, uint32_t column);

static inline ms_t incident_slot_ms(const struct history *h, uint32_t slot)
{
    return h->start_ms + slot * h->step_ms;
}

/* Check whether the service became worse before the end of the period. */
static inline bool incident_period_is_seen(const struct history *h, const struct incident_period *p)
{
    return p->worse_ms > 0 && p->worse_ms < incident_slot_ms(h, p->during.end);
}

#endif
