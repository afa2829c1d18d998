life: v1
title: in place, a Secret that is deleted during the last step ends the release at its deadline
canary: {provider: kubernetes, analysis: {interval: 1m, threshold: 2, stepWeights: [20, 50]}}
world: {replicas: 4, startup: 10s}
timeline:
  - {at: 5m, apply: {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v2", envFrom: [{secretRef: {name: db}}]}]}}}}}
  - {at: 6m50s, delete: Secret/db}
  - {at: 22m, apply: {apiVersion: v1, kind: Secret, metadata: {name: db}, data: {password: b2xk}}}
  - {at: 25m, command: retry}
until: 32m
expect:
  promoted: v2
  event: because it lacks Secret db
  states:
    - {at: 16m, phase: Progressing, serving: 4}
    - {at: 20m, phase: Failed, promoted: v1}
    - {at: 24m, phase: Failed, serving: 4}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: "podinfo:v1", envFrom: [{secretRef: {name: db}}]}]}}}}
--- {apiVersion: v1, kind: Secret, metadata: {name: db}, data: {password: b2xk}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true'}}}
