#!/usr/bin/env bash
# What init, check, render, convert, metric and sweep make of a release in place.
set -u
# shellcheck source=tests/support/init_passes.sh
. "$(dirname "$0")/../support/init_passes.sh"
coalmine=$(realpath "${BUILD:-build}")/coalmine
apps=$(realpath "$(dirname "$0")/init")
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work" || exit 1
failed=0
fail() { echo "FAILED $ran: $*: $(cat out)"; failed=1; }
run() { # EXIT ARGUMENT...
    ran=${*:2}
    "$coalmine" "${@:2}" >out 2>&1
    [ $? = "$1" ] || fail "the exit code is not $1"
}
says() { for pattern; do grep -qE -- "$pattern" out || fail "no '$pattern'"; done; }
never_says() { ! grep -qE -- "$1" out || fail "'$1'"; }

cat >app.yaml <<'END'
apiVersion: apps/v1
kind: Deployment
metadata: {name: web, namespace: prod}
spec:
  replicas: 10
  selector: {matchLabels: {app: store}}
  template:
    metadata: {labels: {app: store}}
    spec:
      initContainers: [{name: setup, env: [{name: A, valueFrom: {secretKeyRef: {name: database, key: a}}}]}]
      containers: [{name: app, ports: [{containerPort: 8080}], envFrom: [{configMapRef: {name: settings}}], lifecycle: {preStop: {sleep: {seconds: 5}}}}]
      volumes: [{name: a, secret: {secretName: tls}}, {name: b, projected: {sources: [{configMap: {name: pages}}, {configMap: {name: settings}}]}}]
---
{apiVersion: v1, kind: Service, metadata: {name: web, namespace: prod}, spec: {type: NodePort, selector: {app: store}, ports: [{port: 80, targetPort: 8080}]}}
---
{apiVersion: v1, kind: Service, metadata: {name: web-primary, namespace: prod}, spec: {selector: {app: store}}}
---
{apiVersion: v1, kind: Service, metadata: {name: admin, namespace: prod}, spec: {selector: {app: store}}}
---
{apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: {name: web, namespace: prod}, spec: {selector: {matchLabels: {app: store}}}}
---
{apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, metadata: {name: web, namespace: prod}, spec: {podSelector: {matchLabels: {app: store}}}}
---
{apiVersion: autoscaling.k8s.io/v1, kind: VerticalPodAutoscaler, metadata: {name: web, namespace: prod}, spec: {targetRef: {kind: Deployment, name: web}}}
END
cat >good.yaml <<'END'
apiVersion: flagger.app/v1beta1
kind: Canary
metadata:
  name: web
  namespace: prod
  annotations:
    coalmine.dev/in-place: "true"
spec:
  provider: kubernetes
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: web}
  service: {port: 80, targetPort: 8080}
  analysis:
    interval: 1m
    threshold: 3
    stepWeights: [10, 50]
    metrics: [{name: success, interval: 1m, thresholdRange: {min: 99}, templateRef: {name: success}}]
---
apiVersion: flagger.app/v1beta1
kind: MetricTemplate
metadata: {name: success, namespace: prod}
spec:
  provider: {type: prometheus, address: "http://prometheus:9090"}
  query: 100 * sum(rate(calls_total{pod=~"{{ pods }}", code!~"5.."}[1m])) / sum(rate(calls_total{pod=~"{{ pods }}"}[1m]))
END
edit() { sed "$1" good.yaml >canary.yaml; }
copy='s|in-place: "true"|weight-by: pods|'
names_configs() {
    says 'Secret database: ' 'ConfigMap settings: ' 'Secret tls: ' 'ConfigMap pages: '
    [ "$(grep -c 'info: .*a rollback does not restore it' out)" = 4 ] || fail 'each config is named once'
}

# ---- check ----

