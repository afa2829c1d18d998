life: v1
title: a primary with an autoscaler that the Canary does not name is not shrunk
canary: {provider: kubernetes, analysis: {interval: 1m, stepWeights: [20, 80]}}
world: {replicas: 10}
timeline: [{at: 150s, deploy: v2}, {at: 15m, command: approve}]
until: 30m
expect: {promoted: v2, primaryPods: 10, states: [{at: 14m, primaryPods: 10, canaryPods: 10}]}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods, coalmine.dev/step-lengths: 80=manual}}}
--- {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: own}, spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo-primary}, minReplicas: 10, maxReplicas: 15}}
