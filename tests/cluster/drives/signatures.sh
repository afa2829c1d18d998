#!/usr/bin/env bash
# The load tester refuses unsigned calls, and the cluster's own controller fills the Secret of its key.
# The load tester runs as a process with its Deployment's arguments. The API server reaches it at a pod's address, so this needs
# tests/cluster/netns.
# shellcheck source=tests/cluster/drive.sh
. "$(dirname "$0")/../drive.sh"
# shellcheck source=../../support/page.sh
. "$root/tests/support/page.sh"
export KUBECONFIG=$config
skip() { echo "skipped $ns: $*"; exit 77; }
[ "$(ip -o route get 10.128.0.7 2>/dev/null | cut -d' ' -f1)" = local ] || skip "pods have no addresses outside tests/cluster/netns"
port=$("$cluster/free_port") tester='' operator='' operator_words=()
# curl takes every name below localhost for loopback, and the dashboard takes this one for a Service.
url=http://signing.localhost:$port

chart() { helm upgrade --install loadtester "$@" -n "$ns"; } # FOLDER [OPTION]...
key() { get secret loadtester-key '{.data.token}' | base64 -d; }
has_key() { [ -n "$(key)" ]; }
start_tester() { # as the kubelet would
    local -a args
    # A Deployment's old pod serves until the new one does. Here they share a port, so the operator stops meanwhile.
    [ -z "$tester" ] || { stop "$operator"; stop "$tester"; }
    readarray -t args < <(get deployment loadtester '{range .spec.template.spec.containers[0].args[*]}{@}{"\n"}{end}')
    await 60 "the cluster fills the Secret" has_key
    key >"$dir/token"
    args=("${args[@]/--port=8080/--port=$port}")
    "$build/coalmine" loadtester "${args[@]/\/etc\/coalmine\/key/$dir}" >>"$dir/loadtester.log" 2>&1 &
    tester=$!
    pids+=("$tester")
    await 60 "the load tester's port" curl -sf --noproxy '*' "$url/healthz"
    [ ${#operator_words[@]} = 0 ] || start_operator "${operator_words[@]}"
}
start_operator() { # [OPTION]...
    [ -z "$operator" ] || stop "$operator" 2>/dev/null
    operator_words=("$@")
    local own_port
    own_port=$("$cluster/free_port")
    "$build/coalmine" operator --kubeconfig "$mine" --mesh-provider kubernetes --metrics-server "$PROMETHEUS" --port "$own_port" "$@" 2>>"$dir/operator.log" &
    operator=$!
    pids+=("$operator")
    await 60 "the operator's port" curl -sf --noproxy '*' "http://127.0.0.1:$own_port/healthz"
}
application() { # NAME TYPE-OF-ITS-TEST ITERATIONS
    deployment "$1" app:1
    canary "$1" kubernetes "iterations: $3, webhooks: [{name: test, type: $2, url: \"$url/\", metadata: {type: bash, cmd: \"echo >>$dir/$1.ran\"}}]"
}
from_another_pod() { # PATH
    curl -s -o /dev/null -w '%{http_code}' --noproxy '*' --interface 10.128.0.7 -H 'Host: localhost:8080' "http://127.0.0.1:$port$1" \
        -d "{\"name\": \"gated\", \"namespace\": \"$ns\", \"metadata\": {\"type\": \"bash\", \"cmd\": \"true\"}}"
}
rights "$ns" --set 'providers={kubernetes}' --set ui.enabled=true --set ui.login.container.name=login --set 'ui.login.groups={approvers}'
dashboard=127.0.0.1:$("$cluster/free_port")

chart "$root/charts/loadtester" >/dev/null || fail "helm install"
start_tester
start_operator --namespace "$ns" --ui-address "$dashboard" --ui-user-header X-Forwarded-User
want "a command of another pod" 401 from_another_pod /
want "a gate of another pod" 401 from_another_pod /gate/open
before=$(key)
chart "$root/charts/loadtester" --reset-values --set logLevel=debug >/dev/null || fail "a later upgrade needs a choice"
helm template loadtester "$root/charts/loadtester" -n "$ns" -s templates/key.yaml | kn apply --server-side --force-conflicts -f - >/dev/null
want "the key after an upgrade and a server-side apply" "$before" key
want "the key may read its Secret" no kn auth can-i get secrets --as "system:serviceaccount:$ns:loadtester-key"
ok "the cluster fills the Secret and keeps it, and other pods are refused"

as_token() { # TOKEN: the API server's status code
    curl -sk -o /dev/null -w '%{http_code}' --noproxy '*' -H "Authorization: Bearer $1" \
        "$(k config view --minify -o 'jsonpath={.clusters[0].cluster.server}')/apis"
}
is_ended() { [ "$(as_token "$1")" = 401 ]; }
signed_with() { # KEY: the load tester's status code
    local body="{\"name\": \"signed\", \"namespace\": \"$ns\"}" time=$EPOCHSECONDS digest
    digest=$(printf 'POST\n%s\n11\n/gate/close\n%s' "$time" "$body" | openssl dgst -sha256 -hmac "$1" -r | tr a-f A-F)
    curl -s -o /dev/null -w '%{http_code}' --noproxy '*' "$url/gate/close" -d "$body" -H "Coalmine-Signature: $time.${digest%% *}"
}
want "the key as a token" 200 as_token "$before"
want "a call with the key" 202 signed_with "$before"
steps=$(page_commands "$root/docs/reference/load-tester.md" 'Replace the key') || fail "the manual has no steps"
(cd "$root" && sh -ec "${steps//-n test/-n $ns}") >"$dir/steps.log" 2>&1 || fail "the manual's steps"
await 60 "the cluster fills the new Secret" has_key
[ "$(key)" != "$before" ] || fail "the new Secret has the old key"
await 60 "the API server refuses the old token" is_ended "$before"
key >"$dir/token" # as the kubelet would
want "a call with the old key" 401 signed_with "$before"
want "a call with the new key" 202 signed_with "$(key)"
ok "the manual's steps give a new key, and end the old one"

k create namespace localhost >/dev/null 2>&1
{
    deployment signing loadtester:1
    echo "---
{apiVersion: v1, kind: Service, metadata: {name: signing}, spec: {selector: {app: signing}, ports: [{port: $port}]}}"
} | k -n localhost apply -f - >/dev/null || fail "the Service was refused"
k -n localhost create role signing --verb create --resource services/proxy >/dev/null
k -n localhost create rolebinding signing --role signing --user ann >/dev/null
kn create role ann --verb get,list,watch --resource canaries >/dev/null
kn create rolebinding ann --role ann --user ann >/dev/null
{
    deployment gated app:1
    canary gated kubernetes "iterations: 1, webhooks: [{name: start, type: confirm-rollout, url: \"$url/gate/check\"},
        {name: end, type: confirm-promotion, url: \"$url/gate/check\"}]"
} | apply
phase_of 300 gated Initialized
push gated app:2
phase_of 300 gated Waiting
await 300 "the service proxy reaches the load tester" k get --raw "/api/v1/namespaces/localhost/services/http:signing:$port/proxy/healthz"
await 120 "the button opens the gate" curl -sf --noproxy '*' "http://$dashboard/api/v1/rollouts/$ns/gated/open" -d '{"gate": "start", "once": true}' \
    -H 'Content-Type: application/json' -H 'Coalmine-Key: with-the-page' -H 'X-Forwarded-User: ann'
phase_of 300 gated WaitingPromotion
ok "the dashboard signs for an approver who may not read the key"
# No kubelet runs here, so this shell stands for the pod.
page_commands "$root/docs/reference/load-tester.md" Gates | grep -m 1 '/gate/open' |
    sed "s/localhost:8080/localhost:$port/; s/podinfo/gated/; s/\"test\"/\"$ns\"/; s/.* -- curl/curl -f --noproxy '*'/" | sh -e >/dev/null 2>&1 || fail "the manual's curl"
phase_of 300 gated Succeeded
ok "curl in the load tester's pod opens the gate"

home=$ns ns=$ns-other
k create namespace "$ns" >/dev/null
start_operator --namespace "$ns"
application guest pre-rollout 1 | apply
phase_of 300 guest Initialized
push guest app:2
is_held_for() { get canary guest '{.status.conditions[?(@.reason=="Denied")].message}' | grep -F "$1"; }
await 300 "the release is held" is_held_for cmd.namespaceRegexp
[ ! -e "$dir/guest.ran" ] || fail "another namespace has run a command"
ns=$home
chart "$root/charts/loadtester" --set "cmd.namespaceRegexp=^$ns(-other)?\$" >/dev/null || fail "helm upgrade with an expression"
start_tester
ns=$home-other
phase_of 300 guest Succeeded
[ -e "$dir/guest.ran" ] || fail "the test has not run"
ns=$home
ok "a Canary of another namespace is held until cmd.namespaceRegexp names it"

mkdir "$dir/overlay"
echo "{namePrefix: a-, namespace: $ns, resources: [$(realpath --relative-to "$dir/overlay" "$root/charts/kustomize/loadtester")]}" >"$dir/overlay/kustomization.yaml"
k apply --server-side -k "$dir/overlay" >/dev/null || fail "kubectl apply -k"
is_filled() { get secret a-loadtester-key '{.data.token}' | grep -q .; }
await 60 "the cluster fills the renamed Secret" is_filled
ok "Kustomize may rename the key's Secret"
