#!/usr/bin/env bash
# The move of docs/migrate/from-argo.md and the way back, by the page's own commands, beside the real controller of Argo Rollouts.
# No Service may ever have fewer ready endpoints than before. The autoscalers get no metrics, so they repair nothing.
# ARGO_ROLLOUTS is the path of the controller, and ARGO_ROLLOUTS_CRDS the folder of its CRDs (manifests/crds of its source).
if [ ! -x "${ARGO_ROLLOUTS:-}" ] || [ ! -d "${ARGO_ROLLOUTS_CRDS:-}" ]; then
    echo "skipped from-argo: set ARGO_ROLLOUTS to Argo Rollouts' controller, and ARGO_ROLLOUTS_CRDS to the folder of its CRDs"
    exit 77
fi
# shellcheck source=../drive.sh
. "$(dirname "$0")/../drive.sh"
page=$root/docs/migrate/from-argo.md
export KUBECONFIG=$config

# ---- one application; each has its own name in place of `shop`, and its own folder

named() { sed "s/shop/$app/g; s/-n prod/-n $ns/g; s/namespace: prod/namespace: $ns/"; }
# The lines of the page that do not hold for this application.
exceptions() {
    if grep -q workloadRef rollout.yaml; then echo '# only without workloadRef'; else echo '# only with workloadRef'; fi
    grep -q "delete Service $app-preview" convert.log || echo '# only if convert names it'
}
typed() { # typed HEADING: run the commands of that section
    awk -v heading="## $1" '/^## / { inside = $0 == heading } /^```/ { code = $0 == "```sh"; next } inside && code' "$page" |
        grep -vFf <(exceptions) | named >commands.sh
    [ -s commands.sh ] || fail "the page has no commands under '$1'"
    bash -ex -o pipefail commands.sh >>"$dir/$app.log" 2>&1 || fail "$app: a command under '$1' failed"
}
# One line for each change of the Service's endpoints: how many are ready.
count_endpoints() {
    mkfifo events
    kubectl -n "$ns" get endpointslices -l "kubernetes.io/service-name=$app" --watch --output-watch-events -o json >events &
    watcher=$!
    jq --unbuffered -n 'foreach inputs as $e ({};
        .[$e.object.metadata.name] = [select($e.type != "DELETED") | $e.object.endpoints[]? | select(.conditions.ready)];
        [.[][]] | length)' <events >ready &
}
serving() { tail -n 1 ready; }
owners() { kn get replicasets -o json | jq -r --arg app "$app" '[.items[] | select(.status.replicas > 0) | .metadata.ownerReferences[0]
    | select(.name == $app or .name == $app + "-primary") | "\(.kind)/\(.name)"] | join(" ")'; }
settles() { # settles WAY OWNER: that owner alone has pods, all of them serve, and the Service never had fewer
    await 300 "$app: only $2 has pods" is "$2" owners
    await 120 "$app: $pods endpoints" is "$pods" serving
    kill -0 "$watcher" || fail "$app: the watch of the endpoints has ended"
    local fewest
    fewest=$(sort -n ready | head -n 1)
    [ "$fewest" -ge "$pods" ] || fail "$app: $1, $pods ready endpoints fell to $fewest: $(xargs <ready)"
    ok "$app: $1, never fewer than $pods ready endpoints in $(wc -l <ready) changes"
}
is_healthy() { is "Healthy $pods" get rollout "$app" '{.status.phase} {.status.availableReplicas}'; }
runs() { kn get pods -o json | jq -r '.items[].spec.containers[0].image' | grep -cxF "$1"; }

there_and_back() { # NAME FILE PODS
    local app=$1 pods=$3 watcher=
    trap '[ -z "$watcher" ] || kill "$watcher"' EXIT
    mkdir "$dir/$app" && cd "$dir/$app" || exit 1
    named <"$2" >rollout.yaml
    apply <rollout.yaml
    await 120 "$app: Argo has seen the Rollout" is Healthy get rollout "$app" '{.status.phase}'
    kn scale rollout "$app" --replicas "$pods" >/dev/null # as an autoscaler does under load
    await 300 "$app: the Rollout has $pods pods" is_healthy
    sleep 5
    count_endpoints
    await 60 "$app: the first count" is "$pods" serving

    "$build/coalmine" convert rollout.yaml 2>convert.log | sed "s|http://prometheus.monitoring:9090|$PROMETHEUS|" >converted.yaml
    typed "Move a running application"
    settles there "Deployment/$app-primary"

    if grep -q HorizontalPodAutoscaler rollout.yaml; then sed -i '/^  replicas: [1-9]/d' rollout.yaml; fi # as the page says
    typed "Go back"
    settles back "Rollout/$app"

    sed "s/$app:1.0/$app:2.0/" rollout.yaml | apply 2>/dev/null
    await 120 "$app: Argo starts the next version" runs "example.com/$app:2.0"
    exit 0
}

# ---- all of them at once

for crd in "$root"/crds/*.yaml "$ARGO_ROLLOUTS_CRDS"/*-crd.yaml; do
    k apply --server-side -f "$crd" >/dev/null || fail "$crd was refused"
done
await 120 "the server knows the new kinds" k wait --for=condition=Established crd --all
POD_NAMESPACE=$ns "$ARGO_ROLLOUTS" --kubeconfig "$config" --namespaced --namespace "$ns" --leader-elect=false \
    --metricsPort "$("$cluster/free_port")" --healthzPort "$("$cluster/free_port")" >"$dir/argo.log" 2>&1 &
pids+=($!)
rights from-argo --set 'providers={kubernetes,nginx}'
operator operator

(there_and_back nginx "$root/docs/migrate/rollout.yaml" 4) &
plays=($!)
for file in "$cluster"/from-argo/*.yaml; do
    (there_and_back "$(basename "$file" .yaml)" "$file" 6) &
    plays+=($!)
done
pids+=("${plays[@]}")
failed=0
for play in "${plays[@]}"; do wait "$play" || failed=1; done
exit "$failed"
