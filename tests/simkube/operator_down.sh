#!/usr/bin/env bash
# With the operator down, abort prints the commands of the incident page, and they roll back in each mode. Skipped without kubectl.
. "$(dirname "$0")/../support/cases.sh"
. "$root/tests/support/until.sh"
page=$root/docs/operations/production-is-broken.md
tools=$("$root/tests/cluster/tools") || skip "$tools"
export PATH=$tools:$PATH KUBECONFIG=$work/kubeconfig KUBECACHEDIR=$work/cache
started=()
trap 'kill "${started[@]}" 2>/dev/null; wait; rm -rf "$work"' EXIT

app() { # NAMESPACE ANNOTATIONS SPEC
    cat <<YAML
--- {apiVersion: v1, kind: Namespace, metadata: {name: $1}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: web, namespace: $1}, spec: {replicas: 4, selector: {matchLabels: {app: web}},
    template: {metadata: {labels: {app: web}}, spec: {containers: [{name: app, image: "web:old"}]}}}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: web, namespace: $1, annotations: {coalmine.dev/step-lengths: 50=manual, $2}},
    spec: {targetRef: {apiVersion: apps/v1, kind: Deployment, name: web}, analysis: {interval: 10s, threshold: 1, stepWeights: [50]}, $3}}
YAML
}
modes=(router pods worker place later)
{
    echo '{apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition, metadata: {name: traefikservices.traefik.io}, spec: {group: traefik.io,
        scope: Namespaced, names: {plural: traefikservices, kind: TraefikService}, versions: [{name: v1alpha1, served: true, storage: true,
        schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}]}}'
    app router '' 'provider: traefik, service: {port: 80}'
    app pods 'coalmine.dev/weight-by: pods' 'provider: kubernetes, service: {port: 80}'
    app later 'coalmine.dev/weight-by: pods' 'provider: kubernetes, service: {port: 80}'
    app worker 'coalmine.dev/weight-by: pods' 'provider: kubernetes'
    app place 'coalmine.dev/in-place: "true"' 'provider: kubernetes, service: {port: 80}'
} >"$work/objects.yaml"

start_operator() {
    "$coalmine" operator --port 0 2>>"$work/operator.log" &
    operator=$!
    started+=("$operator")
}
stands_at() { # NAMESPACE 'PHASE WEIGHT'
    [ "$(curl -sf "$api/apis/flagger.app/v1beta1/namespaces/$1/canaries/web" | jq -r '"\(.status.phase) \(.status.canaryWeight)"')" = "$2" ]
}
# The ready pods with these labels, as "OLD NEW".
ready() { # NAMESPACE SELECTOR
    curl -sf -G "$api/api/v1/namespaces/$1/pods" --data-urlencode "labelSelector=$2" | jq -r '[.items[] | select(.metadata.deletionTimestamp == null)
        | select(any(.status.conditions[]?; .type == "Ready" and .status == "True")).spec.containers[0].image]
        | "\(map(select(. == "web:old")) | length) \(map(select(. == "web:new")) | length)"'
}
selector_of() { curl -sf "$api/api/v1/namespaces/$1/services/$2" | jq -r '.spec.selector | to_entries | map("\(.key)=\(.value)") | join(",")'; }
serving() { # NAMESPACE: the pods that get the canary's share of the requests or jobs
    case $1 in
    router) ready router "$(selector_of router web-canary)" ;;
    pods) ready pods "$(selector_of pods web)" ;;
    *) ready "$1" 'app in (web,web-primary)' ;;
    esac
}
prints() { [ "$("${@:2}")" = "$1" ]; } # TEXT COMMAND...
serves() { prints "$2" serving "$1"; } # NAMESPACE 'OLD NEW'

