#!/usr/bin/env bash
# Argo Rollouts: `check --argo`, `convert`, and what the other verbs say. Most cases are one edit of the example.
set -u
program=$(realpath "${BUILD:-build}")/coalmine
example=$PWD/docs/migrate/rollout.yaml
here=$PWD/tests/golden/argo
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work" || exit 1
failed=0
fail() { echo "FAILED: $*"; failed=1; }
has() { grep -qF -- "$1" "${2:-out}" || fail "no '$1' in: $(cat "${2:-out}")"; }
lacks() { ! grep -qF -- "$1" "${2:-out}" || fail "'$1' in: $(cat "${2:-out}")"; }
run() { # STATUS ARGUMENT...
    local want=$1
    shift
    "$program" "$@" >out 2>err </dev/null
    local rc=$?
    [ $rc = "$want" ] || fail "$*: exit $rc, not $want: $(cat err)"
}
found() { "$program" check --argo -q -o json "$@" </dev/null | jq -r '[.findings[] | "\(.id):\(.line)"] | join(" ")'; }
finds() { # 'RULE:LINE...' EDIT
    sed "$2" "$example" >case.yaml
    [ "$(found case.yaml)" = "$1" ] || fail "$2: found '$(found case.yaml)', not '$1'"
}
no_router='/trafficRouting/,/nginx:/s/.*/#/'

finds '' ''
finds CM901:6 's/replicas: 4/replicas: four/'
finds '' "s/replicas: 4/replicas: \${replicas}/"
finds CM901:9 's/matchLabels: {app: shop}/matchLabels: {app: cart}/'
finds CM901:24 's/canaryService.*/#/; s/shop-canary/canary/'
finds CM901:26 's/setWeight: 10/setWeight: 110/; s/startingStep: 1/startingStep: 2/'
finds CM901:27 's/duration: 5m/duration: 5 min/'
finds CM901:27 's/pause: {duration: 5m}/pause:/'
finds CM901:43 's/failureLimit: 2/failureLimit: -1/'
finds CM902:43 's/failureLimit/failureLimt/'
finds CM903:44 's/result\[0\]/result/'
finds '' 's/result\[0\]/result/; s/^            sum/            scalar(sum/; s/^              \/ sum.*/&)/'
finds CM903:44 's/^            sum/            scalar(sum/; s/^              \/ sum.*/&)/'
finds CM904:33 's/{name: service, value/{name: svc, value/'
finds CM904:48 's/^  args: .*/#/'
finds CM905:48 's/value: shop-canary/value: shop/'
finds CM906:44 's/successCondition: result\[0\] >= 0.99/failureCondition: result[0] < 0.99/'
finds CM906:48 's/^              \/ sum.*/& or vector(1)/'
finds '' 's/^              \/ sum.*/& or vector(0)/'
finds CM907:43 's/failureLimit: 2/count: 5/'
finds 'CM908:31 CM908:41' 's/successCondition.*/#/'
finds 'CM908:31 CM908:43' 's/failureLimit: 2/failureLimit: 15/'
finds 'CM908:31 CM908:44' 's/>= 0.99/>= 0/'
finds CM305:44 's/>= 0.99/>= 99/'
finds CM415:49 's/code!~/code!=/'
finds 'CM910:21 CM909:26' "$no_router"
finds CM911:32 's/^kind: AnalysisTemplate/kind: ClusterAnalysisTemplate/'
finds CM914:44 's/result\[0\] >= 0.99/all(result, {# >= 0.99})/'
# conditions that give no verdict, or the wrong one
for condition in 'result[0] => 0.99' 'result[0] >= 99%' 'results[0] >= 0.99' 'result[0]' 'result[0] >= "0.99"'; do
    finds CM903:44 "s/result\[0\] >= 0.99/$condition/"
