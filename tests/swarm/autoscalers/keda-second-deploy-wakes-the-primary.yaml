# KEDA does not run here, so the life stops the idle primary for it.
life: v1
title: a second deploy at a step of 100 waits for a sleeping primary
canary:
  provider: istio
  progressDeadlineSeconds: 120
  autoscalerRef: {apiVersion: keda.sh/v1alpha1, kind: ScaledObject, name: podinfo}
  analysis: {interval: 10s, threshold: 3, stepWeights: [50, 100], webhooks: [{name: gate, type: confirm-promotion, url: "http://hooks.test/gate"}]}
world: {replicas: 3, startup: 90s}
timeline:
  - {at: 1s, close: gate}
  - {at: 165s, deploy: v2}
  - {at: 703s, scale: {primary: 0}}
  - {at: 805s, deploy: v3}
until: 20m
expect: {applied: v3, outage: 0s}
--- {apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition, metadata: {name: scaledobjects.keda.sh}, spec: {group: keda.sh, scope: Namespaced, names: {kind: ScaledObject, plural: scaledobjects}, versions: [{name: v1alpha1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}]}}
--- {apiVersion: keda.sh/v1alpha1, kind: ScaledObject, metadata: {name: podinfo}, spec: {scaleTargetRef: {name: podinfo}, minReplicaCount: 0, maxReplicaCount: 10, triggers: [{type: prometheus, metadata: {threshold: "10", query: 'sum(rate(requests_total{app="podinfo"}[1m]))'}}]}}
