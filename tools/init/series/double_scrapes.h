/*
 * tools/init/series/double_scrapes.h — find series that a store has twice, from two scrapes of one
 * pod.
 */
#ifndef COALMINE_INIT_DOUBLE_SCRAPES_H
#define COALMINE_INIT_DOUBLE_SCRAPES_H

#include "tools/init/series/prometheus.h"

#define DOUBLE_SCRAPE_CURE "keep one scrape, or let the store deduplicate its replicas"

struct double_scrapes {
    const char *labels; /* in which the scrapes differ, for `without (…)`; NULL = there is one */
    bool can_merge;     /* without those labels, the pods still differ from each other */
};

/*
 * Ask whether a pod's series in the expression `series` come from more than one scrape, as with two
 * Services, two jobs or two replicas of Prometheus.
 */
struct double_scrapes double_scrapes_find(const struct series_source *from, const char *series);

#endif
