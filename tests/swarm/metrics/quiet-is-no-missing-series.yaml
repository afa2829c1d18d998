life: v1
title: the new version has had no request yet
canary: {revertOnDeletion: true, analysis: {interval: 1m, threshold: 3, stepWeights: [10, 25, 50], metrics: [{name: request-success-rate, thresholdRange: {min: 99}}, {name: request-duration, thresholdRange: {max: 500}}, {name: request-4xx-rate, thresholdRange: {max: 25}}]}, provider: 'gatewayapi:v1', service: {port: 80, gatewayRefs: [{name: public}]}}
world: {replicas: 4, startup: 20s, traffic: 2}
timeline:
  - {at: 5m10s, deploy: v2}
until: 20m
expect: {never: {event: must export}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/rollback: at-once, coalmine.dev/quick-revert: 24h, coalmine.dev/series: http_seconds_count status=code, coalmine.dev/judge.request-success-rate: threshold gather=100 max-wait=24h disaster=50, coalmine.dev/judge.request-duration: threshold gather=100 max-wait=24h, coalmine.dev/judge.request-4xx-rate: threshold gather=100 max-wait=24h, coalmine.dev/replicas: '4'}}}
