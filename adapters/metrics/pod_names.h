/*
 * adapters/metrics/pod_names.h — the one pattern for the names of a version's pods.
 *
 * Kubernetes names a pod OWNER-xxxxx, and cuts "OWNER-" to 58 characters. The owner is a DaemonSet,
 * or the ReplicaSet DEPLOYMENT-HASH.
 */
#ifndef COALMINE_METRICS_POD_NAMES_H
#define COALMINE_METRICS_POD_NAMES_H

#include "adapters/base/strbuf.h"
#include "adapters/metrics/metric.h"

enum {
    POD_PREFIX_MAX = 58,
    /* With a longer name, the pods of NAME and of NAME-primary have the same prefix. */
    POD_TARGET_NAME_MAX = POD_PREFIX_MAX - 2,
};
#define POD_NAMES_ALIKE                                                                            \
    "the target's name has more than 56 characters, so the names of its pods do not tell the "     \
    "versions apart"

/*
 * A ReplicaSet's hash is a 32-bit number, with one of these characters for each digit. No word is
 * spelt with them, and no CronJob's time. One hash in 430,000 is shorter than five.
 */
#define POD_HASH_CHARACTER "[4-9bcdf]"
#define POD_ANY_HASH POD_HASH_CHARACTER "{5,10}"
#define POD_RANDOM_END "[0-9a-z]{5}"
/* What follows a Deployment's name in the names of its pods, if Kubernetes does not cut them. */
#define POD_NAME_END "-" POD_ANY_HASH "-" POD_RANDOM_END

/* Append the regex for the pods of the workload `name`. For PODS_OF_HASH, the hash must be set. */
void pod_names_add_pattern(struct strbuf *out, const char *name, const struct metric_pods *pods);
/*
 * Return the same regex for the Deployment `target` as a query template. It is {{ pods }} only for
 * a long name, because Flagger does not know that word.
 */
const char *pod_names_template(const char *target);

#endif
