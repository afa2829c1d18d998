/* adapters/base/knative_hash.h — how the status of a Canary names a Knative revision. */
#ifndef COALMINE_BASE_KNATIVE_HASH_H
#define COALMINE_BASE_KNATIVE_HASH_H

#include "engine/checksum.h"
#include "engine/hash.h"

/* Hash a revision's name as Flagger does for lastAppliedSpec and lastPromotedSpec. */
static inline void knative_hash(const char *revision, char out[CHECKSUM_SIZE])
{
    checksum_encode(fnv1a_32_text(fnv1a_32_text(FNV1A_32_INIT, "(string)"), revision), out);
}

#endif
