# Insiders meet a broken version: the rest of the users never see it.
title: Istio A/B testing, a bad release
canary:
  provider: istio
  analysis:
    interval: 1m
    threshold: 3
    iterations: 10
    match:
      - headers: {cookie: {regex: "^(.*?; ?)?(type=insider)(;.*)?$"}}
    metrics:
      - {name: request-success-rate, thresholdRange: {min: 99}, interval: 1m}
model:
  requests: 20
  versions:
    v2: {errors: 50%}
expect:
  phase: Failed
  finished: 4m
  iterations: 0
  weights: [100, 0]
  events:
    - Advance podinfo.test canary iteration 1/10
    - {text: /success rate 50.00% < 99%/, count: 3}
    - Rolling back podinfo.test failed checks threshold reached 3
