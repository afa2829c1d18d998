life: v1
title: the reason names kept connections when only the old pods get requests
canary: {revertOnDeletion: true, analysis: {interval: 1m, threshold: 3, stepWeights: [10, 25, 50], metrics: [{name: request-success-rate, thresholdRange: {min: 99}}, {name: request-duration, thresholdRange: {max: 500}}, {name: request-4xx-rate, thresholdRange: {max: 25}}]}, provider: kubernetes}
world: {replicas: 4, startup: 20s, traffic: 600}
timeline:
  - {at: 1m, metrics: {request-success-rate: {versions: {v2: none}}, request-duration: {versions: {v2: none}}, request-4xx-rate: {versions: {v2: none}}}}
  - {at: 5m10s, deploy: v2}
  - {at: 17m, metrics: {request-success-rate: 100, request-duration: 100, request-4xx-rate: 0}}
until: 40m
expect: {promoted: v1, states: [{at: 11m, phase: Failed}], event: "callers keep their connections (then limit the age of connections, add a load test, or use a router); or a proxy has ejected the new pods, or routes by zone, source address or subset (see coalmine check); or the new version has renamed the series or its labels, in", never: {event: must export}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/rollback: at-once, coalmine.dev/quick-revert: 24h, coalmine.dev/series: http_seconds_count status=code, coalmine.dev/judge.request-success-rate: threshold gather=100 max-wait=1h disaster=50, coalmine.dev/judge.request-duration: threshold gather=100 max-wait=1h, coalmine.dev/judge.request-4xx-rate: threshold gather=100 max-wait=1h, coalmine.dev/weight-by: pods, coalmine.dev/replicas: '4'}}}
