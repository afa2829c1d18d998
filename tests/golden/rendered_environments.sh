#!/usr/bin/env bash
# `check` keeps two rendered files of one folder apart if each has the target and its Canary.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"
# shellcheck source=tests/support/web_objects.sh
. "$root/tests/support/web_objects.sh"

ns='' # as in the output of helm template
render() { # CANARY_HOST [ROUTE_HOST]
    web_deployment 2
    web_canary pods | sed "s|, coalmine.dev/weight-by: pods||; s|provider: kubernetes|provider: 'gatewayapi:v1'|
        s|service: {port: 80|&, hosts: [$1], gatewayRefs: [{name: public, namespace: gateway}]|"
    cat <<END
--- {apiVersion: gateway.networking.k8s.io/v1, kind: HTTPRoute, metadata: {$(web_metadata)},
  spec: {parentRefs: [{name: public, namespace: gateway}], hostnames: [${2:-$1}], rules: [{backendRefs: [{name: web, port: 80}]}]}}
END
}
files_with() { # RULES: print the files that have such a finding
    "$coalmine" check --profile flagger-1.44 -o json . >"$out" || true # the default profile adopts an HPA
    jq -r --arg rules "$1" '[.findings[] | select(.id | test($rules)) | .file | sub(".*/"; "")] | unique | join(" ")' "$out"
}

test_each_environment_keeps_its_own_route() {
    render staging.example.com >staging.yaml
    render shop.example.com >production.yaml
    equals "$(files_with 'CM722|CM739')" ''
    ns=prod render shop.example.com >production.yaml
    equals "$(files_with 'CM722|CM739')" ''
    render shop.example.com staging.example.com >staging.yaml
    equals "$(files_with 'CM722|CM739')" staging.yaml
}

test_each_environment_keeps_its_own_autoscaler() {
    { web_deployment && web_hpa 2 9 && scaled=yes web_canary istio; } >production.yaml
    { web_deployment 2 && web_canary istio; } >staging.yaml
    equals "$(files_with CM711)" ''
}

test_a_canary_without_its_own_target_is_no_environment() {
    { web_deployment && web_hpa 2 9 && scaled=yes web_canary istio; } >app.yaml
    web_canary istio >other.yaml
    equals "$(files_with CM711)" other.yaml
}

test_a_file_without_a_canary_belongs_to_both() {
    { web_deployment 2 && web_canary istio; } | tee staging.yaml >production.yaml
    web_hpa 2 9 >hpa.yaml
    equals "$(files_with CM711)" 'production.yaml staging.yaml'
}

run_cases
