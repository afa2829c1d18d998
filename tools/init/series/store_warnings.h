/* tools/init/series/store_warnings.h — let `metric` see what `init` sees in a crowded store. */
#ifndef COALMINE_INIT_STORE_WARNINGS_H
#define COALMINE_INIT_STORE_WARNINGS_H

#include "tools/client/metric_ask.h"

enum { STORE_WARNINGS_MAX = 2 };
/*
 * Store a warning if the series that the PromQL query `q` reads come from several clusters, and one
 * if they are scraped twice, or only one if the scrape has renamed their namespace. Returns their
 * number. Another source, or one that fails, gives none.
 */
size_t store_warnings(struct asking *a, const struct asked *q,
                      const char *ret_texts[STORE_WARNINGS_MAX]);

#endif