"$coalmine" cluster --port 0 --apply "$root/crds" --apply "$work/objects.yaml" --write-kubeconfig "$KUBECONFIG" >"$work/url" 2>"$work/cluster.log" &
started+=($!)
until_true test -s "$work/url" || fail "no cluster: $(cat "$work/cluster.log")"
api=$(grep -o 'http://[^ ]*' "$work/url" | head -n 1)
start_operator
for ns in "${modes[@]}"; do
    until_true stands_at "$ns" 'Initialized 0' || fail "$ns is not installed: $(tail "$work/operator.log")"
    kubectl -n "$ns" set image deployment/web app=web:new >/dev/null || fail "no deploy in $ns"
done
for ns in "${modes[@]}"; do
    until_true stands_at "$ns" 'Progressing 50' || fail "$ns takes no step: $(tail "$work/operator.log")"
    [ "$ns" = router ] || until_true serves "$ns" '2 2' || fail "$ns has the pods $(serving "$ns")"
done
kill "$operator"
wait "$operator"
sleep 600 & # until_true waits only while the newest process runs
started+=($!)

commands_of_page() { # HEADING NAMESPACE
    awk -v heading="### $1" '/^#/ { here = $0 == heading } here && /^kubectl/' "$page" | sed "s/-n shop/-n $2/"
}
# Runs what abort prints, one command right after the other, and counts the pods that serve after each.
follow_abort() { # NAMESPACE FEWEST EXPECTED-COMMANDS
    local command old new
    exits 0 "$coalmine" abort "$1/web" --timeout 0s
    says 'no operator has answered'
    equals "$(sed -n 's/^  kubectl/kubectl/p' "$err")" "$3"
    while read -r command; do
        bash -c "$command"
        read -r old new <<<"$(serving "$1")"
        [ $((old + new)) -ge "$2" ] || fail "only $((old + new)) pods serve after: $command"
    done <<<"$3"
    until_true serves "$1" '4 0'
}

test_1_a_router_sends_the_share_to_old_pods() {
    equals "$(serving router)" '0 4'
    follow_abort router 4 "$(commands_of_page 'With a router' router)"
}

test_2_replica_based_steps_keep_all_pods() {
    follow_abort pods 4 "$(commands_of_page 'With replica-based steps' pods)"
}

test_3_a_queue_consumer_stops_at_once() {
    follow_abort worker 2 "$(commands_of_page 'With replica-based steps' worker | grep ' scale ')"
}

test_4_in_place_kubernetes_rolls_back() {
    follow_abort place 3 "$(commands_of_page 'In in-place mode' place)"
}

test_5_the_commands_use_the_cluster_of_the_abort() {
    exits 4 "$coalmine" abort router/web --wait --timeout 0s --context "$(kubectl config current-context)"
    says "kubectl --context $(kubectl config current-context) -n router"
}

test_6_the_operator_returns_and_ends_the_releases() {
    local ns
    start_operator
    trap 'kill "$operator"' EXIT
    for ns in router pods worker; do
        until_true stands_at "$ns" 'Failed 0'
        until_true prints '4 0' ready "$ns" app=web-primary
        equals "$(kubectl -n "$ns" get deployment/web-primary deployment/web -o 'jsonpath={.items[*].spec.replicas}')" '4 0'
    done
    until_true prints app=web selector_of router web-canary
    until_true stands_at place 'Failed 0'
    equals "$(serving place)" '4 0'
}

test_7_with_an_operator_an_abort_shows_at_once_and_reports_its_result() {
    start_operator
    "$coalmine" status later/web --watch >screens &
    watch=$!
    trap 'kill "$operator" "$watch"' EXIT
    until_true grep -q Progressing screens
    exits 0 "$coalmine" pause later/web --wait # shows that the operator has started
    exits 0 "$coalmine" abort later/web
    says ', and rolled back to '
    exits 0 sed -n '/Progressing, rolling back/,$p' screens
    says 'rolling back, no traffic'
    says 'rolling back after an abort'
    does_not_say 'Not blocked'
}

run_cases
