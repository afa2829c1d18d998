life: v1
title: the profile flagger-1.44 is refused
canary: {provider: kubernetes}
world: {replicas: 5, startup: 3s}
operator: {profile: flagger-1.44}
timeline:
  - {at: 35s, deploy: v2}
until: 1m
expect:
  promoted: ''
  rollout: done
  starts: 10
  event: has no releases in place
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true'}}}
