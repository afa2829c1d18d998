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

/* ---- the deploys of a period (deploys.c, fetch.c) ---- */

/*
 * Fill in request->deploys for the service's history `h`. If the store refuses a query, the list
 * says so, and `of_period` stays usable. Returns 0 or -ENOMEM.
 */
int deploys_fetch(const struct fetching *of_period, const struct fetch_request *request,
                  const struct fetch_plan *plan, const struct history *h);
/*
 * Add the history of `set` to request->versions if it has requests, and record in f->counted how it
 * counts first errors. `plan` and request->suspect_pods must select its pods. Returns 0 or -Exxx.
 */
int fetch_suspect(struct fetching *f, const struct fetch_request *request,
                  const struct fetch_plan *plan, struct replica_set set);
/* Return the selector that tells whether there are any requests. */
const char *fetch_main_selector(const struct primary_series *s);

#endif
