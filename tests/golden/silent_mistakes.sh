#!/usr/bin/env bash
# Settings that the operator accepts, and that do not do what they seem to. Each gets a warning, and its correct neighbours get none.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"
# shellcheck source=tests/support/web_app.sh
. "$root/tests/support/web_app.sh"

warns() { # RULES [OPTION]...
    finds "$@"
    equals "$(jq .summary.errors "$out")" 0
}
own_service() { # PORTS
    echo "{apiVersion: v1, kind: Service, metadata: {name: web, namespace: shop}, spec: {selector: {app: web}, ports: [$1]}}" >service.yaml
}
annotated() { # RULE NAME VALUE...
    local value
    for value in "${@:3}"; do
        notes="coalmine.dev/$2: '$value'" canary
        warns "$1"
    done
}

test_a_target_port_that_the_pods_do_not_declare() {
    local ports='ports: [{containerPort: 8080}]' fields
    deployment "$ports, readinessProbe: {exec: {command: [probe, ':8080']}}"
    service='port: 8080, targetPort: 80' canary
    warns CM714
    service='port: 80, targetPort: 8080' canary
    warns ''
    service='port: 80' canary
    warns CM714
    for fields in '' "ports: [{containerPort: '\${PORT}'}]" "$ports, startupProbe: {tcpSocket: {port: 80}}" \
        "$ports, livenessProbe: {exec: {command: [probe, '-addr=:80']}}" "}, {name: exporter, $ports"; do
        deployment "$fields"
        warns ''
    done
    deployment "$ports" 'initContainers: [{name: proxy, restartPolicy: Always, ports: [{containerPort: 80}]}]'
    warns ''
}
test_a_service_vouches_for_its_target_port() {
    deployment 'ports: [{containerPort: 9090}]'
    own_service '{name: http, port: 80, targetPort: 8080}'
    service='port: 80' canary
    warns ''
    service='port: 80, targetPort: 8080' canary
    warns ''
    service='port: 80, targetPort: 80' canary
    warns CM714
}
test_a_port_that_discovery_loses() {
    deployment 'ports: [{name: ui, containerPort: 8000}, {name: http, containerPort: 9003}]'
    service='port: 80, targetPort: http, portDiscovery: true' canary
    warns ''
    service="port: 80, targetPort: '\${PORT}', portDiscovery: true" canary
    warns ''
    service='port: 8000, portName: http-ui, portDiscovery: true' canary
    warns ''
    service='port: 8000, portDiscovery: true' canary
    warns CM746
    says 'lack port 9003'
    own_service '{name: ui, port: 8000}, {name: http, port: 9003}'
    warns ''
    rm service.yaml
    deployment 'ports: [{containerPort: 8000}, {name: stats, containerPort: 1}]}, {name: b, ports: [{name: stats, containerPort: 2}]'
    warns CM746
    says 'lack port 1 '
}
test_a_port_that_discovery_exposes() {
    local type
    deployment 'ports: [{name: http, containerPort: 8080}, {name: admin, containerPort: 9901}]'
    for type in LoadBalancer NodePort; do
        own_service '{name: http, port: 8080}'
        service='port: 8080, portDiscovery: true' canary
        warns ''
        sed -i "s/spec: {/&type: $type, /" service.yaml
        warns CM746
        says 'opens port 9901 of Service web to the outside'
        service='port: 8080' canary
        warns ''
    done
    sed -i 's/port: 8080}/&, {name: admin, port: 9901}/' service.yaml
    service='port: 8080, portDiscovery: true' canary
    warns ''
}
test_a_cookie_pattern_without_a_wildcard() {
    steps='iterations: 5, match: [{headers: {cookie: {regex: beta}}}]' canary
    warns CM631
    steps='iterations: 5, match: [{headers: {cookie: {regex: ".*beta.*"}, x-user: {regex: beta}}}]' canary
    warns ''
}
test_a_status_tag_of_datadog_selects_no_version() {
    metrics='{name: own, interval: 1m, templateRef: {name: own}, thresholdRange: {min: 99}}' canary
    template '100 * sum:hits{kube_deployment:web*,response_code:2*} / sum:hits{kube_deployment:web*}' datadog
    warns CM413
    sed -i 's/web[*]/web/g' template.yaml
    warns ''
}
test_more_than_sixteen_hosts_or_headers_in_a_route() {
    local provider='provider: gatewayapi:v1' route='port: 80, gatewayRefs: [{name: g}]' headers
    headers=$(seq -f 'h%g: {exact: a}' -s , 16)
    service="$route, hosts: [$(seq -f h%g.example.com -s , 16)], match: [{headers: {$headers}}]" canary
    warns ''
    service="$route, hosts: [$(seq -f h%g.example.com -s , 17)]" canary
    warns CM621
    service="$route, match: [{headers: {$headers, x: {exact: a}}}]" canary
    warns CM621
    service="$route, match: [{headers: {$headers}}]" steps='iterations: 5, match: [{headers: {x: {exact: a}}}]' canary
    warns CM621
}
test_annotations_that_mean_something_else() {
    annotated CM222 window 'Mon-Fri 9-17; Fri 9-12' 'Fri 9-12; Mon-Fri 9-17' '9-17; Mon-Fri' 'Sun 22-6; Mon 1-3'
    annotated '' window 'Mon-Thu 9-17; Fri 9-12' 'Mon-Fri 9-12; Mon 9-17' '9-17; Sat 0-24' '9-17; UTC'
    annotated CM221 judge.request-success-rate 'consecutive n=2' 'threshold k=3' 'k-of-n alpha=0.1' 'anytime tolerance=0.1' 'mann-whitney kappa=2'
    annotated '' judge.request-success-rate 'consecutive k=2' 'k-of-n k=2 n=4' 'anytime alpha=0.01 kappa=2 bounds=keep'
    annotated CM223 series 'http_requests_total ignore.path=~/healthz' 'http_requests_total ignore.path=/healthz;/metrics'
    says 'write ignore.path=/healthz,/metrics'
}
test_a_configuration_that_is_not_read() {
    notes='coalmine.dev/windows: Mon' canary
    echo 'ignore: [{id: CM221, reason: old, namespace: legacy}]' >.coalmine.yaml
    warns CM016
    echo 'ignore: [{id: CM221, reason: old, paths: canary.yaml}]' >.coalmine.yaml
    warns 'CM016 CM221'
    rm .coalmine.yaml
    echo 'ignore: [{id: CM221, reason: old}]' >.coalmine.yml
    warns 'CM016 CM221'
    warns '' --config .coalmine.yml
    warns CM221 --no-config
}
test_severity_applies_above_and_below_a_mistake() {
    local ignore='ignore: [{id: CM221, reason: old, namespace: legacy}]' severity='severity: {CM016: info}'
    notes='coalmine.dev/windows: Mon' canary
    printf '%s\n' "$severity" "$ignore" >.coalmine.yaml
    warns ''
    printf '%s\n' "$ignore" "$severity" >.coalmine.yaml
    warns ''
}
test_what_one_namespace_of_a_cluster_leaves_out() {
    local check=("$coalmine" check --fail-on warning --kubeconfig kubeconfig)
    metrics='{name: own, interval: 1m, templateRef: {name: own, namespace: shared}, thresholdRange: {max: 1}}' canary
    echo '{apiVersion: v1, kind: Namespace, metadata: {name: shop}}' >namespace.yaml
    mkfifo url
    "$coalmine" cluster --port 0 --apply "$root/crds" --apply namespace.yaml --apply canary.yaml --write-kubeconfig kubeconfig >url &
    trap 'kill $(jobs -p)' EXIT
    exec 3<url
    read -r _ <&3
    exits 1 "${check[@]}" -n shpo
    says 'namespaces/shpo: warning: the cluster has no such namespace'
    exits 1 "${check[@]}" -n shop
    says 'MetricTemplate shared/own is in another namespace'
    template 'sum(queue_length{pod=~"{{ pods }}"})'
    sed -i s/shop/shared/ template.yaml
    exits 1 "${check[@]}" -n shop template.yaml
    says 'the credentials of shared/own are not shared [CM786]'
    exits 0 "${check[@]}" -n shop template.yaml --shared-namespaces other,shared
}
run_cases