done
finds CM914:44 "s/>= 0.99/>= \${limit}/"
finds CM903:44 's/ prometheus:/ web:/; s/address:/url:/; s/query: |/body: |/; s/result\[0\] >= 0.99/result.ok = true/'
finds '' 's/ prometheus:/ web:/; s/address:/url:/; s/query: |/body: |/; s/result\[0\] >= 0.99/result.ok/'
finds 'CM906:44 CM917:44' 's/successCondition/failureCondition/'
finds CM917:44 's/>= 0.99/<= 0.01/'
finds 'CM917:44 CM409:49' 's/code!~/code=~/'
finds CM919:47 's|http://||'
# what the analysis measures, and when
hash='s/value: shop-canary/valueFrom: {podTemplateHashValue: Latest}/; s/{service=/{rollouts_pod_template_hash=/'
finds '' "$hash"
finds CM904:33 "$hash; s/Latest/latest/"
finds CM905:33 "$hash; s/Latest/Stable/"
finds '' "$hash; s/Latest/Stable/; s/_hash=/_hash!=/"
finds CM904:33 's/value: shop-canary/valueFrom: {fieldRef: {fieldPath: metadata.labels.app}}/'
finds 'CM908:31 CM908:31' 's/startingStep: 1/startingStep: 4/'
finds 'CM908:31 CM908:31' 's/startingStep: 1/startingStep: 9/'
finds CM908:31 's/startingStep: 1/dryRun: [{metricName: ".*"}]/'
finds CM918:31 "$hash; s/setWeight: 10/setWeight: 0/"
finds '' "$hash; s/setWeight: 10/setCanaryScale: {replicas: 1}/"
finds '' "$hash; s/setWeight: 10/setWeight: 0/; s/startingStep: 1/startingStep: 3/"
finds CM918:26 "$hash; 30,33d; s/interval: 1m/count: 1/; /failureLimit/d
    s/setWeight: 10/analysis: {templates: [{templateName: success}], args: [{name: service, valueFrom: {podTemplateHashValue: Latest}}]}/"
# the objects around a Rollout count only if they are given
finds CM901:56 '56s/app: shop/app: shop, tier: web/'
finds CM901:56 '56s/app: shop/app: [shop]/'
finds '' '56s/app: shop/app: shop, rollouts-pod-template-hash: abc/'
finds '' "56s/app: shop/app: \"\${name}\"/"
finds CM901:24 's/service: {name: shop,/service: {name: other,/'
finds '' '/^kind: Ingress/s/Ingress/Other/; s/service: {name: shop,/service: {name: other,/'
finds CM915:22 's/name: shop-canary,/name: shop-canry,/'
finds '' "51,\$d"
finds CM901:24 's/{stableIngress: shop}/{}/'
finds CM901:26 's/setWeight: 10/setHeaderRoute: {name: beta}/; s/startingStep: 1/startingStep: 3/'
istio() { # ROUTES HOST: edits that give the example a VirtualService
    printf '%s\n' "s/nginx: .*/istio: {virtualService: {name: shop, routes: [$1]}}/
        \$a ---\\n{apiVersion: networking.istio.io/v1, kind: VirtualService, metadata: {name: shop}, spec: {http: [{name: main, route: [{destination: {host: shop.prod}}, {destination: {host: $2}}]}]}}"
}
finds '' "$(istio main shop-canary)"
finds CM901:24 "$(istio primary shop-canary)"
finds CM901:76 "$(istio '' shop-next)"
scaler() { printf '%s\n' "/replicas: 4/s/.*/#/; \$a ---\\n{apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: shop}, spec: {scaleTargetRef: {$1, name: shop}}}"; }
finds '' "$(scaler 'apiVersion: argoproj.io/v1alpha1, kind: Rollout')"
finds CM916:76 "$(scaler 'apiVersion: apps/v1, kind: Deployment')"
finds CM916:76 "$(scaler 'apiVersion: apps/v1, kind: Rollout')"
finds '' "$(scaler 'apiVersion: apps/v1, kind: Deployment')\\n---\\n{apiVersion: apps/v1, kind: Deployment, metadata: {name: shop}}"
finds CM901:76 "s/templateName: success}/&, {templateName: more}/; 39s/service}/service, value: a}/
    \$a ---\\n{apiVersion: argoproj.io/v1alpha1, kind: AnalysisTemplate, metadata: {name: more}, spec: {args: [{name: service, value: b}], metrics: [{name: job, provider: {job: {}}}]}}"
