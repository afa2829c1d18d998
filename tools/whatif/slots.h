/* tools/whatif/slots.h — a range of a history's time slots, and the test for too many bad requests. */
#ifndef COALMINE_WHATIF_SLOTS_H
#define COALMINE_WHATIF_SLOTS_H

#include "sim/models/history.h"
#include "sim/stat.h"

#define ERRORS_MARGIN 0.001 /* error rates that differ by less are alike */
#define SLOW_MARGIN 0.01    /* so are shares of slow requests */
#define SLOWER_MEAN 1.5     /* a mean latency is worse from so many times the usual one */
#define MEAN_REQUESTS 100   /* the mean of fewer may be so high by chance */

/* The range [first, end) of a history's time slots. */
struct slots {
    uint32_t first, end;
};

static inline bool slot_has_data(const struct history *h, uint32_t slot)
{
    return history_column(h, HISTORY_REQUESTS)[slot] != HISTORY_GAP;
}

/*
 * Check whether `hits` exceeds `share` of `all` by more than chance explains, which is three
 * standard deviations plus two requests.
 */
static inline bool is_clearly_above(double hits, double all, double share)
{
    return hits > share * all && hits > share * all + 3 * stat_sqrt(share * all) + 2;
}

#endif
