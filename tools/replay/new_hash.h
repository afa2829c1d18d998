/* tools/replay/new_hash.h — which pods had the new version in a past release in in-place mode. */
#ifndef COALMINE_REPLAY_NEW_HASH_H
#define COALMINE_REPLAY_NEW_HASH_H

#include "tools/client/metric_ask.h"

/*
 * Find the pod-template-hash that first appears in a metric's series during `range`, and set
 * a->hash to it. Returns NULL, or the server's error. a->hash stays NULL if there is none.
 * `*ret_needs_hash` is set if the metric's query selects a version by its hash.
 */
const char *new_hash_find(struct asking *a, const struct metric_spec *m, struct metric_range range,
                          bool *ret_needs_hash);

#endif
