/*
 * tools/init/series/clusters.h — one cluster's series, out of a store that holds those of several.
 */
#ifndef COALMINE_INIT_CLUSTERS_H
#define COALMINE_INIT_CLUSTERS_H

#include "tools/args/args.h"
#include "tools/init/series/counters.h"

/* Validate --metrics-label. Returns false after printing a usage error. */
bool clusters_option_read(const struct args *args);
/*
 * The matcher that selects the application's cluster, or NULL if none is needed. If the application
 * runs in several, *ret_question asks the user to choose.
 */
const char *clusters_choose(struct init_search *s, const struct requests *r,
                            const char **ret_question);

struct mixed_clusters {
    const char *label;  /* that tells them apart; NULL = there is only one */
    const char *values; /* "prod, staging" */
};

/*
 * Ask whether the expression `series` has several clusters. It has the series of a Canary's
 * `selector`, which mixes none if it names its clusters.
 */
struct mixed_clusters clusters_find_mixed(const struct series_source *from, const char *selector,
                                          const char *series);
/* Return a sentence that says which clusters the metric `m` mixes, and how to select one. */
const char *clusters_describe(struct arena *arena, struct mixed_clusters mixed,
                              const struct spec *spec, const struct metric_spec *m);
/*
 * Return the matcher that narrows `selector` to `given`, the value of --metrics-label. Returns NULL
 * for NAME=*, or if the selector has chosen values of that label.
 */
const char *clusters_matcher_for(struct arena *arena, const char *given, const char *selector);
/* May a label with this name tell clusters apart? */
bool clusters_have_label(const char *name);

#endif
