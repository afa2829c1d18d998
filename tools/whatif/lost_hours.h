/* tools/whatif/lost_hours.h — say when the good releases of a history are lost. */
#ifndef COALMINE_WHATIF_LOST_HOURS_H
#define COALMINE_WHATIF_LOST_HOURS_H

#include "adapters/base/strbuf.h"
#include "sim/models/run.h"

/* How the simulated releases of one policy have ended. */
struct release_ends {
    const struct whatif_end *items;
    uint64_t count;
};

/* Append "the saved week", or a text such as "the saved 36 hours" for another length. */
void lost_hours_name_period(struct strbuf *out, const struct history *h);
/*
 * Append the hours in which more releases are lost `after` than `before`, such as ", mostly from
 * 08:00 to 13:00 UTC". `before` may be empty. Appends nothing if there are no such hours.
 */
void lost_hours_say(struct strbuf *out, const struct history *h, struct release_ends before,
                    struct release_ends after);
/* Return the index of the metric that has rolled back the most releases, or -1. */
int lost_hours_metric(struct release_ends ends);
/* Return the share of releases that are rolled back in the last 24 hours in which any start. */
double lost_hours_last_day(const struct history *h, struct release_ends ends);

#endif
