# In mid-rollout the template of the second metric loses what it needs to be asked. The first one goes on being read,
# and says that nine of ten requests fail.
life: v1
title: a metric that cannot be asked hides nothing that another one says
canary:
  analysis:
    metrics:
      - {name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}
      - {name: errors, interval: 1m, thresholdRange: {max: 1000}, templateRef: {name: errors}}
timeline:
  - {at: 55s, deploy: v2}
  - at: 85s
    apply:
      apiVersion: flagger.app/v1beta1
      kind: MetricTemplate
      metadata: {name: errors}
      spec: {provider: {type: datadog}}
  - {at: 86s, metrics: {request-success-rate: 10}}
until: 2h
expect: {canaryWeight: 0, promoted: v1}
---
apiVersion: flagger.app/v1beta1
kind: MetricTemplate
metadata: {name: errors}
spec:
  provider: {type: prometheus, address: "http://prometheus"}
  query: up
