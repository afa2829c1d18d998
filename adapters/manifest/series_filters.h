/* adapters/manifest/series_filters.h — filters of coalmine.dev/series that would blind a metric. */
#ifndef COALMINE_MANIFEST_SERIES_FILTERS_H
#define COALMINE_MANIFEST_SERIES_FILTERS_H

#include "adapters/manifest/annotations.h"
#include "adapters/metrics/promql_tree.h"

struct series_filters {
    struct promql_matcher *first;  /* ignore. is "!~", and only. is "=~" */
    const char *status, *pod, *ns; /* the labels that hold them; NULL = none, or a proxy's own */
    const char *usual_status;      /* a well-known label with the same values as `status` */
};

/* The simulator takes the annotation at its word, so these mistakes must be errors. */
void series_filters_check(const struct annotation *a, const struct series_filters *all,
                          const struct spec *s);

#endif
