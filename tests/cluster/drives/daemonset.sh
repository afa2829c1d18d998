#!/usr/bin/env bash
# A DaemonSet on 20 nodes, whose update takes longer than its deadline: a healthy one is promoted without an alert, and a stalled
# node fails the promotion one deadline after the last new pod.
# shellcheck source=tests/cluster/drive.sh
. "$(dirname "$0")/../drive.sh"
nodes=20 deadline=30 interval=10 # each pod needs 3 s, so an update takes over a minute

# The taint keeps the pods of other drives off these nodes.
node() { # NAME
    cat <<N
---
apiVersion: v1
kind: Node
metadata: {name: $1, labels: {kubernetes.io/hostname: $1, test/pool: $ns}}
spec: {taints: [{key: test/pool, value: $ns, effect: NoSchedule}]}
N
}
daemonset() { # IMAGE
    cat <<D
---
apiVersion: apps/v1
kind: DaemonSet
metadata: {name: agent}
spec:
  selector: {matchLabels: {app: agent}}
  template:
    metadata: {labels: {app: agent}, annotations: {test/start: 3s}}
    spec:
      nodeSelector: {test/pool: $ns}
      tolerations: [{key: test/pool, operator: Exists}]
      containers: [{name: app, image: "$1", ports: [{name: http, containerPort: 9898}]}]
D
}
primary() { get daemonset agent-primary "{.status.$1}"; }
ready_pods_with() { # IMAGE: of the primary
    kn get pods -l app=agent-primary -o json |
        jq --arg image "$1" '[.items[] | select(.spec.containers[0].image == $image and .status.phase == "Running")] | length'
}
has_at_least() { [ "$(ready_pods_with "$2")" -ge "$1" ]; } # COUNT IMAGE
# The log has every Event, also those beyond --event-burst.
troubles() { grep -E 'Promotion of .* failed|Rolling back|has waited' "$dir/operator.log"; }
seconds_of() { date -d "$1" +%s; }

trap 'k delete nodes -l "test/pool=$ns" --wait=false >/dev/null 2>&1; finish' EXIT
for number in $(seq $nodes); do node "$ns-$number"; done | k apply -f - >/dev/null || fail "the nodes were refused"
k wait nodes -l "test/pool=$ns" --for condition=Ready --timeout 120s >/dev/null || fail "the nodes are not ready"
rights daemonset
operator operator
{
    daemonset app:1
    canary agent kubernetes "iterations: 1" | sed "s/kind: Deployment/kind: DaemonSet/; s/Seconds: 300/Seconds: $deadline/"
} | apply
phase_of 300 agent Initialized
await 120 "the primary is ready on every node" is $nodes primary numberReady

# ---- a healthy update ------------------------------------------------------------------------------------------
daemonset app:2 | apply
phase_of 300 agent Promoting
began=$SECONDS
await 300 "half of the nodes have the new version" has_at_least $((nodes / 2)) app:2
shown=$("$build/coalmine" status agent -n "$ns" --kubeconfig "$config")
grep -q 'still run the previous version' <<<"$shown" || fail "status does not show the update: $shown"
! grep -q 'find out why' <<<"$shown" || fail "status advises looking for a fault: $shown"
phase_of 600 agent Succeeded
took=$((SECONDS - began))
[ $took -gt $((deadline + interval)) ] || fail "the update took only $took s, so it did not outlast the deadline"
want "reports of a failure" "" troubles
want "ready pods with the new version" $nodes ready_pods_with app:2
ok "an update of $nodes nodes takes $took s, and is promoted with a deadline of $deadline s"

# ---- a stalled node --------------------------------------------------------------------------------------------
# The kubelet of this node can no longer report a pod's status, so a new pod there stays Pending.
stall() { # NODE
    k apply -f - >/dev/null <<P || fail "the policy was refused"
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: $ns-stall}
spec:
  matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [UPDATE], resources: [pods/status]}]}
  validations: [{expression: "object.spec.?nodeName.orValue('') != '$1'", message: the node is stalled}]
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: $ns-stall}
spec:
  policyName: $ns-stall
  validationActions: [Deny]
  matchResources: {namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: $ns}}}
P
}
daemonset app:3 | apply
phase_of 300 agent Promoting
await 300 "half of the nodes have the new version" has_at_least $((nodes / 2)) app:3
want "the phase after the first deadline" Promoting phase agent
stalled=$(kn get pods -l app=agent-primary -o json | jq -r '[.items[] | select(.spec.containers[0].image == "app:2") | .spec.nodeName] | last')
stall "$stalled"
phase_of 600 agent Failed
last_pod=$(kn get pods -l app=agent-primary -o json | jq -r '[.items[].status.containerStatuses[]?.state.running.startedAt] | max')
after=$(($(seconds_of "$(get canary agent '{.status.lastTransitionTime}')") - $(seconds_of "$last_pod")))
# One tick sees the last pod, and another one the missed deadline.
[ $after -ge $deadline ] && [ $after -le $((deadline + 3 * interval)) ] || fail "the promotion failed $after s after the last pod"
troubles | grep -q 'Promotion of agent.* failed' || fail "the failed promotion is not reported"
want "ready pods of the primary" $((nodes - 1)) primary numberReady
ok "a stalled node fails the promotion $after s after the last new pod"

k delete validatingadmissionpolicybinding,validatingadmissionpolicy "$ns-stall" >/dev/null || fail "the policy stays"
kn delete pods --field-selector "spec.nodeName=$stalled,status.phase=Pending" --wait=false >/dev/null
phase_of 600 agent Succeeded
want "ready pods with the new version" $nodes ready_pods_with app:3
ok "the promotion goes on when the node recovers"
