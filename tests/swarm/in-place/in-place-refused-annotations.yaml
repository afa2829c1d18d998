life: v1
title: a watch is refused before the takeover
canary: {provider: kubernetes}
world: {replicas: 5, startup: 3s}
timeline:
  - {at: 35s, deploy: v2}
until: 1m
expect:
  promoted: ''
  rollout: done
  starts: 10
  event: cannot have a watch; remove coalmine.dev/in-place
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true', coalmine.dev/watch: 1m}}}
