life: v1
title: Prometheus is away for four minutes, three times
canary: {revertOnDeletion: true, analysis: {interval: 1m, threshold: 3, stepWeights: [10, 25, 50], metrics: [{name: request-success-rate, thresholdRange: {min: 99}}, {name: request-duration, thresholdRange: {max: 500}}, {name: request-4xx-rate, thresholdRange: {max: 25}}]}, autoscalerRef: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, name: podinfo}}
world: {replicas: 4, startup: 20s, traffic: 10, load: 3}
timeline:
  - {at: 5m10s, deploy: v2}
  - {at: 15m10s, metrics: {request-success-rate: {error: connection refused}, request-duration: {error: connection refused}, request-4xx-rate: {error: connection refused}}}
  - {at: 19m10s, metrics: {request-success-rate: 100, request-duration: 100, request-4xx-rate: 0}}
  - {at: 40m10s, metrics: {request-success-rate: {error: connection refused}, request-duration: {error: connection refused}, request-4xx-rate: {error: connection refused}}}
  - {at: 44m10s, metrics: {request-success-rate: 100, request-duration: 100, request-4xx-rate: 0}}
  - {at: 1h5m10s, metrics: {request-success-rate: {error: connection refused}, request-duration: {error: connection refused}, request-4xx-rate: {error: connection refused}}}
  - {at: 1h9m10s, metrics: {request-success-rate: 100, request-duration: 100, request-4xx-rate: 0}}
until: 5h
expect: {promoted: v2, never: {phase: Failed}}
--- {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: podinfo}, spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}, minReplicas: 2, maxReplicas: 20}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/rollback: at-once, coalmine.dev/quick-revert: 24h, coalmine.dev/series: istio, coalmine.dev/judge.request-success-rate: threshold gather=100 max-wait=6h disaster=50, coalmine.dev/judge.request-duration: threshold gather=100 max-wait=6h, coalmine.dev/judge.request-4xx-rate: threshold gather=100 max-wait=6h}}}