# a misspelt kind is not another tool's
finds CM901:3 's/kind: Rollout/kind: Rolout/'
finds CM901:3 's/kind: Rollout/kind: rollout/'
finds CM901:2 '2s|argoproj.io/v1alpha1|apps/v1|'
finds CM901:2 '2s|v1alpha1|v1|'
finds '' '2s|argoproj.io|rollouts.kruise.io|'
finds '' 's/kind: Rollout/kind: Workflow/'
finds '' 's/result\[0\] >= 0.99/result >= 0.99 # coalmine: ignore CM903 to see it abort/'
run 0 check --fail-on info case.yaml # that comment is no unused one without the option
has 'add --argo to check'
# a template in a folder of its own, behind more than one piece of a stream
mkdir -p repo/app repo/analysis
sed '/^---/,$d' "$example" >repo/app/rollout.yaml
{ for i in $(seq 1000); do printf 'apiVersion: v1\nkind: ConfigMap\nmetadata: {name: c%s}\n---\n' "$i"; done; sed -n '35,50{s/result\[0\]/result/;p}' "$example"; } >repo/analysis/all.yaml
[ "$(found repo)" = CM903:4010 ] || fail "a template in another folder: $(found repo)"
run 1 check --argo repo
has 'successCondition: result >= 0.99'
run 0 check repo
for verb in explain simulate sweep prove render; do
    run 3 $verb "$example"
    has "'coalmine convert'" err
done

