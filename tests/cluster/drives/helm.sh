#!/usr/bin/env bash
# The chart with a real helm: it lints, every set of values renders to what the API server takes, and a release is installed, upgraded and
# removed.
. "$(dirname "$0")/../drive.sh"
chart=$root/charts/coalmine
h() { helm --kubeconfig "$config" -n "$ns" "$@"; }
all=istio,gatewayapi,appmesh,smi,contour,gloo,nginx,skipper,traefik,kuma,apisix,knative
helm lint --strict "$chart" >"$dir/lint" 2>&1 || fail "helm lint: $(cat "$dir/lint")"
ok "helm lint"
sets=0
while read -r values; do
    # shellcheck disable=SC2086
    h template coalmine "$chart" $values >"$dir/rendered.yaml" 2>"$dir/helm.err" || fail "helm template $values: $(cat "$dir/helm.err")"
    kn apply --dry-run=server --validate=strict -f "$dir/rendered.yaml" >/dev/null 2>"$dir/apply.err" || fail "helm template $values: $(cat "$dir/apply.err")"
    sets=$((sets + 1))
done <<VALUES

--set providers={$all} --set keda=true --set leaderElection=true --set replicas=2 --set clusterName=blue --set envSecret=chat
--set record.enabled=true --set grafana.install=true --set prometheus.install=true --set networkPolicy.enabled=true --set podDisruptionBudget.enabled=true --set dashboards.enabled=true --set slack.url=https://chat.example/1
--set namespace=$ns --set leaderElection.enabled=true --set leaderElection.replicaCount=2 --set crd.create=true
-f $root/tests/golden/charts/flagger-1.44.yaml
--set providers={} --set configTracking=false --set namespace=$ns --set extraArgs[0]=-ticks=8
$(tr , '\n' <<<"$all" | sed 's/.*/--set providers={&}/')
VALUES
for other in loadtester demo; do
    h template $other "$root/charts/$other" >"$dir/rendered.yaml" 2>"$dir/helm.err" || fail "helm template $other: $(cat "$dir/helm.err")"
    kn apply --dry-run=server --validate=strict -f "$dir/rendered.yaml" >/dev/null 2>"$dir/apply.err" || fail "chart $other: $(cat "$dir/apply.err")"
done
ok "$sets sets of values render to what the API server takes"
# with the login of the manual, in a namespace as strict as they come
awk '/^### With authentication/ { on = 1 } /^```/ { yaml = on && /yaml/; next } yaml' "$root/docs/operations/ui.md" >"$dir/login.yaml"
kn label namespace "$ns" pod-security.kubernetes.io/enforce=restricted >/dev/null || fail "no label"
h install coalmine "$chart" --set 'providers={istio}' -f "$dir/login.yaml" >/dev/null || fail "helm install"
await 120 "the operator's pod is ready" is 1 get deployment coalmine '{.status.readyReplicas}'
want "the containers" "coalmine login" get deployment coalmine '{.spec.template.spec.containers[*].name}'
# The command of monitoring.md, and then a password. The pod is simulated, so Grafana itself does not run.
eval "$(grep -m 1 '^helm upgrade .*grafana.install=true' "$root/docs/operations/monitoring.md" |
    sed -e 's/^helm/h/' -e 's/ -n coalmine-system//' -e "s|charts/coalmine|\"\$chart\"|")" >/dev/null || fail "helm upgrade with Grafana"
h upgrade coalmine "$chart" --reuse-values --set grafana.password=1234 >/dev/null || fail "helm upgrade with Grafana's password"
kn rollout status deploy/coalmine-grafana --timeout 120s >/dev/null || fail "Grafana's pod is not ready"
await 120 "Grafana's Service leads to its pod" is "3000 true" kn get endpointslices -l kubernetes.io/service-name=coalmine-grafana \
    -o 'jsonpath={.items[*].ports[*].port} {.items[*].endpoints[*].conditions.ready}'
ok "the level restricted admits Grafana's pod"
kn label namespace "$ns" pod-security.kubernetes.io/enforce- >/dev/null
h upgrade coalmine "$chart" --set 'providers={istio}' --set leaderElection=true --set replicas=2 >/dev/null || fail "helm upgrade"
await 120 "two pods are ready" is 2 get deployment coalmine '{.status.readyReplicas}'
want "the role for the lease" "get create update" get role coalmine-leader '{.rules[0].verbs[*]}'
h install loadtester "$root/charts/loadtester" >/dev/null || fail "helm install loadtester"
h install demo "$root/charts/demo" --set canary.provider=kubernetes --set "canary.loadtester=http://loadtester.$ns/" >/dev/null || fail "helm install demo"
await 120 "the load tester and the demo are ready" is "1 2" kn get deployment loadtester demo -o 'jsonpath={.items[*].status.readyReplicas}'
h uninstall coalmine loadtester demo >/dev/null || fail "helm uninstall"
kn get deployment,role,serviceaccount coalmine -o name 2>/dev/null | grep . && fail "something is left"
ok "installed, upgraded and removed"
