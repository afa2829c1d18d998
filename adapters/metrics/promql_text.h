/* adapters/metrics/promql_text.h — the comments of a PromQL query, and the text that is sent. */
#ifndef COALMINE_METRICS_PROMQL_TEXT_H
#define COALMINE_METRICS_PROMQL_TEXT_H

#include <stdbool.h>

#include "adapters/base/arena.h"

/* The end of the string, comment or other character that begins at `s`, which is not empty. */
const char *promql_piece_end(const char *s);
/*
 * The query in one line, as a server gets it. Flagger keeps the comments, so the first one hides
 * the rest of the query.
 */
const char *promql_as_sent(struct arena *arena, const char *query, bool keeps_comments);
/* The comment that would hide a part of the query in that way, or NULL. */
const char *promql_hiding_comment(const char *query);

#endif
