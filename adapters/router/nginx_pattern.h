/* adapters/router/nginx_pattern.h — header matches in the characters that ingress-nginx accepts. */
#ifndef COALMINE_ROUTER_NGINX_PATTERN_H
#define COALMINE_ROUTER_NGINX_PATTERN_H

#include <stdbool.h>

bool nginx_takes_value(const char *value);
/* Write a pattern, or with `literal` a value, as an accepted pattern. The caller frees it. */
char *nginx_spell_pattern(const char *text, bool literal);
/* Find a refused character that is syntax, so that its code means something else; or return NULL.
 */
const char *nginx_refused_syntax(const char *pattern);

#endif
