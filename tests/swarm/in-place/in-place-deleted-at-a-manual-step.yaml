life: v1
title: a version at a manual step stays off
canary: {provider: kubernetes}
world: {replicas: 5, startup: 3s}
timeline:
  - {at: 35s, deploy: v2}
  - {at: 2m, delete: true}
until: 4m
expect: {rollout: paused, canaryPods: 0, primaryPods: 5, event: was waiting for an approval}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true', coalmine.dev/step-lengths: 20=manual}}}
