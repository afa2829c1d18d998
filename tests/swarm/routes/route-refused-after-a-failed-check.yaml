life: v1
title: a version with a failed check gets no second try after a refused route
canary:
  provider: gatewayapi:v1
  service: {port: 80, gatewayRefs: [{name: gw}]}
  autoscalerRef: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, name: podinfo}
  analysis: {interval: 1m, threshold: 3, stepWeight: 10, maxWeight: 50}
world: {load: 12, startup: 20s}
timeline:
  - {at: 10m, deploy: v2}
  - {at: 12m30s, metrics: {request-success-rate: 50}}
  - {at: 13m30s, metrics: {request-success-rate: 100}}
  - {at: 14m50s, apply: {apiVersion: gateway.networking.k8s.io/v1, kind: HTTPRoute, metadata: {name: podinfo}, status: {parents: [{parentRef: {name: gw}, conditions: [{type: Accepted, status: "False"}]}]}}}
  - {at: 15m10s, apply: {apiVersion: gateway.networking.k8s.io/v1, kind: HTTPRoute, metadata: {name: podinfo}, status: {parents: [{parentRef: {name: gw}, conditions: [{type: Accepted, status: "True"}]}]}}}
until: 1h
expect: {promoted: v1, phase: Failed}
--- {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: podinfo}, spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}, minReplicas: 2, maxReplicas: 30}}
