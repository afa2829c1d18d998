# Each pod uses 86 % of the target, so the autoscaler may settle at six pods. maxSurge adds two.
life: v1
title: an autoscaler on memory does not run away
canary: {provider: kubernetes, analysis: {interval: 1m, stepWeights: [25, 50]}}
world: {replicas: 4, startup: 3s, load: 1}
timeline:
  - {at: 70s, deploy: v2}
until: 6m
expect:
  phase: Succeeded
  promoted: v2
  rollout: done
  never: {pods: {above: 8}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true'}}}
--- {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: podinfo}, spec: {minReplicas: 4, maxReplicas: 30,
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo},
  metrics: [{type: Resource, resource: {name: memory, target: {type: Utilization, averageUtilization: 70}}}]}}
