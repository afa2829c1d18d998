/*
 * tests/support/prometheus.h — a real Prometheus with made-up history, on a free port of this
 * machine.
 */
#ifndef COALMINE_TESTS_PROMETHEUS_H
#define COALMINE_TESTS_PROMETHEUS_H

#include <stdint.h>
#include <stdio.h>
#include <sys/types.h>

#include "adapters/metrics/providers/provider.h"

/* A port that nobody listened on a moment ago. */
uint16_t free_port(void);
/* Start a program with the shell's words for it. */
pid_t spawn(const char *command);

/* What this machine lacks for a group of tests (suite.h); NULL = nothing. */
const char *prometheus_missing(void);
/* Start it; `write` writes its samples in OpenMetrics, without the last line. */
void prometheus_start(void (*write)(FILE *f));
void prometheus_stop(void);
const char *prometheus_address(void);
/* Once it answers, the provider to ask; in the arena. */
struct metric_provider *prometheus_wait(struct arena *arena, struct http_client *http);

#endif
