#!/usr/bin/env bash
# A standby that becomes the leader repeats no deletion that the last leader has finished, with or without the finalizer.
. "$(dirname "$0")/../support/cases.sh"
. "$root/tests/support/until.sh"
tools=$("$root/tests/cluster/tools") || skip "$tools"
export PATH=$tools:$PATH KUBECONFIG=$work/kubeconfig KUBECACHEDIR=$work/cache

has() { [ "$(kubectl get "$1" -o "jsonpath={$2}")" = "$3" ]; } # OBJECT PATH VALUE
has_two_notes() { kubectl get lease flagger-leader-election -o 'jsonpath={.metadata.annotations.coalmine\.dev/finished}' | grep ,; }
operator() { # LOG
    "$coalmine" operator --kubeconfig "$KUBECONFIG" --address 127.0.0.1 --port 0 --provider kubernetes \
        --metrics-server "$(grep -o 'http://[0-9.:]*' url)/prometheus" --enable-leader-election --leader-election-namespace default 2>"$1" &
}
application() { # NAME REVERTS
    kubectl create -f - <<END
---
{apiVersion: apps/v1, kind: Deployment, metadata: {name: $1}, spec: {replicas: 2, selector: {matchLabels: {app: $1}},
  template: {metadata: {labels: {app: $1}}, spec: {containers: [{name: app, image: 'app:1'}]}}}}
---
{apiVersion: v1, kind: Service, metadata: {name: $1}, spec: {selector: {app: $1}, ports: [{port: 80}]}}
---
{apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: $1}, spec: {revertOnDeletion: $2, service: {port: 80},
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: $1}, analysis: {interval: 10s, threshold: 2, iterations: 1}}}
END
}

finish_two_deletions() {
    trap 'jobs -p | xargs kill 2>/dev/null || true' EXIT
    "$coalmine" cluster --port 0 --apply "$root/crds" --write-kubeconfig "$KUBECONFIG" >url &
    until_true test -s url
    application finalized true
    application plain false
    application unfinished false
    operator leader.log
    leader=$!
    for name in finalized plain unfinished; do until_true has canary/$name .status.phase Initialized; done
    operator standby.log
    until_true grep 'Another instance has been elected' standby.log
    kubectl delete canary finalized plain
    until_true grep 'plain serves again' leader.log
    for name in finalized plain; do
        until_true grep "Deleting $name.default from cache" standby.log
        kubectl scale deployment $name --replicas 0
    done
    until_true has_two_notes
    kill -KILL $leader
    wait $leader || true
}
take_over() { # METADATA of the Lease, which expires now
    kubectl delete canary unfinished
    kubectl patch lease flagger-leader-election --type merge -p '{"spec": {"holderIdentity": ""}, "metadata": '"$1}"
    until_true grep 'unfinished serves again' standby.log
    has deployment/unfinished .spec.replicas 2
    for name in finalized plain; do has deployment/$name .spec.replicas 0; done
}

test_a_killed_leader_has_noted_its_deletions() {
    finish_two_deletions
    take_over '{}'
}

# The third deletion has got as far as the Service.
test_without_a_note_the_service_tells() {
    finish_two_deletions
    for name in finalized plain; do kubectl patch service $name --type merge -p '{"spec": {"selector": {"app": "successor"}}}'; done
    kubectl patch service unfinished --type merge -p '{"metadata": {"annotations": null}, "spec": {"selector": {"app": "unfinished"}}}'
    take_over '{"annotations": null}'
    for name in finalized plain; do has service/$name .spec.selector.app successor; done
}

run_cases