# each case has its result beside it, with what stderr says as comments at the end
for case in "$example" "$here"/*.in.yaml; do
    name=$(basename "${case%.yaml}" .in)
    cp "$case" in.yaml
    "$program" convert in.yaml >out.yaml 2>err
    sed 's/^/# /' err | cat out.yaml - >got
    [ -z "${UPDATE:-}" ] || cp got "$here/$name.out.yaml"
    diff -u "$here/$name.out.yaml" got || fail "convert $name"
    run 0 check out.yaml
    run 0 explain out.yaml
    lacks CM221
done
sed '/rollbackWindow/d' "$example" >plain.yaml
run 0 convert plain.yaml
mv out plain.out
{ printf '\xef\xbb\xbf'; sed 's/$/\r/' plain.yaml; } >windows.yaml
run 0 convert windows.yaml
cmp -s out plain.out || fail 'a file from Windows gives another result'
run 0 convert --provider gatewayapi:v1 --gateway infra/public plain.yaml
has 'namespace: infra'
has 'coalmine.dev/step-lengths: 10=5m, 50=10m'
run 1 convert --provider istio "$here/blue-green.in.yaml"
has 'coalmine.dev/watch: 5m'
# the Deployment neither shrinks the pods that run, nor forgets a setting of the Rollout
moves=$here/../../cluster/from-argo
run 1 convert "$moves/scaled.yaml"
lacks replicas:
has 'starts with one pod' err
run 1 convert "$moves/combined.yaml"
lacks replicas:
sed 's/canary: {steps/canary: {maxSurge: 0, steps/; s/^  replicas: 6/&\n  minReadySeconds: 7/; s/^  replicas: 0/&\n  strategy: {type: Recreate}/' "$moves/referred.yaml" >referred.yaml
run 1 convert referred.yaml
for kept in 'replicas: 6' 'maxSurge: 0' 'minReadySeconds: 7'; do has "$kept"; done
lacks Recreate
has 'scale Deployment shop up before the Rollout goes' err
sed '1,/^---/d' referred.yaml >alone.yaml
run 1 convert alone.yaml
has 'maxSurge: Deployment shop needs this setting' err
# whatever the Canary does not have is named
names() { # TEXT EDIT [FILE]
    sed "$2" "${3:-plain.yaml}" >case.yaml
    "$program" convert case.yaml >out 2>err
    has "$1" err
}
datadog='s/ prometheus:/ datadog:/; s/result\[0\]/result/'
names 'lost: .spec.metrics[0].provider.datadog.aggregator' "$datadog; s/address: .*/aggregator: sum/"
names 'not their max' "$datadog; s/address: .*/aggregator: max/"
names 'not the last one' "$datadog; /address: /d"
names 'a Canary has no secretRef' "$datadog; s/address: .*/secretRef: {name: own}/"
names 'a Canary has no timeout' 's/^\( *\)address: .*/&\n\1timeout: 5/'
names 'a Canary has no restartAt' 's/^  replicas: 4/&\n  restartAt: "2026-01-01T00:00:00Z"/'
names 'misses its progress deadline' 's/^  replicas: 4/&\n  progressDeadlineAbort: false/'
names 'no notifications' '4s|prod}|prod, annotations: {notifications.argoproj.io/subscribe.on-rollout-aborted.slack: ops}}|'
names 'this step has 2%' 's/^\( *\)nginx: .*/&\n\1maxTrafficWeight: 1000/; s/setWeight: 10/setWeight: 15/'
names 'measures until the release ends' 's/failureLimit: 2/count: 3/'
names 'a Canary has no grpcRoute' 's|nginx: .*|plugins: {argoproj-labs/gatewayAPI: {grpcRoute: shop}}|'
names 'a Canary has no tlsRoutes' 's|nginx: .*|istio: {virtualService: {name: shop, tlsRoutes: [{port: 443}]}}|'
names 'name Deployment shop-primary' 's/Horizontal/Vertical/; s/scaleTargetRef/targetRef/' "$moves/scaled.yaml"
names 'now runs before the approval' 's/^\( *\)- setWeight: 10/&\n\1- pause: {}/'
names 'needs no second approval' 's/^\( *\)- pause: {duration: 5m}/\1- pause: {}\n\1- pause: {}/'
names 'still names shop-shop-canary' 's/{service=/{ingress="shop-shop-canary",service=/'
names 'Service without these labels' 's/name: shop-canary,/& labels: {metrics: scraped},/'
canary_service() { printf '/name: shop-canary,/{n;s/$/%s/;}' "$(printf '\\n  %s' "$@")"; } # FIELD...: print the edit that adds them
names 'without this sessionAffinity' "$(canary_service 'sessionAffinity: ClientIP')"
names 'without this clusterIP' "$(canary_service 'clusterIP: None')"
sed "$(canary_service 'type: ClusterIP' 'clusterIP: 10.0.0.1' 'sessionAffinity: None' 'internalTrafficPolicy: Cluster')" plain.yaml >case.yaml
run 0 convert case.yaml
names 'no longer have the label rollouts-pod' 's/^\( *\)containers:/\1topologySpreadConstraints: [{matchLabelKeys: [rollouts-pod-template-hash]}]\n&/'
names 'other Rollouts may need it' 's/kind: AnalysisTemplate/kind: ClusterAnalysisTemplate/; s/templateName: success/&, clusterScope: true/'
sed 's/startingStep: 1/dryRun: [{metricName: cces}]/' plain.yaml >case.yaml # a pattern for a part of the name
run 0 convert case.yaml
has 'observe-only: success'
# a Rollout changes its provider as a Canary does
gateway=(--provider gatewayapi:v1 --gateway infra/public)
sed 's|path: /,|path: /public,|' plain.yaml >routed.yaml
run 0 convert "${gateway[@]}" routed.yaml
has '- shop.example.com'
has 'prefix: /public'
lacks ingressRef
sed '/kind: Ingress/{n;s|prod|&, annotations: {nginx.ingress.kubernetes.io/auth-url: x}|;}' routed.yaml >guarded.yaml
run 1 convert "${gateway[@]}" guarded.yaml
has 'lost: nginx.ingress.kubernetes.io/auth-url' err
sed "$no_router" guarded.yaml >case.yaml
run 1 convert "${gateway[@]}" case.yaml
has 'lost: nginx.ingress.kubernetes.io/auth-url' err
sed 's/rate([a-z_]*/rate(nginx_ingress_controller_requests/' routed.yaml >case.yaml
run 1 convert "${gateway[@]}" case.yaml
has 'case.yaml:23:9: lost: .spec.analysis.metrics[0]: success' err
# where Argo gives the data time to come, a flawless version does not fail for an empty window, even if no first value is awaited
rollbacks() { # EDIT SCRAPE: how many flawless versions the converted Canary rolls back
    sed "s/interval: 1m/interval: 15s/; /failureLimit/d; $1" plain.yaml | "$program" convert - >waits.yaml 2>err
    "$program" sweep waits.yaml --rps 50 --error-rate 0 --scrape "$2" --runs 200 --comply counted-requests | awk '$1 == 50 { print $4 }'
}
[ "$(rollbacks 's/Condition: /&len(result) > 0 \&\& /' 30s)" != 0% ] || fail 'this case cannot show an empty window'
for waits in 's/startingStep: 1/startingStep: 2/' 's/^\( *\)interval: .*/&\n\1initialDelay: 30s/' \
    's/pause: {duration: 5m}/pause: {}/; s/startingStep: 1/startingStep: 2/' 's/Condition: /&len(result) == 0 || /'; do
    [ "$(rollbacks "$waits" 30s)" = 0% ] || fail "$waits: flawless versions are rolled back"
