/* adapters/manifest/gateway_series.h — series in which `pod` names a gateway's own pod. */
#ifndef COALMINE_MANIFEST_GATEWAY_SERIES_H
#define COALMINE_MANIFEST_GATEWAY_SERIES_H

#include "adapters/metrics/promql/promql_tree.h"
#include "adapters/yaml/node.h"

struct gateway_series {
    const char *prefix;   /* of the series' names */
    const char *name;     /* of the gateway */
    const char *words[3]; /* in the name of its workload or image; ends with NULL */
    const char *hint;     /* how to select the new version in these series */
};

/* Find the gateway whose series the text of a query mentions, or return NULL. */
const struct gateway_series *gateway_series_in(const char *query);
/*
 * Find a matcher that selects the pods of `target` in a gateway's series, and so nothing. Returns
 * NULL if there is none, or if the target is named like that gateway.
 */
const struct promql_matcher *gateway_pod_matcher(const struct promql_tree *t, const char *target);
/* Does the pod template, which may be NULL, have the image of one of these gateways? */
bool gateway_runs_in(const struct node *pod_template);

#endif
