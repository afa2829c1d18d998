#!/usr/bin/env bash
# All commands agree on the guess of a provider, the paths of probes, and the port that a webhook must call.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"
# shellcheck source=tests/support/web_app.sh
. "$root/tests/support/web_app.sh"

load() { # PORT_AND_PATH
    steps='iterations: 5' more="webhooks: [{name: load, url: 'http://loadtester.shop/', timeout: 5s,
      metadata: {cmd: 'hey -z 1m -q 10 -c 2 http://web-canary.shop$1'}}]" canary
}
probe() { deployment "readinessProbe: {httpGet: {path: '$1', port: 8080}}"; }

test_every_command_guesses_the_provider_as_check_does() {
    local command
    provider='' service='port: 80, hosts: [a.example.com], gatewayRefs: [{name: g}]' canary
    exits 0 "$coalmine" render canary.yaml
    says 'kind: HTTPRoute'
    does_not_say VirtualService
    sed 's/^spec:/&\n  provider: gatewayapi:v1/' canary.yaml >stated.yaml
    for command in test simulate explain prove; do
        equals "$("$coalmine" "$command" - <canary.yaml 2>&1)" "$("$coalmine" "$command" - <stated.yaml 2>&1 | sed 's/^-:[0-9]*/-/')"
    done
    echo 'provider: istio' >.coalmine.yaml
    exits 0 "$coalmine" render canary.yaml
    says 'kind: VirtualService'
}
test_convert_guesses_the_provider_as_check_does() {
    provider='' service='port: 80, hosts: [a.example.com], gatewayRefs: [{name: g}]' canary
    exits 1 "$coalmine" convert --provider traefik canary.yaml
    does_not_say istio
}
test_load_on_the_workloads_own_probe_tests_nothing() {
    load :8080/status/up
    exits 0 "$coalmine" test --require-expect .
    probe 'status/up?full=1'
    exits 1 "$coalmine" test --require-expect .
    says 'calls only a probe'
    load :8080/
    probe /
    exits 0 "$coalmine" test --require-expect .
}
test_a_series_of_the_workloads_own_probe_counts_no_user() {
    notes='coalmine.dev/series: "http_requests_total only.path=/up,/actuator/health"' canary
    finds ''
    probe /up
    finds CM223
    does_not_say 'write ignore' # users may call /up too
    notes='coalmine.dev/series: http_requests_total only.path=/' canary
    probe /
    finds ''
}
test_a_headless_service_is_called_at_the_port_of_its_pods() {
    local provider='provider: kubernetes' service='port: 80, targetPort: 8080, headless: true'
    load :8080/
    finds ''
    exits 0 "$coalmine" test --require-expect .
    load /
    finds CM518
    says 'write web-canary.shop:8080'
    exits 1 "$coalmine" test .
}
test_init_calls_the_port_of_a_native_sidecar_behind_a_headless_service() {
    deployment '' 'initContainers: [{name: proxy, restartPolicy: Always, ports: [{name: http, containerPort: 8080}]}]'
    echo '{apiVersion: v1, kind: Service, metadata: {name: web, namespace: shop},
      spec: {clusterIP: None, selector: {app: web}, ports: [{name: http, port: 80, targetPort: http}]}}' >service.yaml
    exits 0 "$coalmine" init --load-tester http://127.0.0.1:1/ .
    says 'web-canary.shop:8080/'
}
run_cases
