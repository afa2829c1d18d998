life: v1
title: an autoscaled quick revert starts the pods for all users at once
canary: {analysis: {interval: 1m, threshold: 3, stepWeights: [10, 25, 50]}, autoscalerRef: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, name: podinfo}}
world: {replicas: 8, startup: 2m, load: 6}
timeline:
  - {at: 9m50s, deploy: v2}
  - {at: 40m10s, deploy: v1}
until: 55m
expect: {phase: Succeeded, promoted: v1, outage: 0s, states: [{at: 40m, phase: Succeeded}, {at: 42m45s, canaryWeight: 100}]}
--- {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: podinfo}, spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}, minReplicas: 2, maxReplicas: 20}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/quick-revert: 24h}}}
