/* tools/init/measure/first_requests.h — the requests of a week that rate() has missed. */
#ifndef COALMINE_INIT_FIRST_REQUESTS_H
#define COALMINE_INIT_FIRST_REQUESTS_H

#include "tools/init/series/counters.h"

/* The requests in the first samples of the series that began in each time slot. */
struct first_requests {
    double all[WEEK_SLOTS], failed[WEEK_SLOTS];
};

/*
 * Query the first requests of each slot of `week`. A slot that the store refuses gets zeros, and
 * s->gaps.first_refusal gets the reason. That is no error, and does not shorten later queries.
 */
void first_requests_ask(struct init_search *s, const struct requests *r,
                        const struct metric_range *week, struct first_requests *ret_first);

#endif
