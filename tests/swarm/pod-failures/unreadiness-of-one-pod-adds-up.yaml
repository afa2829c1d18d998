life: v1
title: the same new pod is unready four times, for three minutes each
canary: {revertOnDeletion: true, analysis: {interval: 1m, threshold: 3, stepWeights: [10, 25, 50], metrics: [{name: request-success-rate, thresholdRange: {min: 99}}, {name: request-duration, thresholdRange: {max: 500}}, {name: request-4xx-rate, thresholdRange: {max: 25}}]}, provider: 'gatewayapi:v1', service: {port: 80, gatewayRefs: [{name: public}]}}
world: {replicas: 4, startup: 20s, traffic: 10}
timeline:
  - {at: 5m10s, deploy: v2}
  - {at: 15m10s, pods: {canary: 3}}
  - {at: 18m10s, pods: {canary: up}}
  - {at: 30m10s, pods: {canary: 3}}
  - {at: 33m10s, pods: {canary: up}}
  - {at: 45m10s, pods: {canary: 3}}
  - {at: 48m10s, pods: {canary: up}}
  - {at: 1h10s, pods: {canary: 3}}
  - {at: 1h3m10s, pods: {canary: up}}
until: 70m
expect: {promoted: v1, phase: Failed}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/rollback: at-once, coalmine.dev/quick-revert: 24h, coalmine.dev/series: http_seconds_count status=code, coalmine.dev/judge.request-success-rate: threshold gather=100 max-wait=6h disaster=50, coalmine.dev/judge.request-duration: threshold gather=100 max-wait=6h, coalmine.dev/judge.request-4xx-rate: threshold gather=100 max-wait=6h, coalmine.dev/replicas: '4'}}}
