#!/usr/bin/env bash
# From the real Flagger 1.44 to Coalmine and back by commits, as docs/migrate/from-flagger.md and deploy-tools.md say, while Flux and Argo CD
# (../syncers.sh) keep applying Git. Each has Canaries at rest and under way; Flux also installs both operators.
# Flagger's CRDs replace ours, so no other drive may run beside this one or after it.
. "$(dirname "$0")/../drive.sh"
# shellcheck source=../provider_apps.sh
. "$cluster/provider_apps.sh"
# shellcheck source=../every_phase.sh
. "$cluster/every_phase.sh"
# shellcheck source=../both_operators.sh
. "$cluster/both_operators.sh"
# shellcheck source=../syncers.sh
. "${SYNCERS:-$cluster/syncers.sh}"
home=$ns
tools=(flux argo)

# ---- Git: a folder of manifests for each application --------------------------------------------------------
git=$dir/git
mkdir -p "$git"/flux/{flux-apps,flagger,coalmine} "$git"/argo/argo-apps
commit() { # TOOL APP
    kn create --dry-run=client --validate=false -f "$git/$1/$2" -o json >"$dir/objects" || fail "the manifests of $2 cannot be read"
    jq -s '{apiVersion: "v1", kind: "List", items: .}' "$dir/objects" >"$dir/list" && mv "$dir/list" "$git/$1/$2.json"
}
synced() { await 300 "$1 syncs $2" is_synced "$1" "$2"; }
commit_apps() {
    for tool in "${tools[@]}"; do commit "$tool" "$tool-apps"; done
    for tool in "${tools[@]}"; do synced "$tool" "$tool-apps"; done
}
file_of() { echo "$git/${1%%-*}/${1%%-*}-apps/$1.yaml"; } # NAME, which begins with its tool
add() { sed '/^  replicas: 2$/d; s/threshold: 2/threshold: 1000/; s/Seconds: 300/Seconds: 9000/' >>"$(file_of "$1")"; }
push() { sed -i "s/image: \"app:[0-9]*\"/image: \"$2\"/" "$(file_of "$1")"; }
install_chart() { # NAME CHART HELM OPTION...
    helm template "$1" "$2" -n "$ns" --set meshProvider=istio,includeLabelPrefix='*' --set "metricsServer=$PROMETHEUS" "${@:3}" \
        >"$git/flux/$1/chart.yaml" || fail "the chart of $1 was not rendered"
    commit flux "$1"
    synced flux "$1"
}
flagger_in_git() { install_chart flagger "$charts/flagger" --include-crds --set "leaderElection.replicaCount=$1"; }
coalmine_in_git() { # after Flagger's values, those of the example
    echo 'leaderElection: {replicaCount: 0}' >"$dir/flagger.yaml"
    sed '1,/^  values:$/d' "$root/docs/operations/migrate/flux.yaml" >"$dir/example.yaml"
    install_chart coalmine "$root/charts/coalmine" -f "$dir/flagger.yaml" -f "$dir/example.yaml" "$@"
}
pods_of() { kn get pods -l "app.kubernetes.io/name=$1" -o name | wc -l; }
has_pods() { await 120 "$1 has $2 pods" is "$2" pods_of "$1"; }

# ---- the applications -------------------------------------------------------------------------------------------
declare -A provider_of=([Waiting]=kubernetes [Progressing]=istio [WaitingPromotion]=nginx [Promoting]=istio)
each_held() { # WAY COMMAND, as in every_phase.sh
    local tool phase
    for tool in "${tools[@]}"; do
        for phase in "${!gate_of[@]}"; do "$2" "$tool-$1-${phase,,}" "$phase" "${provider_of[$phase]}"; done
        "$2" "$tool-$1-ingress" Progressing nginx
    done
}
add_held() { held_app "$@" | add "$1"; }
own_service() { # NAME [ANNOTATIONS]
    printf -- '---\napiVersion: v1\nkind: Service\nmetadata:\n  name: %s\n%s\n' "$1" "${2-}"
    echo "spec: {selector: {app: $1}, ports: [{name: http, port: 80, targetPort: 9898}]}"
}
add_resting() { # TOOL
    {
        deployment "$1-fresh" app:1 "envFrom: [{configMapRef: {name: $1-fresh}}]"
        canary "$1-fresh" istio "iterations: 1" "revertOnDeletion: true, autoscalerRef: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, name: $1-fresh}"
        echo "---"
        kn create configmap "$1-fresh" --from-literal color=blue --dry-run=client -o yaml
        echo "---"
        echo "{apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: $1-fresh},"
        echo "  spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: $1-fresh}, maxReplicas: 2}}"
    } | add "$1-fresh"
    {
        deployment "$1-agent" app:1 | sed 's/kind: Deployment/kind: DaemonSet/'
        canary "$1-agent" kubernetes "iterations: 1" | sed 's/kind: Deployment/kind: DaemonSet/'
    } | add "$1-agent"
    held_app "$1-bad" Progressing istio | sed 's/threshold: 2/threshold: 1/' | add "$1-bad"
    held_app "$1-stuck" Promoting istio | add "$1-stuck"
    canary "$1-older" kubernetes "iterations: 1" | add "$1-older"
    rm "$(file_of "$1-older-service")"
}

