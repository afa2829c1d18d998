life: v1
title: a worker that waits for its group is judged
canary:
  provider: kubernetes
  service: null
  analysis: {interval: 1m, stepWeights: [25, 50]}
world: {replicas: 4}
metrics: {request-success-rate: {versions: {v2: 10}}}
timeline: [{at: 1m, close: gate}, {at: 270s, canary: podinfo, deploy: v2}, {at: 270s, canary: front, deploy: f2}]
until: 30m
expect: {canaries: {podinfo: {states: [{at: 11m, phase: Failed, canaryPods: 0}]}}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods, coalmine.dev/group: shop}}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: front}, spec: {selector: {matchLabels: {app: front}}, template: {metadata: {labels: {app: front}}, spec: {containers: [{name: c, image: "front:v1"}]}}}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: front, annotations: {coalmine.dev/group: shop}}, spec: {provider: istio, service: {port: 80}, targetRef: {apiVersion: apps/v1, kind: Deployment, name: front}, analysis: {interval: 1m, threshold: 2, stepWeights: [25, 50], webhooks: [{name: gate, type: confirm-traffic-increase, url: "http://hooks.test/gate"}]}}}
