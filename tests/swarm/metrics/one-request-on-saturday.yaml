life: v1
title: a release of Friday evening meets one request on Saturday
canary: {revertOnDeletion: true, progressDeadlineSeconds: 6000, analysis: {interval: 10m, threshold: 3, stepWeights: [10, 25, 50], metrics: [{name: request-success-rate, thresholdRange: {min: 99}}, {name: request-duration, thresholdRange: {max: 500}}, {name: request-4xx-rate, thresholdRange: {max: 25}}]}, provider: kubernetes}
world: {replicas: 4, startup: 20s}
timeline:
  - {at: 25m, metrics: {request-success-rate: none, request-duration: none, request-4xx-rate: none}}
  - {at: 50m10s, deploy: v2}
  - {at: 26h30s, metrics: {request-success-rate: {versions: {v1: {value: 100, requests: 1}, v2: none}}, request-duration: {versions: {v1: {value: 100, requests: 1}, v2: none}}, request-4xx-rate: {versions: {v1: {value: 0, requests: 1}, v2: none}}}}
  - {at: 26h10m30s, metrics: {request-success-rate: none, request-duration: none, request-4xx-rate: none}}
  - {at: 63h, metrics: {request-success-rate: 100, request-duration: 100, request-4xx-rate: 0}}
until: 66h
expect: {promoted: v2}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/rollback: at-once, coalmine.dev/quick-revert: 24h, coalmine.dev/series: http_seconds_count status=code, coalmine.dev/judge.request-success-rate: threshold gather=100 max-wait=24h disaster=50, coalmine.dev/judge.request-duration: threshold gather=100 max-wait=24h, coalmine.dev/judge.request-4xx-rate: threshold gather=100 max-wait=24h, coalmine.dev/weight-by: pods, coalmine.dev/replicas: '4'}}}
