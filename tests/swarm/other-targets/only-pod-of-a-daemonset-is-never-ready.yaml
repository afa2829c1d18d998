life: v1
title: a DaemonSet's only pod must be ready before it gets traffic, although its threshold rounds down to none
world: {replicas: 1, broken: v2}
timeline:
  - {at: 270s, deploy: v2}
until: 25m
expect: {phase: Failed, promoted: v1, never: {canaryWeight: {above: 0}}}
--- {apiVersion: apps/v1, kind: DaemonSet, metadata: {name: agent}, spec: {selector: {matchLabels: {app: agent}}, template: {metadata: {labels: {app: agent}}, spec: {containers: [{name: c, image: "agent:v1"}]}}}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: agent}, spec: {provider: istio, service: {port: 80}, targetRef: {apiVersion: apps/v1, kind: DaemonSet, name: agent}, analysis: {interval: 1m, threshold: 2, canaryReadyThreshold: 25, stepWeights: [10, 50], metrics: [{name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}]}}}
