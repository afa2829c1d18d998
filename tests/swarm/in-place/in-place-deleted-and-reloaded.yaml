life: v1
title: a reloader's variable does not end the pause that keeps a rejected version off
canary: {provider: kubernetes}
world: {replicas: 5, startup: 3s}
metrics: {request-success-rate: {versions: {v2: 10}}}
timeline:
  - {at: 35s, deploy: v2}
  - {at: 100s, delete: true}
  - {at: 150s, apply: {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: 'podinfo:v2', env: [{name: STAKATER_DB_SECRET, value: 5c1f}]}]}}}}}
  - {at: 4m, deploy: v3}
until: 5m
expect: {rollout: done, starts: 12, event: changes no pod, states: [{at: 230s, rollout: paused, starts: 7}]}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true'}}}
