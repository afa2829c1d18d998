#!/usr/bin/env bash
# What the verbs make of a Canary's number of pods, and of the Deployment's budget of pods.
set -u
cd "$(dirname "$0")/../.." || exit 1
coalmine=${BUILD:-build}/coalmine
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
failed=0

app() { # app CANARY_REPLICAS MORE_OF_THE_CANARY MORE_OF_THE_DEPLOYMENT [MORE_OF_THE_SERVICE]
    cat >"$work/app.yaml" <<EOF
apiVersion: flagger.app/v1beta1
kind: Canary
metadata:
  name: web
  annotations: {coalmine.dev/weight-by: pods, coalmine.dev/replicas: $1}
spec:
  provider: kubernetes
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: web}
  service: {port: 80${4:+, $4}}
  analysis:
    interval: 1m
    threshold: 2
    stepWeights: [10]
    metrics: [{name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}]
  $2
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec: {containers: [{name: web, image: "web:1"}]}
  $3
EOF
}

says() { # says VERB TEXT
    "$coalmine" "$1" "$work/app.yaml" 2>&1 | tr -s ' \n' '  ' >"$work/out"
    grep -qF -- "$2" "$work/out" && return
    echo "FAILED - $1: no $2"
    cat "$work/out"
    failed=1
}

app '"4"' '' 'replicas: 100'
says explain 'weights are shares of 4 pods'
says explain 'peak: 5 pods, old and new'
says simulate 'max canary traffic: one of five pods'
says prove 'at most 20%'

# Without the annotation, the Deployment says how many pods there are, in whichever file it is.
shows() { grep -qF -- "$2" "$work/$1" || { echo "FAILED - no $2 in $1"; failed=1; }; }
lacks() { ! grep -qF -- "$2" "$work/$1" || { echo "FAILED - $2 in $1"; failed=1; }; }
app none '' 'replicas: 4'
sed -i 's|, coalmine.dev/replicas: none||' "$work/app.yaml"
says simulate '██░░░░░░░░ 20% Starting'
says simulate 'canary weight 10 weight 10 is one of five pods (20%)'
sed '/^---/,$d' "$work/app.yaml" >"$work/canary.yaml"
sed '1,/^---/d' "$work/app.yaml" | "$coalmine" simulate "$work/canary.yaml" - >"$work/piped" 2>&1
shows piped 'max canary traffic: one of five pods (20%)'
"$coalmine" simulate "$work/canary.yaml" >"$work/alone" 2>&1
shows alone 'max canary traffic: 10% (few pods can make that more)'

report() { # report WORLD: a bad release, as run.db and page.html
    printf '%s\n' 'canary: canary.yaml' "world: $1" 'metrics: {request-success-rate: 90}' \
        'timeline: [{at: 0s, deploy: v2}]' >"$work/bad.yaml"
    "$coalmine" simulate "$work/bad.yaml" --db "$work/run.db" >/dev/null &&
        "$coalmine" report "$work/run.db" -o "$work/page.html" || failed=1
}
report '{}'
shows page.html ', at weight 10'
report '{replicas: 4}'
shows page.html ', at one of five pods (20%)'
shows page.html 'with one of five pods (20%) on the new version'
lacks page.html '10% of the traffic'
"$coalmine" report "$work/run.db" -o "$work/run.svg" --keep "$work/kept"
shows kept/steps.dat '"20%"'
sqlite3 "$work/run.db" 'SELECT max_weight FROM summary; DROP TABLE pod_shares' >"$work/stored"
shows stored 10
"$coalmine" report "$work/run.db" -o "$work/page.html" || failed=1 # as an older Coalmine wrote it
shows page.html 'rolled back after'

app '"20"' '' 'strategy: {rollingUpdate: {maxSurge: 1}}'
says explain 'peak: 21 pods'
app '"1"' '' 'strategy: {rollingUpdate: {maxSurge: 0}}'
says explain 'peak: 2 pods, old and new; the rolling update allows no new pod'

app '"4"' '' '' 'trafficDistribution: PreferClose'
says prove 'the Service prefers nearby pods'
app '"4"' '' ''
cat >>"$work/app.yaml" <<EOF
---
apiVersion: v1
kind: Service
metadata: {name: web, annotations: {service.kubernetes.io/topology-mode: Auto}}
spec: {selector: {app: web}, ports: [{port: 80}]}
EOF
says prove 'the Service prefers nearby pods'

app '"4"' 'autoscalerRef: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, name: web}' ''
says check 'spec.autoscalerRef already decides the number of pods'
for wrong in four -1 2.5 '' 99999999999; do
    app "\"$wrong\"" '' ''
    says check "'$wrong' is not a number of pods"
done
app '"4"' '' ''
sed -i.old 's|^metadata: {name: web}|metadata: {name: web, annotations: {coalmine.dev/replicas: "4"}}|' "$work/app.yaml"
says check 'coalmine.dev/replicas has no effect here'
exit $failed
