/*
 * adapters/router/limits.h — what a provider cannot do of that which a Canary asks for, in one
 * sentence each. `coalmine check` reports them, `explain` and `simulate` refuse what check calls an
 * error and say the others, and the operator says them in an Event before a release begins.
 */
#ifndef COALMINE_ROUTER_LIMITS_H
#define COALMINE_ROUTER_LIMITS_H

#include <stdbool.h>

#include "adapters/manifest/canary.h"

enum { GATEWAY_MATCHES_MAX = 64 }; /* in one rule of an HTTPRoute */

enum limit_kind {
    LIMIT_AB,         /* no A/B test at all */
    LIMIT_MATCHER,    /* a matcher that it does not understand */
    LIMIT_CONDITIONS, /* more conditions than it takes */
    LIMIT_LABELS,     /* sourceLabels */
    LIMIT_SPLIT,      /* no part of the traffic */
    LIMIT_MIRROR,
    LIMIT_AFFINITY,
    LIMIT_PATTERN,  /* a regular expression that its proxy cannot compile */
    LIMIT_TCP,      /* an A/B test or mirroring on a port without requests */
    LIMIT_BYPASSED, /* callers that do not follow the route */
};

struct limit {
    enum limit_kind kind;
    bool harms;       /* other users get the new version than those who are meant */
    const char *path; /* ".spec.analysis.match"; canary_place() finds it in a document */
    const char *what; /* the sentence, without a full stop */
    const char *instead;
};

typedef void limit_found(void *ctx, const struct limit *limit);
/*
 * Call `found` for each thing that the Canary asks for and its provider cannot do. The limit and
 * its strings are valid only during the call. Reports nothing for an unknown provider, or for a
 * Canary without an analysis.
 */
void provider_limits(const struct canary *canary, limit_found *found, void *ctx);
/*
 * Call `found` for each error that can keep the Canary's route from being written: an invalid
 * regex, an A/B test that the provider lacks, or an HTTP feature on a TCP port. `opaque` says that
 * the Service declares the port as plain TCP, whatever the Canary calls it.
 */
void provider_faults(const struct canary *canary, bool opaque, limit_found *found, void *ctx);
/*
 * Call `found` if Istio's sidecars would ignore the route's weights, because the port is TLS or the
 * Service is headless. `tls` and `headless` describe the actual Service, and count in addition to
 * what the Canary declares. Also call it if Linkerd's TrafficSplit would name no Service.
 */
void provider_bypasses(const struct canary *canary, bool tls, bool headless, limit_found *found,
                       void *ctx);

#define LIMIT_TLS_WHAT                                                                             \
    "sidecars send all calls for a port called https or tls to the primary, whatever the weights"
#define LIMIT_TLS_INSTEAD "call the port tcp, or take mesh out of spec.service.gateways"
#define LIMIT_HEADLESS_WHAT                                                                        \
    "a sidecar sends calls for a headless Service to the pod that the caller chose, whatever the " \
    "weights"
#define LIMIT_HEADLESS_INSTEAD "give it an address, or take mesh out of spec.service.gateways"

#endif