# ---- Flagger --------------------------------------------------------------------------------------------------------
start_syncers
loadtester
crd example.com v1 Witness witnesses >"$git/flux/flagger/witness.yaml" # of pruning
flagger_in_git 1
# Applications that are older than their Canary bring a Service along. It leaves Git as hand-over.md says, except for flux-kept.
keep=$(sed -n '/^  annotations: # of the Service/,/^```/p' "$root/docs/reference/hand-over.md" | sed '$d')
[ -n "$keep" ] || fail "hand-over.md has no annotations for a Service"
older=(flux-older argo-older flux-kept)
for app in "${older[@]}"; do deployment "$app" app:1 | add "$app"; done
commit_apps
for app in "${older[@]}"; do await 120 "$app has a pod" is 1 get deployment "$app" '{.status.readyReplicas}'; done
watch_routes
kubectl get --raw "/apis/flagger.app/v1beta1/namespaces/$ns/canaries?watch=1&timeoutSeconds=9000" >"$dir/canaries.json" &
pids+=($!)
for tool in "${tools[@]}"; do own_service "$tool-older" "$keep" | add "$tool-older-service"; done
own_service flux-kept | add flux-kept
commit_apps
canary flux-kept kubernetes "iterations: 1" | add flux-kept
for tool in "${tools[@]}"; do add_resting "$tool"; done
for way in there back; do each_held $way add_held; done
commit_apps
flagger

for tool in "${tools[@]}"; do
    start_release "$tool-stuck" Promoting
    start_release "$tool-bad" Failed
    start_release "$tool-older" Succeeded
done
for way in there back; do each_held $way start_release; done
commit_apps
for tool in "${tools[@]}"; do
    phase_of 300 "$tool-stuck" Promoting
    patch_spec deployment "$tool-stuck-primary" "{\"paused\": false, \"progressDeadlineSeconds\": 1, $never_ready}"
done
for way in there back; do each_held $way is_held; done
resting=(flux-kept {flux,argo}-{fresh,agent,older,bad,stuck})
phases() { kn get canaries "${resting[@]}" -o 'jsonpath={.items[*].status.phase}'; }
before='Initialized Initialized Initialized Succeeded Failed Failed Initialized Initialized Succeeded Failed Failed'
await 300 "Flagger's releases end" is "$before" phases
ok "Flagger has $(kn get canaries -o name | wc -l) Canaries from Git"

# ---- there and back -------------------------------------------------------------------------------------------------
# A generation counts the changes of a spec, so it also shows those that were undone.
standing() {
    kn get deployments,daemonsets,services,hpa,configmaps,virtualservices.networking.istio.io -o json |
        jq -c '.items[] | select(.metadata.name | test("^(flux|argo)-(kept|fresh|agent|older|bad|stuck)"))
          | [.kind, .metadata.name, .metadata.uid, .metadata.generation, .spec.selector, .data]'
}
takes_over() { # WHO WAY PHASES
    local log=$dir/${1,,}.log
    each_held "$2" let_go
    each_held "$2" is_promoted
    want "the phases at rest" "$3" phases
    standing | diff "$dir/standing" - >"$dir/changes" || fail "under $1, objects at rest changed: $(cat "$dir/changes")"
    grep 'New revision detected' "$log" | grep -vE -- '-(there|back)-' >"$dir/changes" && fail "$1 started a rollout: $(head -n 2 "$dir/changes")"
    ok "$1 ends the releases under way, and nothing else moves"
}
standing >"$dir/standing"

kn scale deployment flagger --replicas 0 >/dev/null
kn annotate canary flux-fresh by-hand=yes >/dev/null
await 120 "Flux undoes kubectl scale" is 1 get deployment flagger '{.spec.replicas}'
await 120 "Flux undoes kubectl annotate" is '' get canary flux-fresh '{.metadata.annotations.by-hand}'
flagger_in_git 0
has_pods flagger 0
stop "$program"
coalmine_in_git --set replicas=1 # as the example says, now that Flagger's pod is gone
has_pods coalmine 1
coalmine
takes_over Coalmine there "$before"
each_held back is_held

coalmine_in_git --set replicas=0
has_pods coalmine 0
stop "$program"
follow Back "/ scale /d; s/flagger-system/$ns/; s/ -A / -n $ns /"
flagger_in_git 1
has_pods flagger 1
mv "$dir/flagger.log" "$dir/flagger-before.log"
flagger
takes_over Flagger back 'Initialized Initialized Initialized Initialized Initialized Failed Initialized Initialized Initialized Initialized Failed'
for tool in "${tools[@]}"; do want "$tool-stuck is suspended" true get canary "$tool-stuck" '{.spec.suspend}'; done
stop "$program"
users_had_pods flux-kept-primary

# Argo CD's health check fails without these fields.
want "Canaries without a health" '' jq -r '.object | select(.status and (.status | .canaryWeight and .conditions and all(.conditions[]; .message) | not))
  | .metadata.name' "$dir/canaries.json"

follow 'With Flux or Argo CD'
kn create configmap left --dry-run=client -o yaml >"$git/flux/flagger/chart.yaml"
rm "$git/flux/flagger/witness.yaml"
commit flux flagger
await 120 "Flux prunes a CRD" is '' k get crd witnesses.example.com --ignore-not-found
await 120 "Flux prunes Flagger" is '' kn get deployment flagger --ignore-not-found
want "the CRDs" 'Canary MetricTemplate AlertProvider' \
    k get crd {canaries,metrictemplates,alertproviders}.flagger.app -o 'jsonpath={.items[*].spec.names.kind}{.items[*].metadata.deletionTimestamp}'
ok "Flagger leaves Git, and its CRDs stay"
