life: v1
title: a running Canary does not give up its copy
canary: {provider: kubernetes}
world: {replicas: 5, startup: 3s}
timeline:
  - {at: 25s, apply: {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true'}}}}
until: 2m
expect:
  primaryPods: 5
  canaryPods: 0
  outage: 0s
  event: coalmine.dev/in-place
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/weight-by: pods}}}
