life: v1
title: in place, an abort in a freeze stops the version, and the next one waits for a resume
canary: {provider: kubernetes}
world: {replicas: 10}
rules: [] # they know only the pause of one Canary, which an abort ends
timeline:
  - {at: 1m, deploy: v2}
  - {at: 75s, command: pause}
  - {at: 76s, apply: {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {pause.coalmine.dev/all: "true"}}}}
  - {at: 2m, command: abort}
  - {at: 4m, deploy: v3}
  - {at: 10m, command: resume}
expect:
  promoted: v3
  states:
    - {at: 119s, canaryPods: {above: 0}}
    - {at: 3m, phase: Failed, canaryPods: 0, serving: 10}
    - {at: 599s, phase: Failed, promoted: v1, canaryPods: 0}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: "true"}}}
