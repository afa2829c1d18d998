#!/usr/bin/env bash
# Behind Istio's and Linkerd's sidecars, a first Canary names their series, and so sees the first errors of a new pod.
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
        for kind in http grpc not-found cancelled first; do istio $kind 'response_code="200"' 90; done
        istio http 'response_code="503"' 10
        istio grpc 'response_code="200",grpc_response_status="14"' 10
        istio not-found 'response_code="404"' 10
        istio cancelled 'response_code="0"' 10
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
named_series() { sed -n '/coalmine.dev\/series:/ { n; s/ //gp }' canary.yaml; }
drop_series() { sed -i '/coalmine.dev\/series:/,+1d' canary.yaml; }
success() {
    "$coalmine" metric --canary canary.yaml --prometheus "http://$address" --at "$(date -u -d "@$now" +%FT%TZ)" -o json >"$out" || true
    jq -rs '.[0].value | if . then round else . end' "$out"
}
caught() { "$coalmine" sweep -o json canary.yaml app.yaml --rps 5 --errors 5% --runs 2000 | jq '.cells[0].rollback.p * 100 | floor'; }

test_the_series_count_every_failure_of_the_built_in_query() {
    local provider kind path named built_in pods
    while read -r provider kind path named built_in; do
        pods=with_$provider
        NS=$kind app "${!pods}" "$path"
        init --provider "$provider"
        equals "$provider $kind $(success)" "$provider $kind $named"
        drop_series
        equals "$provider $kind built-in $(success)" "$provider $kind built-in $built_in"
    done <<'END'
istio   http      /healthz  90  90
istio   grpc      /healthz  90  90
istio   not-found /healthz  100 100
istio   cancelled /healthz  100 100
istio   first     /healthz  90  100
linkerd http      /healthz  90  90
linkerd grpc      /healthz  90  90
linkerd outbound  /healthz  100 100
linkerd probed    /         90  90
linkerd probed    /products 90  90
linkerd first     /healthz  90  100
END
}

test_a_quiet_service_with_ten_pods_stops_more_bad_releases() {
    app "$with_istio" && init
    equals "$(named_series)" istio
    says 'p99 under 500ms'
    does_not_say 'cancels'
    does_not_say 'first errors'
    [ "$(caught)" -ge 99 ]
    drop_series
    [ "$(caught)" -le 88 ]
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
        for queries in '' --queries; do
            init --provider $provider $queries
            grep -q 'thresholdRange: {max: 500}' canary.yaml
            ! grep -q ' rate(istio' canary.yaml || fail 'a query has rate()'
            exits 0 "$coalmine" check --fail-on warning canary.yaml
            exits 0 "$coalmine" test canary.yaml
        done
    done
}

test_a_waypoint_keeps_the_built_in_query() {
    NS=ambient app 'labels: {app: web, sidecar.istio.io/inject: "true", istio.io/dataplane-mode: ambient}' && init
    equals "$(named_series)" ''
    says 'first errors of each new series'
    equals "$(success)" 90
}

test_an_operator_with_flaggers_profile_gets_no_annotation() {
    app "$with_istio"
    for args in --profile=flagger-1.44 '-profile, flagger-1.44'; do
        echo "{apiVersion: apps/v1, kind: Deployment, metadata: {name: coalmine, namespace: coalmine}, spec: {selector: {matchLabels: {app: coalmine}},
          template: {metadata: {labels: {app: coalmine}}, spec: {containers: [{name: coalmine, image: 'coalmine:1', args: [operator, $args]}]}}}}" >operator.yaml
        init operator.yaml
        says 'first errors of each new series'
        exits 0 "$coalmine" test --profile flagger-1.44 canary.yaml
    done
    init operator.yaml --queries
    does_not_say 'first errors'
    exits 0 "$coalmine" test --profile flagger-1.44 canary.yaml
}

test_other_proxies_say_what_rate_misses() {
    app 'labels: {app: web, kuma.io/sidecar-injection: enabled}' && init
    equals "$(named_series)" ''
    says 'the first errors of each new series, which rate() never sees'
}

test_a_refit_neither_adds_nor_removes_it() {
    app "$with_istio" && init
    cp canary.yaml named.yaml && drop_series && cp canary.yaml built-in.yaml
    sed '/^    metrics:/,$d' built-in.yaml >without-metrics.yaml
    init named.yaml && cmp canary.yaml named.yaml
    init built-in.yaml && cmp canary.yaml built-in.yaml
    init without-metrics.yaml
    grep -q request-success-rate canary.yaml
    equals "$(named_series)" ''
    says 'first errors of each new series'
}

run_cases
