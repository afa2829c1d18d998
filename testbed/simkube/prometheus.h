/*
 * testbed/simkube/prometheus.h — a stand-in for Prometheus below /prometheus, so that a release in
 * the simulated cluster can fail its metrics. It evaluates no PromQL. It recognises queries about
 * the requests of some pods or of an Istio workload, whatever their series is called, and answers
 * them from the annotations test/error-rate and test/latency of the Deployment's pod template.
 */
#ifndef COALMINE_SIMKUBE_PROMETHEUS_H
#define COALMINE_SIMKUBE_PROMETHEUS_H

#include "adapters/metrics/promql/promql_tree.h"
#include "adapters/http/server.h"
#include "testbed/simkube/api.h"

/* Is the call a query? Then it is answered. */
bool prometheus_handle(const struct simkube *k, struct server_call *call);

/* Does this selector ask for requests without an answer? Simulated pods answer every request. */
bool prometheus_selects_unanswered(const struct promql_tree *series);

#endif
