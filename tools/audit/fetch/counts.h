/* tools/audit/fetch/counts.h — the queries for the counts in each slot of a history. */
#ifndef COALMINE_AUDIT_COUNTS_H
#define COALMINE_AUDIT_COUNTS_H

#include "tools/audit/fetch/fetching.h"

/*
 * The scrape interval today and earlier. They may differ, because stores thin out old samples and
 * teams change their interval.
 */
struct scrapes {
    ms_t today_ms, earlier_ms;
    ms_t changed_ms; /* when today's began */
};

/* Which series to count, and where and how often they were scraped. */
struct fetch_plan {
    const struct primary_series *series;
    struct origin origin;
    struct scrapes scrapes;
};

/*
 * Allocate the values of `h`, and fetch each slot's latency into it. The caller releases `h`, even
 * on failure. Returns 0 or -Exxx.
 */
int counts_fetch_latency(struct fetching *f, const struct fetch_plan *plan, struct history *h);
/*
 * Fetch each slot's requests and failures into `h`. A counter of failures does not exist until the
 * first failure, so only a missing total marks a gap. Returns 0 or -Exxx.
 */
int counts_fetch_requests(struct fetching *f, const struct fetch_plan *plan, struct history *h);

#endif
