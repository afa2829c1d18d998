life: v1
title: old pods that must stay do not drive an autoscaler on memory up
canary: {provider: kubernetes, analysis: {interval: 1m, stepWeights: [25, 50]}}
world: {replicas: 4, startup: 3s, load: 1}
timeline:
  - {at: 70s, apply: {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {color: blue}}}
  - {at: 70s, deploy: v2}
until: 6m
expect:
  phase: Succeeded
  promoted: v2
  rollout: done
  never: {canaryPods: {above: 1}, pods: {above: 8}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true'}}}
--- {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: podinfo}, spec: {minReplicas: 4, maxReplicas: 30,
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo},
  metrics: [{type: Resource, resource: {name: memory, target: {type: Utilization, averageUtilization: 70}}}]}}
--- {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {color: red}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: 'podinfo:v1', envFrom: [{configMapRef: {name: settings}}]}]}}}}
