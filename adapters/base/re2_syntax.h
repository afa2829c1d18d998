/* adapters/base/re2_syntax.h — whether Envoy and programs in Go can compile a regular expression.
 */
#ifndef COALMINE_BASE_RE2_SYNTAX_H
#define COALMINE_BASE_RE2_SYNTAX_H

/*
 * Check a pattern's syntax. Returns NULL if RE2 and Go's regexp both accept it, or else the reason,
 * such as "RE2 has no look-ahead". A misspelt script name, as in \p{Greeek}, is not detected.
 */
const char *re2_problem(const char *pattern);

#endif
