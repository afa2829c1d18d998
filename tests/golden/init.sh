#!/usr/bin/env bash
# coalmine init: each tests/golden/init/NAME.yaml is an application, and NAME.out holds its Canary and what was said.
# `tests/golden/init.sh --update` rewrites them: read the difference before you commit it.
# `check` must have no warning for a Canary that init wrote, and `render` must be able to make its routes.
set -u
coalmine=$(realpath "${BUILD:-build}")/coalmine
cd "$(dirname "$0")/init" || exit 1
work=$(mktemp -d)
cluster=
trap '[ -z "$cluster" ] || kill "$cluster"; rm -rf "$work"' EXIT
failed=0
fail() { echo "$*"; failed=1; }

for app in *.yaml; do
    name=${app%.yaml}
    "$coalmine" init "$app" --name web >"$work/$name.yaml" 2>"$work/said"
    rc=$?
    { cat "$work/$name.yaml" && sed 's/^/# /' "$work/said" && echo "# exit $rc"; } >"$work/out"
    [ "${1:-}" != --update ] || cp "$work/out" "$name.out"
    diff -u "$name.out" "$work/out" || fail "$name: differs"
    "$coalmine" check --fail-on warning "$work/$name.yaml" >"$work/checked" || fail "$name: $(head -n 3 "$work/checked")"
    "$coalmine" render "$work/$name.yaml" "$app" >/dev/null 2>"$work/said" || fail "$name: $(head -n 3 "$work/said")"
done
{ printf '\xef\xbb\xbf' && sed 's/$/\r/' gateway.yaml; } | "$coalmine" init - 2>/dev/null | cmp -s - "$work/gateway.yaml" || fail "a BOM and CRLF change the Canary"
for class in contour traefik; do # the template counts the series of the gateway's class
    sed "s/gatewayClassName: istio/gatewayClassName: $class/" gateway.yaml | "$coalmine" init - >"$work/class.yaml" 2>/dev/null
    grep -qF "$(grep -om 1 '[a-z_]*=~"[^"]*-canary[^"]*"' "../../../docs/guides/gateway-metrics/$class.yaml")" "$work/class.yaml" || fail "$class: another query than the manual's"
    "$coalmine" check --fail-on warning "$work/class.yaml" >"$work/checked" || fail "$class: $(head -n 3 "$work/checked")"
done

expect() { # EXIT TEXT WORDS...
    local want=$1 text=$2 got
    shift 2
    got=$("$coalmine" init "$@" 2>&1 </dev/null)
    [[ $? = "$want" && $got == *"$text"* ]] || fail "init $*: said: $got"
}
expect 2 'name the files of your application'
expect 2 'choose a Deployment with --name: web, web-old' tangled.yaml
expect 3 'no Deployment wbe; there are: prod/web' plain.yaml --name wbe
expect 3 'no Deployment in namespace test' plain.yaml -n test
expect 3 'already has the Canary web' plain.yaml "$work/plain.yaml"
expect 3 'name its Gateway with --gateway' plain.yaml --provider gatewayapi:v1
expect 3 'needs an Ingress' plain.yaml --provider nginx
expect 0 $'gatewayRefs:\n    - name: public\n      namespace: infra' plain.yaml --gateway infra/public
expect 2 'is not [NAMESPACE/]NAME' plain.yaml --gateway infra/
expect 0 'address: http://thanos:9090' plain.yaml --metrics-server http://thanos:9090
expect 2 'is not an address' plain.yaml --metrics-server thanos:9090
grep -v containerPort plain.yaml | sed '/^kind: Service/,$d' >"$work/worker.yaml"
expect 3 'it has no port' "$work/worker.yaml" --provider istio
sed 's/replicas: 3/strategy: {rollingUpdate: {maxSurge: 0}}/' plain.yaml >"$work/single.yaml"
expect 0 'iterations: 5' "$work/single.yaml"
odd() { # KIND, more of its spec, more of its pods' spec, more of its port
    echo "{apiVersion: apps/v1, kind: $1, metadata: {name: web}, spec: {selector: {matchLabels: {app: web}}, ${2:-}
      template: {metadata: {labels: {app: web}}, spec: {${3:-} containers: [{name: a, image: a, ports: [{${4:-} containerPort: 80}]}]}}}}" >"$work/odd.yaml"
}
odd StatefulSet && expect 3 'web is a StatefulSet; a Canary cannot' "$work/odd.yaml"
odd DaemonSet && expect 3 'targetRef.kind: DaemonSet' "$work/odd.yaml"
expect 3 'coalmine convert' ../../../docs/operations/rollout.yaml
odd Deployment 'paused: true,' && expect 1 'a paused Deployment starts no pods' "$work/odd.yaml"
odd Deployment '' '' 'hostPort: 80,' && expect 0 'cannot share a node' "$work/odd.yaml"
odd Deployment '' '' 'protocol: UDP,' && expect 1 'create a Service web for this UDP port first' "$work/odd.yaml"
udp() { echo "{apiVersion: v1, kind: Service, metadata: {name: web}, spec: {type: $1, selector: {app: web}, ports: [{port: 80, protocol: UDP}]}}" >"$work/udp.yaml"; }
udp ClusterIP && expect 0 'keeps this UDP port, and adds an unused TCP port' "$work/odd.yaml" "$work/udp.yaml"
udp LoadBalancer && expect 1 'your load balancer allows both' "$work/odd.yaml" "$work/udp.yaml"
odd Deployment && sed -i 's/app: web/run: web/' "$work/odd.yaml" && expect 1 selectorLabels "$work/odd.yaml"
odd Deployment '' 'volumes: [{name: v, persistentVolumeClaim: {claimName: data}}],'
expect 0 'it needs the access mode ReadWriteMany' "$work/odd.yaml"
claim() { echo "{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: data}, spec: {accessModes: [$1]}}" >"$work/claim.yaml"; }
claim ReadWriteOnce && expect 1 'cannot be shared between nodes' "$work/odd.yaml" "$work/claim.yaml"
claim ReadWriteMany
! "$coalmine" init "$work/odd.yaml" "$work/claim.yaml" 2>&1 | grep 'claim data' || fail 'advice about a claim that can be shared'
printf 'apiVersion: v1\nkind: [\n' >"$work/broken.yaml"
expect 3 'broken.yaml:' plain.yaml "$work/broken.yaml"

