#!/usr/bin/env bash
# A large Canary gets its answer, or is told which one it lacks.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"

large() { # COUNT: of the items in every list, with the longest names
    jq -rn --argjson n "$1" '("n" * 55) as $name | ("s" * 63) as $ns | ("率" * 22) as $long |
    def each(f): [range($n) | f];
    def object($api; $kind; $id): {apiVersion: $api, kind: $kind, metadata: {name: $id, namespace: $ns}};
    object("flagger.app/v1beta1"; "Canary"; $name) + {spec: {provider: "istio",
      targetRef: {apiVersion: "apps/v1", kind: "Deployment", name: $name},
      service: {port: 8000, portDiscovery: true, hosts: each("h\(.).example"), match: each({uri: {prefix: "/p\(.)/"}})},
      analysis: {interval: "1m", threshold: 2, stepWeights: ([10] + each(11 + .))[:20],
        metrics: each({name: "m\(.)\($long)", templateRef: {name: "rate"}, interval: "1m", thresholdRange: {min: 99}}),
        webhooks: each({name: "h\(.)\($long)", url: "http://hooks.example/\(.)", timeout: "100ms"}),
        alerts: each({name: "a\(.)", providerRef: {name: "chat"}})}}},
    object("flagger.app/v1beta1"; "AlertProvider"; "chat") + {spec: {type: "slack", address: "http://chat.example/"}},
    object("flagger.app/v1beta1"; "MetricTemplate"; "rate") + {spec: {provider: {type: "prometheus", address: "http://metrics.example"},
      query: ("sum(rate(http_requests_total{app=\"{{ target }}\"" | "100 * \(.),code!~\"5..\"}[1m])) / \(.)}[1m]))")}},
    object("apps/v1"; "Deployment"; $name) + {spec: {selector: {matchLabels: {app: $name}}, template: {metadata: {labels: {app: $name}},
      spec: {containers: ([{name: "app", image: "app:1", ports: [{containerPort: 8000}]}] +
        each({name: "c\(.)", image: "c:1", ports: [{containerPort: (8001 + .)}], envFrom: [{configMapRef: {name: "c\(.)"}}]}))}}}},
    (range($n) | object("v1"; "ConfigMap"; "c\(.)")) | "---", .'
}
survives() { # COMMAND...: it ends without a signal or a usage error
    local code=0
    "$coalmine" "$@" >"$out" 2>"$err" || code=$?
    [[ $code = [0134] ]] || fail "exit $code: $*"$'\n'"$(cat "$err")"
}
answers() { # COMMAND...: it prints valid JSON, or says on stderr why not
    survives "$@" -o json
    if [ -s "$out" ]; then
        iconv -f UTF-8 -t UTF-8 "$out" >/dev/null
        jq empty "$out"
    else
        [ -s "$err" ] || fail "no output: $*"
    fi
}
test_no_size_gives_a_signal_or_invalid_json() {
    for count in 0 6 13 65; do
        large $count >a.yaml
        sed 's/"threshold": 2/"threshold": 3/' a.yaml >b.yaml
        [ $count = 65 ] || exits 0 "$coalmine" check a.yaml
        for command in check test explain render; do answers $command a.yaml; done
        answers simulate a.yaml --rps 100 --db run$count.db
        answers sweep a.yaml --rps 100 --errors 0.1% --runs 20
        answers mutate a.yaml --runs 20
        answers tune a.yaml --rps 100 --runs 20 --set analysis.threshold=3
        answers audit a.yaml --rps 100 --since 1h --runs 100
        answers diff a.yaml b.yaml --rps 100 --runs 20
        answers prove a.yaml --no-stories --mishaps 0 --max-states 2000
        survives convert a.yaml --provider gatewayapi:v1 --gateway gateways/main
        survives init a.yaml
        survives report run$count.db -o run.html
    done
}

unlucky() { # METRICS [ANNOTATION]: the last metric loses most healthy releases, and the others none
    cat <<END
apiVersion: coalmine.dev/v1alpha1
kind: MetricSeries
metadata: {name: web, namespace: test}
spec: {requests: 12, errors: 0.4%, series: [{name: istio_requests_total, labels: {response_code: []}}]}
---
apiVersion: flagger.app/v1beta1
kind: Canary
metadata: {name: web, namespace: test, annotations: {${2:+coalmine.dev/$2}}}
spec:
  provider: istio
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: web}
  service: {port: 80}
  analysis:
    interval: 1m
    threshold: 1
    stepWeights: [10, 20, 30, 40, 50]
    metrics:
$(seq -f '    - {name: request-duration, interval: 1m, thresholdRange: {max: 50%02g}}' 2 "$1")
    - {name: request-success-rate, interval: 1m, thresholdRange: {min: 99.5}}
END
}
test_the_ninth_metric_counts() {
    unlucky 9 >a.yaml
    exits 1 "$coalmine" test a.yaml
    says 'of 1000 healthy releases'
    exits 0 "$coalmine" simulate a.yaml --errors 0.4%
    says 'chance decides: with random requests'
}
lacks_odds() { # REASON
    exits 0 "$coalmine" test a.yaml
    grep -q '^ok .*false rollbacks were not tested' "$out"
    exits 0 "$coalmine" simulate a.yaml --errors 0.4%
    says "the Canary has $1"
    exits 3 "$coalmine" sweep a.yaml
    says "test/web has $1"
}
test_each_limit_is_named() {
    unlucky 10 >a.yaml
    lacks_odds 'too many metrics (more than 9)'
    unlucky 8 'judge.request-success-rate: mann-whitney' >a.yaml
    lacks_odds 'too many combinations'
    unlucky 9 'watch: 24h' >a.yaml
    lacks_odds 'too many combinations'
}
test_mutate_takes_seven_metrics() {
    unlucky 7 >a.yaml
    survives mutate a.yaml --runs 20
    says 'fault types'
    unlucky 8 >a.yaml
    exits 3 "$coalmine" mutate a.yaml --runs 20
    says 'test/web has too many combinations'
}
test_diff_comments_on_every_canary() {
    mkdir old new
    unlucky 10 >old/a.yaml
    unlucky 2 | sed s/web/other/ >old/b.yaml
    sed 's/threshold: 1/threshold: 2/' old/a.yaml >new/a.yaml
    sed /request-success-rate/d old/b.yaml >new/b.yaml
    exits 1 "$coalmine" diff old new --runs 100 --exit-code -o markdown
    says test/web
    says test/other
    says 'has too many metrics (more than 9)'
    does_not_say Mann-Whitney
}
test_diff_comments_if_only_an_outage_is_too_large() {
    unlucky 8 | sed 's/threshold: 1/threshold: 3/' >a.yaml
    sed 's/max: 500/max: 499/' a.yaml >b.yaml
    exits 0 "$coalmine" diff a.yaml b.yaml --runs 100 --exit-code
    says 'some faults were not tried'
}

test_a_scenario_with_too_many_canaries_is_refused() {
    { echo canary: && printf -- '- {name: a%d}\n' {0..65535}; } >many.yaml
    exits 3 "$coalmine" simulate many.yaml
    says 'the scenario has 65536 Canaries, expected at most 65,535'
}

run_cases
