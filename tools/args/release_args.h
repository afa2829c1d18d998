/* tools/args/release_args.h — options that describe a release, under one name in all verbs. */
#ifndef COALMINE_ARGS_RELEASE_ARGS_H
#define COALMINE_ARGS_RELEASE_ARGS_H

#include "engine/duration.h"
#include "sim/cold_pods.h"
#include "tools/args/args.h"

/* What --latency says. It may be given once in each form; 0 = that form is not given. */
struct latency_option {
    double median_ms, p99_ms; /* MEDIAN,P99: of the healthy service */
    ms_t each_ms;             /* DURATION: of each request to the new version */
};
/* Returns false after a usage error. */
bool latency_option_read(const struct args *a, struct latency_option *ret_latency);

/* --cold-pods TIME,SLOWDOWN[,ERRORS]; all zero without it. Returns false after a usage error. */
bool cold_pods_option_read(const struct args *a, struct cold_pods *ret_cold);

/* "1%" or "0.01" */
bool share_read(const char *s, size_t len, double *ret_share);
/* A bare 1 is a share like any other number, but is often meant as 1%. Say so on stderr. */
void errors_option_tell_one(const struct args *a);

#endif
