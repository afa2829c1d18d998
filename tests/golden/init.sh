#!/usr/bin/env bash
# coalmine init: each tests/golden/init/NAME.yaml is an application, and NAME.out holds its Canary and what was said.
# `tests/golden/init.sh --update` rewrites them: read the difference before you commit it.
# `check` must have no warning for a Canary that init wrote, and `render` must be able to make its routes.
set -u
# shellcheck source=tests/support/init_passes.sh
. "$(dirname "$0")/../support/init_passes.sh"
coalmine=$(realpath "${BUILD:-build}")/coalmine
helm=$("$(dirname "$0")/../cluster/tools") || helm=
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
    init_passes "$work/$name.yaml" "$work/said" >"$work/checked" || fail "$name: $(head -n 3 "$work/checked")"
    "$coalmine" render "$work/$name.yaml" "$app" >/dev/null 2>"$work/said" || fail "$name: $(head -n 3 "$work/said")"
done
{ printf '\xef\xbb\xbf' && sed 's/$/\r/' gateway.yaml; } | "$coalmine" init - 2>/dev/null | cmp -s - "$work/gateway.yaml" || fail "a BOM and CRLF change the Canary"
for class in contour traefik; do # the template counts the series of the gateway's class
    sed "s/gatewayClassName: istio/gatewayClassName: $class/" gateway.yaml | "$coalmine" init - --queries >"$work/class.yaml" 2>/dev/null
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
expect 3 'no Deployment wbe; there are: prod/web' plain.yaml --name wbe
expect 3 'no Deployment in namespace test' plain.yaml -n test
# With its Canary in the folder, and the Service, route and `replicas` gone as init has said, the same Canary is written again.
for name in plain gateway; do
    awk -v RS='---\n' -v ORS='---\n' '!/(^|\n)kind: (Service|HTTPRoute)\n/' "$name.yaml" | grep -v '^  replicas:' >"$work/later"
    "$coalmine" init "$work/later" "$work/$name.yaml" >"$work/again" 2>"$work/said" || fail "$name again: $(cat "$work/said")"
    grep -q 'Your Canary is unchanged' "$work/said" || fail "$name again: $(cat "$work/said")"
    diff <("$coalmine" render "$work/$name.yaml" "$work/later") <("$coalmine" render "$work/again" "$work/later") || fail "$name again: other objects"
