life: v1
title: the primary gets its pods back while the tick waits for a webhook
canary:
  provider: kubernetes
  analysis: {interval: 1m, stepWeights: [50, 75], webhooks: [{name: slow, url: "http://slow/", timeout: 50s}]}
world: {replicas: 4, startup: 10s}
hooks: {slow: {status: 200, takes: 40s}}
timeline: [{at: 150s, deploy: v2}, {at: 5m5s, deploy: v1}]
until: 20m
expect:
  promoted: v1
  primaryPods: 4
  states: [{at: 5m4s, primaryPods: 2}, {at: 5m7s, primaryPods: 4}]
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods}}}
