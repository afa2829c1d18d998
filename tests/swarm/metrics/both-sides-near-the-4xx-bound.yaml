life: v1
title: both versions are near the bound for 4xx, and the new one is just beyond it
canary: {revertOnDeletion: true, analysis: {interval: 1m, threshold: 3, stepWeights: [10, 25, 50], metrics: [{name: request-success-rate, thresholdRange: {min: 99}}, {name: request-duration, thresholdRange: {max: 500}}, {name: request-4xx-rate, thresholdRange: {max: 25}}]}, provider: kubernetes}
world: {replicas: 4, startup: 20s, traffic: 600}
timeline:
  - {at: 1m, metrics: {request-4xx-rate: {versions: {v1: 24, v2: 26}}}}
  - {at: 5m10s, deploy: v2}
until: 30m
expect: {promoted: v2, never: {phase: Failed}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/rollback: at-once, coalmine.dev/quick-revert: 24h, coalmine.dev/series: http_seconds_count status=code, coalmine.dev/judge.request-success-rate: threshold gather=100 max-wait=6h disaster=50, coalmine.dev/judge.request-duration: threshold gather=100 max-wait=6h, coalmine.dev/judge.request-4xx-rate: threshold gather=100 max-wait=6h, coalmine.dev/weight-by: pods, coalmine.dev/replicas: '4'}}}
