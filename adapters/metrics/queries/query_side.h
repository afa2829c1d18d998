/*
 * adapters/metrics/queries/query_side.h — a query about one side of a release.
 *
 * People write queries about the new version. The operator, `audit` and `test` all get the same
 * question about the primary from here.
 */
#ifndef COALMINE_METRICS_QUERY_SIDE_H
#define COALMINE_METRICS_QUERY_SIDE_H

#include "adapters/metrics/template/model.h"

/*
 * Render the query template `text` for the primary or the canary. For the primary, matchers that
 * select the new version are rewritten to select the old one, and labels that both versions share
 * stay. In in-place mode, the caller instead puts that side's pod-template-hash into `model`. On
 * failure, returns NULL with the reason in *reterr.
 */
const char *query_of_side(struct arena *arena, const char *text, const struct metric_model *model,
                          bool primary, const char **reterr);
/*
 * Return the metric's query template for the primary, as set by an annotation such as
 * judge-primary.METRIC or coalmine.dev/series. If none is set, return the canary's template `text`.
 */
static inline const char *query_primary_template(const struct metric_spec *m, const char *text)
{
    return m->judge_primary ? m->judge_primary : text;
}

/*
 * Find the first character of `ends` in `s` outside strings and comments, or else the end of `s`.
 */
const char *query_find_unquoted(const char *s, const char *ends);

#endif
