#!/usr/bin/env bash
# docs/migrate/from-flagger.md with the real Flagger 1.44, its commands as they are written: Flagger releases with every provider, Coalmine takes
# over, and Flagger again. At rest no rollout starts and no pod is replaced. Releases in every phase end, and no route ever leads to missing pods.
# Pods of the two charts are simulated here; the programs run beside them, with the arguments that the charts gave those pods.
. "$(dirname "$0")/../drive.sh"
# shellcheck source=../provider_apps.sh
. "$cluster/provider_apps.sh"
# shellcheck source=../every_phase.sh
. "$cluster/every_phase.sh"
# shellcheck source=../both_operators.sh
. "$cluster/both_operators.sh"
tidy() { # what the charts made is not of this drive's namespace
    helm uninstall coalmine -n $home
    helm uninstall flagger -n $home
} >/dev/null 2>&1
trap 'tidy; finish' EXIT

stand_in_crds
helm install flagger "$charts/flagger" -n $home --create-namespace --skip-crds --set meshProvider=istio --set "metricsServer=$PROMETHEUS" \
    --set selectorLabels='team\,app' >/dev/null || fail "Flagger's chart"
watch_routes
loadtester
flagger
phases_install
apps=(plain blue bad fresh "${values[@]}")
{
    for app in "${apps[@]}"; do deployment "$app" app:1; done
    canary plain "" "stepWeight: 50, maxWeight: 50" | sed 's/provider: "", //' # it has that of the operator
    canary blue kubernetes "iterations: 1"
    canary bad istio "stepWeight: 50, maxWeight: 50, webhooks: [{name: closed, type: pre-rollout, url: '$hooks/gate/check'}]"
    canary fresh kubernetes "iterations: 1"
    for i in "${!values[@]}"; do provider_canary "${values[i]}" "${providers[i]}" "${values[i]}" "stepWeight: 50, maxWeight: 50"; done
} | apply
# a config that both track, with a part that Flagger leaves out of its checksum
kn create configmap settings --from-literal=color=blue >/dev/null
kn patch configmap settings --type merge -p '{"binaryData": {"logo": "aGVsbG8="}}' >/dev/null
kn patch deployment blue --type strategic -p '{"spec": {"template": {"spec": {"containers": [{"name": "app", "envFrom": [{"configMapRef": {"name": "settings"}}]}]}}}}' >/dev/null
for app in "${apps[@]}"; do phase_of 300 "$app" Initialized; done
for app in "${apps[@]}"; do [ "$app" = fresh ] || push "$app" app:2; done
phases_start
for app in "${apps[@]}"; do
    case $app in
    fresh) ;;
    bad) phase_of 300 bad Failed ;;
    *) phase_of 300 "$app" Succeeded ;;
    esac
done
phases_reached
ok "Flagger released with ${#values[@]} providers, and has $(kn get canaries -o name | wc -l) Canaries in all phases"

# The release of `plain` is the witness that a program works; all others have had several ticks by then, and must stand still.
moving='(plain|there-|back-|stays-)'
phases() { kn get canaries -o 'jsonpath={range .items[*]}{.metadata.name} {.status.phase}{"\n"}{end}' | grep -vE "^$moving"; }
made() {
    local kinds=deployments,services,virtualservices.networking.istio.io,destinationrules,httproutes,httpproxies,traefikservices,ingresses
    kinds=$kinds,trafficsplits,routetables,upstreams,apisixroutes,virtualservices.appmesh.k8s.aws,virtualrouters,virtualnodes,trafficroutes
    kn get "$kinds" -o json | jq -S --arg moving "^($ns-)?$moving" '.items[] | select(.metadata.name | test($moving) | not) | {kind, name: .metadata.name, spec}'
}
hashes() { kn get canaries "${apps[@]}" -o 'jsonpath={range .items[*]}{.status.lastAppliedSpec}{"\n"}{end}'; }
all_hashes() { [ "$(hashes | grep -cE "$1")" = ${#apps[@]} ]; }
# takes_over WHO LOG HASHES IMAGE PHASES
takes_over() {
    await 120 "$1 takes all of them over" all_hashes "$3"
    push plain "$4"
    phase_of 300 plain Progressing
    phase_of 300 plain Succeeded
    want "the primary's image" "$4" image plain-primary
    phases | diff "$5" - >"$dir/changes" || fail "$1 changed phases: $(cat "$dir/changes")"
    made | diff "$dir/made" - >"$dir/changes" || fail "$1 changed what was made: $(head -n 20 "$dir/changes")"
    grep 'New revision detected' "$dir/$2" | grep -vE "$moving" | head -n 2 >"$dir/changes"
    [ ! -s "$dir/changes" ] || fail "$1 started a rollout: $(cat "$dir/changes")"
    ok "$1 takes over; nothing moves but a new release"
}
restarted() { sed -n 's/.*Restarting analysis for \([a-z-]*\).*/\1/p' "$dir/$1" | sort; }
phases >"$dir/phases"
made >"$dir/made"

kn get canaries -o yaml >"$dir/all.yaml"
"$build/coalmine" explain "$dir/all.yaml" >"$dir/explain.log" 2>&1 || fail "explain refuses what Flagger wrote"
"$build/coalmine" operator --namespace "$ns" --port 0 --metrics-server "$PROMETHEUS" --dry-run --once >"$dir/once.log" 2>&1
sed -n "s,^✗ $ns/\\([^ ]*\\) .*,\\1,p" "$dir/once.log" | sort >"$dir/foretold"
want "what --once names" 12 grep -c . "$dir/foretold"

stop "$program"
phases_interrupt there
follow 'Switch to Coalmine'
follow 'With Flux or Argo CD'
coalmine
each_held there let_go
takes_over Coalmine coalmine.log '^c[mn]' app:3 "$dir/phases"
phases_ended there "$dir/coalmine.log"
each_held back is_held
want "the analyses that began again" "$(cat "$dir/foretold")" restarted coalmine.log
ok "Coalmine ends Flagger's releases; those that --once named began again"

stop "$program"
phases_interrupt back
follow Back
sed 's/ .*/ Initialized/' "$dir/phases" >"$dir/initialized"
mv "$dir/flagger.log" "$dir/flagger-before.log"
flagger
each_held back let_go
takes_over Flagger flagger.log '^[456789bcdf]+$' app:4 "$dir/initialized"
phases_ended back "$dir/flagger.log"
want "the analyses that began again" "$(grep ^back "$dir/foretold")" restarted flagger.log
ok "Flagger ends Coalmine's releases"

stop "$program"
users_had_pods fresh-primary
