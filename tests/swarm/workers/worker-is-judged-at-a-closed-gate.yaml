life: v1
title: a worker that waits for its first step at a gate is judged
canary:
  provider: kubernetes
  service: null
  analysis: {interval: 1m, stepWeights: [25, 50], webhooks: [{name: gate, type: confirm-traffic-increase, url: "http://hooks.test/gate"}]}
world: {replicas: 4}
metrics: {request-success-rate: {versions: {v2: 10}}}
timeline: [{at: 1m, close: gate}, {at: 270s, deploy: v2}]
until: 30m
expect: {states: [{at: 10m, phase: Failed, canaryPods: 0}]}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods}}}