done
[ "$(rollbacks 's/interval: 15s/interval: 10s/' 15s)" = 0% ] || fail 'Argo asks again after an empty answer, and the Canary fails'
[ "$(rollbacks 's/startingStep: 1/startingStep: 2/; s/\[1m\]/[5m]/' 1m)" = 0% ] || fail 'a slow scrape rolls flawless versions back'
# Argo reads no restarts, so without an analysis one restart rolls nothing back
"$program" convert "$moves/fixed.yaml" >restart.yaml 2>err
printf -- '---\ntimeline: [{at: 0s, deploy: v2}, {at: 45s, pods: {canary: restarted}}]\nexpect: {phase: Succeeded}\n' >>restart.yaml
run 0 test restart.yaml
sed -i '/restarts: ignore/d' restart.yaml
run 1 test restart.yaml
names 'one crash of a new pod now rolls back' '/failureLimit/d'
# the peak of pods is the one that explain prints
peak() { # PODS KIND EDIT FILE
    names "together have $1 pods" "$3" "$moves/$4.yaml"
    grep -q ": $2: .*at the peak" err || fail "$3: the peak is not named as $2"
    mv out peak.yaml
    run 0 explain peak.yaml
    has "peak: $1 pods"
}
surge='s/canary: {steps/canary: {maxSurge: 1, steps/'
peak 8 note '' fixed
peak 7 note "$surge" fixed
peak 7 note "$surge" referred
peak 13 lost "$surge; s/setWeight: 30/setWeight: 100/" fixed
peak 4 lost "$surge" scaled
peak 5 note '' switched
# no remark is left out, however many there are
jq -n '{apiVersion: "argoproj.io/v1alpha1", kind: "Rollout", metadata: {name: "a"},
    spec: {template: {}, strategy: {canary: {steps: [range(11000) | {plugin: {}}]}}}}' >many.json
run 1 convert many.json
[ "$(grep -c 'has no plugin' err)" = 11000 ] || fail 'remarks are missing'
sed '/^  template:/,/lifecycle/d' "$example" >patch.yaml
run 3 convert patch.yaml
[ ! -s out ] || fail 'half a result'
run 2 convert plain.out
has '--provider=P is missing' err
[ $failed = 0 ] && echo "Argo Rollouts: checked and converted"
exit $failed
