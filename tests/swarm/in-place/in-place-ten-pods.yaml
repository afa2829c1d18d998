# The first pods are ready at 98s, so the checks come at 160s and 220s.
life: v1
title: ten pods take ten starts, and only checks wait for a tick
canary: {provider: kubernetes, analysis: {interval: 1m}}
world: {replicas: 10, startup: 3s}
timeline:
  - {at: 95s, deploy: v2}
until: 10m
expect:
  phase: Succeeded
  promoted: v2
  rollout: done
  starts: 20
  never: {pods: {above: 13}}
  states:
    - {at: 5s, phase: Initialized}
    - {at: 94s, phase: Initialized, starts: 10, rollout: done}
    - {at: 97s, canaryPods: 2, primaryPods: 10, rollout: waiting}
    - {at: 102s, statusWeight: 20, canaryPods: 2, primaryPods: 8}
    - {at: 219s, canaryPods: 4, primaryPods: 6, promoted: v1, rollout: waiting}
    - {at: 222s, promoted: v2}
    - {at: 230s, phase: Succeeded}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true'}}}
--- {apiVersion: v1, kind: Service, metadata: {name: podinfo}, spec: {selector: {app: podinfo}, ports: [{port: 80}]}}
