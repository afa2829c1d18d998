life: v1
title: a watch and a group are refused before the takeover
canary: {provider: kubernetes}
world: {replicas: 5, startup: 3s}
timeline:
  - {at: 20s, apply: {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/watch: null, coalmine.dev/group: shop}}}}
  - {at: 35s, deploy: v2}
until: 1m
expect:
  promoted: ''
  rollout: done
  starts: 10
  event: cannot have a group; remove coalmine.dev/in-place
  states:
    - {at: 19s, event: cannot have a watch; remove coalmine.dev/in-place}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true', coalmine.dev/watch: 1m}}}
