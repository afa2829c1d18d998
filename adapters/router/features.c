#include "adapters/router/features.h"

#include <string.h>

#define OTHER_SERIES                                                                               \
    "; to keep a proxy's metrics, add a MetricTemplate or coalmine.dev/series (Flagger lacks that)"
#define BY_SERVICE "use gatewayapi:v1, with the Service under spec.service.gatewayRefs" OTHER_SERIES
#define BY_GATEWAY "use gatewayapi:v1 with a Gateway of another project" OTHER_SERIES

#define SMI_FEATURES(with_gateways, what_ended)                                                    \
    {                                                                                              \
        .weights = true, .hosts = true, .hosts_first_only = true, .gateways = (with_gateways),     \
        .object_kinds = "TrafficSplit", .end = (what_ended), .instead = BY_SERVICE                 \
    }
#define SMI_END "the Service Mesh Interface was archived in October 2023"
#define APPMESH_END .end = "AWS ended App Mesh on 2026-09-30", .instead = BY_GATEWAY, .gone = true

#define GATEWAY_FEATURES                                                                           \
    .weights = true, .ab = MATCH_LOGIC_FULL, .ab_headers = MATCH_EXACT | MATCH_REGEX,              \
    .ab_query_params = MATCH_EXACT | MATCH_REGEX, .mirror = MIRROR_ITERATIONS_ONLY,                \
    .service_match = true, .service_match_prefix = true,                                           \
    .service_uri = MATCH_EXACT | MATCH_PREFIX | MATCH_REGEX,                                       \
    .service_headers = MATCH_EXACT | MATCH_REGEX,                                                  \
    .service_query_params = MATCH_EXACT | MATCH_REGEX, .service_method = true, .rewrite = true,    \
    .rewrite_prefix = true, .rewrite_authority = true, .headers = true, .service_mirror = true,    \
    .hosts = true, .gateway_refs = true, .apex_metadata = true, .needs_gateway_refs = true,        \
    .object_kinds = "HTTPRoute"

const struct provider_features features_apisix = {
    .weights = true, .needs_route_ref = true, .object_kinds = "ApisixRoute"};
const struct provider_features features_appmesh = {
    .weights = true,
    .ab = MATCH_LOGIC_ALL_AND,
    .ab_headers = MATCH_ALL_FORMS,
    .service_match_prefix = true,
    .service_uri = MATCH_PREFIX,
    .retries = true,
    .timeout = true,
    .hosts = true,
    .backends = true,
    .apex_metadata = true,
    .needs_mesh_name = true,
    .object_kinds = "VirtualNode, VirtualService",
    APPMESH_END,
};
const struct provider_features features_appmesh_v1beta2 = {
    .weights = true,
    .ab = MATCH_LOGIC_ALL_AND,
    .ab_headers = MATCH_ALL_FORMS,
    .service_match_prefix = true,
    .service_uri = MATCH_PREFIX,
    .retries = true,
    .timeout = true,
    .hosts = true,
    .backends = true,
    .apex_metadata = true,
    .object_kinds = "VirtualNode, VirtualRouter, VirtualService",
    APPMESH_END,
};
const struct provider_features features_contour = {
    .weights = true,
    .ab = MATCH_LOGIC_FULL,
    .ab_headers = MATCH_ALL_FORMS,
    .service_match_prefix = true,
    .service_uri = MATCH_PREFIX,
    .retries = true,
    .timeout = true,
    .apex_metadata = true,
    .needs_retry_on = true,
    .object_kinds = "HTTPProxy",
};
const struct provider_features features_gatewayapi_v1 = {
    GATEWAY_FEATURES,    .affinity = AFFINITY_CANARY_AND_PRIMARY,
    .timeout = true,     .backend_timeout = true,
    .cors_policy = true, .cors_since = "Gateway API 1.5, or the experimental channel before it",
};
const struct provider_features features_gatewayapi_v1beta1 = {
    GATEWAY_FEATURES,
    .affinity = AFFINITY_CANARY,
};
const struct provider_features features_gloo = {
    .weights = true,
    .ab = MATCH_LOGIC_FULL,
    .ab_headers = MATCH_EXACT | MATCH_REGEX,
    .apex_metadata = true,
    .upstream_ref = true,
    .object_kinds = "Upstream, RouteTable",
    .end = "the open source edition of Gloo ends on 2026-12-31",
    .instead = BY_GATEWAY,
};
const struct provider_features features_istio = {
    .weights = true,
    .ab = MATCH_LOGIC_FULL,
    .ab_headers = MATCH_ALL_FORMS,
    .ab_query_params = MATCH_EXACT | MATCH_PREFIX | MATCH_REGEX,
    .ab_source_labels = true,
    .mirror = MIRROR_FULL,
    .mirror_weight = true,
    .affinity = AFFINITY_CANARY_AND_PRIMARY,
    .tcp = true,
    .service_match = true,
    .service_match_prefix = true,
    .service_uri = MATCH_ALL_FORMS,
    .service_headers = MATCH_EXACT | MATCH_PREFIX | MATCH_REGEX,
    .service_query_params = MATCH_EXACT | MATCH_PREFIX | MATCH_REGEX,
    .service_method = true,
    .rewrite = true,
    .rewrite_authority = true,
    .retries = true,
    .timeout = true,
    .headers = true,
    .cors_policy = true,
    .cors_allow_origins = true,
    .hosts = true,
    .gateways = true,
    .delegation = true,
    .traffic_policy = true,
    .port_discovery = true,
    .apex_metadata = true,
    .object_kinds = "VirtualService, DestinationRule",
};
const struct provider_features features_knative = {
    .weights = true,
    .needs_knative_target = true,
    .object_outlives = true,
    .object_kinds = "",
};
const struct provider_features features_kubernetes = {.forced_blue_green = true,
                                                      .object_kinds = ""};
const struct provider_features features_kuma = {
    .weights = true,
    .apex_metadata = true,
    .object_kinds = "MeshHTTPRoute, MeshTCPRoute",
    .end = "Kuma 3.0 will not find the Services that these routes name",
    .instead = BY_SERVICE,
};
const struct provider_features features_linkerd =
    SMI_FEATURES(false, "Linkerd has deprecated its SMI extension, without which nothing is split");
const struct provider_features features_nginx = {
    .weights = true,
    .ab = MATCH_LOGIC_NGINX,
    .ab_headers = MATCH_EXACT | MATCH_REGEX,
    .ab_cookie_is_name = true,
    .needs_ingress_ref = true,
    .object_kinds = "Ingress",
    .end = "ingress-nginx has had no releases since March 2026",
    .instead = BY_GATEWAY,
};
const struct provider_features features_osm =
    SMI_FEATURES(false, "Open Service Mesh was archived in favour of Istio");
const struct provider_features features_skipper = {
    .weights = true, .needs_ingress_ref = true, .object_kinds = "Ingress"};
const struct provider_features features_smi_v1alpha1 = SMI_FEATURES(true, SMI_END);
const struct provider_features features_smi_v1alpha2 = SMI_FEATURES(true, SMI_END);
const struct provider_features features_smi_v1alpha3 = SMI_FEATURES(true, SMI_END);
const struct provider_features features_traefik = {
    .weights = true,
    .apex_metadata = true,
    .object_kinds = "TraefikService",
    .proxy_setting = "Traefik needs providers.kubernetesCRD.allowEmptyServices: true, or it "
                     "answers 404 to everybody while the new version has users and no ready pod"};
