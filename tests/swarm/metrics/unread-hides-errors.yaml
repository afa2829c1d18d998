# The source of the first metric is away. The second one says that nine of ten requests fail.
life: v1
title: a source that is away hides nothing that another one says
canary:
  analysis:
    metrics:
      - {name: latency, interval: 1m, thresholdRange: {min: 99}, templateRef: {name: latency}}
      - {name: errors, interval: 1m, thresholdRange: {min: 99}, templateRef: {name: errors}}
timeline:
  - {at: 55s, deploy: v2}
  - {at: 75s, metrics: {latency: {error: starting}, errors: 10}}
until: 1h
expect:
  promoted: v1
  states:
    - {at: 3m20s, canaryWeight: 0}
---
apiVersion: flagger.app/v1beta1
kind: MetricTemplate
metadata: {name: latency}
spec: {provider: {type: prometheus, address: "http://prometheus"}, query: latency}
---
apiVersion: flagger.app/v1beta1
kind: MetricTemplate
metadata: {name: errors}
spec: {provider: {type: prometheus, address: "http://prometheus"}, query: errors}
