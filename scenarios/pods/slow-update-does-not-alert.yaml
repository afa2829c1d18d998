# The promotion starts six pods of 150 seconds one at a time, which takes longer than the deadline of 10 minutes.
title: an update that keeps getting new pods sends no alert of a long wait
canary:
  provider: istio
  autoscalerRef: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, name: podinfo}
  analysis: {interval: 1m, threshold: 5, stepWeights: [10, 50]}
world: {replicas: 6, startup: 150s, surge: 1, autoscaler: {min: 1, max: 6}}
timeline:
  - {at: 0s, deploy: v2}
until: 1h
expect: {phase: Succeeded, finished: {after: 18m}, never: {event: /has waited/}}
