#!/usr/bin/env bash
# What `check`, `init` and `render` do about Ingresses that compete in Skipper.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"

ingress() { # NAME [PREDICATE]; the variables below change the rest
    echo "--- {apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: {name: $1, namespace: ${ns-shop},
      annotations: {zalando.org/skipper-predicate: '${2-}', zalando.org/skipper-routes: '${routes-}'}},
      spec: {ingressClassName: '${class-skipper}', rules: [{host: '${host-shop.test}', http: {paths: [
      {path: '${path-/}', pathType: ${type-Prefix}, backend: {service: {name: web, port: {number: 80}}}}]}}]}}"
}
canary='--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: web, namespace: shop}, spec: {provider: skipper,
  ingressRef: {apiVersion: networking.k8s.io/v1, kind: Ingress, name: web}, service: {port: 80},
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: web}, analysis: {interval: 1m, threshold: 3, stepWeights: [10]}}}'
losers() { # COUNT INGRESS...
    printf '%s\n' "$canary" "${@:2}" >in.yaml
    exits "$(($1 > 0))" "$coalmine" render in.yaml
    [ "$1" = 0 ] || says 'overlaps Ingress web'
    exits 0 "$coalmine" check in.yaml
    [ "$(cat "$out" "$err" | grep -c '\[CM722\]')" = "$1" ] || fail "expected $1 of CM722 in: ${*:2}"
}
post='Method("POST")' pattern=ImplementationSpecific

test_an_ingress_that_outranks_the_source_is_reported() {
    losers 1 "$(ingress web)" "$(ingress writes "$post")"
    says 'add Weight(200)'
    does_not_say 'never reach'
    losers 1 "$(host='' ingress web)" "$(ns=other ingress web)"
    losers 1 "$(ingress web)" "$(class='' type=Exact ingress writes "$post")"
    losers 1 "$(ingress web)" "$(type=$pattern ingress writes "$post")"
    losers 1 "$(type=$pattern ingress web)" "$(type=$pattern path=/admin ingress writes "$post")"
    losers 1 "$(ingress web)" "$(type=$pattern path='' ingress writes "PathSubtree(\"/\") && $post")"
    losers 1 "$(ingress web 'Cookie("a", "b")')" "$(ingress writes "$post")"
}
test_every_ingress_and_each_of_its_routes_needs_the_weight() {
    losers 1 "$(ingress web)" "$(ingress a "Weight(200) && $post")" "$(ingress b "$post && Cookie(\"a\", \"b\")")"
    losers 1 "$(ingress web)" "$(ingress a "Weight(100) && $post")"
    losers 1 "$(ingress web)" "$(routes="$post -> <shunt>" ingress a "Weight(200) && $post")"
    losers 0 "$(ingress web)" "$(routes="Weight(200) && $post -> <shunt>" ingress a "Weight(200) && $post")"
    says 'keep that route'
}
test_an_ingress_that_keeps_its_requests_is_not_reported() {
    losers 0 "$(ingress web)" "$(path=/api ingress a "$post")" "$(host=b.test ingress b "$post")" \
        "$(class=nginx ingress c "$post")" "$(ingress d 'False()')" "$(host='' ingress e)"
    losers 0 "$(ingress web 'Method("GET")')" "$(ingress a "$post && True()")" "$(ingress b)"
    losers 0 "$(ingress web 'Header("v", "1")')" "$(ingress a 'Header("v", "2")')"
    losers 0 "$(type=$pattern path=/shop ingress web)" "$(type=$pattern path=/api ingress a "$post")" \
        "$(type=$pattern path=/shop/api ingress b)"
    losers 0 "$(ingress web)" "$(ingress twin)"
    says 'Skipper picks either'
}
test_init_warns_and_does_not_claim_the_opposite() {
    { ingress web && ingress writes "$post"; } >in.yaml
    exits 1 "$coalmine" init "$root/docs/guides/shop/app.yaml" in.yaml
    says '[CM722]'
    does_not_say 'only after its promotion'
}
run_cases
