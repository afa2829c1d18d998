/* adapters/metrics/promql/promql_text.h — the comments of a PromQL query, and the text that is sent. */
#ifndef COALMINE_METRICS_PROMQL_TEXT_H
#define COALMINE_METRICS_PROMQL_TEXT_H

#include <stdbool.h>

#include "adapters/base/arena.h"

/* The end of the string, comment or other character that begins at `s`, which is not empty. */
const char *promql_piece_end(const char *s);
/* Copy the name and the matchers of the selector that begins at `text`, in a folded query. */
const char *promql_selector_at(struct arena *arena, const char *text);
/*
 * Fold a query into the one line that is sent to the server. Comments are removed, unless
 * `keeps_comments` imitates Flagger. Then the first comment hides the rest of the query.
 */
const char *promql_as_sent(struct arena *arena, const char *query, bool keeps_comments);
/* Find a comment that would hide part of the query if its lines were joined, or return NULL. */
const char *promql_hiding_comment(const char *query);

#endif
