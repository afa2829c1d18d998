# A bad release: version 2 passes its acceptance test and is fine under little load. From 30 % of the traffic
# on, its connection pool runs dry: requests wait, and 3.5 % of them fail.
title: a release that breaks at 30% of the traffic is caught
canary:
  provider: istio
  analysis:
    interval: 1m
    threshold: 5
    maxWeight: 50
    stepWeight: 10
    metrics:
      - name: request-success-rate
        thresholdRange: {min: 99}
        interval: 1m
      - name: request-duration
        thresholdRange: {max: 500}
        interval: 1m
    webhooks:
      - name: acceptance-test
        type: pre-rollout
        url: http://flagger-loadtester.test/
        metadata: {type: bash, cmd: "curl -sf http://podinfo-canary.test:9898/readyz"}
      - name: load-test
        url: http://flagger-loadtester.test/
        metadata: {cmd: "hey -z 1m -q 10 -c 2 http://podinfo-canary.test:9898/"}
model:
  requests: 50
  versions:
    v1: {errors: 0.1%, latency: {p50: 80ms, p99: 240ms}}
    v2:
      errors: 0.1%
      latency: {p50: 75ms, p99: 230ms}
      onset: {weight: 30, errors: 3.5%, slowdown: 2}
timeline:
  - at: 0s
    deploy: v2
expect:
  phase: Failed
  finished: 8m
  weights: [10, 20, 30, 0]
  never:
    canaryWeight: {above: 30}
