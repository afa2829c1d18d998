# Flagger's A/B tutorial: users with the cookie or a Firefox browser see the canary for ten iterations.
title: Istio A/B testing, a good release
canary:
  provider: istio
  analysis:
    interval: 1m
    threshold: 10
    iterations: 10
    match:
      - headers: {user-agent: {regex: ".*Version/.*Safari.*"}}
      - headers: {cookie: {regex: "^(.*?; ?)?(type=insider)(;.*)?$"}}
    metrics:
      - {name: request-success-rate, thresholdRange: {min: 99}, interval: 1m}
      - {name: request-duration, thresholdRange: {max: 500}, interval: 30s}
world: {matching: 20%}
model:
  requests: 20
expect:
  phase: Succeeded
  promoted: v2
  finished: 13m
  weights: [100, 0]
  checks: {request-success-rate: {pass: 10}}
  events:
    - {text: Advance podinfo.test canary iteration 1/10, at: 1m}
    - {text: Advance podinfo.test canary iteration 10/10, at: 10m}
    - Copying podinfo.test template spec to podinfo-primary.test
  never: {statusWeight: {above: 0}, outage: true}
