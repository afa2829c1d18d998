life: v1
title: in place, a version comes back whose image was reverted with another change
canary: {provider: kubernetes, analysis: {interval: 1m, threshold: 3, stepWeights: [20, 50]}}
world: {replicas: 4}
timeline:
  - {at: 5m, deploy: v2}
  - {at: 15m, metrics: {request-success-rate: {versions: {v2: 50}}}}
  - {at: 16m, apply: {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v1", args: [safe]}]}}}}}
  - {at: 35m, deploy: v2}
until: 50m
expect: {promoted: v1, phase: Failed}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/quick-revert: 24h, coalmine.dev/in-place: 'true'}}}
--- {apiVersion: v1, kind: Service, metadata: {name: podinfo}, spec: {selector: {app: podinfo}, ports: [{port: 80}]}}
