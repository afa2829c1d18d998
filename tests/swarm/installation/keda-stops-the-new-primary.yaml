# KEDA does not run here, so the life stops the idle primary for it.
life: v1
title: an installation ends although KEDA stops the primary before its first pod is ready
canary:
  provider: kubernetes
  autoscalerRef: {apiVersion: keda.sh/v1alpha1, kind: ScaledObject, name: podinfo}
  analysis: {primaryReadyThreshold: 0}
world: {startup: 40s}
timeline:
  - {at: 5s, scale: {primary: 0}}
  - {at: 5m, deploy: v2}
until: 20m
expect: {phase: Succeeded, promoted: v2, states: [{at: 4m, phase: Initialized}]}
--- {apiVersion: v1, kind: Service, metadata: {name: podinfo}, spec: {selector: {app: podinfo}, ports: [{name: http, port: 80}]}}
--- {apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition, metadata: {name: scaledobjects.keda.sh}, spec: {group: keda.sh, scope: Namespaced, names: {kind: ScaledObject, plural: scaledobjects}, versions: [{name: v1alpha1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}]}}
--- {apiVersion: keda.sh/v1alpha1, kind: ScaledObject, metadata: {name: podinfo}, spec: {scaleTargetRef: {name: podinfo}, minReplicaCount: 0, maxReplicaCount: 10, triggers: [{type: prometheus, metadata: {threshold: "10", query: 'sum(rate(requests_total{app="podinfo"}[1m]))'}}]}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods}}}
