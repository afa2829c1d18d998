/* tools/client/record_advice.h — how to read the flight record that the operator keeps. */
#ifndef COALMINE_CLIENT_RECORD_ADVICE_H
#define COALMINE_CLIENT_RECORD_ADVICE_H

#include "adapters/base/arena.h"
#include "adapters/kube/client.h"

/*
 * Find the operator in the cluster, and return a sentence in `arena` that says how to read its
 * flight record. Returns NULL if no operator of our chart keeps a record.
 */
const char *record_advice(struct arena *arena, struct kube_client *kube, const char *ns,
                          const char *name);

#endif
