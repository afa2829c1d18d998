/* adapters/manifest/series_filters.h — the words ignore. and only. of coalmine.dev/series. */
#ifndef COALMINE_MANIFEST_SERIES_FILTERS_H
#define COALMINE_MANIFEST_SERIES_FILTERS_H

#include "adapters/manifest/annotations.h"
#include "adapters/metrics/promql/promql_tree.h"

struct series_filter {
    struct promql_matcher matcher;
    const char *word; /* such as ignore.path=/a,/b */
    const char *text; /* the matcher for a query, behind a comma; "" if the word has a mistake */
    struct series_filter *next;
};

/*
 * List the label filters of a Canary's coalmine.dev/series annotation in order, even if its other
 * settings are wrong.
 */
struct series_filter *series_filters_read(struct reader *reader, const struct node *canary);

struct series_filters {
    struct promql_matcher *first;  /* ignore. is "!~", and only. is "=~" */
    const char *status, *pod, *ns; /* the labels that hold them; NULL = none, or a proxy's own */
    const char *usual_status;      /* a well-known label with the same values as `status` */
};

/*
 * Report the filters of coalmine.dev/series that give `only.LABEL=` twice for one label, filter the
 * namespace label, or hide requests that a metric needs. These must be errors, because the
 * simulator trusts the annotation.
 */
void series_filters_check(const struct annotation *a, const struct series_filters *all,
                          const struct spec *s);

#endif
