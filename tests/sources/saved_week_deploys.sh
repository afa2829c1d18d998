#!/usr/bin/env bash
# In the week that `init --save-series` saves, a bad version's own fault is no false rollback. An outage still is one.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"
# shellcheck source=tests/support/serve_past.sh
. "$root/tests/support/serve_past.sh"
end=2880 # minutes
begin=$(($(date +%s) / 60 * 60 - 60 * end))

# service NAME ERRORS [SLOW [POD_LABEL]]: version `v` is deployed at minute 123 * v, and gets 20 requests a second.
# Two minutes later, the last one has gone. The shares are expressions of awk in `v` and the minute `m`.
service() {
    awk -v name="$1" -v label="${4:-pod}" -v begin="$begin" -v end="$end" 'BEGIN {
        for (v = 0; 123 * v < end; v++) {
            who = (label == "pod" ? "" : "kubernetes_") "namespace=\"shop\"," label "=\"" name "-7d9f8" \
                substr("456789bcdf", v / 10 + 1, 1) substr("456789bcdf", v % 10 + 1, 1) "-x2k4p\""
            for (m = 123 * v; m <= 123 * (v + 1) + 2; m++) {
                t = begin + 60 * m
                if (m == 123 * v) all = failed = slow = 0
                printf "http_requests_total{%s,code=\"200\"} %d %d\n", who, all - int(failed), t
                printf "http_requests_total{%s,code=\"500\"} %d %d\n", who, failed, t
                took = "http_request_duration_seconds_"
                printf "%sbucket{%s,le=\"0.1\"} %d %d\n", took, who, all - int(slow), t
                printf "%sbucket{%s,le=\"0.5\"} %d %d\n", took, who, all - int(slow), t
                printf "%sbucket{%s,le=\"1\"} %d %d\n%sbucket{%s,le=\"+Inf\"} %d %d\n", took, who, all, t, took, who, all, t
                printf "%scount{%s} %d %d\n%ssum{%s} %.2f %d\n", took, who, all, t, took, who, 0.05 * all + 0.7 * slow, t
                n = (m - 123 * v) % 123 < 2 ? 600 : 1200
                all += n; failed += n * ('"$2"'); slow += n * ('"${3:-0}"')
            }
        }
    }'
}
{
    service failing 'v == 7 ? 0.05 : 1 / 1200'
    service slow '1 / 1200' 'v == 7 ? 0.05 : 0' kubernetes_pod_name
    service outage 'm >= 830 && m < 1020 ? 0.05 : 1 / 1200' # it covers version 7
    service both 'v == 7 ? (m >= 900 && m < 940 ? 0.5 : 0.05) : 1 / 1200'
    echo '# EOF'
} >"$work/history"
serve_past "$work/history"

save() { # NAME: its week is then in series.yaml
    cat >app.yaml <<END
{apiVersion: apps/v1, kind: Deployment, metadata: {name: $1, namespace: shop}, spec: {replicas: 4, selector: {matchLabels: {app: $1}},
  template: {metadata: {labels: {app: $1}}, spec: {containers: [{name: app, image: app, ports: [{name: http, containerPort: 8080}]}]}}}}
END
    cat >old.yaml <<END
apiVersion: flagger.app/v1beta1
kind: Canary
metadata: {name: $1, namespace: shop}
spec:
  provider: istio
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: $1}
  service: {port: 8080}
  analysis:
    interval: 2m
    threshold: 3
    stepWeights: [20, 30, 40, 50]
    metrics:
      - {name: request-success-rate, interval: 2m, thresholdRange: {min: 99}}
      - {name: request-duration, interval: 2m, thresholdRange: {max: 500}}
END
    exits 0 "$coalmine" init app.yaml --gateway public --prometheus "http://$address" --save-series series.yaml
    cp "$out" canary.yaml
}
loses() { # CONDITION: it holds for the share of healthy releases that `diff` finds on both sides
    sed 's/50]/50, 60]/' old.yaml >new.yaml
    sed '/^  series:/,/^  week:/{/^  week:/!d}; s/^  week:/  series: []\n&/' series.yaml >figures.yaml
    exits 0 "$coalmine" diff old.yaml new.yaml figures.yaml -o json
    jq -e "[(.a, .b).sweep.cells[0].rollback.p] | debug | all(type == \"number\" and $1)" "$out"
}

test_a_failing_version_loses_no_healthy_release() {
    save failing
    loses '. == 0'
    grep 'came and went with 1 version\.' series.yaml
    exits 0 "$coalmine" test canary.yaml app.yaml series.yaml
    does_not_say 'rolled back'
}

test_a_slow_version_loses_no_healthy_release() {
    save slow
    loses '. == 0'
    exits 1 grep -E 'Z, .*%, +([6-9][0-9]|5[1-9])[0-9.]*ms,' series.yaml # each row has the usual mean of 50ms
}

test_an_outage_counts_although_a_version_came_and_went_in_it() { # it covers 6.6% of the time
    save outage
    loses '. > 0.05 and . < 0.08'
    exits 1 grep 'came and went' series.yaml
}

test_an_outage_during_a_bad_version_counts() { # it covers 1.4% of the time, and the version 4.3%
    save both
    loses '. > 0.008 and . < 0.025'
}

run_cases
