/*
 * adapters/base/pattern.h — regular expressions as Go writes them (RE2).
 *
 * Tenants write some of them, so the C library's regcomp() is no choice: a few dozen characters
 * make it use up the stack, the memory or hours. Here, memory grows with the length of the
 * expression, and time with that length times the length of the text.
 *
 * Two things differ from Go: a dot also matches a line break, and (?i) covers ASCII letters only.
 */
#ifndef COALMINE_BASE_PATTERN_H
#define COALMINE_BASE_PATTERN_H

#include <stdbool.h>

#define PATTERN_BYTES_MAX (256U * 1024U)
/* How many steps all repetitions in braces may add. `[a-z]{1,63}` adds 124. */
#define PATTERN_COPIES_MAX 4000U

struct pattern;

/*
 * NULL with *reterr for a wrong expression, for one beyond the limits above, and for one with a
 * class of Unicode or the flag m.
 */
struct pattern *pattern_compile(const char *re2, const char **reterr);
/* NULL is fine. */
void pattern_free(struct pattern *p);

/* Does it match somewhere in the text? */
bool pattern_is_in(const struct pattern *p, const char *text);
/* Does it match the whole text, as Prometheus demands? */
bool pattern_fits(const struct pattern *p, const char *text);

#endif
