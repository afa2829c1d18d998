/*
 * adapters/manifest/canary_fields.h — the fields of a Canary, and what they say of the objects that
 * stand for it in the cluster.
 *
 * Each field is read once (canary.h). Routers, workloads and the operator take struct object_spec
 * below, and look nowhere in the JSON. The engine decides with struct spec (engine/spec.h); where
 * it needs one of these fields too, canary.c derives its value.
 *
 * The tables are the one list of fields for both, and for `coalmine check`, which takes the places
 * of fields from it. To add a field, add its line to the table of its place, in the order of names.
 * An X line makes a member of the struct below and reads it. An ENGINE line is for a field that
 * only the engine needs.
 */
#ifndef COALMINE_MANIFEST_CANARY_FIELDS_H
#define COALMINE_MANIFEST_CANARY_FIELDS_H

#include <stdbool.h>
#include <stdint.h>

#include "adapters/base/json.h"
#include "adapters/manifest/defaults.h"

/*
 * X(member, name in the Canary, kind)
 *   STRING, INT, INT64, BOOL   "", 0 and false when absent; another type is an error
 *   TEXT, FLAG           a string and a bool that count as absent if they have another type
 *   TREE(shape)          const cJSON * in the normal form of that shape (base/shape.h), or NULL:
 *                        for what is copied into objects, or walked entry by entry
 *   any other            what its function in field_read.h returns
 * ENGINE(member, name in the Canary, reading)
 *   INT, BOOL, STRING    into the member of that name of struct analysis_spec or struct spec
 *   OWN                  by the function read_MEMBER() of canary.c
 *   ALIASED              one field with two names: canary_analysis() finds the one that counts
 */
/* clang-format off */
#define REF_FIELDS(X) \
    X(api_version,          "apiVersion",            STRING) \
    X(kind,                 "kind",                  STRING) \
    X(name,                 "name",                  STRING) \
    X(ns,                   "namespace",             TEXT)

#define SCALER_FIELDS(X) \
    X(api_version,          "apiVersion",            STRING) \
    X(kind,                 "kind",                  STRING) \
    X(name,                 "name",                  STRING) \
    X(queries,              "primaryScalerQueries",  TREE(SHAPE_OF_STRING_MAP)) \
    X(replicas,             "primaryScalerReplicas", TREE(SHAPE_OF_SCALER_REPLICAS))

#define SERVICE_FIELDS(X) \
    X(apex,                 "apex",                  TREE(SHAPE_OF_MARKS)) \
    X(app_protocol,         "appProtocol",           TEXT) \
    X(backend_timeout,      "backendTimeout",        TEXT) \
    X(backends,             "backends",              TREE(SHAPE_OF_STRINGS)) \
    X(canary,               "canary",                TREE(SHAPE_OF_MARKS)) \
    X(cors_policy,          "corsPolicy",            TREE(SHAPE_OF_ISTIO_CORS)) \
    X(delegation,           "delegation",            FLAG) \
    X(gateway_refs,         "gatewayRefs",           TREE(SHAPE_OF_PARENT_REFS)) \
    X(gateways,             "gateways",              TREE(SHAPE_OF_STRINGS)) \
    X(headers,              "headers",               TREE(SHAPE_OF_ISTIO_HEADERS)) \
    X(headless,             "headless",              FLAG) \
    X(hosts,                "hosts",                 TREE(SHAPE_OF_STRINGS)) \
    X(match,                "match",                 TREE(SHAPE_OF_ISTIO_MATCH)) \
    X(mesh_name,            "meshName",              TEXT) \
    X(mirror,               "mirror",                TREE(SHAPE_OF_MIRRORS)) \
    X(name,                 "name",                  STRING) \
    X(port,                 "port",                  INT) \
    X(port_discovery,       "portDiscovery",         BOOL) \
    X(port_name,            "portName",              TEXT) \
    X(primary,              "primary",               TREE(SHAPE_OF_MARKS)) \
    X(retries,              "retries",               TREE(SHAPE_OF_ISTIO_RETRY)) \
    X(rewrite,              "rewrite",               TREE(SHAPE_OF_REWRITE)) \
    X(target_port,          "targetPort",            TREE(SHAPE_OF_ANY)) \
    X(timeout,              "timeout",               TEXT) \
    X(traffic_distribution, "trafficDistribution",   TEXT) \
    X(traffic_policy,       "trafficPolicy",         TREE(SHAPE_OF_ISTIO_TRAFFIC_POLICY)) \
    X(unmanaged,            "unmanagedMetadata",     TREE(SHAPE_OF_MARK_NAMES))

