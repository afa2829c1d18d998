life: v1
title: an Event names the Secret that a push in place lacks
canary: {provider: kubernetes}
timeline:
  - {at: 1m, apply: {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: 'podinfo:v2', envFrom: [{secretRef: {name: db}}]}]}}}}}
until: 15m
expect:
  phase: Failed
  promoted: v1
  states: [{at: 2m, phase: Progressing, event: it lacks Secret db}]
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true'}}}
