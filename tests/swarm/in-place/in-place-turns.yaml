life: v1
title: a release waits for its turn, and the guard leaves a Canary with a copy alone
canary: {provider: kubernetes}
world: {replicas: 5, startup: 3s}
operator: {max-rollouts: 1}
timeline:
  - {at: 25s, canary: other, deploy: w2}
  - {at: 35s, deploy: v2}
until: 4m
expect:
  phase: Succeeded
  promoted: v2
  rollout: done
  canaries: {other: {promoted: w2}}
  states:
    - {at: 55s, phase: Waiting, canaryPods: 0}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: podinfo, annotations: {coalmine.dev/in-place: 'true'}}}
--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: other}, spec: {selector: {matchLabels: {app: other}},
  template: {metadata: {labels: {app: other}}, spec: {containers: [{name: c, image: 'app:w1'}]}}}}
--- {apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: other},
  spec: {provider: istio, targetRef: {apiVersion: apps/v1, kind: Deployment, name: other}, service: {port: 80},
    analysis: {interval: 10s, threshold: 2, maxWeight: 40, stepWeight: 20}}}
