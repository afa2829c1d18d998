#!/usr/bin/env bash
# Behind Istio's and Linkerd's sidecars, a first Canary has the built-in metrics, which see the first errors of a new pod.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"
# shellcheck source=tests/support/serve_past.sh
. "$root/tests/support/serve_past.sh"
now=1700000040

# Each namespace has a pod with 90 good requests a minute, and 10 of the kind that the namespace is named after.
istio() { echo "istio_requests_total{reporter=\"${4:-destination}\",destination_workload_namespace=\"$1\",destination_workload=\"web\",$2} $3"; }
linkerd() { echo "response_total{namespace=\"$1\",deployment=\"web\",instance=\"a\",pod=\"web-1\",direction=\"${4:-inbound}\",tls=\"true\",$2} $3"; }
{
    {
        for kind in http grpc not-found first; do istio $kind 'response_code="200"' 90; done
        istio http 'response_code="503"' 10
        istio grpc 'response_code="200",grpc_response_status="14"' 10
        istio not-found 'response_code="404"' 10
        istio ambient 'response_code="200"' 90 waypoint && istio ambient 'response_code="503"' 10 waypoint
        for kind in http grpc probed outbound first; do linkerd $kind 'classification="success"' 90; done
        linkerd http 'classification="failure",status_code="503"' 10
        linkerd grpc 'classification="failure",status_code="200",grpc_status="14"' 10
        linkerd probed 'classification="failure",route_name="probe"' 10
        linkerd outbound 'classification="failure"' 10 outbound
    } | awk -v now=$now '{ for (n = 0; n <= 40; n++) printf "%s %g %d\n", $1, n * $2 / 4, now - 600 + 15 * n }'
    # These ten errors all come before the first scrape of their series.
    { istio first 'response_code="503"' 10 && linkerd first 'classification="failure"' 10; } | awk -v now=$now '{ for (t = 30; t >= 0; t -= 15) print $0, now - t }'
    echo '# EOF'
} >"$work/samples"
serve_past "$work/samples"

app() { # POD_METADATA [PROBED_PATH]; NS changes it
    echo "{apiVersion: apps/v1, kind: Deployment, metadata: {name: web, namespace: ${NS:-prod}}, spec: {replicas: 10, selector: {matchLabels: {app: web}},
      template: {metadata: {$1}, spec: {containers: [{name: app, image: 'web:1', ports: [{name: http, containerPort: 8080}],
        lifecycle: {preStop: {sleep: {seconds: 5}}}, readinessProbe: {httpGet: {path: ${2:-/healthz}, port: http}}}]}}}}" >app.yaml
}
with_istio='labels: {app: web, sidecar.istio.io/inject: "true"}'
# shellcheck disable=SC2034 # the cases read it by its name
with_linkerd='labels: {app: web}, annotations: {linkerd.io/inject: enabled}'
init() { exits 0 "$coalmine" init app.yaml --name web "$@" && cp "$out" canary.yaml; }
success() {
    "$coalmine" metric --canary canary.yaml --prometheus "http://$address" --at "$(date -u -d "@$now" +%FT%TZ)" -o json >"$out" || true
    jq -rs '.[0].value | if . then round else . end' "$out"
}
caught() { "$coalmine" sweep -o json canary.yaml app.yaml --rps 5 --errors 5% --runs 2000 "$@" | jq '.cells[0].rollback.p * 100 | floor'; }

test_the_built_in_query_counts_every_failure() {
    local provider kind path value pods
    while read -r provider kind path value; do
        pods=with_$provider
        NS=$kind app "${!pods}" "$path"
        init --provider "$provider"
        ! grep -q coalmine.dev/series canary.yaml || fail 'it names series'
        does_not_say 'first errors'
        equals "$provider $kind $(success)" "$provider $kind $value"
    done <<'END'
istio   http      /healthz  90
istio   grpc      /healthz  90
istio   not-found /healthz  100
istio   ambient   /healthz  90
istio   first     /healthz  90
linkerd http      /healthz  90
linkerd grpc      /healthz  90
linkerd outbound  /healthz  100
linkerd probed    /         90
linkerd probed    /products 90
linkerd first     /healthz  90
END
}

test_a_quiet_service_with_ten_pods_stops_more_bad_releases_than_with_rate() {
    app "$with_istio" && init
    [ "$(caught)" -ge 99 ]
    [ "$(caught --comply counted-requests)" -le 88 ]
}

test_only_a_query_that_is_written_out_fails_every_cancelled_request() {
    app "$with_istio" && init --queries
    grep -qF 'response_code!~"5..|0"' canary.yaml
    says 'a request that its client cancels counts as failed; if that is common, fit the minimum'
}

test_what_it_writes_passes_check_and_test() {
    local provider pods
    for provider in istio linkerd; do
        pods=with_$provider
        app "${!pods}"
        init --provider $provider
        grep -q 'thresholdRange: {max: 500}' canary.yaml
        exits 0 "$coalmine" check --fail-on warning canary.yaml
        exits 0 "$coalmine" test canary.yaml
        exits 0 "$coalmine" test --profile flagger-1.44 canary.yaml
        init --provider $provider --queries
        ! grep -q ' rate(istio' canary.yaml || fail 'a query has rate()'
        exits 0 "$coalmine" check --fail-on warning canary.yaml
        exits 0 "$coalmine" test --profile flagger-1.44 canary.yaml
    done
}

test_a_refit_neither_adds_nor_removes_named_series() {
    app "$with_istio" && init
    cp canary.yaml built-in.yaml
    sed 's|^  annotations:$|&\n    coalmine.dev/series: istio|' built-in.yaml >named.yaml
    grep -q coalmine.dev/series named.yaml
    init named.yaml && cmp canary.yaml named.yaml
    init built-in.yaml && cmp canary.yaml built-in.yaml
}

run_cases