run 0 check --fail-on warning good.yaml app.yaml && names_configs && says 'info: .*port 8080 by number'
edit "$copy" && run 0 check --profile flagger-1.44 canary.yaml app.yaml && says CM709 CM716 CM717 CM721 CM725 && never_says CM76
sed 's/app: store/tier: store/' app.yaml >tier.yaml && run 0 check --fail-on warning good.yaml tier.yaml
edit '/service:/d' && run 0 check --fail-on warning canary.yaml app.yaml
run 0 check good.yaml "$apps/plain.yaml" && says 'warning: .*CM765' && never_says 'CM71[01]'
edit '/threshold: 3/a\    webhooks: [{name: old, url: "http://web-primary.prod/", timeout: 5s}]' && run 0 check canary.yaml && says 'has no Service web-primary'

refuses() { # EDIT TEXT
    edit "$1" && run 1 check canary.yaml && says "^canary.yaml:[78]:[0-9]+: error: .*$2" 'hint: .*with a -primary copy'
}
refuses 's/provider: kubernetes/provider: istio/' 'a router'
refuses 's/kind: Deployment/kind: DaemonSet/' 'only a Deployment'
refuses 's/stepWeights.*/iterations: 3/' blue/green
refuses 's/stepWeights.*/iterations: 3\n    match: [{headers: {a: {exact: b}}}]/' A/B
refuses '/threshold: 3/a\    mirror: true' 'a mirror'
refuses '/threshold: 3/a\    sessionAffinity: {cookieName: a}' sessionAffinity
refuses '/threshold: 3/a\    stepWeightPromotion: 20' stepWeightPromotion
refuses 's/10, 50/10, 100/' 'a step of 100'
refuses '/in-place/a\    coalmine.dev/watch: 5m' watch
edit '/in-place/a\    coalmine.dev/group: shop' && run 0 check canary.yaml
edit '/in-place/a\    coalmine.dev/replicas: "4"' && run 1 check canary.yaml && says '^canary.yaml:8:.*error' 'hint: .*set spec.replicas'
refuses "s/name: web}/name: w$(printf %046d 0)}/" 'more than 46 characters'
edit "s/name: web}/name: w$(printf %045d 0)}/" && run 0 check canary.yaml
edit 's/"true"/"ture"/' && run 1 check canary.yaml && says 'did you mean true'
run 3 explain good.yaml --profile flagger-1.44 && says 'flagger-1.44 has no releases in place'

by() { edit "s/pod=~\"{{ pods }}\"/$1/g; ${2:-}"; }
by 'app="store"' && run 0 check canary.yaml && says 'warning: .*may select both'
run 1 check canary.yaml app.yaml && says '^canary.yaml:16:[0-9]+: error: .*selects both versions'
by 'tier="store"' && run 1 check canary.yaml tier.yaml && says CM760
by 'app="{{ variables.app }}"' 's/templateRef/templateVariables: {app: web}, &/' && run 1 check canary.yaml && says CM760
by "path!=\"$(printf %01000d 0)\", app=\"web\"" && run 1 check canary.yaml && says CM760
by 'app="web"' '/in-place/a\    coalmine.dev/observe-only: success' && run 0 check canary.yaml && never_says CM760
by 'pod="{{ pods }}"' && run 0 check canary.yaml && says CM415
by 'hash="{{ hash }}"' && run 0 check --fail-on warning canary.yaml
by 'hash="{{ hash }}"' "$copy" && run 1 check canary.yaml && says 'only a release in place'
edit "$copy" && run 0 check --fail-on warning canary.yaml
edit '/in-place/a\    coalmine.dev/judge-requests.success: sum(calls{app="web"})\n    coalmine.dev/judge.success: consecutive k=2 min-samples=9'
run 1 check canary.yaml && says '^canary.yaml:8:.*CM760'
edit 's/type: prometheus/type: graphite/; s/query: .*/query: target=stats.{{ target }}.success/' && run 1 check canary.yaml && says 'hint: .*\{\{ hash'

