# The version breaks at its last step. The judge tolerates the first bad value, but that check promotes nothing, and the next two
# fail. Flagger ignores the judge, and counts the first bad value too.
title: "strict-judges: a tolerated value promotes no version"
canary:
  apiVersion: flagger.app/v1beta1
  kind: Canary
  metadata:
    name: podinfo
    namespace: test
    annotations: {coalmine.dev/judge.request-success-rate: consecutive k=2}
  spec:
    provider: istio
    targetRef: {apiVersion: apps/v1, kind: Deployment, name: podinfo}
    service: {port: 80}
    analysis:
      interval: 1m
      threshold: 2
      maxWeight: 50
      stepWeight: 10
      metrics: [{name: request-success-rate, thresholdRange: {min: 99}, interval: 1m}]
timeline: [{at: 0s, deploy: v2}]
metrics:
  request-success-rate: [100, 100, 100, 100, 50]
runs:
  - profile: flagger-1.44
    expect: {phase: Failed, checks: {request-success-rate: {pass: 4, fail: 2}}, finished: 8m}
  - profile: default
    expect: {phase: Failed, maxWeight: 50, finished: 8m}