#define AFFINITY_FIELDS(X) \
    X(cookie_name,          "cookieName",            STRING) \
    X(domain,               "domain",                TEXT) \
    X(http_only,            "httpOnly",              FLAG) \
    X(max_age,              "maxAge",                INT64) \
    X(partitioned,          "partitioned",           FLAG) \
    X(path,                 "path",                  TEXT) \
    X(primary_cookie_name,  "primaryCookieName",     STRING) \
    X(same_site,            "sameSite",              TEXT) \
    X(secure,               "secure",                FLAG)

#define ANALYSIS_FIELDS(X, ENGINE) \
    ENGINE(alerts,                  "alerts",                  OWN) \
    ENGINE(canary_ready_threshold,  "canaryReadyThreshold",    INT) \
    X(interval,                     "interval",                DURATION) \
    X(iterations,                   "iterations",              INT) \
    X(match,                        "match",                   MATCH) \
    ENGINE(max_weight,              "maxWeight",               INT) \
    ENGINE(metrics,                 "metrics",                 OWN) \
    X(mirror,                       "mirror",                  BOOL) \
    X(mirror_weight,                "mirrorWeight",            INT) \
    ENGINE(primary_ready_threshold, "primaryReadyThreshold",   INT) \
    X(affinity,                     "sessionAffinity",         AFFINITY) \
    ENGINE(step_weight,             "stepWeight",              INT) \
    ENGINE(step_weight_promotion,   "stepWeightPromotion",     INT) \
    ENGINE(step_weights,            "stepWeights",             OWN) \
    ENGINE(threshold,               "threshold",               INT) \
    ENGINE(webhooks,                "webhooks",                OWN)

#define SPEC_FIELDS(X, ENGINE) \
    ENGINE(analysis,                CANARY_ANALYSIS,           ALIASED) \
    X(scaler,                       "autoscalerRef",           SCALER) \
    ENGINE(analysis_alias,          CANARY_ANALYSIS_ALIAS,     ALIASED) \
    X(ingress,                      "ingressRef",              REF) \
    ENGINE(metrics_server,          "metricsServer",           STRING) \
    ENGINE(progress_deadline_s,     "progressDeadlineSeconds", INT) \
    X(provider,                     "provider",                STRING) \
    ENGINE(revert_on_deletion,      "revertOnDeletion",        BOOL) \
    X(route,                        "routeRef",                REF) \
    X(service,                      "service",                 SERVICE) \
    ENGINE(skip_analysis,           "skipAnalysis",            BOOL) \
    ENGINE(suspend,                 "suspend",                 BOOL) \
    X(target,                       "targetRef",               TARGET) \
    X(upstream,                     "upstreamRef",             REF)
/* clang-format on */

#define TYPE_TEXT const char *
#define TYPE_STRING const char *
#define TYPE_DURATION const char *
#define TYPE_INT int64_t
#define TYPE_INT64 int64_t
#define TYPE_BOOL bool
#define TYPE_FLAG bool
#define TYPE_TREE(shape) const cJSON *
#define TYPE_MATCH const cJSON *
#define TYPE_TARGET struct object_ref
#define TYPE_REF struct object_ref
#define TYPE_SCALER struct scaler_ref
#define TYPE_SERVICE struct service_spec
#define TYPE_AFFINITY struct affinity_spec
#define MEMBER(member, name, kind) TYPE_##kind member;
#define NO_MEMBER(member, name, reading)

/* Another object that the Canary names. */
struct object_ref {
    bool given;
    REF_FIELDS(MEMBER)
};
struct scaler_ref {
    bool given;
    SCALER_FIELDS(MEMBER)
};
struct service_spec {
    SERVICE_FIELDS(MEMBER)
};
struct affinity_spec {
    bool given;
    AFFINITY_FIELDS(MEMBER)
};
/* How an analysis splits the traffic. */
struct split_spec {
    ANALYSIS_FIELDS(MEMBER, NO_MEMBER)
};

struct object_spec {
    SPEC_FIELDS(MEMBER, NO_MEMBER)
    /* From `analysis`, or else `canaryAnalysis`; without either, all its fields are absent. */
    struct split_spec analysis;
    enum target_kind target_kind;
    enum scaler_kind scaler_kind;
    const char *apex;      /* name of the Service that users call */
    const char *port_name; /* of its main port */
};

#endif
