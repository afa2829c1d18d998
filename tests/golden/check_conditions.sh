#!/usr/bin/env bash
# One example for each condition of the rules that have many: CM016 for the configuration, and CM901 for Rollouts.
# Also the limit on the number of findings.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"

test_each_mistake_in_the_configuration_is_named() {
    while IFS='|' read -r setting message; do
        echo "$setting" >config.yaml
        exits 1 "$coalmine" check --config config.yaml "$root/docs/whatif/istio.yaml"
        says "$message"
    done <<'ROWS'
severity: {CM206: fatal}|one of error, warning, info is expected
severity: {CM206: [info]}|one of error, warning, info is expected
severity: {CM000: info}|'CM000' is not a rule
severity: info|severity takes a map
ignore: [{id: CM000, reason: a}]|'CM000' is not a rule
ignore: [{id: CM206}]|an ignored rule needs a reason
ignore: [{id: CM206, reason: a, path: [legacy/**]}]|'path' is not a field
ignore: [{id: CM206, reason: a, files: [legacy/**]}]|'files' is not a field
ignore: CM206|ignore takes a list
failOn: fatal|failOn takes one of
exclude: legacy|exclude takes a list
provider: ngnix|did you mean 'nginx'?
provider: [nginx]|provider takes the name
rps: 0|rps takes a number above 0
scrapeInterval: 0s|scrapeInterval takes a duration
failon: info|did you mean 'failOn'?
[failOn]|a map of settings is expected
ROWS
}

# A row without a message is the nearest Rollout that Argo accepts.
test_each_reason_for_which_argo_refuses_a_rollout_is_named() {
    local found
    while IFS='|' read -r edit message; do
        sed "51,\$d; $edit" "$root/docs/migrate/rollout.yaml" >rollout.yaml
        found=$("$coalmine" check --argo -q -o json rollout.yaml | jq -c '[.findings[] | select(.id == "CM901") | .message]')
        [[ $found == *"${message:-[]}"* ]] || fail "$edit: $found"
    done <<'ROWS'
s/replicas: 4/replicas: 0/|
s/replicas: 4/replicas: -1/|this is below 0
s/replicas: 4/minReadySeconds: 599/|
s/replicas: 4/minReadySeconds: 600/|must be above minReadySeconds
s/replicas: 4/workloadRef: {apiVersion: apps\/v1, kind: Deployment, name: shop}/|cannot be used together
/matchLabels/d; /^  selector/d|needs a selector and a template
s/matchLabels: {app: shop}/{}/|this selector is empty
s/setWeight: 50/setWeight: 100/|
s/setWeight: 50/setWeight: 101/|101 is not from 0 to 100
s/setWeight: 10/setWeight: -1/|-1 is not from 0 to 100
s/setWeight: 50/{setWeight: 50, pause: {}}/|a step may have only one of
s/stableIngress: shop/stableIngresses: [shop]/|
s/stableIngress: shop/&, stableIngresses: [shop]/|exactly one of stableIngress and stableIngresses
s/nginx: .*/alb: {servicePort: 80, ingress: a}/|
s/nginx: .*/alb: {servicePort: 80, ingress: a, ingresses: [b]}/|exactly one of ingress and ingresses
s/nginx: .*/alb: {servicePort: 80}/|exactly one of ingress and ingresses
s/nginx: .*/istio: {virtualService: {name: a}, virtualServices: [{name: b}]}/|exactly one of virtualService and virtualServices
s/nginx: .*/{&, maxTrafficWeight: 1000}/|
s/nginx: .*/{smi: {}, maxTrafficWeight: 1000}/|maxTrafficWeight needs nginx
s/canaryService.*/pingPong: {pingService: a, pongService: b}/|pingPong needs
s/canaryService.*/pingPong: {pingService: a, pongService: b}/; s/nginx: .*/alb: {servicePort: 80, ingress: a}/|pingPong needs
s/canaryService.*/pingPong: {pingService: a, pongService: b}/; s/nginx: .*/alb: {servicePort: 80, ingress: a, rootService: c}/|
s/setWeight: 50/setMirrorRoute: {name: a}/|setMirrorRoute needs one of these routers
s/setWeight: 50/setMirrorRoute: {name: a}/; s/nginx: .*/istio: {virtualService: {name: a}}/|does not manage the route 'a'
s/setWeight: 50/setMirrorRoute: {name: a}/; s/nginx: .*/{istio: {virtualService: {name: a}}, managedRoutes: [{name: a}]}/|
/stableService/d; s/nginx: .*/istio: {virtualService: {name: a}}/|needs stableService and canaryService
/stableService/d; s/nginx: .*/alb: {servicePort: 80, ingress: a}/|needs stableService and canaryService
/nginx:/d; /trafficRouting/d; s/setWeight: 50/setCanaryScale: {replicas: 1}/|setCanaryScale needs trafficRouting
/nginx:/d; s/trafficRouting:/scaleDownDelaySeconds: 30/|scaleDownDelaySeconds needs trafficRouting
/nginx:/d; s/trafficRouting:/dynamicStableScale: true/|dynamicStableScale needs trafficRouting
s/stableService.*/dynamicStableScale: true/; s/canaryService.*/scaleDownDelaySeconds: 30/|and no scaleDownDelaySeconds
s/  nginx:.*/maxUnavailable: 1/; s/trafficRouting:/maxSurge: 0/|
s/  nginx:.*/maxUnavailable: 0/; s/trafficRouting:/maxSurge: 0/|cannot both be 0
ROWS
}

test_findings_beyond_20000_are_only_counted() {
    seq -f 'x%.0f: 1' 20001 >config.yaml
    exits 1 "$coalmine" check --config config.yaml -o json "$root/crds"
    equals "$(jq -c '[(.findings | length), .summary.dropped]' "$out")" '[20000,1]'
}

test_warnings_beyond_10000_are_only_counted() {
    echo 'severity: {CM002: warning}' >config.yaml
    for name in {1..73}; do # with 137 unknown fields each, 10,001 in all
        echo "--- {apiVersion: flagger.app/v1beta1, kind: AlertProvider, metadata: {name: a$name},"
        printf ' x%d: 1,\n' {1..137}
        echo ' spec: {type: slack, secretRef: {name: s}}}'
    done >chats.yaml
    exits 0 "$coalmine" check --config config.yaml -o json chats.yaml
    equals "$(jq -c '[(.findings | length), .summary.dropped]' "$out")" '[10000,1]'
}

run_cases
