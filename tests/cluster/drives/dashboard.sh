#!/usr/bin/env bash
# The operator's dashboard behind a real oauth2-proxy, in Chromium (ui/test/cluster.test.js). The API server decides what each user
# may do, and its service proxy reaches the load tester at the address of a pod, so this needs tests/cluster/netns.
. "$(dirname "$0")/../drive.sh"
skip() { echo "skipped dashboard: $*"; exit 77; }
[ "$(ip -o route get 10.128.0.7 2>/dev/null | cut -d' ' -f1)" = local ] || skip "pods have no addresses outside tests/cluster/netns"
programs=$(NO_DOWNLOADS=1 "$cluster/conda" oauth2-proxy=7.15) || skip "$programs"
command -v chromium >/dev/null || command -v chromium-browser >/dev/null || skip "no Chromium: scripts/deps.sh web"
if [ ! -f "$root/ui/dist/index.html" ] || [ ! -d "$root/ui/node_modules/playwright-core" ]; then skip "it has not been built: make ui"; fi

port=$("$cluster/free_port")
"$build/coalmine" loadtester --port "$port" --address 0.0.0.0 >"$dir/loadtester.log" 2>&1 &
pids+=($!)
# The host loadtester.localhost is a Service to the dashboard, and loopback to the operator.
k create namespace localhost >/dev/null
{
    deployment loadtester loadtester:1
    echo "---
{apiVersion: v1, kind: Service, metadata: {name: loadtester}, spec: {selector: {app: loadtester}, ports: [{port: $port}]}}"
} | k -n localhost apply -f - >/dev/null || fail "the load tester's objects were refused"
await 300 "the service proxy reaches the load tester" k get --raw "/api/v1/namespaces/localhost/services/http:loadtester:$port/proxy/healthz"

rights dashboard --set 'providers={kubernetes}' --set ui.enabled=true --set ui.login.container.name=login --set 'ui.login.groups={approvers}'
dashboard=127.0.0.1:$("$cluster/free_port")
operator operator --ui-address "$dashboard" --ui-user-header X-Forwarded-Email --ui-groups-header X-Forwarded-Groups
{
    deployment shop app:1
    canary shop kubernetes "iterations: 1, webhooks: [{name: start, type: confirm-rollout, url: \"http://loadtester.localhost:$port/gate/check\"}]"
} | apply
phase_of 300 shop Initialized
push shop app:2
phase_of 300 shop Waiting

KUBECONFIG=$config NAMESPACE=$ns DASHBOARD=$dashboard OAUTH2_PROXY=$programs/oauth2-proxy \
    node --test --test-reporter=spec "$root/ui/test/cluster.test.js" >"$dir/browser.out" 2>&1 || {
    sed 's/^/    /' "$dir/browser.out"
    fail "a test in the browser"
}
ok "users see and do what RBAC permits, also after it changes"
want "the primary's image" app:2 image shop-primary
jq -se 'any(.impersonatedUser.username == "ann@example.com" and (.requestURI | endswith("/proxy/gate/open")) and .responseStatus.code == 202)' \
    <(grep -F /proxy/gate/open "$(dirname "$config")/audit.jsonl") >/dev/null || fail "the audit log does not say who opened the gate"
ok "a gate is opened through the service proxy, in the name of its user"