done
expect 2 'is not NAME=VALUE' plain.yaml --metrics-label 'cluster="eu"'
expect 3 'name its Gateway with --gateway' plain.yaml --provider gatewayapi:v1
expect 3 'needs an Ingress' plain.yaml --provider nginx
expect 0 $'gatewayRefs:\n    - name: public\n      namespace: infra' plain.yaml --gateway infra/public
expect 2 'is not [NAMESPACE/]NAME' plain.yaml --gateway infra/
expect 0 'address: http://thanos:9090' gateway.yaml --queries --metrics-server http://thanos:9090
expect 0 'metricsServer: http://thanos:9090' gateway.yaml --metrics-server http://thanos:9090
expect 2 'is not an address' plain.yaml --metrics-server thanos:9090
expect 2 "--prometheus: 'thanos' is not an address" plain.yaml --prometheus thanos
expect 4 '/api/v1/query_range": dial tcp' plain.yaml --prometheus "http://127.0.0.1:$(../../cluster/free_port)"
! grep -E '^ *(address|metricsServer|url):' "$work"/*.yaml || fail 'an address that nobody gave'

# A Canary that judges no answer says so right below the first line.
third() { "$coalmine" init "$@" 2>&1 >/dev/null | sed -n 3,4p; }
[[ $(third plain.yaml) == 'warning: this Canary has no metric or test for errors'*'--prometheus URL'* ]] || fail "without a check: $(third plain.yaml)"
[[ $(third plain.yaml --load-tester http://tester.ci/) != warning* ]] || fail 'a smoke test judges answers'
"$coalmine" check "$work/plain.yaml" | grep -q 'warning: .*CM317' || fail 'check does not say that nothing judges the answers'
"$coalmine" explain "$work/plain.yaml" | grep -q 'no check can see a wrong answer' || fail 'explain does not say that nothing judges the answers'
! "$coalmine" explain "$work/gateway.yaml" | grep 'wrong answer' || fail 'a success rate sees wrong answers'
"$coalmine" explain "$work/istio.yaml" | grep 'hung requests' && fail 'a latency bound sees requests that hang'
"$coalmine" explain ../../../docs/checks/base.yaml | grep 'hung requests' && fail "Istio's success rate sees requests that hang"
"$coalmine" explain - < <(sed 's/provider: istio/provider: contour/' ../../../docs/checks/base.yaml) | grep -q 'does not detect hung requests' || fail 'explain does not say that hung requests pass the success rate'
cat >"$work/tester.yaml" <<END
{apiVersion: apps/v1, kind: Deployment, metadata: {name: tests, namespace: ci}, spec: {selector: {matchLabels: {app: tests}},
  template: {metadata: {labels: {app: tests}}, spec: {containers: [{name: a, image: ghcr.io/fluxcd/flagger-loadtester:0.35.0}]}}}}
---
{apiVersion: v1, kind: Service, metadata: {name: tests, namespace: ci}, spec: {selector: {app: tests}, ports: [{port: 8080}]}}
END
expect 0 $'\n        url: http://tests.ci:8080/' plain.yaml "$work/tester.yaml"
sed 's/spec: {selector: {app: web}, /&clusterIP: None, /' plain.yaml >"$work/headless.yaml"
expect 0 'http://web-canary.prod:8080/' "$work/headless.yaml"

# No two steps give the new version the same pods, as `explain` counts them.
for pods in 1 2 3 4 5 7 10 40; do
    sed "s/replicas: 3/replicas: $pods/; /^kind: HorizontalPodAutoscaler/,\$d" plain.yaml >"$work/pods.yaml"
    "$coalmine" init "$work/pods.yaml" >"$work/steps.yaml" 2>/dev/null
    grep -qF "coalmine.dev/replicas: \"$pods\"" "$work/steps.yaml" || fail "$pods pods: the Canary does not hold their number"
    steps=$("$coalmine" explain --profile default "$work/steps.yaml" "$work/pods.yaml" | grep -oE '[0-9]+ new \+ [0-9]+ old')
    [[ -n $steps && -z $(uniq -d <<<"$steps") ]] || fail "$pods pods: steps $steps"
done

# Charts and overlays
mkdir -p "$work/chart/templates" "$work/base" "$work/prod" "$work/test"
echo '{apiVersion: v2, name: shop, version: 1.0.0}' >"$work/chart/Chart.yaml"
cp plain.yaml "$work/chart/templates/"
expect 3 "helm template RELEASE $work/chart | coalmine init -" "$work/chart"
{ echo '---' && cat tangled.yaml; } | sed 's|^---$|&\n# Source: shop/templates/all.yaml|' >"$work/rendered"
said=$("$coalmine" init - --name web <"$work/rendered" 2>&1 >/dev/null)
[[ $said == *$'\nshop/templates/all.yaml: warning: .spec.selector'*'prepare the chart'* && $said != *$'\n-:'* ]] || fail "a chart: $said"
{ echo '# Source: shop/templates/all.yaml' && cat plain.yaml; } >"$work/rendered"
expect 0 'With Helm 4, add --force-conflicts' "$work/rendered"
if PATH=$helm:$PATH command -v helm >/dev/null; then # Helm renders the result to the Canary of the plain files
    rm "$work/chart/templates/plain.yaml" && cp linkerd.yaml "$work/chart/templates/"
    render() { PATH=$helm:$PATH helm template web "$work/chart" -n "$@"; }
    render test | "$coalmine" init - --queries -n test --load-tester http://tester.ci/ >"$work/template" 2>/dev/null
    cp "$work/template" "$work/chart/templates/canary.yaml"
    diff <("$coalmine" init linkerd.yaml --queries -n prod --load-tester http://tester.ci/ 2>/dev/null | grep -v '^  namespace: ') \
        <(render prod -s templates/canary.yaml | sed "1,2d; /^$/d; /^  labels:/d; /instance: 'web'$/d") || fail 'the Canary as a template of the chart'
    PATH=$helm:$PATH helm template web ../../../docs/guides/helm --set gateway=public >"$work/rendered"
    expect 0 'to omit the route, the Service and' "$work/rendered" -n shop # its Gateway is in that namespace too
    # In place it follows another release, whether init finds the chart's source or only its labels.
    PATH=$helm:$PATH helm create "$work/app" >/dev/null
    sed -i '0,/^metadata:/s//&\n  namespace: {{ .Release.Namespace }}/' "$work/app/templates/deployment.yaml"
    for folder in "$work" "$work/app"; do
        rm -f "$work/app/templates/canary.yaml"
        PATH=$helm:$PATH helm template blue "$work/app" -n shop |
            (cd "$folder" && "$coalmine" init --in-place - -n shop --load-tester http://tester.ci/) >"$work/template" 2>"$work/noted"
        [ "$(grep -c 'init has guessed' "$work/noted")" = "$([ "$folder" = "$work" ] && echo 0 || echo 1)" ] || fail "in $folder: $(cat "$work/noted")"
        cp "$work/template" "$work/app/templates/canary.yaml"
        said=$(PATH=$helm:$PATH helm template my-app "$work/app" -n prod -s templates/canary.yaml)
        [[ $said == *$'  name: \'my-app\'\n  namespace: \'prod\'\n'*$'    name: \'my-app\'\n'*//my-app-canary.prod/* && $said != *blue* && $said != *shop* ]] ||
            fail "a second release: $said"
        # As an extra object, it is YAML before Helm renders it.
        { echo 'extraObjects:'; echo '-'; sed 's/^/  /' "$work/template"; } >"$work/extra.yaml"
        PATH=$helm:$PATH helm template my-app "$work/app" -f "$work/extra.yaml" >/dev/null || fail "no YAML: $(cat "$work/template")"
    done
fi
cat >"$work/habits.yaml" <<'Y'
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: desk, annotations: {reloader.stakater.com/auto: "true"}}, spec: {replicas: 4, selector: {matchLabels: {app: desk}},
    template: {metadata: {labels: {app: desk}}, spec: {containers: [{name: app, image: "desk:1", ports: [{name: http, containerPort: 3000}]}]}}}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: worker}, spec: {selector: {matchLabels: {app: worker}},
    template: {metadata: {labels: {app: worker}}, spec: {containers: [{name: app, image: "desk:1"}]}}}}
--- {apiVersion: v1, kind: Service, metadata: {name: desk-manager}, spec: {type: NodePort, selector: {app: desk}, ports: [{port: 81, targetPort: http}]}}
--- {apiVersion: v1, kind: Service, metadata: {name: desk-proxy}, spec: {type: LoadBalancer, selector: {app: desk}, ports: [{port: 80, targetPort: http}]}}
--- {apiVersion: batch/v1, kind: Job, metadata: {name: migrate, annotations: {helm.sh/hook: "post-install,post-upgrade"}}, spec: {template: {spec: {containers: []}}}}
Y
said=$("$coalmine" init --in-place --name desk "$work/habits.yaml" 2>&1)
for text in 'Job migrate only after the promotion' 'Deployment worker has the same image' 'restart by Reloader' 'name: desk-proxy'; do
    [[ $said == *"$text"* ]] || fail "in place, init does not say '$text': $said"
done
cp "$work/pods.yaml" "$work/base/app.yaml"
echo 'resources: [app.yaml]' >"$work/base/kustomization.yaml"
echo '{namePrefix: prod-, resources: [../base]}' >"$work/prod/kustomization.yaml"
echo '{replicas: [{name: web, count: 90}], resources: [../base]}' >"$work/test/kustomization.yaml"
expect 0 'Add the Canary to the layer' "$work/base"
expect 3 "kustomize build $work/prod | coalmine init -" "$work/prod"
expect 3 "kustomize build $work/prod | coalmine init -" "$work/base" "$work/test" "$work/prod"
expect 3 "kustomize build $work/test | coalmine init -" "$work/base" "$work/test"
expect 0 "kustomize build $work/test | coalmine init --in-place -" --in-place "$work/base" "$work/test"
# A second prefix would break a templateRef.
sed 's/metadata: {name: web/metadata: {name: prod-web/' gateway.yaml >"$work/built.yaml"
expect 0 $'metricsServer: http://thanos:9090\n  targetRef' "$work/built.yaml" --queries --metrics-server http://thanos:9090
sed 's|^metadata: {name: web,|& annotations: {argocd.argoproj.io/tracking-id: a},|' plain.yaml >"$work/argo.yaml"
expect 0 'Argo CD deploys it' "$work/argo.yaml"
echo '{apiVersion: batch/v1, kind: CronJob, metadata: {name: web}, spec: {jobTemplate: {spec: {template: {metadata: {labels: {app: web}}}}}}}' >"$work/job.yaml"
expect 0 "the pods of CronJob web have the application's labels" plain.yaml "$work/job.yaml"
echo '{apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: {name: web, annotations: {alb.ingress.kubernetes.io/target-type: ip}},
  spec: {ingressClassName: alb, rules: [{http: {paths: [{backend: {service: {name: web, port: {number: 80}}}}]}}]}}' >"$work/alb.yaml"
expect 1 'may have no healthy target' plain.yaml "$work/alb.yaml"
sed 's/name: http, port/name: grpc, port/' plain.yaml >"$work/grpc.yaml"
expect 0 'gRPC clients keep their connections' "$work/grpc.yaml"
echo '{apiVersion: keda.sh/v1alpha1, kind: ScaledObject, metadata: {name: web}, spec: {scaleTargetRef: {name: web}, minReplicaCount: 2}}' >"$work/keda.yaml"
expect 0 'keda: true' "$work/pods.yaml" "$work/keda.yaml"

grep -v containerPort plain.yaml | sed '/^kind: Service/,$d' >"$work/worker.yaml"
expect 3 'it has no port' "$work/worker.yaml" --provider istio
sed 's/replicas: 40/replicas: 1\n  strategy: {rollingUpdate: {maxSurge: 0}}/' "$work/pods.yaml" >"$work/single.yaml"
expect 0 'stepWeights: [50]' "$work/single.yaml"
sed 's/name: http, port/name: redis, port/' plain.yaml >"$work/database.yaml"
expect 0 'iterations: 5' "$work/database.yaml"
odd() { # KIND, more of its spec, more of its pods' spec, more of its port
    echo "{apiVersion: apps/v1, kind: $1, metadata: {name: web}, spec: {selector: {matchLabels: {app: web}}, ${2:-}
      template: {metadata: {labels: {app: web}}, spec: {${3:-} containers: [{name: a, image: a, ports: [{${4:-} containerPort: 80}]}]}}}}" >"$work/odd.yaml"
}
odd StatefulSet && expect 3 'web is a StatefulSet; a Canary cannot' "$work/odd.yaml"
odd DaemonSet && expect 3 'targetRef.kind: DaemonSet' "$work/odd.yaml"
expect 3 'coalmine convert' ../../../docs/migrate/rollout.yaml
for image in a:latest/1 a/1 host:5000_a/1 a:1/0 host:5000_a:latest-1/0 a:latest@sha256:0f/0; do
    odd Deployment && sed -i "s|image: a|image: '$(tr _ / <<<"${image%/*}")'|" "$work/odd.yaml"
    said=$("$coalmine" init "$work/odd.yaml" 2>&1) || fail "$image: $said"
    [ "$(grep -c '^  ! .*pulls the rejected build' <<<"$said")" = "${image#*/}" ] || fail "$image: $said"
done
expect 0 'despite maxSurge: 0' "$work/single.yaml"
expect 0 'despite maxSurge: 0' "$work/single.yaml" --in-place
grep -v desk-manager "$work/habits.yaml" >"$work/hook.yaml"
expect 0 'post-upgrade hook migrate while the old version serves' "$work/hook.yaml" --name desk
sed 's|^metadata: {name: web,|& ownerReferences: [{kind: WebApp, name: shop, controller: true}],|' plain.yaml >"$work/owned.yaml"
said=$("$coalmine" init "$work/owned.yaml" 2>&1)
[[ $said == *'WebApp shop manages the Deployment'*--in-place* && $said != *manifests* ]] || fail "another controller's Deployment: $said"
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
claim ReadWriteOnce && expect 1 'which is ReadWriteOnce: on another node the new one never starts' "$work/odd.yaml" "$work/claim.yaml"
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
expect 0 'Wrote a Canary for prod/web:' plain.yaml --name web.prod
expect 3 'no Deployment in namespace default' --kubeconfig "$work/kubeconfig" web
exit $failed
