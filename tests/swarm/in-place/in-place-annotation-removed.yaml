life: v1
title: a running Canary does not change to a copy
canary: {provider: kubernetes}
world: {replicas: 5, startup: 3s}
timeline:
  - {at: 25s, apply: {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: null}}}}
  - {at: 35s, deploy: v2}
  - {at: 1m, apply: {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true'}}}}
until: 2m
expect:
  phase: Succeeded
  promoted: v2
  rollout: done
  states:
    - {at: 59s, starts: 5, event: coalmine.dev/in-place}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true'}}}
