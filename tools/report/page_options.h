/* tools/report/page_options.h — what the page of a sweep says about the options of its model. */
#ifndef COALMINE_REPORT_PAGE_OPTIONS_H
#define COALMINE_REPORT_PAGE_OPTIONS_H

#include "tools/report/page_parts.h"

/* Add a fact for each option. */
void page_add_options(struct page *p, struct strbuf *out);
/* Append, as plain text, what to change if every setting promotes too many bad releases. */
void page_advise_on_misses(struct page *p, struct strbuf *out);

#endif
