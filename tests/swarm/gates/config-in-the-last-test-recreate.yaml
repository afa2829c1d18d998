life: v1
title: with Recreate, a config that came during the last test does not get all traffic
canary:
  analysis:
    stepWeights: [10, 20]
    interval: 30s
    threshold: 2
    metrics: [{name: request-success-rate, interval: 30s, thresholdRange: {min: 99}}]
    webhooks: [{name: test, type: rollout, url: "http://test.test/", timeout: 60s}]
world: {replicas: 4, startup: 5s}
hooks: {test: {takes: 20s}}
timeline:
  - {at: 55s, deploy: v2}
  - {at: 147s, during: test, apply: {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {color: blue}}}
until: 230s
expect:
  never: {canaryWeight: {above: 20}}
--- {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {color: red}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {strategy: {type: Recreate}, template: {spec: {containers: [{name: podinfo, image: "podinfo:v1", envFrom: [{configMapRef: {name: settings}}]}]}}}}
