#!/usr/bin/env bash
# Which series `audit` fetches from a real Prometheus, and when it fetches them again.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"
# shellcheck source=tests/support/serve_past.sh
. "$root/tests/support/serve_past.sh"
. "$root/tests/support/until.sh"
now=$(date +%s)

grows() { # SERIES STEP: by so much in each 30 seconds of the last three hours
    awk -v series="$1" -v step="$2" -v now="$now" 'BEGIN {
        for (n = 1; n <= 360; n++) printf "%s %d %d\n", series, n * step, now - 10800 + 30 * n }'
}
{
    grows 'http_requests_total{app="web-primary",code="200"}' 600
    grows 'http_errors_total{app="web-primary"}' 0
    grows 'http_requests_total{app="twin-primary",code="200",cluster="east"}' 600
    grows 'http_requests_total{app="twin-primary",code="200",cluster="west"}' 600
    echo '# EOF'
} >"$work/samples"
serve_past "$work/samples"

canary() { # NAME RANGE QUERY
    cat >canary.yaml <<END
apiVersion: flagger.app/v1beta1
kind: Canary
metadata: {name: $1, namespace: shop}
spec:
  provider: istio
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: $1}
  service: {port: 80}
  analysis:
    interval: 1m
    threshold: 3
    stepWeights: [25, 50]
    metrics:
    - name: requests
      interval: 2m
      thresholdRange: {$2}
      query: |
        $3
END
}
all='sum(rate(http_requests_total{app="{{ target }}"}[2m]))'
success="100 * sum(rate(http_requests_total{app=\"{{ target }}\",code!~\"5..\"}[2m])) / $all"
audit() { "$coalmine" audit --prometheus "http://$address" --since 1h --runs 100 "$@"; }

test_the_clusters_prometheus_is_asked_again_for_a_db() {
    canary web 'min: 99' "$success"
    echo "{apiVersion: v1, kind: Namespace, metadata: {name: shop}}
---
{apiVersion: v1, kind: Service, metadata: {name: prometheus, namespace: shop, annotations: {test/backend: 'http://$address'}},
  spec: {selector: {component: prometheus}, ports: [{port: 9090}]}}" >objects.yaml
    "$coalmine" cluster --port 0 --apply "$root/crds" --apply objects.yaml --apply canary.yaml --write-kubeconfig kubeconfig >url &
    trap 'kill $!' EXIT
    until_true test -s url
    local again=("$coalmine" audit --kubeconfig kubeconfig --runs 100 --db audit.db)
    exits 0 audit canary.yaml --db audit.db
    exits 0 "${again[@]}"
    says 'against 1 hour of traffic'
    exits 0 "${again[@]}" --refresh --since 2h
    says 'against 2 hours of traffic'
    exits 0 "${again[@]}"
    says 'against 3 hours of traffic'
    exits 0 "${again[@]}"
    says '0 fetched, 1 already there'
}

test_a_missing_counter_of_failures_is_named() {
    canary web 'max: 1' "100 * sum(rate(http_errors_total{app=\"{{ target }}\"}[2m])) / $all"
    exits 0 audit canary.yaml -o json
    does_not_say 'has no series'
    sed -i s/http_errors_total/http_request_errors_total/ canary.yaml
    exits 1 audit canary.yaml -o json --catch 5%
    equals "$(jq -c '.canaries[0] | [.flaw, .falseRollbacks.p]' "$out")" '["metric requests lacks its counter of failures",1]'
    sed -i 's/100 \* /&(/; s| / | or vector(0))&|' canary.yaml
    exits 0 audit canary.yaml
    says 'Modelled: metric requests as if it sees failures'
    grep -q 'shop/web: .*check http_request_errors_total: it has no series' "$out"
}

test_a_comment_may_end_a_matcher() {
    canary web 'min: 99' "100 * sum(rate(http_requests_total{
          app=\"{{ target }}\", # the canary's pods
          code!~\"5..\" # 4xx is fine, too
        }[2m])) / $all"
    exits 0 audit canary.yaml -o json
    equals "$(jq -c '.canaries[0].history | [(.requests / .secondsWithData | round), .failed]' "$out")" '[20,0]'
}

test_mixed_clusters_can_be_accepted_after_a_fetch() {
    canary twin 'min: 99' "$success"
    echo "  metricsServer: http://$address" >>canary.yaml
    exits 1 audit canary.yaml --catch 5%
    says 'mixes several clusters'
    exits 0 audit canary.yaml --metrics-label 'cluster=*'
    does_not_say 'mixes several clusters'
}

run_cases
