life: v1
title: the watched version gets its replicas back while the tick waits for a webhook
canary:
  provider: kubernetes
  analysis: {interval: 1m, iterations: 1, webhooks: [{name: slow, url: "http://slow/", timeout: 50s}]}
world: {replicas: 6}
hooks: {slow: {status: 200, takes: 40s}}
timeline: [{at: 150s, deploy: v2}, {at: 9m5s, scale: 1}]
until: 30m
expect: {promoted: v2, primaryPods: 6, states: [{at: 9m7s, canaryWeight: 100, canaryPods: 6}]}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods, coalmine.dev/watch: 10m}}}
