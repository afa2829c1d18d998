/* tools/terminal/line_wrap.h — break one line of output so that it reads well in a terminal. */
#ifndef COALMINE_TERMINAL_LINE_WRAP_H
#define COALMINE_TERMINAL_LINE_WRAP_H

#include "adapters/base/strbuf.h"

/*
 * Add `line`, which has no line break, in lines of at most `columns` (0 = any). It is broken
 * between words, and the line's own shape decides how it goes on:
 *
 * - a sentence is indented, and the text of a list item or of a last column stays aligned;
 * - a row of a table is broken between its cells;
 * - a comment goes on as a comment, and an excerpt of a source file is cut;
 * - a command gets lines of its own, joined by backslashes, so that it can still be pasted.
 *
 * Colours take no room. A word that is longer than a line stays whole. Nothing is wrapped if
 * `columns` is below 30.
 */
void line_wrap(struct strbuf *out, const char *line, size_t columns);
/*
 * Find the command in "… run COMMAND --OPTION VALUE", or return NULL. The option at its end tells a
 * whole command from a sentence about one.
 */
const char *line_command_to_run(const char *line);

#endif
