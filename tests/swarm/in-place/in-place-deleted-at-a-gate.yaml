life: v1
title: a version at a closed gate stays off, also across a restart, and a revert resumes the Deployment
canary: {provider: kubernetes, analysis: {webhooks: [{name: more, type: confirm-traffic-increase, url: 'http://hooks/more'}]}}
world: {replicas: 5, startup: 3s}
timeline:
  - {at: 10s, close: more}
  - {at: 35s, deploy: v2}
  - {at: 70s, fail: update Deployment, for: 20s}
  - {at: 71s, delete: true}
  - {at: 80s, restart: true}
  - {at: 3m, deploy: v1}
until: 5m
expect:
  rollout: done
  applied: v1
  event: was waiting for an approval
  states:
    - {at: 179s, rollout: paused, canaryPods: 0, primaryPods: 5}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true'}}}
