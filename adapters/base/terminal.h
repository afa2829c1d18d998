/* adapters/base/terminal.h — tables that stay readable in a narrow terminal. */
#ifndef COALMINE_BASE_TERMINAL_H
#define COALMINE_BASE_TERMINAL_H

#include <stdio.h>

#include "adapters/base/strbuf.h"

/* Return the width or height of the terminal on standard output or `fd`; 0 if there is none. */
size_t terminal_columns(void);
size_t terminal_rows(void);
size_t terminal_columns_of(int fd);
/* Return the descriptor of `out`, even if the CLI has replaced stdout or stderr. */
int terminal_fd(FILE *out);
/* The width for lines that are written to `out`: `usual`, or less in a narrower terminal. */
size_t terminal_width(FILE *out, size_t usual);
/* How many columns `len` bytes of text take. Colours take none. */
size_t terminal_text_width(const char *text, size_t len);
/* How many bytes of `text` fit on a screen of `rows` (0 = any), above a note and the cursor. */
size_t terminal_fit(const char *text, size_t rows);
/*
 * Add `text`, breaking lines wider than `columns` (0 = none is) between words. The rest of a line
 * continues at column `indent`, or near the margin if that leaves too little room. Colours take no
 * room.
 */
void terminal_wrap(struct strbuf *out, const char *text, size_t columns, size_t indent);

#endif
