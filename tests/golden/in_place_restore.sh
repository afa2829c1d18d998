#!/usr/bin/env bash
# A backup of a release in place returns in every order, while the operator runs and before it starts. v2 served, and v3 was rejected.
# The situation `restore` of tests/cluster/in-place/troubles plays the same on a real control plane.
set -u
cd "$(dirname "$0")/../.." || exit 1
coalmine=$(realpath "${BUILD:-build}/coalmine")
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work" || exit 1

template() { # VERSION [LABEL]
    echo "template: {metadata: {labels: {app: podinfo${2:+, $2}}}, spec: {containers: [{name: podinfo, image: 'podinfo:$1'}]}}"
}
replica_set() { # VERSION PODS
    local hash="pod-template-hash: of$1"
    echo "{apiVersion: apps/v1, kind: ReplicaSet, metadata: {name: podinfo-of$1, labels: {app: podinfo, $hash},
      annotations: {coalmine.dev/stable: ofv2, deployment.kubernetes.io/desired-replicas: '4'}},
      spec: {replicas: $2, selector: {matchLabels: {app: podinfo, $hash}}, $(template "$1" "$hash")}}"
}
deployment="{apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo, annotations: {coalmine.dev/stable: ofv2}},
      spec: {replicas: 4, selector: {matchLabels: {app: podinfo}}, $(template v3)}}"
canary="{apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true'}},
      spec: {provider: kubernetes, targetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}, service: {port: 80},
      analysis: {interval: 10s, threshold: 2, maxWeight: 40, stepWeight: 20}}}"

# The objects return 20 s apart. ORDER has a letter for each: the Served and the Rejected ReplicaSet, the Canary, the Deployment.
bring_back() { # ORDER PODS-OF-THE-REJECTED
    local i object
    for ((i = 0; i < ${#1}; i++)); do
        case ${1:i:1} in
        S) object=$(replica_set v2 $((4 - $2))) ;;
        R) [[ $1 != *D*R* ]] && object=$(replica_set v3 "$2") || continue ;; # else the Deployment has made it already
        C) object=$canary ;;
        D) object=$deployment ;;
        esac
        echo "  - {at: $((60 + 20 * i))s, apply: $object}"
    done
}
# No rule knows a backup, so they would take the return of v2 for a promotion without checks.
begin_life() { # TITLE
    printf 'life: v1\ntitle: %s\ncanary: {provider: kubernetes}\nworld: {replicas: 4}\nrules: []\ntimeline:\n' "$1"
}
end_life() { echo "--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true'}}}"; }

# The first four pods are those from before the loss. A revert proves that the status has v2 as the promoted version.
restore() { # ORDER PODS-OF-THE-REJECTED [away]
    begin_life "a restore in the order $*"
    echo '  - {at: 10s, delete: Deployment/podinfo}'
    echo '  - {at: 20s, delete: true}'
    [ -z "${3:-}" ] || echo '  - {at: 50s, away: 130s}'
    bring_back "$1" "$2"
    cat <<END
  - {at: 4m, deploy: v2}
  - {at: 5m, deploy: v4}
until: 7m
expect:
  phase: Succeeded
  promoted: v4
  states:
    - {at: 239s, phase: Initialized, inSync: Refused, promoted: v2, primaryPods: 4, canaryPods: 0, serving: 4, rollout: failed}
    - {at: 299s, phase: Initialized, inSync: Promoted, promoted: v2, pods: 4, rollout: done}
    - {at: 305s, phase: Progressing, canaryPods: 1}
END
    case $1${3:-} in
    *D | *Daway) printf '    - {at: %s, pods: 4, starts: 8}\n' 179s 239s ;;
    *DSaway) echo '    - {at: 119s, pods: 0}' ;; # only the operator can tell that a ReplicaSet is missing
    *DS) echo '    - {at: 119s, promoted: v3, pods: 4, rollout: done}' ;;
    esac
    end_life
}
# The Canary has kept its status, so its verdict stands, and can be tried again.
survive() { # ORDER [away]
    begin_life "only the Deployment and its ReplicaSets are restored, in the order $*"
    echo '  - {at: 15s, deploy: v2}'
    echo '  - {at: 45s, deploy: v3}'
    echo '  - {at: 47s, command: abort}'
    echo '  - {at: 55s, delete: Deployment/podinfo}'
    [ -z "${2:-}" ] || echo '  - {at: 58s, away: 122s}'
    bring_back "$1" 0
    cat <<END
  - {at: 4m, command: retry}
until: 7m
expect:
  phase: Succeeded
  promoted: v3
  states:
    - {at: 179s, promoted: v2, primaryPods: 4, canaryPods: 0}
    - {at: 239s, phase: Failed, inSync: Rejected, promoted: v2, primaryPods: 4, canaryPods: 0, rollout: failed}
END
    end_life
}

for order in {S,R,C,D}{S,R,C,D}{S,R,C,D}{S,R,C,D}; do
    [[ $order = *S* && $order = *R* && $order = *C* && $order = *D* ]] || continue
    for away in '' away; do
        restore "$order" 0 $away >"$order$away.yaml"
        [[ $order != *D ]] || restore "$order" 2 $away >"$order$away-mid-release.yaml"
    done
done
survive SRD >survive.yaml
survive RSD away >survive-away.yaml
"$coalmine" swarm ./*.yaml >out || { grep -v '^right' out; exit 1; }
[ "$(grep -c '^right' out)" = 62 ] || { cat out; exit 1; }
