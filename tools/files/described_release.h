/*
 * tools/files/described_release.h — a release that options describe in place of a scenario file:
 * --errors, --latency, --cold-pods, --rps and --scrape-interval.
 */
#ifndef COALMINE_FILES_DESCRIBED_RELEASE_H
#define COALMINE_FILES_DESCRIBED_RELEASE_H

#include "tools/files/scenario_file.h"

struct described_release {
    bool is_given; /* one of the options is */
    double errors; /* a share */
    ms_t latency_ms; /* 0 = as the old version */
    struct cold_pods cold;
    struct healthy_service healthy;
};

/* Read the release that the options describe. Returns false after a usage error. */
bool described_release_of(const struct args *a, struct described_release *ret_release);
/* Write the release as a scenario. The caller must simulate it with r->healthy in the options. */
void described_release_write(const struct described_release *r, struct strbuf *out);

#endif
