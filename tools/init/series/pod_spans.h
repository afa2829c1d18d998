/* tools/init/series/pod_spans.h — when each version of a service ran, as its pods' names show. */
#ifndef COALMINE_INIT_POD_SPANS_H
#define COALMINE_INIT_POD_SPANS_H

#include "adapters/base/arena.h"
#include "adapters/base/json.h"
#include "engine/units.h"

constexpr ms_t POD_SPAN_BLUR_MS = 2 * MINUTE_MS; /* pods are not all scraped at the same time */

/* A time in which the pods of one ReplicaSet had series. */
struct pod_span {
    const char *replica_set;
    const char *matcher; /* selects its pods; NULL after loading */
    ms_t from_ms, until_ms;
    bool of_primary;
    bool is_idle; /* its pods were scraped, but have no series of requests */
};

struct pod_spans {
    struct pod_span *items; /* the owner frees it */
    size_t count, capacity;
};

/*
 * Build a query that groups the selector's series by pod name without its random suffix. A
 * gateway's series name the gateway's pods, so the pattern asks for the target's name. It also asks
 * for a hash, which leaves out a neighbour's pods, and names that are cut too short to tell apart.
 */
const char *pod_spans_query(struct arena *arena, const char *selector, long long window_s,
                            const char *label, const char *target);
/* Return the series' pod name prefix, or NULL if it has none that is safe to put in a query. */
const char *pod_spans_prefix_of(const cJSON *series);
/* Check whether a ReplicaSet's name, or the prefix of its pods' names, is that of a primary. */
bool pod_spans_is_primary(const char *name, const char *target);

/*
 * Record that the pods of `seen` had series at its time. Each ReplicaSet's times must come in
 * order. Returns false if memory runs out.
 */
bool pod_spans_add(struct pod_spans *spans, struct pod_span seen);
/*
 * Return the times in which each version served, the oldest first, in the arena. The functions
 * below take that result. This changes `spans`.
 */
struct pod_spans pod_spans_join(struct arena *arena, struct pod_spans *spans);
/* Return when the span's ReplicaSet was first seen, which orders the versions by age. */
ms_t pod_spans_born_ms(const struct pod_spans *spans, const struct pod_span *span);
/*
 * Check whether `span` took over from older versions of the same workload. The first version, the
 * first primary and the return of an older version are no deploys.
 */
bool pod_spans_is_deploy(const struct pod_spans *spans, const struct pod_span *span);

#endif
