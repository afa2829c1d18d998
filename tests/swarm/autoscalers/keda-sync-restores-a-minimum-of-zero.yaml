life: v1
title: the Event about a sync that restores KEDA's minimum of zero says to leave it out
canary:
  autoscalerRef: {apiVersion: keda.sh/v1alpha1, kind: ScaledObject, name: podinfo}
  analysis: {interval: 1m, stepWeights: [10, 30, 50]}
world: {replicas: 4, startup: 10s}
timeline:
  - at: 1s
    sync: {apiVersion: keda.sh/v1alpha1, kind: ScaledObject, metadata: {name: podinfo}, spec: {scaleTargetRef: {name: podinfo}, minReplicaCount: 0, maxReplicaCount: 10, triggers: [{type: prometheus, metadata: {threshold: "10", query: 'sum(rate(requests_total{app="podinfo"}[1m]))'}}]}}
    pauses: [5s]
  - {at: 5m, deploy: v2}
until: 20m
expect:
  event: "RespectIgnoreDifferences=true. Or leave minReplicaCount: 0 out of your manifest"
--- {apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition, metadata: {name: scaledobjects.keda.sh}, spec: {group: keda.sh, scope: Namespaced, names: {kind: ScaledObject, plural: scaledobjects}, versions: [{name: v1alpha1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}]}}
--- {apiVersion: keda.sh/v1alpha1, kind: ScaledObject, metadata: {name: podinfo}, spec: {scaleTargetRef: {name: podinfo}, minReplicaCount: 0, maxReplicaCount: 10, triggers: [{type: prometheus, metadata: {threshold: "10", query: 'sum(rate(requests_total{app="podinfo"}[1m]))'}}]}}
