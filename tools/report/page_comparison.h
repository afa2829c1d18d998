/* tools/report/page_comparison.h — the table of `simulate --set`, at the top of a run's page. */
#ifndef COALMINE_REPORT_PAGE_COMPARISON_H
#define COALMINE_REPORT_PAGE_COMPARISON_H

#include "tools/report/page_parts.h"

/* Fill the slot "comparison". Returns false if the database has none. */
bool page_add_comparison(struct page *p);

#endif
