life: v1
title: removing the Canary from a chart that stamps its pods keeps the rejected image off
canary: {provider: kubernetes}
world: {replicas: 5, startup: 3s}
metrics: {request-success-rate: {versions: {v2: 10}}}
timeline:
  - {at: 35s, deploy: v2}
  - {at: 100s, apply: {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {metadata: {annotations: {revision: '4'}}}}}}
  - {at: 100s, delete: true}
until: 4m
expect: {rollout: paused, starts: {below: 8}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true'}}}
