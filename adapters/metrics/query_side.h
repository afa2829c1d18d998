/*
 * adapters/metrics/query_side.h — a query about one side of a release.
 *
 * People write queries about the new version. The operator, `audit` and `test` all get the same
 * question about the primary from here.
 */
#ifndef COALMINE_METRICS_QUERY_SIDE_H
#define COALMINE_METRICS_QUERY_SIDE_H

#include "adapters/metrics/model.h"

/*
 * Render the template `text` for a side; NULL with *reterr if it cannot be. For the primary, each
 * matcher that selects the new version is turned to the old one, and labels that both versions
 * share stay as they are. In place, the caller sets the hash of the side.
 */
const char *query_of_side(struct arena *arena, const char *text, const struct metric_model *model,
                          bool primary, const char **reterr);
/* The template of a metric's value for the primary, if `text` is that for the canary. */
static inline const char *query_primary_template(const struct metric_spec *m, const char *text)
{
    return m->judge_primary ? m->judge_primary : text;
}

/* The first of `ends` from `s` on that is neither in a string nor in a comment, or the end. */
const char *query_find_unquoted(const char *s, const char *ends);

#endif
