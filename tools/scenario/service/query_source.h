/*
 * tools/scenario/service/query_source.h — a source of values that evaluates a metric's own query. It makes
 * the series of both versions out of the traffic model.
 */
#ifndef COALMINE_SCENARIO_QUERY_SOURCE_H
#define COALMINE_SCENARIO_QUERY_SOURCE_H

#include "tools/scenario/service/selection.h"

/*
 * Create a source of metric values that evaluates the query `tree` on the traffic model. Set
 * `is_of_primary` if the query was written for the primary; otherwise the source swaps the versions
 * when it is asked for the primary's value. It borrows the tree, the lists in `selections` and the
 * model. Returns NULL if memory runs out.
 */
const struct metric_source *query_source_new(struct arena *arena, const struct promql_tree *tree,
                                             const struct selections *selections,
                                             const struct traffic_model *traffic,
                                             bool is_of_primary);

#endif
