# The same tutorial with a version that answers 8 % of the requests with an error. Five failed checks in a
# row reach the threshold, and the last of them rolls it back.
title: Istio canary, a bad release
canary: ../manifests/podinfo-istio.yaml
model:
  requests: 50
  versions:
    default: {errors: 0.1%, latency: {p50: 40ms, p99: 180ms}}
    v2: {errors: 8%}
expect:
  phase: Failed
  promoted: v1
  finished: 6m
  weights: [10, 0]
  checks:
    request-success-rate: {fail: 5, pass: 0}
    request-duration: 0
  events:
    - {text: /success rate 92.00% < 99%/, count: 5}
    - Rolling back podinfo.test failed checks threshold reached 5
    - Canary failed! Scaling down podinfo.test
  alerts:
    - New revision detected, progressing canary analysis.
    - Failed checks threshold reached 5
  never: {canaryWeight: {above: 10}, phase: Promoting, outage: true}
