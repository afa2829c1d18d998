/*
 * adapters/router/table.h — the table of providers: what splits the traffic where spec.provider
 * says so.
 *
 * To add one: a line here, and a file adapters/router/NAME.c that defines router_NAME (build.h) and
 * features_NAME (features.h). `check`, the operator and `render` follow from these. The schema
 * crds/canary.yaml needs the name, queries/builtin.c the queries, and the chart rights to a kind
 * that is new in base/resource.h: tests/unit/test_names_everywhere.c proves all three.
 */
#ifndef COALMINE_ROUTER_TABLE_H
#define COALMINE_ROUTER_TABLE_H

/*
 * X(spec.provider, EXACT or PREFIX, router_, features_, family of queries in queries/builtin.c)
 * PREFIX: the string may go on, as in `smi:v1alpha1:istio`. An exact match comes first, then the
 * longest prefix. In the order of the schema.
 */
/* clang-format off */
#define ROUTERS(X) \
    X("apisix",             EXACT,  apisix,          apisix,             "apisix") \
    X("appmesh",            EXACT,  appmesh,         appmesh,            "appmesh") \
    X("appmesh:v1beta2",    PREFIX, appmesh_v1beta2, appmesh_v1beta2,    "appmesh") \
    X("contour",            EXACT,  contour,         contour,            "contour") \
    X("gatewayapi:v1",      PREFIX, gateway,         gatewayapi_v1,      "http") \
    X("gatewayapi:v1beta1", PREFIX, gateway,         gatewayapi_v1beta1, "http") \
    X("gloo",               PREFIX, gloo,            gloo,               "gloo") \
    X("istio",              EXACT,  istio,           istio,              "istio") \
    X("knative",            EXACT,  knative,         knative,            "knative") \
    X("kubernetes",         EXACT,  kubernetes,      kubernetes,         "http") \
    X("kuma",               EXACT,  kuma,            kuma,               "kuma") \
    X("linkerd",            EXACT,  smi,             linkerd,            "linkerd") \
    X("nginx",              EXACT,  nginx,           nginx,              "nginx") \
    X("osm",                EXACT,  smi,             osm,                "osm") \
    X("skipper",            EXACT,  skipper,         skipper,            "skipper") \
    X("smi:v1alpha1",       PREFIX, smi,             smi_v1alpha1,       "istio") \
    X("smi:v1alpha2",       PREFIX, smi,             smi_v1alpha2,       "istio") \
    X("smi:v1alpha3",       PREFIX, smi,             smi_v1alpha3,       "istio") \
    X("traefik",            EXACT,  traefik,         traefik,            "traefik")
/* clang-format on */

#endif
