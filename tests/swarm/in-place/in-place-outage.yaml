life: v1
title: in an outage the fix gets a full set and is judged, and the step's share returns with the old pods
canary: {provider: kubernetes, analysis: {interval: 60s}}
world: {replicas: 8, startup: 3s}
timeline:
  - {at: 130s, pods: {primary: down}}
  - {at: 135s, deploy: v2}
  - {at: 160s, pods: {primary: up}}
until: 8m
expect:
  promoted: v2
  states:
    - {at: 145s, phase: Progressing, canaryPods: 8, serving: 8, primaryPods: {above: 0}, rollout: waiting}
    - {at: 190s, statusWeight: 20, canaryPods: 2, primaryPods: 6, serving: 8}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true'}}}
