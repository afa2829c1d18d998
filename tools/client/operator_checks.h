/* tools/client/operator_checks.h — at its start the operator says what is missing. Call these in a
 * task. */
#ifndef COALMINE_CLIENT_OPERATOR_CHECKS_H
#define COALMINE_CLIENT_OPERATOR_CHECKS_H

#include "adapters/operator/operator.h"
#include "tools/args/args.h"

/*
 * Check the Kubernetes version and the three CRDs. Returns false if the operator cannot work at
 * all.
 */
bool operator_check_cluster(const struct controller *op, struct kube_client *kube,
                            const struct args *args);
/* Warns if the metrics server does not answer. */
void operator_check_metrics(const struct controller *op, const struct operator_options *o);

#endif
