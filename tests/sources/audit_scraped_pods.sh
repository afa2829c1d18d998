#!/usr/bin/env bash
# `audit` on pods that a real Prometheus has discovered and scraped, through 34 rolling updates and a revert.
# Their series begin with their first request, and scrapes fail while pods end. tests/support/record_scraped_pods.py has recorded them.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"
# shellcheck source=tests/support/serve_past.sh
. "$root/tests/support/serve_past.sh"

# The recording is moved to yesterday by whole minutes, so that the clock does not matter.
end=$((($(date +%s) / 86400 - 1) * 86400))
gzip -dc "$root/tests/sources/scraped_pods.txt.gz" >"$work/recorded"
last=$(awk '$3 > last { last = $3 } END { printf "%d", last }' "$work/recorded")
awk -v by=$((end - (last / 60 + 1) * 60)) 'NF == 3 { $3 = sprintf("%.3f", $3 + by) } 1' "$work/recorded" >"$work/history"
serve_past "$work/history"

fetch() {
    cat >canary.yaml <<END
apiVersion: flagger.app/v1beta1
kind: Canary
metadata:
  name: web
  namespace: shop
  annotations: {coalmine.dev/series: http_requests_total}
spec:
  provider: istio
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: web}
  service: {port: 80}
  analysis:
    interval: 1m
    threshold: 2
    stepWeights: [25, 50]
    metrics: [{name: request-success-rate, interval: 1m, thresholdRange: {min: 98}}]
END
    exits 0 "$coalmine" audit canary.yaml --prometheus "http://$address" --since 1h --until "$(date -u -d "@$end" +%FT%TZ)" --runs 1000 -o json
    jq '.canaries[0]' "$out" >json
}
has() { jq -e "$1" json >/dev/null || fail "not $1 in: $(jq -c '.deploys.list |= map(.row)' json)"; }

test_both_bad_deploys_are_stopped_although_one_is_not_among_the_newest() {
    fetch
    has '.deploys.summary | startswith("You reverted 1 of 34 deploys; this policy stops it, and 1 other.")'
    has '[.deploys.list[] | select(.stopped).replicaSet] == ["web-7d9f84445", "web-7d9f84478"]'
    has '[.deploys.list[0, -1].fault.errors - 0.1 | fabs < 0.02] == [true, true]'
    has '.deploys.replayed < 34'
}

test_their_errors_are_no_false_rollbacks() {
    fetch
    has '.falseRollbacks.p < 0.02 and (.modelled | any(endswith("came and went with 2 versions")))'
}

run_cases
