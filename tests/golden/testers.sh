#!/usr/bin/env bash
# What the verbs make of coalmine.dev/testers.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"

testers='coalmine.dev/testers: x-tester=yes'
canary() { # ANNOTATIONS; $app, $provider, $service, $analysis and $more change the rest
    echo "---
{apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: ${app:-web}, namespace: shop${1:+, annotations: {$1\}}},
  spec: {provider: '${provider:-istio}', targetRef: {apiVersion: apps/v1, kind: Deployment, name: ${app:-web}}, ${more:-}
    service: {port: 80${service:+, $service}}, analysis: {interval: 1m, threshold: 3, ${analysis:-stepWeights: [10, 50]},
      metrics: [{name: request-success-rate, thresholdRange: {min: 99}, interval: 1m}]}}}"
}
refused() { # TEXT [ANNOTATIONS]
    canary "${2:-$testers}" >canary.yaml
    exits 1 "$coalmine" check canary.yaml
    says "$1"
}

test_each_verb_says_what_it_knows_of_them() {
    canary "$testers" >canary.yaml
    exits 0 "$coalmine" check --fail-on warning canary.yaml
    exits 0 "$coalmine" explain canary.yaml
    says 'requests with x-tester: yes reach the new version at every weight above 0'
    exits 0 "$coalmine" simulate canary.yaml
    says 'and testers, who are not simulated'
    exits 0 "$coalmine" sweep canary.yaml --runs 10
    says 'the requests of testers'
    exits 0 "$coalmine" prove canary.yaml
    grep -q "?.*anybody who sends the testers' header" <<<"$(tr -s ' \n' ' ' <"$out")"
}

test_what_cannot_tell_testers_apart_is_refused() {
    analysis='iterations: 3' refused 'do not go with analysis.iterations'
    analysis='stepWeights: [10], match: [{headers: {a: {exact: b}}}]' refused 'do not go with analysis.match'
    service='appProtocol: TCP' refused 'TCP traffic cannot tell testers apart'
    service='portName: tcp-db' refused 'TCP traffic cannot tell testers apart'
    provider=kubernetes refused 'a Service cannot tell testers' "$testers, coalmine.dev/weight-by: pods"
    provider=kubernetes refused 'a Service cannot tell testers' "$testers, coalmine.dev/in-place: 'true'"
    provider=contour refused 'provider contour has no rule for testers'
    provider=nginx refused 'write the header into spec.analysis.match'
    service='match: [{headers: {X-Tester: {exact: a}}}]' refused 'already asks for the header x-tester'
}

test_a_wrong_value_is_an_error() {
    for value in x-tester x-tester= =yes = 'x-tester: yes' 'a=b, c=d' 'a=y*'; do
        refused 'is not HEADER=VALUE' "coalmine.dev/testers: '$value'"
    done
    refused 'the header cookie cannot mark testers' 'coalmine.dev/testers: Cookie=beta=on'
}

test_in_istio_their_rule_can_hide_a_neighbour() {
    local host='hosts: [shop.test], gateways: [public]'
    app=api service="$host, match: [{uri: {prefix: /api}}]" canary '' >api.yaml
    service=$host canary '' >web.yaml
    exits 0 "$coalmine" check api.yaml web.yaml
    does_not_say CM723
    service=$host canary "$testers" >web.yaml
    exits 0 "$coalmine" check api.yaml web.yaml
    says 'it takes some requests for shop.test/api'
}

test_convert_keeps_the_testers_of_nginx() {
    for annotations in '' 'team: shop'; do
        provider=nginx more='ingressRef: {apiVersion: networking.k8s.io/v1, kind: Ingress, name: web},' \
            analysis='stepWeights: [10, 50], match: [{headers: {x-tester: {exact: "yes"}}}]' canary "$annotations" >old.yaml
        "$coalmine" convert --provider gatewayapi:v1 --gateway infra/public old.yaml >new.yaml 2>said || :
        ! grep -F analysis.match said || fail "the header is reported as lost"
        exits 0 "$coalmine" explain new.yaml
        says 'requests with x-tester: yes'
    done
}

run_cases