# The same application gives the same Canary from a cluster.
echo '{apiVersion: v1, kind: Namespace, metadata: {name: prod}}' >"$work/namespace.yaml"
"$coalmine" cluster --port 0 --apply "$work/namespace.yaml" --apply plain.yaml --write-kubeconfig "$work/kubeconfig" >"$work/url" &
cluster=$!
while kill -0 $cluster && [ ! -s "$work/url" ]; do sleep 0.1; done
KUBECONFIG=$work/kubeconfig "$coalmine" init --cluster prod/web 2>"$work/said" | diff -u "$work/plain.yaml" - || fail "from a cluster: $(cat "$work/said")"
KUBECONFIG=$work/kubeconfig "$coalmine" init --cluster web.prod 2>"$work/said" | diff -u "$work/plain.yaml" - || fail "web.prod: $(cat "$work/said")"
expect 0 'A Canary for Deployment web:' plain.yaml --name web.prod
expect 3 'no Deployment in namespace default' --kubeconfig "$work/kubeconfig" web

# Prometheus itself evaluates the template: one container of the canary restarts, and so does one of the primary.
if command -v promtool >/dev/null; then
    query=$(sed '1,/^  query: |/d; s/{{ namespace }}/prod/; s/{{ target }}/web/; s/{{ interval }}/1m/' "$work/plain.yaml" | tr -d '\n')
    series() { echo "      - {series: 'container_memory_working_set_bytes{namespace=\"prod\",pod=\"$1\",container=\"$2\",id=\"$3\"}', values: '$4'}"; }
    cat >"$work/restarts.yaml" <<END
tests:
  - interval: 15s
    input_series:
$(series web-5d4f-aaaaa app a1 '1x7 stale' && series web-5d4f-aaaaa app a2 '_x8 1x20' && series web-5d4f-aaaaa '' pod '1x28')
$(series web-5d4f-bbbbb app b1 '1x28' && series web-primary-77c-ccccc app c1 '1x2 stale' && series web-primary-77c-ccccc app c2 '_x3 1x25')
    promql_expr_test:
      - {eval_time: 1m, exp_samples: [{value: 0}], expr: &query '$query'}
      - {eval_time: 2m15s, exp_samples: [{value: 1}], expr: *query}
      - {eval_time: 4m, exp_samples: [{value: 0}], expr: *query}
END
    promtool test rules "$work/restarts.yaml" >"$work/said" 2>&1 || fail "the query for restarts: $(cat "$work/said")"
fi
exit $failed
