life: v1
title: the Canary's number of pods counts from the installation on, and the target's does not
world: {replicas: 1}
timeline:
  - {at: 55s, deploy: v2}
  - {at: 55s, scale: 9}
  - {at: 5m, apply: {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/replicas: "1"}}}}
  - {at: 6m, scale: {primary: 3}}
  - {at: 7m, deploy: v3}
until: 15m
expect:
  promoted: v3
  primaryPods: 3
  event: goes from 4 to 1 pods
  states:
    - {at: 5s, primaryPods: 4}
    - {at: 75s, canaryPods: 4}
    - {at: 4m, promoted: v2, primaryPods: 4}
    - {at: 5m15s, phase: Succeeded, primaryPods: 1, canaryPods: 0}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/replicas: "4"}}}
