# The first query is denied, and the second is still sent in the same check.
title: "a denied metric hides no bad value of another"
canary:
  provider: istio
  progressDeadlineSeconds: 120
  analysis:
    interval: 1m
    threshold: 1
    maxWeight: 50
    stepWeight: 25
    metrics:
      - {name: cpu, templateRef: {name: cpu}, thresholdRange: {max: 80}, interval: 1m}
      - {name: errors, templateRef: {name: errors}, thresholdRange: {max: 5}, interval: 1m}
metrics: {cpu: 10, errors: 99}
faults: [{fail: metric, calls: 1, outcome: denied}]
expect: {phase: Failed, cause: errors, checks: {cpu: {pass: 0}, errors: {fail: 1}}}
