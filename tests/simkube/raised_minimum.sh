#!/usr/bin/env bash
# The field manager `flagger` has an autoscaler's minimum only while a release has raised it, which the settings for Argo CD rely on.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"
tools=$("$root/tests/cluster/tools") || skip "$tools"
export PATH=$tools:$PATH KUBECONFIG=config KUBECACHEDIR=cache

cat >"$work/keda.yaml" <<'END'
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: scaledobjects.keda.sh}
spec:
  group: keda.sh
  scope: Namespaced
  names: {kind: ScaledObject, plural: scaledobjects}
  versions: [{name: v1alpha1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}]
END

await() { # COMMAND...
    local tries=600
    until "$@"; do ((--tries)) || fail "waited in vain: $*"; sleep 0.1; done
}
scaler() { kubectl get "$kind" web --show-managed-fields -o json; }
is_raised() { scaler | jq -e '.metadata.annotations["coalmine.dev/raised-from"]' >/dev/null; }
is_put_back() { ! is_raised; }
managers() { scaler | jq -r --arg field "f:$field" '.metadata.managedFields[] | select(.fieldsV1["f:spec"][$field]).manager'; }

# Starts a release whose first step needs more pods than the minimum of one.
raise() { # API VERSION, KIND, FIELD OF THE MINIMUM, MORE OF ITS SPEC
    kind=$2 field=$3
    trap 'kill $(jobs -p); wait' EXIT
    "$coalmine" cluster --address 127.0.0.1 --port 0 --write-kubeconfig config --apply "$root/crds" --apply "$work/keda.yaml" >url &
    await test -s url -a -s config
    kubectl apply --server-side --validate=false -f - <<END
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  replicas: 8
  selector: {matchLabels: {app: web}}
  template: {metadata: {labels: {app: web}}, spec: {containers: [{name: app, image: 'web:v1', ports: [{containerPort: 80}]}]}}
---
apiVersion: $1
kind: $kind
metadata: {name: web}
spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: web}, $field: 1, $4}
---
apiVersion: flagger.app/v1beta1
kind: Canary
metadata: {name: web, annotations: {coalmine.dev/weight-by: pods, coalmine.dev/step-lengths: 25=manual}}
spec:
  provider: kubernetes
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: web}
  autoscalerRef: {apiVersion: $1, kind: $kind, name: web, primaryScalerReplicas: {minReplicas: 8}}
  service: {port: 80}
  analysis: {interval: 10s, threshold: 2, stepWeights: [25, 50]}
END
    "$coalmine" operator --kubeconfig config --address 127.0.0.1 --port 0 --metrics-server "$(grep -om1 'http://[^ ]*' url)/prometheus" &
    kubectl wait canary/web --for=jsonpath='{.status.phase}'=Initialized --timeout=2m
    kubectl set image deployment/web app=web:v2
    await is_raised
    equals "$(managers)" flagger
}
revert() {
    kubectl set image deployment/web app=web:v1
    await is_put_back
    equals "$(scaler | jq ".spec.$field") $(managers)" '1 coalmine'
}

test_the_minimum_of_an_hpa_is_put_back_as_another_manager() {
    raise autoscaling/v2 HorizontalPodAutoscaler minReplicas 'maxReplicas: 20'
    revert
}
test_the_same_for_a_scaled_object_that_the_canary_no_longer_names() {
    raise keda.sh/v1alpha1 ScaledObject minReplicaCount 'maxReplicaCount: 20, triggers: [{type: cpu, metadata: {value: "80"}}]'
    kubectl patch canary web --type merge -p '{"spec": {"autoscalerRef": null}}'
    revert
}
run_cases
