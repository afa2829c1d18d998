#!/usr/bin/env bash
# The manual's health checks for Argo CD and Flux, on what the real operator writes for each reason of InSync.
# It is skipped without kubectl, or if Go cannot build the interpreters (health/main.go).
set -u
coalmine=${BUILD:-build}/coalmine
dir=$(mktemp -d)
pids=()
trap 'kill "${pids[@]}" 2>/dev/null; wait; rm -rf "$dir"' EXIT
failed=0
. tests/support/until.sh

tools=$(tests/cluster/tools) || { echo "$tools"; exit 77; }
PATH=$tools:$PATH
(eval "${RESTORE_PROXY-}" && env -u CC ${NO_DOWNLOADS:+GOPROXY=off} CGO_ENABLED=0 go build -C tests/simkube/health -trimpath -o "$dir/health" .) || exit 77

"$coalmine" cluster --port 0 --apply crds/canary.yaml --apply crds/metrictemplate.yaml --apply crds/alertprovider.yaml \
    --write-kubeconfig "$dir/kubeconfig" >"$dir/url" &
pids+=($!)
until_true test -s "$dir/url" || exit 1
export KUBECONFIG=$dir/kubeconfig
"$coalmine" operator --kubeconfig "$KUBECONFIG" --mesh-provider kubernetes --port 0 2>"$dir/log" &
pids+=($!)
k() { kubectl --cache-dir "$dir/cache" -n default "$@"; }

app() { # NAME ANNOTATIONS [STRATEGY]
    k create -f - >/dev/null <<END || exit 1
---
{apiVersion: apps/v1, kind: Deployment, metadata: {name: $1}, spec: {strategy: {type: ${3:-RollingUpdate}},
  selector: {matchLabels: {app: $1}}, template: {metadata: {labels: {app: $1}}, spec: {containers: [{name: c, image: "x:1"}]}}}}
---
{apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: $1, annotations: {$2}},
  spec: {targetRef: {apiVersion: apps/v1, kind: Deployment, name: $1}, service: {port: 80},
    analysis: {interval: 1s, threshold: 2, ${steps:-iterations: 1000}}}}
END
}
in_sync() { jq -r --arg key "$1" '.status.conditions[] | select(.type == "InSync")[$key]' "$dir/canary"; }
has_reason() { k get canary "$1" -o json >"$dir/canary" && [ "$(in_sync reason)" = "$2" ]; }
shows() { # NAME REASON FLUX ARGO; Argo CD must show the operator's sentence
    local seen
    until_true has_reason "$1" "$2" || { cat "$dir/log"; exit 1; }
    seen=$("$dir/health" docs/operations/gitops <"$dir/canary")
    if [[ -n $(in_sync message) && $seen == "$3|$4|"*"$(in_sync message)" ]]; then
        echo "ok - $2: $seen"
    else
        echo "FAILED - $2: expected $3 and $4, got $seen"
        failed=1
    fi
}
change() { k "$@" >/dev/null || exit 1; }
suspend() { change patch canary web --type merge -p "{\"spec\": {\"suspend\": $1}}"; }

app web ''
app misspelt 'coalmine.dev/weight-by: pod, coalmine.dev/version: "7"'
steps='stepWeights: [50]' app recreated 'coalmine.dev/in-place: "true", coalmine.dev/version: "7"' Recreate
shows misspelt Invalid failed Degraded
shows recreated Refused failed Degraded
shows web Promoted current Healthy
suspend true
change set image deployment/web c=x:2
shows web Pending inProgress Suspended
suspend false
shows web Releasing inProgress Progressing
change annotate canary web 'coalmine.dev/command={"command": "abort"}'
shows web Rejected failed Degraded
change set image deployment/web c=x:1
shows web Reverted current Healthy
change set image deployment/web-primary c=x:0
shows web Diverged failed Degraded
exit $failed
