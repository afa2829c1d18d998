life: v1
title: a short refusal of the route does not reject a version
canary:
  provider: gatewayapi:v1
  service: {port: 80, gatewayRefs: [{name: gw}]}
  autoscalerRef: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, name: podinfo}
  analysis: {interval: 1m, stepWeight: 10, maxWeight: 50}
world: {load: 12, startup: 20s}
timeline:
  - {at: 10m, deploy: v2}
  - {at: 14m50s, apply: {apiVersion: gateway.networking.k8s.io/v1, kind: HTTPRoute, metadata: {name: podinfo}, status: {parents: [{parentRef: {name: gw}, conditions: [{type: Accepted, status: "False"}]}]}}}
  - {at: 15m10s, apply: {apiVersion: gateway.networking.k8s.io/v1, kind: HTTPRoute, metadata: {name: podinfo}, status: {parents: [{parentRef: {name: gw}, conditions: [{type: Accepted, status: "True"}]}]}}}
until: 1h
expect: {promoted: v2}
--- {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: podinfo}, spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}, minReplicas: 2, maxReplicas: 30}}
