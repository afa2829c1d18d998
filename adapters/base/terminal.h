/* adapters/base/terminal.h — tables that stay readable in a narrow terminal. */
#ifndef COALMINE_BASE_TERMINAL_H
#define COALMINE_BASE_TERMINAL_H

#include <stdio.h>

#include "adapters/base/strbuf.h"

/*
 * Return the number of columns or rows of the terminal on standard output, or 0 if it is not a
 * terminal. terminal_columns_of() measures `fd` instead.
 */
size_t terminal_columns(void);
size_t terminal_rows(void);
size_t terminal_columns_of(int fd);
/* Return the descriptor of `out`, even if the CLI has replaced stdout or stderr. */
int terminal_fd(FILE *out);
/*
 * Return the width for lines that are written to `out`: `usual`, or the terminal's width if that is
 * less. A terminal of fewer than 30 columns is ignored.
 */
size_t terminal_width(FILE *out, size_t usual);
/* How many columns `len` bytes of text take. Colours take none. */
size_t terminal_text_width(const char *text, size_t len);
/*
 * Return how many bytes of `text` fit on a screen of `rows` lines (0 = no limit). Two lines stay
 * free, for the cursor and for a notice that the text was cut.
 */
size_t terminal_fit(const char *text, size_t rows);
/*
 * Append `text` to `out`, wrapped between words at `columns` (0 = no wrapping). The rest of a line
 * continues at column `indent`, or near the margin if that leaves too little room. Colour codes
 * take no room.
 */
void terminal_wrap(struct strbuf *out, const char *text, size_t columns, size_t indent);

#endif
