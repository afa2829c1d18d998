/* tools/init/clusters.h — one cluster's series, out of a store that holds those of several. */
#ifndef COALMINE_INIT_CLUSTERS_H
#define COALMINE_INIT_CLUSTERS_H

#include "tools/args/args.h"
#include "tools/init/counters.h"

/* Validate --metrics-label. Returns false after printing a usage error. */
bool clusters_option_read(const struct args *args);
/*
 * The matcher that selects the application's cluster, or NULL if none is needed. If the application
 * runs in several, *ret_question asks the user to choose.
 */
const char *clusters_choose(struct search *s, const struct requests *r, const char **ret_question);

#endif
