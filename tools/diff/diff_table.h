/* tools/diff/diff_table.h — the table of the figures before and after an edit. */
#ifndef COALMINE_COMPARE_DIFF_TABLE_H
#define COALMINE_COMPARE_DIFF_TABLE_H

#include "tools/diff/diff_pair.h"

/* Append the table and its legend. Both sides must have figures. */
void diff_table_write_markdown(struct strbuf *out, const struct diff_pair *p);
void diff_table_write_text(struct strbuf *out, const struct diff_pair *p);

#endif
