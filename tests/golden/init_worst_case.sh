#!/usr/bin/env bash
# The worst case that `init` prints covers every release that `prove` finds, and the manual's timeouts cover it.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"

seconds() { echo $(($(sed -E 's/h/*3600+/; s/m/*60+/; s/s/+/; s/$/0/' <<<"$1"))); } # 2h40m
worst_case() { seconds "$(sed -n 's/.*worst case \([0-9hms]*\).*/\1/p' "$err")"; }
covers() { # SECONDS CANARY
    local proved
    exits 0 "$coalmine" prove "$2" --mishaps 0 -o wide
    proved=$(seconds "$(sed -n 's/.*every release ends within \([0-9hms]*\).*/\1/p' "$out")")
    ((proved > 3600)) || fail "prove leaves the waits for requests out: $(cat "$out")"
    (($1 >= proved)) || fail "init says $1 seconds, and prove $proved"
}

test_it_covers_the_waits_for_requests() {
    for app in istio gateway; do
        exits 0 "$coalmine" init "$root/tests/golden/init/$app.yaml" --name web
        cp "$out" canary.yaml
        covers "$(worst_case)" canary.yaml
    done
}

test_the_default_of_status_wait_covers_them_too() {
    local timeout
    exits 0 "$coalmine" status --help
    timeout=$(sed -n 's/.*--timeout=.*(default: \([0-9hms]*\)).*/\1/p' "$out")
    exits 0 "$coalmine" init "$root/tests/golden/init/istio.yaml" --name web
    cp "$out" canary.yaml
    covers "$(seconds "$timeout")" canary.yaml
}

test_without_a_metric_the_timeout_allows_for_one() {
    local advised timeout
    exits 0 "$coalmine" init "$root/docs/guides/shop/app.yaml" --in-place
    advised=$(seconds "$(sed -n 's/.*or to \([0-9hms]*\) once you add a metric.*/\1/p' "$err")")
    sed 's/metrics: \[\].*/metrics: [{name: request-success-rate, thresholdRange: {min: 99}}, {name: request-duration, thresholdRange: {max: 500}}]/
        s/^  annotations:/&\n    coalmine.dev\/series: http_request_duration_seconds_count/' "$out" >canary.yaml
    covers "$advised" canary.yaml
    timeout=$(sed -n 's/.*--rollback-on-failure --timeout \([0-9hms]*\)$/\1/p' "$root/docs/guides/in-place-helm.md")
    (($(seconds "$timeout") >= advised)) || fail "the guide's $timeout is less than $advised seconds"
}

# With a request every few minutes, most checks have no result, and each of them makes a long step longer.
test_prove_and_explain_cover_a_release_of_mostly_empty_checks() {
    local took ends more
    local analysis='interval: 1m, threshold: 1, stepWeights: [20, 50], metrics: [{name: request-success-rate, thresholdRange: {min: 99}, interval: 1m}]'
    local canary="apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/step-lengths: '20=30m,50=30m'}}"
    echo "{$canary, spec: {provider: istio, targetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}, service: {port: 80}, analysis: {$analysis}}}" >canary.yaml
    printf '%s\n' 'life: v1' "canary: {analysis: {$analysis}}" 'world: {traffic: 600}' 'timeline: [{at: 5m, deploy: v2}, {at: 6m5s, traffic: 1}]' \
        'until: 12h' 'rules: []' "--- {$canary}" >life.yaml
    exits 0 "$coalmine" simulate life.yaml
    took=$(($(seconds "$(sed -n 's/.*Succeeded at \([0-9hms]*\).*/\1/p' "$out")") - 300))
    exits 0 "$coalmine" explain canary.yaml
    says 'Checks without requests can add up to 9h more' # 60 checks, each after nine empty ones
    exits 0 "$coalmine" prove canary.yaml --mishaps 0
    ends=$(seconds "$(sed -n 's/.*duration of any release.* at most \([0-9hms]*\).*/\1/p' "$out")")
    more=$(seconds "$(sed -n 's/.*Checks without requests can add \([0-9hms]*\).*/\1/p' "$out")")
    ((took > ends && took <= ends + more)) || fail "it took $took seconds, and prove says $ends and $more"
}

run_cases
