# flagger#307: checks go on while a promotion waits for approval, and their failures count. One blip an hour
# is enough to turn a good release back before anybody is in the office.
title: waiting at a gate spends the failure budget
canary:
  provider: istio
  analysis:
    interval: 1m
    threshold: 3
    maxWeight: 50
    stepWeight: 50
    metrics: [{name: request-success-rate, thresholdRange: {min: 99}, interval: 1m}]
    webhooks: [{name: office, type: confirm-promotion, url: "http://gate.test/"}]
hooks: {office: closed}
limit: 6h
metrics:
  request-success-rate:
    during:
      - {from: 60m, to: 61m, is: 98}
      - {from: 120m, to: 121m, is: 98}
      - {from: 180m, to: 181m, is: 98}
    otherwise: 100
expect: {phase: Failed, finished: 3h, promoted: v1}
