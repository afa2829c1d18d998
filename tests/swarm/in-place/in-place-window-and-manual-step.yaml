life: v1
title: a release waits for its window, and then for a person
canary: {provider: kubernetes}
world: {replicas: 5, startup: 3s}
timeline:
  - {at: 35s, deploy: v2}
  - {at: 4m, command: approve}
until: 5m
expect:
  phase: Succeeded
  promoted: v2
  rollout: done
  states:
    - {at: 110s, canaryPods: 0, rollout: waiting}
    - {at: 239s, statusWeight: 20, canaryPods: 1, rollout: waiting}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true',
  coalmine.dev/window: 'Thu 0:02-23', coalmine.dev/step-lengths: 20=manual}}}
