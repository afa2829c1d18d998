/* adapters/yaml/lines.h — the lines of a text, as the parser counts them in a node's position. */
#ifndef COALMINE_YAML_LINES_H
#define COALMINE_YAML_LINES_H

#include <stddef.h>

/* Find the start of the line after offset `at`, or `len`. CR and U+2028 also end a line. */
size_t yaml_next_line(const char *s, size_t len, size_t at);

#endif
