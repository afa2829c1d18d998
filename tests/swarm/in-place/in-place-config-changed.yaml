life: v1
title: an edited config starts no release, and no old pod stops before the promotion
canary: {provider: kubernetes}
world: {replicas: 5, startup: 3s}
timeline:
  - {at: 15s, apply: {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {color: blue}}}
  - {at: 35s, deploy: v2}
until: 2m
expect:
  phase: Succeeded
  promoted: v2
  rollout: done
  event: ConfigMap settings has changed
  states:
    - {at: 34s, phase: Initialized, starts: 5}
    - {at: 58s, canaryPods: 2, primaryPods: 5}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true'}}}
--- {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {color: red}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: podinfo}, spec: {template: {spec: {containers: [{name: podinfo, image: 'podinfo:v1', envFrom: [{configMapRef: {name: settings}}]}]}}}}
