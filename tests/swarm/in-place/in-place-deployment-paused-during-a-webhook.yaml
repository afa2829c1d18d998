life: v1
title: a Deployment that is paused during a test takes no further step
hooks: {tests: {status: 200, takes: 2m}}
canary: {provider: kubernetes, analysis: {interval: 1m, stepWeights: [25, 50], webhooks: [{name: tests, type: rollout, url: "http://tests/", timeout: 5m}]}}
world: {replicas: 4, startup: 10s}
timeline:
  - {at: 5m, deploy: v2}
  - {at: 6m40s, apply: {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {paused: true}}}
  - {at: 20m, apply: {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {paused: false}}}
until: 30m
expect: {promoted: v2, states: [{at: 19m, statusWeight: 25}]}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true'}}}
