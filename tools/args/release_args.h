/* tools/args/release_args.h — options that describe a release, under one name in all verbs. */
#ifndef COALMINE_ARGS_RELEASE_ARGS_H
#define COALMINE_ARGS_RELEASE_ARGS_H

#include "engine/duration.h"
#include "sim/service/cold_pods.h"
#include "tools/args/args.h"

/* The values of --latency MEDIAN,P99 and of --latency DURATION. Both may be given; 0 = absent. */
struct latency_option {
    double median_ms, p99_ms; /* MEDIAN,P99: of the healthy service */
    ms_t each_ms;             /* DURATION: of each request to the new version */
};
/* Read every --latency option. Returns false after a usage error. */
bool latency_option_read(const struct args *a, struct latency_option *ret_latency);

/*
 * Read --cold-pods TIME,SLOWDOWN[,ERRORS]. The result is all zero without the option. Returns false
 * after a usage error.
 */
bool cold_pods_option_read(const struct args *a, struct cold_pods *ret_cold);

/* Parse a share such as "1%" or "0.01". Returns false unless it is from 0 to 1. */
bool share_read(const char *s, size_t len, double *ret_share);
/* Warn on stderr about `--errors 1`, which means all requests but is often meant as 1%. */
void errors_option_tell_one(const struct args *a);
/* The same for an option whose value is RATE or RATE@CHANCE. */
void share_option_tell_one(const struct args *a, const char *name);

#endif
