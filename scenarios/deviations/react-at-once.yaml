# The new version keeps crashing. Its pods count their own requests, so the success rate shows nothing.
title: "react-at-once: a version in CrashLoopBackOff is not promoted"
canary:
  provider: kubernetes
  analysis: {interval: 15s, threshold: 2, iterations: 10, metrics: [{name: request-success-rate, thresholdRange: {min: 99}, interval: 1m}]}
world: {replicas: 2}
metrics: {request-success-rate: 100}
timeline:
  - {at: 0s, deploy: v2}
  - {at: 55s, pods: {canary: restarting}}
  - {at: 1m05s, pods: {canary: up}}
  - {at: 1m55s, pods: {canary: restarting}}
  - {at: 2m12s, pods: {canary: up}}
runs:
  - profile: flagger-1.44
    expect: {phase: Succeeded, promoted: v2}
  - profile: default
    expect: {phase: Failed, promoted: v1, events: [{text: /has failed. CrashLoopBackOff/, count: 2}]}
