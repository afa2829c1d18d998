life: v1
title: an HPA that comes during replica-based steps is adopted, and the release goes on
canary: {provider: kubernetes, analysis: {interval: 1m}}
world: {replicas: 10, load: 8, startup: 20s}
timeline:
- {at: 10m, deploy: v2}
- at: 750s
  apply: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: cpu}, spec: {minReplicas: 2, maxReplicas: 20,
    scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo},
    metrics: [{type: Resource, resource: {name: cpu, target: {type: Utilization, averageUtilization: 80}}}]}}
- {at: 45m, load: 14}
until: 1h
expect: {promoted: v2, serving: {above: 14}, states: [{at: 40m, serving: {above: 8}}]}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods}}}