mkdir -p shop/base shop/prod
sed '/^---/,$d' app.yaml >shop/base/app.yaml
printf 'resources: [app.yaml]\nconfigMapGenerator: [{name: settings}, {name: unread}]\nsecretGenerator: [{name: tls}]\n' >shop/base/kustomization.yaml
echo 'resources: [../base]' >shop/prod/kustomization.yaml
run 1 init --in-place shop && says 'ConfigMap settings has a generated name' 'in the kustomization of shop/prod'
cp good.yaml shop/prod && echo 'resources: [../base, good.yaml]' >shop/prod/kustomization.yaml
run 1 check shop && says 'base/kustomization.yaml:2:.*ConfigMap settings has a generated' 'Secret tls has a generated' && never_says 'ConfigMap unread'
echo 'generatorOptions: {annotations: {argocd.argoproj.io/sync-options: Prune=false}}' >>shop/base/kustomization.yaml
run 0 check --fail-on warning shop
sed -i 's/^generatorOptions.*/generatorOptions: {disableNameSuffixHash: true}/' shop/base/kustomization.yaml && run 0 check --fail-on warning shop
sed 's/name: pages/&-3fa9c1d2/' app.yaml >hashed.yaml && run 0 check good.yaml hashed.yaml && says 'warning: .*pages-3fa9c1d2.*CM763'

# ---- init ----

about_the_copy='primary|[Rr]emove|ignoreDifferences|coalmine.dev/replicas|revertOnDeletion|selectorLabels|before any traffic'
run 0 init --in-place app.yaml && names_configs && says 'in-place: "true"' 'stepWeights: \[10, 25, 50\]' inPlace.enabled && never_says "$about_the_copy"
run 0 init --in-place tier.yaml
echo '{apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: web}, spec: {minReplicas: 2, maxReplicas: 10,
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: web}}}' >scaler.yaml
run 0 init --in-place app.yaml scaler.yaml && says 'stepWeights: \[10, 25, 50\]' 'with 2 pods, at least 50%'
for name in plain worker istio gateway nginx linkerd; do
    run 0 init --in-place "$apps/$name.yaml" && says 'provider: kubernetes' && never_says "$about_the_copy"
    "$coalmine" init --in-place "$apps/$name.yaml" >canary.yaml 2>advice
    init_passes canary.yaml advice || fail "init --in-place $name.yaml"
done
for name in istio gateway nginx linkerd; do
    run 0 init --in-place "$apps/$name.yaml" && says 'if your proxy balances' && never_says 'keep-alive clients'
done
run 0 init --in-place "$apps/plain.yaml" && says 'keep-alive clients'
sed '1i# Source: shop/templates/app.yaml' app.yaml >chart.yaml
run 0 init --in-place chart.yaml && says templates/canary.yaml && never_says "$about_the_copy"
sed 's/replicas: 10/strategy: {type: Recreate}/' app.yaml >recreate.yaml && run 3 init --in-place recreate.yaml && says 'Recreate.*-primary copy'
sed "3s/web/w$(printf %046d 0)/" app.yaml >long.yaml && run 3 init --in-place long.yaml && says 'more than 46'
run 2 init --in-place app.yaml --provider istio && says 'cannot have a router'

# ---- the other verbs ----

run 0 render good.yaml app.yaml --step 2 && says 'name: web-canary' 'pod-template-hash: HASH' 'app: store' && never_says "(\"\"|''):"
[ "$(grep -c '^kind:' out)" = 1 ] || fail 'one object'
run 1 render good.yaml --provider istio && says 'cannot have a router'
run 1 convert good.yaml --provider istio && says 'is not converted' 'provider: kubernetes'
run 2 metric --canary good.yaml --hash '.*' && says 'is not a pod-template-hash'
run 0 sweep good.yaml app.yaml --runs 20 && says 'success as a success rate' && never_says 'counts the primary'
by 'app="{{ target }}"' && run 3 sweep canary.yaml --runs 20 && says CM760
exit $failed
